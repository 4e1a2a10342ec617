package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Chooses the triggers, operator actions and faults of a history. */
public final class Scenario {
    /** The period in which all actions and faults start, except in a fleet with a {@link RecurringFault}. */
    static final long LENGTH = 3 * MINUTE;

    private static final long DEPLOYMENT_WAIT = 20 * MINUTE;
    /** A wait so short that it often times out while a job is still running. */
    private static final long IMPATIENT_WAIT = 3 * SECOND;

    private final Dice dice;
    private final List<Step> steps;
    private final Setup setup;
    private final RandomFaults faults;
    private final boolean healthy;
    private final boolean isLong;
    private long reloadAt = Work.NEVER;
    private int triggers;

    private Scenario(Topology topology, long seed) {
        dice = new Dice(seed, "steps");
        steps = new ArrayList<>(RandomSetup.steps(topology, seed));
        setup = Setup.of(topology, steps);
        faults = new RandomFaults(setup, dice, steps::add);
        healthy = dice.chance(0.15) && !setup.isCongested();
        isLong = dice.chance(0.03);
    }

    public static List<Step> steps(Topology topology, Optional<RecurringFault> recurring, long seed) {
        Scenario scenario = new Scenario(topology, seed);
        if (recurring.isPresent()) {
            scenario.planRecurring(recurring.get());
        } else if (scenario.healthy) {
            scenario.planHealthy();
        } else if (topology == Topology.ONE_STORE && seed % 6 == 0) {
            scenario.planFailover();
        } else {
            scenario.planFaults();
        }
        return scenario.steps;
    }

    private void planWork() {
        if (dice.chance(0.3)) {
            reload(anyTime());
        }
        sometimes(4, at -> trigger(at, anyJob(at)));
        if (dice.chance(0.3)) {
            slotCalls(anyJob(0));
        }
    }

    private void planHealthy() {
        add(DueAction.HEALTHY, 0);
        planWork();
        exec(anyTime(), DueAction.ALL_LOCKS, Operator.Script.SUCCEEDS);
        sometimes(1, at -> add(DueAction.ROLLING_RESTART, at));
        sometimes(2, this::harmlessPause);
        if (setup.topology == Topology.REDIS_AND_MYSQL && dice.chance(0.7)) {
            DueAction outage = dice.chance(0.5) ? DueAction.OUTAGE : DueAction.BACKUP_LOCK;
            add(outage, dice.upTo(LENGTH / 2), "mysql", dice.upTo(LENGTH));
        }
    }

    private void planFaults() {
        if (isLong) {
            add(DueAction.LONG, 0);
        }
        planWork();
        endCrontabs(0.3);
        sometimes(2, this::anyExec);
        sometimes(2, this::pause);
        sometimes(1, this::intervene);
        sometimes(2, this::disruptNode);
        sometimes(2, faults::disruptStore);
        add(DueAction.SNAPSHOT, dice.upTo(LENGTH / 2));
        if (dice.chance(0.15)) {
            abortedExec(anyTime());
        }
        if (setup.redis && dice.chance(0.1)) {
            ordersAroundDataLoss(dice.upTo(LENGTH / 2));
        }
        if (setup.topology != Topology.ONE_STORE) {
            planFaultsOfSeveralStores();
        }
    }

    private void endCrontabs(double share) {
        for (IndexerSettings job : jobs(0)) {
            if (job.policy().expectEvery().isPresent() && dice.chance(share)) {
                add(DueAction.CRONTAB_ENDS, dice.upTo(LENGTH), job.id());
            }
        }
    }

