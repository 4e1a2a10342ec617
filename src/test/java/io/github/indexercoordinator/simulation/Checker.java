package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore.Lock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the invariants of one schedule of the lock simulation. */
final class Checker {
    final PolicyChecker policies;
    final TriggerCheck triggers;

    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final Tenures tenures;
    private final Verdicts verdicts;
    private final OverlapCheck overlaps;
    private final List<Command> commands = new ArrayList<>();
    private final Map<String, Command> largestFence = new HashMap<>();
    private final Map<String, Long> orphans = new HashMap<>();
    private final Set<String> abandonedRuns = new HashSet<>();
    private boolean hadFault;

    Checker(World world, Fleet fleet, List<Server> servers, Tenures tenures, Verdicts verdicts) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.tenures = tenures;
        this.verdicts = verdicts;
        policies = new PolicyChecker(world, fleet, verdicts);
        triggers = new TriggerCheck(world, fleet, servers, tenures, verdicts);
        overlaps = new OverlapCheck(world, fleet, servers, tenures, verdicts);
        for (Server server : servers) {
            server.onAbandoned = this::abandoned;
            server.onRevocation = this::dropped;
        }
    }

    Stream<Command> commands() {
        return commands.stream();
    }

    void fault() {
        hadFault = true;
    }

    void givenUp(String job) {
        policies.excuse(job);
        triggers.givenUp(job);
    }

    private void dropped(String job, String token) {
        policies.excuse(job);
        triggers.dropped(job, token);
    }

    private void abandoned(String job, String runId) {
        if (abandonedRuns.add(runId)) {
            String token = tenures.tokenOf(runId);
            boolean started = commands.stream().anyMatch(run -> run.token.equals(token));
            verdicts.count(started ? "abandoned runs" : "abandoned before the command started");
            if (!hadFault && !started) {
                verdicts.fault("run abandoned without a fault", token);
            }
            dropped(job, token);
        }
    }

    /** Call this before a running server loses everything that was written after {@code keptUntil}. */
    void beforeFlush(Server server, long keptUntil, List<Node> nodes) {
        overlaps.beforeFlush(
                server,
                nodes,
                commands.stream()
                        .filter(run -> run.startedAt > keptUntil + Fleet.TTL)
                        .toList());
    }

    // Checks at the start of a command

    void started(Command next) {
        world.trace("START %s of %s, fence %d, trigger %s", next.token, next.indexer, next.fence, next.triggerId);
        verdicts.count(next.exec ? "exec runs" : "runs");
        tenures.started(next);
        if (next.node.draining && !next.exec) {
            verdicts.fault("a draining node started a run", next.token);
        }
        overlaps.started(next, commands.stream().filter(Command::isRunning).toList());
        if (!next.exec) {
            checkFence(next);
            if (!fleet.followsUp() && !triggers.needsRun(next.indexer)) {
                verdicts.count(hadFault ? "unneeded run" : "unneeded run, without a fault");
            }
            triggers.started(next);
            policies.started(next);
        }
        commands.add(next);
    }

    /** A restarted node has taken over the lease of a command that kept running. */
    void resumed(Command command, long fence) {
        world.trace("RESUME %s", command.token);
        verdicts.count("resumed runs");
        if (fence != command.fence) {
            verdicts.fault("resumed with a different fence", command.token);
        }
    }

    private void checkFence(Command next) {
        // A fencing token in the future would cover triggers that arrive after the run has started.
        if (!fleet.jumps() && servers.stream().allMatch(server -> server.clock() < next.fence)) {
            verdicts.fault("fence in the future", next.token);
        }
        Command largest = largestFence.get(next.indexer);
        if (largest == null || next.fence > largest.fence) {
            largestFence.put(next.indexer, next);
        } else if (servers.size() == 1
                && servers.get(0).forgotAt >= largest.startedAt
                && next.node.frozenUntil >= largest.startedAt) {
            verdicts.exempt(
                    Exemption.SMALLER_FENCE_AFTER_DATA_LOSS,
                    next.token,
                    "the store lost " + largest.token + " while the node was frozen");
        } else {
            verdicts.fault("fence not larger", next.token);
        }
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
        return lock.owner().startsWith("n")
                && lock.lapse().isEmpty()
                && !isInUse(lock)
                && !tenures.clockSetSinceStored(lock.owner(), server);
    }

    /** A write that is retried or arrives late sets the lock again, so the TTL counts from the last such write. */
    private void checkOrphan(String key, String token) {
        long since = Math.max(orphans.computeIfAbsent(key, first -> world.now()), tenures.disturbedAt(token));
        if (world.now() - since > Fleet.TTL * 101 / 100 + 2100 * MS) {
            verdicts.fault("lock for more than a ttl after its run", key);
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
        triggers.end();
        for (Node node : nodes) {
            for (String indexer : Schedule.INDEXERS) {
                if (!node.dead && node.indexer(indexer).status().getInteger("waiting") > 0) {
                    verdicts.fault("a trigger was never answered", indexer);
                }
            }
        }
        servers.stream()
                .flatMap(server -> Schedule.locks(server).stream())
                .filter(lock -> !lock.owner().isEmpty() && !isInUse(lock))
                .forEach(lock -> verdicts.fault("lock without an owner at the end", lock));
        servers.stream().filter(server -> server.publishesEvents).forEach(this::events);
    }

    /**
     * Checks that no run event is published twice, and that a run has both {@code lock-won} and {@code released}.
     * Events may be missing for an exec, or if the run's node died.
     */
    private void events(Server redis) {
        redis.contradicted.forEach(token -> verdicts.fault("lock-won and released disagree", token));
        redis.publishCounts.forEach((event, times) -> {
            String token = event.substring(event.indexOf(' ') + 1);
            boolean ended = redis.publishCounts.containsKey("released " + token);
            if (times > 1 && redis.repeatedAfterLoss.contains(event)) {
                verdicts.exempt(Exemption.EVENT_SENT_TWICE, event, redis.name + " had lost its record of it");
            } else if (times > 1) {
                verdicts.fault("event told twice", event);
            }
            // An exec whose command has exited does not wait for Redis to come back.
            boolean exec = commands.stream().anyMatch(run -> run.exec && run.token.equals(token));
            if (event.startsWith("lock-won") && !ended && !exec && issuerIsAlive(token)) {
                if (redis.lostEvents.contains(event)) {
                    verdicts.exempt(Exemption.RELEASED_EVENT_LOST, event, redis.name + " had lost its record of it");
                } else {
                    verdicts.fault("lock-won without released", event + " in " + redis.name);
                }
            }
        });
        commands.stream()
                .filter(run -> !run.exec && issuerIsAlive(run.token))
                .filter(run -> !redis.publishCounts.containsKey("lock-won " + run.token))
                .forEach(run -> verdicts.fault("lock-won never told", run.token));
    }

    /** Whether the node that issued the owner token is running and has not restarted since. */
    private boolean issuerIsAlive(String token) {
        return commands.stream()
                .map(run -> run.node)
                .anyMatch(node -> !node.dead && token.startsWith("n" + node.id() + ":" + node.life() + ":"));
    }
}
