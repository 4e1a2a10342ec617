package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that every accepted trigger is covered by a run, and that no trigger id runs twice. */
final class TriggerCheck {
    /**
     * How long after a run's start a trigger without an id still counts as that run's. Nodes backdate it by up to 60
     * ms, and their clocks advance in steps of 10 ms.
     */
    private static final long MERGE_WINDOW = 90 * MS;

    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final Tenures tenures;
    private final Verdicts verdicts;
    private final List<Command> runs = new ArrayList<>();
    private final List<SentTrigger> triggers = new ArrayList<>();
    /** By owner token, the runs that were revoked or abandoned, and are therefore not repeated. */
    private final Map<String, Dropped> dropped = new HashMap<>();

    /** @param at when a store first recorded that the run is not repeated */
    private record Dropped(String job, String token, long at) {}

    TriggerCheck(World world, Fleet fleet, List<Server> servers, Tenures tenures, Verdicts verdicts) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.tenures = tenures;
        this.verdicts = verdicts;
    }

    SentTrigger sent(SentTrigger trigger) {
        trigger.at = world.now();
        trigger.firstStoreClock = servers.get(0).clock();
        triggers.add(trigger);
        verdicts.count("triggers");
        return trigger;
    }

    void dropped(String job, String token) {
        dropped.putIfAbsent(token, new Dropped(job, token, world.now()));
    }

    /** A run is given up only while no other trigger is queued. */
    void givenUp(String job) {
        triggersOf(job).forEach(trigger -> trigger.givenUp = true);
    }

    private Stream<SentTrigger> triggersOf(String job) {
        return triggers.stream().filter(trigger -> trigger.indexer.equals(job));
    }

    private Stream<Command> runsOf(String job) {
        return runs.stream().filter(run -> run.indexer.equals(job));
    }

    /** Whether a trigger that no completed run covers justifies a new run of the job. */
    boolean needsRun(String job) {
        return triggersOf(job).anyMatch(trigger -> !isCovered(trigger, 0));
    }

    void started(Command next) {
        // A retry keeps the id of its trigger.
        if (!next.triggerId.isEmpty() && !fleet.followsUp()) {
            runsOf(next.indexer)
                    .filter(first -> first.triggerId.equals(next.triggerId))
                    .forEach(first -> checkRepeat(first, next));
        }
        if (fleet.atMostOnce() && next.triggerId.isEmpty() && !needsRun(next.indexer) && !hasLateId(next.indexer)) {
            verdicts.fault("run without a trigger", next.token);
        }
        runs.add(next);
    }

    /** Whether an id that has not run was queued after the last start. Its node cannot know when it was sent. */
    private boolean hasLateId(String job) {
        return triggersOf(job)
                .filter(trigger -> trigger.id != null)
                .anyMatch(trigger -> runsOf(job)
                        .allMatch(run -> run.startedAt < trigger.queuedAt && !run.triggerId.equals(trigger.id)));
    }

    private void checkRepeat(Command first, Command next) {
        boolean atMostOnce = fleet.isAtMostOnce(first.node.id());
        if (!atMostOnce && !first.completed()) {
            return;
        }
        String repeat = next.triggerId + " in " + first.token + " and " + next.token;
        Optional<String> loss = lossOfWrite(first).or(() -> lossOfIdDuring(first));
        if (loss.isPresent()) {
            verdicts.exempt(Exemption.REPEAT_AFTER_DATA_LOSS, repeat, loss.get());
        } else if (!atMostOnce && !isResultStored(first)) {
            verdicts.exempt(Exemption.REPEAT_OF_UNSTORED_RESULT, repeat, "too few stores had the release in time");
        } else if (!atMostOnce && isRevocationHidden(first, next.node)) {
            verdicts.exempt(Exemption.CHANGE_IN_UNREACHABLE_STORE, repeat, "only Redis had the revocation");
        } else {
            verdicts.fault(atMostOnce ? "run repeated despite onInterrupt: fail" : "trigger id ran twice", repeat);
        }
    }

    /** Whether the run's node died before it stored a result, and the run was then revoked in Redis alone. */
    private boolean isRevocationHidden(Command run, Node reader) {
        return fleet.mysqlGrants()
                && dropped.containsKey(run.token)
                && !tenures.hasResult(run, servers.get(1))
                && tenures.isRevoked(run, servers.get(0))
                && !reader.link(servers.get(0)).isResponding(run.indexer);
    }

    private boolean isResultStored(Command run) {
        return servers.stream().filter(server -> hasResult(run, server)).count() >= fleet.quorum();
    }

    /** With MySQL, Redis's copy counts only if no takeover is possible without Redis. */
    private boolean hasResult(Command run, Server server) {
        boolean counts = !fleet.mysql()
                || !server.publishesEvents
                || (fleet.mysqlGrants() && tenures.reliesOnRedis(run, servers.get(1)));
        return counts && tenures.hasResult(run, server);
    }

    /** A data loss after which too few servers have the run's grant or, if it is repeatable, its result. */
    private Optional<String> lossOfWrite(Command run) {
        boolean needsResult = !fleet.isAtMostOnce(run.node.id());
        List<Server> had = servers.stream()
                .filter(server -> needsResult ? hasResult(run, server) : tenures.wasStored(run, server))
                .toList();
        // A frozen node may start its command up to one TTL after the grant was stored.
        long since = needsResult ? run.endedAt : Math.max(0, run.startedAt - Fleet.TTL);
        return lossAmong(had, since);
    }

    /** A data loss during the run, after which a node that has never read the id can take it for a new one. */
    private Optional<String> lossOfIdDuring(Command run) {
        List<Server> had = servers.stream()
                .filter(server -> tenures.wasStored(run, server))
                .toList();
        return lossAmong(had, run.startedAt);
    }

    private Optional<String> lossAmong(List<Server> had, long since) {
        List<Server> lost =
                had.stream().filter(server -> server.forgotAt >= since).toList();
        return lost.stream()
                .findFirst()
                .filter(any -> had.size() - lost.size() < fleet.quorum())
                .map(server -> "%s lost data at %.3f".formatted(server.name, server.forgotAt / 1e6));
    }

    /**
     * Checks a "duplicate" response immediately, because a later run would hide a lost trigger. This needs an {@link
     * Fleet#instant} fleet, which has no faults and gives every trigger an id.
     */
    void calledDuplicate(SentTrigger trigger) {
        if (!fleet.instant()) {
            return;
        }
        if (!isCovered(trigger, 0) && unreleasedRunAt(trigger).isEmpty()) {
            verdicts.fault("trigger settled by a run that started before it", trigger);
        }
        if (trigger.deliveries == 1 && runsOf(trigger.indexer).noneMatch(run -> run.startedAt >= trigger.at)) {
            verdicts.fault("new id called a duplicate of a run that started before it", trigger);
        }
    }

    /** Checks a trigger that was skipped as unavailable. A MySQL outage alone is no reason for that. */
    void refused(SentTrigger trigger, Node node, long receivedAt) {
        if (fleet.mysqlGrants() && node.links.get(0).hasWorkedSince(receivedAt) && node.frozenUntil < receivedAt) {
            verdicts.fault("trigger refused although Redis was up", trigger);
        }
    }

    private boolean isCovered(SentTrigger trigger, long slack) {
        return runsOf(trigger.indexer)
                .filter(run -> run.exitedNormally)
                .anyMatch(run -> (fleet.queue() ? run.startedAt : run.endedAt) + slack >= trigger.at);
    }

    /** Whether a revoked or abandoned run would have covered the trigger. A trigger that it had queued still runs. */
    private boolean isDroppedWithRun(SentTrigger trigger, long slack) {
        return dropped.values().stream()
                .filter(run -> run.job().equals(trigger.indexer) && !tenures.isOfExec(run.token()))
                .anyMatch(run -> (fleet.queue() ? tenures.startOf(run.token()) : run.at()) + slack >= trigger.at);
    }

    private boolean isSettled(SentTrigger trigger, long slack) {
        return trigger.givenUp || isCovered(trigger, slack) || isDroppedWithRun(trigger, slack);
    }

    void end() {
        triggers.stream()
                .filter(trigger -> trigger.isAccepted() && !isSettled(trigger, 0))
                .forEach(this::classifyLoss);
    }

    private void classifyLoss(SentTrigger trigger) {
        Optional<String> unreleased = unreleasedRunAt(trigger);
        Optional<String> cancelled = cancelledRunAt(trigger);
        Optional<String> loss = lossOfTrigger(trigger);
        if (trigger.id == null && isSettled(trigger, MERGE_WINDOW)) {
            verdicts.exempt(Exemption.TRIGGER_MERGED_WITH_STARTING_RUN, trigger, "a run had just started");
        } else if (unreleased.isPresent()) {
            verdicts.exempt(Exemption.TRIGGER_BEFORE_RELEASE, trigger, unreleased.get() + " still had its lock");
        } else if (cancelled.isPresent()) {
            verdicts.exempt(
                    Exemption.TRIGGER_DURING_MISSED_CANCELLATION, trigger, cancelled.get() + " still had its lock");
        } else if (isDatedBeforeARun(trigger)) {
            verdicts.exempt(Exemption.TRIGGER_DATED_BY_SLOWER_CLOCK, trigger, "Redis's clock was behind MySQL's");
        } else if (loss.isPresent()) {
            verdicts.exempt(Exemption.STATE_FORGOTTEN_BY_ALL, trigger, loss.get());
        } else {
            verdicts.fault("trigger lost", trigger);
        }
    }

    /**
     * Whether Redis alone has accepted a trigger without an id, at a time that its clock dates before the fencing token
     * of a run on the other side. A node that knows MySQL's clock must allow for that.
     */
    private boolean isDatedBeforeARun(SentTrigger trigger) {
        return fleet.mysqlGrants()
                && trigger.id == null
                && !trigger.mayBeStoredIn(servers.get(1))
                && !trigger.wasAcceptedWithKnownClock()
                && runsOf(trigger.indexer)
                        .filter(run -> run.exitedNormally && run.startedAt < trigger.at)
                        .anyMatch(run -> run.fence >= trigger.firstStoreClock);
    }

    /** A data loss in the servers that may have stored the trigger, unless a node that accepted it is still running. */
    private Optional<String> lossOfTrigger(SentTrigger trigger) {
        return lossAmong(servers.stream().filter(trigger::mayBeStoredIn).toList(), trigger.at)
                .filter(loss -> !trigger.isRemembered());
    }

    private Optional<String> unreleasedRunAt(SentTrigger trigger) {
        return runsOf(trigger.indexer)
                .filter(run -> run.exitedNormally && run.endedAt < trigger.at)
                .map(run -> run.token)
                .filter(token -> skipsBecauseOf(token, trigger))
                .findFirst();
    }

    private Optional<String> cancelledRunAt(SentTrigger trigger) {
        return dropped.values().stream()
                .filter(run -> run.job().equals(trigger.indexer))
                .map(Dropped::token)
                .filter(token -> skipsBecauseOf(token, trigger))
                .findFirst();
    }

    private boolean skipsBecauseOf(String token, SentTrigger trigger) {
        return !fleet.queue() && servers.stream().anyMatch(server -> tenures.wasStoredAt(token, server, trigger.at));
    }
}