    /** Lets the stores fail again and again, and sends one job a trigger during each outage of the first few. */
    private void planRecurring(RecurringFault fault) {
        planWork();
        endCrontabs(0.6);
        long start = 30 * SECOND + dice.upTo(LENGTH - 30 * SECOND);
        long downtime = 3 * SECOND + dice.upTo(20 * SECOND);
        long period;
        if (fault == RecurringFault.OUTAGES) {
            period = dice.chance(0.8) ? 310 * SECOND + dice.upTo(9 * MINUTE) : 90 * SECOND + dice.upTo(3 * MINUTE);
            faults.repeatOutage(start, period, 35 * MINUTE, downtime);
        } else {
            period = downtime + 2 * SECOND + dice.upTo(dice.chance(0.4) ? 10 * SECOND : MINUTE);
            faults.crashLoop(start, period, 4 * MINUTE + dice.upTo(20 * MINUTE), downtime);
        }
        String job = anyJob(0);
        for (int i = dice.below(6); i > 0; i--) {
            trigger(start + (i - 1) * period + dice.upTo(downtime), job);
        }
        if (dice.chance(0.3)) {
            // The node restarts shortly before an outage, so that it has had time to store what it has missed.
            long at = start + (1 + dice.below(3)) * period - SECOND;
            add(dice.chance(0.5) ? DueAction.STOP : DueAction.CRASH, at, anyMachine(), dice.upTo(MINUTE));
        }
    }

    private void planFaultsOfSeveralStores() {
        sometimes(1, faults::cutLink);
        if (dice.chance(0.3)) {
            faults.wrongPassword();
        }
        sometimes(1, this::disruptBusyStore);
        sometimes(1, this::replaceSilence);
        if (setup.topology == Topology.REDIS_AND_MYSQL) {
            sometimes(2, this::partition);
        }
    }

    /** Divides the network during a run, and sends work to both sides, because random timing rarely does. */
    private void partition(long at) {
        String job = anyJob(at);
        long length = dice.upTo(dice.chance(0.4) ? 20 * SECOND : 150 * SECOND);
        faults.partition(at, length);
        if (dice.chance(0.5)) {
            trigger(at - dice.upTo(2 * SECOND), job);
        } else if (dice.chance(0.5)) {
            anyExec(at - dice.upTo(2 * SECOND));
        }
        String id = "t" + triggers++;
        setup.machines.forEach(node -> add(DueAction.TRIGGER, at + dice.upTo(length), job, id, node));
        if (dice.chance(0.3)) {
            anyExec(at + dice.upTo(length));
        }
        if (dice.chance(0.3)) {
            DueAction restart = dice.chance(0.5) ? DueAction.STOP : DueAction.CRASH;
            add(restart, at + dice.upTo(length / 2), anyMachine(), dice.upTo(length / 2));
        }
        if (dice.chance(0.2)) {
            faults.loseData(Math.min(at + dice.upTo(length), LENGTH));
        }
    }

    /** Makes a slot fall into the time in which one node is cut off before a {@link Failover}. */
    private void planFailover() {
        Optional<Long> slotWithCatchUp = jobs(0).stream()
                .filter(job -> !job.policy().catchUp().isZero())
                .flatMap(job -> Timetable.of(job).stream())
                .map(times -> Host.time(times.next(Host.instant(20 * SECOND))))
                .findFirst();
        long slot = slotWithCatchUp.orElse(History.nextMinute(0) + dice.below(3) * MINUTE);
        long cutAt = slot - SECOND - dice.upTo(10 * SECOND);
        long failsAt = slot + 20 * SECOND + dice.upTo(35 * SECOND);
        add(DueAction.FAILOVER, cutAt, failsAt - cutAt, dice.upTo(dice.chance(0.5) ? SECOND : Failover.RECOVERY_TIME));
        add(DueAction.SNAPSHOT, slot - 100 * MS - dice.upTo(10 * SECOND));
        if (slotWithCatchUp.isPresent() && dice.chance(0.7)) {
            // The restart discards the waiting slot, so that only the catch-up requests the run.
            add(DueAction.STOP, slot + SECOND, setup.machines.get(0), 0L);
        }
    }

    /**
     * Disrupts a store while a job runs repeatedly. Random timing rarely makes a store miss the end of one run and
     * return during the next.
     */
    private void disruptBusyStore(long at) {
        String job = anyJob(at);
        trigger(at, job);
        faults.disruptStore(at + dice.upTo(SECOND));
        for (int i = 0; i < 4; i++) {
            trigger(at + dice.upTo(30 * SECOND), job);
        }
    }

