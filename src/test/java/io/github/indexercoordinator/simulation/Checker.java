package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore.Lock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the invariants of one schedule. Findings that start with {@code FAULT} must never occur. Other findings are
 * only counted, as docs/internals/testing.md explains.
 */
final class Checker {
    /**
     * Tolerance for a trigger that arrives just after a run has started. Nodes backdate a broadcast trigger by 60 ms,
     * and their clocks advance in steps of 10 ms.
     */
    private static final long GRACE = 90 * MS;

    final PolicyChecker policies;

    private final Set<String> revoked = new HashSet<>();
    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final Tenures tenures;
    private final Findings findings;
    private final List<Command> commands = new ArrayList<>();
    private final List<SentTrigger> triggers = new ArrayList<>();
    private final Map<String, Command> largestFence = new HashMap<>();
    private final Map<String, Long> orphans = new HashMap<>();
    private final Set<String> abandonedRuns = new HashSet<>();
    private int faults;

    Checker(World world, Fleet fleet, List<Server> servers, Tenures tenures, Findings findings) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.tenures = tenures;
        this.findings = findings;
        servers.forEach(server -> server.onAbandoned = this::abandoned);
        policies = new PolicyChecker(world, fleet, servers, findings);
    }

    Stream<Command> commands() {
        return commands.stream();
    }

    void fault() {
        faults++;
    }

    SentTrigger triggerSent(SentTrigger trigger) {
        trigger.at = world.now();
        LongSummaryStatistics clocks = servers.stream().mapToLong(Server::clock).summaryStatistics();
        trigger.clockSpread = clocks.getMax() - clocks.getMin();
        trigger.revokedRunHeldLock = servers.stream()
                .flatMap(server -> Schedule.locks(server).stream())
                .filter(lock -> revoked.contains(lock.owner()))
                .anyMatch(lock -> commands.stream()
                        .anyMatch(run -> run.token.equals(lock.owner()) && run.indexer.equals(trigger.indexer)));
        triggers.add(trigger);
        return trigger;
    }

    /** Marks all triggers sent for the job so far as needing no run. */
    void excuse(String indexer) {
        policies.excuse(indexer);
        triggers.stream().filter(trigger -> trigger.indexer.equals(indexer)).forEach(trigger -> trigger.excused = true);
    }

    /**
     * Checks a "duplicate" response immediately, because a later run would hide a lost trigger. In an {@link
     * Fleet#instant} fleet every trigger has an id, so no grace period applies.
     */
    void calledDuplicate(SentTrigger sentTrigger) {
        if (fleet.instant() && faults == 0 && !done(sentTrigger, 0) && !coveredByUnreleasedRun(sentTrigger)) {
            world.trace("DUPLICATE without a run: %s", String.valueOf(sentTrigger.id));
            findings.fault("trigger settled by a run that started before it");
        }
        boolean hasLaterRun = commands.stream()
                .anyMatch(run -> run.indexer.equals(sentTrigger.indexer) && run.startedAt >= sentTrigger.at);
        if (fleet.instant() && faults == 0 && sentTrigger.deliveries == 1 && !hasLaterRun) {
            world.trace("DUPLICATE for a new id: %s", String.valueOf(sentTrigger.id));
            findings.fault("new id called a duplicate of a run that started before it");
        }
    }

    // Checks at the start of a command

    void started(Command next) {
        world.trace("START %s of %s, fence %d", next.token, next.indexer, next.fence);
        findings.count(next.exec ? "exec runs" : "runs");
        servers.forEach(server -> tenures.granted(next, server));
        if (next.node.draining && !next.exec) {
            findings.fault("a draining node started a run");
        }
        // All jobs are in one group, so any other running command is an overlap.
        commands.stream().filter(Command::isRunning).forEach(other -> overlap(other, next));
        if (!next.exec) {
            fence(next);
            if (!fleet.followsUp()
                    && triggers.stream()
                            .noneMatch(
                                    sentTrigger -> sentTrigger.indexer.equals(next.indexer) && !done(sentTrigger, 0))) {
                findings.note(faults == 0 ? "unneeded run, without a fault" : "unneeded run");
            }
        }
        commands.add(next);
    }

    /** A restarted node has taken over the lease of a command that kept running. */
    void resumed(Command command, long fence) {
        world.trace("RESUME %s", command.token);
        findings.count("resumed runs");
        if (fence != command.fence) {
            findings.fault("resumed with a different fence");
        }
    }

    /**
     * Called when a store records the run with this fencing token as abandoned. All triggers sent for the job so far
     * then need no run.
     */
    private void abandoned(String indexer, long fence) {
        if (abandonedRuns.add(indexer + fence)) {
            boolean started = commands.stream().anyMatch(run -> run.indexer.equals(indexer) && run.fence == fence);
            findings.count(started ? "abandoned runs" : "abandoned before the command started");
            if (faults == 0 && !started) {
                findings.fault("run abandoned without a fault");
            }
            excuse(indexer);
        }
    }

    private int quorum() {
        return fleet.redlock() ? servers.size() / 2 + 1 : 1;
    }

    private void overlap(Command first, Command second) {
        boolean strict = fleet.required() || fleet.needsMysqlLease() || fleet.redlock();
        // A split does not excuse the overlap if the first command has no lease in any store.
        boolean common = strict || servers.stream().noneMatch(server -> tenures.holds(first, server));
        boolean forgot = false;
        int jumped = 0;
        for (Server server : servers) {
            if (tenures.holds(first, server) && tenures.holds(second, server)) {
                common = true;
                // Data loss in a restart counts here only if MySQL granted the second run. Otherwise only a flush
                // counts.
                long lossAt = grantedByMysql(second) ? server.forgotAt : server.flushedAt;
                // A frozen node starts its command long after the grant, so either lock may be the one that was lost.
                forgot |= !strict
                        && Stream.of(first, second).anyMatch(run -> tenures.notRenewedSince(run, server, lossAt));
                jumped +=
                        Stream.of(first, second).anyMatch(run -> tenures.notRenewedSince(run, server, server.jumpedAt))
                                ? 1
                                : 0;
            } else if ((tenures.holds(first, server) && !tenures.missed(second, server))
                    || (tenures.holds(second, server)
                            && !tenures.missed(first, server)
                            && !tenures.leaseExpired(first, server))) {
                common = true;
            }
        }
        world.trace("OVERLAP of %s with %s", second.token, first.token);
        if (jumped >= quorum()) {
            findings.note("overlap, for a clock was set");
        } else if (!common) {
            findings.note("overlap in different stores");
        } else if (!forgot && servers.stream().anyMatch(server -> lostInUnknownRestart(first, second, server))) {
            findings.note("overlap, for a node started after a restart of Redis");
        } else {
            findings.note(forgot ? "overlap, for a store forgot" : "FAULT overlap");
        }
    }

    private boolean lostInUnknownRestart(Command first, Command second, Server server) {
        return !second.node.link(server).knowsOfRestart() && tenures.notRenewedSince(first, server, server.forgotAt);
    }

    private boolean grantedByMysql(Command run) {
        return servers.stream().anyMatch(server -> !server.publishesEvents && tenures.holds(run, server));
    }

    private void fence(Command next) {
        // A fencing token in the future would cover triggers that arrive after the run has started.
        if (!fleet.jumps() && servers.stream().allMatch(server -> server.clock() < next.fence)) {
            findings.fault("fence in the future");
        }
        Command previous = largestFence.get(next.indexer);
        if (previous == null || next.fence > previous.fence) {
            largestFence.put(next.indexer, next);
            return;
        }
        boolean witnessed =
                servers.stream().anyMatch(server -> tenures.remembers(previous, server) && tenures.holds(next, server));
        findings.note(
                witnessed || fleet.required() || fleet.redlock()
                        ? "FAULT fence not larger"
                        : "fence not larger: a store forgot, or another one gave it");
    }

    /** Whether a completed run covers the trigger. */
    private boolean done(SentTrigger sentTrigger, long slack) {
        return commands.stream()
                .filter(run -> !run.exec && run.indexer.equals(sentTrigger.indexer) && run.exitedNormally)
                .anyMatch(run -> (fleet.queue() ? run.startedAt : run.endedAt) + slack >= sentTrigger.at);
    }

    // Checks that run twice a second

    /** Checks that the lock of a run that has ended, or never started, disappears within one TTL. */
    void sample() {
        Set<String> present = new HashSet<>();
        for (Server server : servers) {
            for (Lock lock : Schedule.locks(server)) {
                String key = server.name + lock.owner();
                if (isOrphan(lock, server) && present.add(key)) {
                    checkOrphan(key, lock.owner());
                }
            }
        }
        orphans.keySet().retainAll(present);
        world.after(500 * MS, this::sample);
    }

    private boolean isOrphan(Lock lock, Server server) {
        return lock.owner().startsWith("n") && !isInUse(lock) && !tenures.clockSetSinceStored(lock.owner(), server);
    }

    /** A write that is retried or arrives late sets the lock again, so the TTL counts from the last such write. */
    private void checkOrphan(String key, String token) {
        long since = Math.max(orphans.computeIfAbsent(key, first -> world.now()), tenures.disturbedAt(token));
        if (world.now() - since > Fleet.TTL * 101 / 100 + 2100 * MS) {
            world.trace("OUTLIVED its run by more than a ttl: %s", key);
            findings.fault("lock for more than a ttl after its run");
            orphans.put(key, Long.MAX_VALUE / 2);
        }
    }

    private boolean isInUse(Lock lock) {
        return commands.stream()
                .anyMatch(run -> (run.isRunning() || run.hasStatement()) && run.token.equals(lock.owner()));
    }

    // Checks at the end of the schedule

    void end(List<Node> nodes) {
        policies.end();
        triggers.stream()
                .filter(sentTrigger -> sentTrigger.accepted && !sentTrigger.excused)
                .forEach(this::checkTriggerCovered);
        for (Node node : nodes) {
            for (String indexer : Schedule.INDEXERS) {
                if (!node.dead && node.indexer(indexer).status().getInteger("waiting") > 0) {
                    findings.fault("a trigger was never answered");
                }
            }
        }
        servers.stream()
                .flatMap(server -> Schedule.locks(server).stream())
                .filter(lock -> !lock.owner().isEmpty() && !isInUse(lock))
                .forEach(lock -> findings.fault("lock without an owner at the end"));
        findings.count("triggers", triggers.size());
        findings.count(
                "runs cut short",
                commands.stream()
                        .filter(run -> !run.isRunning() && !run.exitedNormally)
                        .count());
        servers.stream().filter(server -> server.publishesEvents).forEach(this::events);
    }

    private void checkTriggerCovered(SentTrigger sentTrigger) {
        if (done(sentTrigger, 0)) {
            return;
        }
        world.trace("LOST trigger of %d ms for %s: %s", sentTrigger.at / MS, sentTrigger.indexer, sentTrigger.answers);
        if (done(sentTrigger, GRACE)) {
            findings.note("trigger in the moment in which a run began");
        } else if (servers.size() > 1 && done(sentTrigger, sentTrigger.clockSpread + GRACE + 60 * MS)) {
            findings.note("trigger within the difference of two clocks of a run's begin");
        } else if (coveredByUnreleasedRun(sentTrigger)) {
            findings.note("skip: content with a run that was over, not yet released");
        } else if (metUnrevokedLock(sentTrigger)) {
            findings.note("skip: held by a revoked run, in a store that missed the revocation");
        } else if (forgottenSince(sentTrigger.at)) {
            findings.note("trigger lost, for a store forgot");
        } else {
            boolean clockSet = servers.stream().anyMatch(server -> server.jumpedAt >= 0);
            findings.note(clockSet ? "trigger lost, for a clock was set" : "FAULT trigger lost");
        }
    }

    /**
     * Whether enough stores lost data after this moment to erase a write. Always false with a required MySQL, which
     * keeps its data.
     */
    private boolean forgottenSince(long moment) {
        return !fleet.required()
                && servers.stream().filter(server -> server.forgotAt >= moment).count() >= quorum();
    }

    private boolean coveredByUnreleasedRun(SentTrigger sentTrigger) {
        return !fleet.queue()
                && commands.stream()
                        .filter(run -> !run.exec && run.indexer.equals(sentTrigger.indexer) && run.exitedNormally)
                        .anyMatch(run -> run.endedAt < sentTrigger.at
                                && servers.stream()
                                        .anyMatch(server -> tenures.wasStoredAt(run, server, sentTrigger.at)));
    }

    void revoked(String token) {
        revoked.add(token);
    }

    /**
     * Whether the trigger was skipped by a store that had missed a revocation and still showed an ordinary run. With
     * {@code whenBusy: skip}, triggers are dropped until that run's release.
     */
    private boolean metUnrevokedLock(SentTrigger sentTrigger) {
        return !fleet.queue()
                && sentTrigger.answers.toString().contains("skipped held")
                && sentTrigger.revokedRunHeldLock;
    }

    /**
     * Checks that no run event is published twice, and that a run has both {@code lock-won} and {@code released}.
     * Events may be missing for an exec, or if the run's node died.
     */
    private void events(Server redis) {
        redis.contradicted.forEach(token -> findings.fault("lock-won and released disagree"));
        redis.publishCounts.forEach((event, times) -> {
            String token = event.substring(event.indexOf(' ') + 1);
            boolean ended = redis.publishCounts.containsKey("released " + token);
            if (times > 1) {
                findings.note(redis.forgotAt >= 0 ? "event told twice, for Redis forgot" : "FAULT event told twice");
            }
            // An exec whose command has exited does not wait for Redis to come back.
            boolean exec = commands.stream().anyMatch(run -> run.exec && run.token.equals(token));
            if (event.startsWith("lock-won") && !ended && !exec && issuerIsAlive(token)) {
                world.trace("UNPAIRED %s in %s", event, redis.name);
                findings.note(
                        redis.forgotAt >= 0
                                ? "lock-won without released, for Redis forgot"
                                : "FAULT lock-won without released");
            }
        });
        commands.stream()
                .filter(run -> !run.exec && issuerIsAlive(run.token))
                .filter(run -> !redis.publishCounts.containsKey("lock-won " + run.token))
                .forEach(run -> findings.fault("lock-won never told"));
    }

    /** Whether the node that issued the owner token is running and has not restarted since. */
    private boolean issuerIsAlive(String token) {
        return commands.stream()
                .map(run -> run.node)
                .anyMatch(node -> !node.dead && token.startsWith("n" + node.id() + ":" + node.life() + ":"));
    }
}