    private void replaceSilence(long at) {
        add(DueAction.SILENCE, at, 30 * 24 * 60 * MINUTE);
        add(DueAction.SILENCE, at + dice.upTo(10 * SECOND), 20 * SECOND);
    }

    private void add(DueAction action, long at, Object... values) {
        steps.add(action.at(at, values));
    }

    private void sometimes(int most, LongConsumer choice) {
        for (int i = dice.below(most + 1); i > 0; i--) {
            choice.accept(anyTime());
        }
    }

    private long anyTime() {
        return 5 * SECOND + dice.upTo(LENGTH - 5 * SECOND);
    }

    private List<IndexerSettings> jobs(long at) {
        return List.copyOf(setup.configuration(setup.machines.get(0), at > reloadAt)
                .indexers()
                .values());
    }

    private String anyJob(long at) {
        return dice.anyOf(jobs(at)).id();
    }

    private String anyMachine() {
        return dice.anyOf(setup.machines);
    }

    private void reload(long at) {
        reloadAt = Math.min(reloadAt, at);
        add(DueAction.RELOAD, at);
    }

    // Triggers

    /** Simulates two servers with the same {@code exec --slot} crontab line. The second server is sometimes late. */
    private void slotCalls(String job) {
        for (long slot = 30 * SECOND; slot < LENGTH; slot += 30 * SECOND) {
            slotCall(slot + dice.upTo(5 * MS), job);
            slotCall(slot + dice.upTo(dice.chance(0.5) ? 5 * MS : 20 * SECOND), job);
        }
    }

    private void slotCall(long at, String job) {
        long length = 50 * MS + dice.upTo(dice.chance(0.5) ? SECOND : setup.longestRun(job));
        if (!healthy && dice.chance(0.2)) {
            add(DueAction.KILLED_SLOT_CALL, at, anyMachine(), job, dice.upTo(20 * SECOND), length);
        } else {
            long wait = healthy || dice.chance(0.8) ? SlotCaller.DEFAULT_WAIT : 5 * SECOND;
            String result = !healthy && dice.chance(0.2) ? "fails" : "succeeds";
            add(DueAction.SLOT_CALL, at, anyMachine(), job, wait, result, length);
        }
    }

    private void trigger(long at, String job) {
        String id = healthy || dice.chance(0.7) ? "t" + triggers++ : DueAction.NO_ID;
        add(DueAction.TRIGGER, at, job, id, setup.redis && dice.chance(0.6) ? DueAction.ALL_NODES : anyMachine());
    }

    // Operators

    private void anyExec(long at) {
        Operator.Script script = anyScript();
        switch (dice.below(6)) {
            case 0 -> exec(at, anyJob(at), script);
            case 1 ->
                exec(
                        at,
                        String.join(
                                ",",
                                Stream.of(anyJob(at), anyJob(at)).distinct().toList()),
                        script);
            case 2 ->
                dice.anyOf(jobs(at)).groups().stream()
                        .findFirst()
                        .ifPresent(group -> exec(at, IndexerSettings.lockName(group), script));
            default -> {
                exec(at, DueAction.ALL_LOCKS, script);
                if (dice.chance(0.2)) {
                    reload(at + dice.upTo(MINUTE));
                }
            }
        }
    }

    private void exec(long at, String locks, Operator.Script script) {
        long wait = dice.below(3) * MINUTE;
        if (locks.equals(DueAction.ALL_LOCKS)) {
            wait = healthy || dice.chance(0.8) ? DEPLOYMENT_WAIT : IMPATIENT_WAIT;
        }
        long longest = healthy || script == Operator.Script.IS_KILLED || dice.chance(0.7) ? 80 * SECOND : 5 * MINUTE;
        add(DueAction.EXEC, at, anyMachine(), locks, wait, SECOND + dice.upTo(longest), script.words);
    }

    private Operator.Script anyScript() {
        if (isLong && dice.chance(0.3)) {
            return Operator.Script.HANGS;
        }
        return dice.chance(0.4)
                ? Operator.Script.SUCCEEDS
                : dice.anyOf(List.of(
                        Operator.Script.FAILS,
                        Operator.Script.FAILS_AND_PAUSES,
                        Operator.Script.IS_KILLED,
                        Operator.Script.IS_REVOKED));
    }

    private void pause(long at) {
        List<String> all = jobs(at).stream().map(IndexerSettings::id).toList();
        String jobs = dice.chance(0.3) ? String.join(",", all) : anyJob(at);
        add(dice.chance(0.3) ? DueAction.PAUSE : DueAction.PAUSE_AND_RESUME, at, jobs, SECOND + dice.upTo(3 * MINUTE));
    }

    /** Pauses a job for a period that contains no slot, so that no trigger is dropped. */
    private void harmlessPause(long at) {
        IndexerSettings job = dice.anyOf(jobs(at));
        long start = History.nextMinute(at) + 5 * SECOND;
        long length = dice.upTo(50 * SECOND);
        if (job.policy().expectEvery().isEmpty() && !hasSlotBetween(job, start - SECOND, start + length + SECOND)) {
            add(DueAction.PAUSE_AND_RESUME, start, job.id(), length);
        }
    }

    private static boolean hasSlotBetween(IndexerSettings job, long start, long end) {
        return Timetable.of(job)
                .filter(times -> times.next(Host.instant(start)).isBefore(Host.instant(end)))
                .isPresent();
    }

    /** Revokes or cancels a job, usually while it is running or has a trigger queued. */
    private void intervene(long at) {
        String job = anyJob(at);
        trigger(at, job);
        trigger(at + dice.upTo(10 * SECOND), job);
        add(dice.chance(0.5) ? DueAction.REVOKE : DueAction.CANCEL, at + dice.upTo(20 * SECOND), job);
    }

    /**
     * Uses a pause to keep a trigger or a retry pending until an {@code exec} has started, and then revokes the exec.
     */
    private void abortedExec(long at) {
        String job = anyJob(at);
        if (dice.chance(0.5)) {
            trigger(at, job);
        } else {
            exec(at, job, Operator.Script.SUCCEEDS);
        }
        trigger(at + SECOND, job);
        add(DueAction.PAUSE, at + 2 * SECOND, job, 2 * MINUTE);
        exec(at + 3 * SECOND, dice.chance(0.3) ? DueAction.ALL_LOCKS : job, Operator.Script.IS_REVOKED);
    }

    /**
     * Pauses and resumes a job around a data loss. Nodes remember the pause or resume that the store lost, but the
     * newer command must still take precedence.
     */
    private void ordersAroundDataLoss(long at) {
        String job = anyJob(at);
        trigger(at + 2 * SECOND, job);
        faults.loseData(at + 40 * SECOND);
        // The store is up again by then, but sometimes no node has restored the lost pause or resume yet.
        long newOrder = at + 52 * SECOND + dice.upTo(20 * SECOND);
        if (dice.chance(0.5)) {
            add(DueAction.PAUSE_AND_RESUME, at, job, SECOND);
            add(DueAction.PAUSE, newOrder, job, 2 * MINUTE);
        } else {
            add(DueAction.PAUSE, at, job, 10 * MINUTE);
            add(DueAction.RESUME, newOrder, job);
        }
        trigger(newOrder + dice.upTo(MINUTE), job);
    }

    // Nodes

    private void disruptNode(long at) {
        if (dice.chance(0.6)) {
            // Starts a run first. A fault at a random time rarely hits a run, let alone a run with a queued trigger.
            String job = jobs(at).stream()
                    .filter(settings -> settings.policy().onInterrupt() == OnInterrupt.FAIL)
                    .map(IndexerSettings::id)
                    .findFirst()
                    .orElseGet(() -> anyJob(at));
            trigger(at, job);
            if (dice.chance(0.5)) {
                trigger(at + 100 * MS, job);
            }
        }
        long downtime = SECOND + dice.upTo(dice.chance(0.5) ? 10 * SECOND : 3 * MINUTE);
        add(dice.chance(0.5) ? DueAction.STOP : DueAction.CRASH, at + dice.upTo(5 * SECOND), anyMachine(), downtime);
    }
}
