package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the triggers, operator actions and faults of a history. */
final class Scenario {
    /** The period in which all actions and faults start. */
    static final long LENGTH = 3 * MINUTE;

    private final History history;
    private final World world;
    private final Stores stores;
    private final StoreFaults faults;
    private final Operator operator;
    private int triggers;
    private boolean restarting;

    Scenario(History history) {
        this.history = history;
        world = history.world;
        stores = history.stores;
        faults = new StoreFaults(history);
        operator = new Operator(history);
    }

    void plan() {
        history.jobs().forEach(this::planCrontab);
        if (history.failover.isPresent()) {
            history.failover.get().plan();
            return;
        }
        sometimes(4, () -> trigger(anyJob()));
        if (world.chance(0.3)) {
            planSlotCalls(anyJob());
        }
        if (world.chance(0.3)) {
            world.at(anyTime(), history::addJob);
        }
        if (history.isHealthy()) {
            world.at(anyTime(), () -> operator.deploy(Operator.Script.SUCCEEDS));
            sometimes(1, this::rollingRestart);
            sometimes(2, this::harmlessPause);
            return;
        }
        sometimes(2, this::exec);
        sometimes(2, this::pause);
        sometimes(1, this::intervene);
        sometimes(2, this::disruptNode);
        sometimes(2, faults::disruptStore);
        world.at(world.upTo(LENGTH / 2), () -> stores.all.forEach(Store::saveSnapshot));
        if (world.chance(0.15)) {
            world.at(anyTime(), this::abortedExec);
        }
        if (history.setup.redis && world.chance(0.1)) {
            world.at(world.upTo(LENGTH / 2), this::ordersAroundDataLoss);
        }
        if (stores.areSeveral()) {
            planFaultsOfSeveralStores();
        }
    }

    private void planFaultsOfSeveralStores() {
        sometimes(1, faults::cutLink);
        if (world.chance(0.3)) {
            faults.wrongPassword();
        }
        sometimes(1, this::disruptBusyStore);
        sometimes(1, this::replaceSilence);
    }

    /**
     * Disrupts a store while a job runs repeatedly. Random timing rarely makes a store miss the end of one run and
     * return during the next.
     */
    private void disruptBusyStore() {
        String job = anyJob();
        trigger(job);
        world.after(world.upTo(SECOND), faults::disruptStore);
        for (int i = 0; i < 4; i++) {
            world.after(world.upTo(30 * SECOND), () -> trigger(job));
        }
    }

    private void replaceSilence() {
        operator.silence(Duration.ofDays(30));
        world.after(world.upTo(10 * SECOND), () -> operator.silence(Duration.ofSeconds(20)));
    }

    private void sometimes(int most, Runnable action) {
        for (int i = world.random.nextInt(most + 1); i > 0; i--) {
            world.at(anyTime(), action);
        }
    }

    private long anyTime() {
        return 5 * SECOND + world.upTo(LENGTH - 5 * SECOND);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(world.random.nextInt(choices.size()));
    }

    private String anyJob() {
        return anyOf(history.jobs());
    }

    // Triggers

    private void planCrontab(String job) {
        history.settings(job).policy().expectEvery().ifPresent(every -> {
            long diesAt = !history.isHealthy() && world.chance(0.3) ? world.upTo(LENGTH) : Work.NEVER;
            long interval = every.toMillis() * MS;
            world.at(world.upTo(interval), () -> runCrontab(job, interval, diesAt));
        });
    }

    private void runCrontab(String job, long interval, long diesAt) {
        if (world.now() >= diesAt) {
            history.dueRuns.add(job, DueRunCheck.Cause.EXPECTED, world.now(), "");
        } else {
            trigger(job);
            world.after(interval, () -> runCrontab(job, interval, diesAt));
        }
    }

    /** Simulates two servers with the same {@code exec --slot} crontab line. The second server is sometimes late. */
    private void planSlotCalls(String job) {
        for (long slot = 30 * SECOND; slot < LENGTH; slot += 30 * SECOND) {
            for (long lateness : List.of(5 * MS, world.chance(0.5) ? 5 * MS : 20 * SECOND)) {
                world.at(slot + world.upTo(lateness), () -> {
                    if (!history.isHealthy() || !history.pauses.isPaused(job)) {
                        new SlotCaller(history, job).run();
                    }
                });
            }
        }
    }

    private void trigger(String job) {
        if (history.isHealthy() && history.pauses.isPaused(job)) {
            return;
        }
        Optional<String> id = Optional.of("t" + triggers++).filter(any -> history.isHealthy() || world.chance(0.7));
        boolean broadcast = history.setup.redis && world.chance(0.6);
        Trigger trigger = new Trigger(job, id, "test", broadcast);
        world.trace("TRIGGER %s", trigger);
        List<Node> nodes = history.liveNodes();
        if (broadcast) {
            nodes.stream()
                    .filter(node -> stores.deliversEventsTo(node.host))
                    .forEach(node -> node.host.after(world.upTo(2 * MS), () -> node.trigger(trigger)));
        } else if (!nodes.isEmpty()) {
            anyOf(nodes).trigger(trigger);
        }
    }

    // Operators

    private void exec() {
        Operator.Script script = anyScript();
        switch (world.random.nextInt(6)) {
            case 0 -> operator.exec(List.of(anyJob()), script);
            case 1 -> operator.exec(Stream.of(anyJob(), anyJob()).distinct().toList(), script);
            case 2 -> operator.execGroupOf(anyJob(), script);
            default -> {
                operator.deploy(script);
                if (world.chance(0.2)) {
                    world.after(world.upTo(MINUTE), history::addJob);
                }
            }
        }
    }

    private Operator.Script anyScript() {
        if (history.isLong() && world.chance(0.3)) {
            return Operator.Script.HANGS;
        }
        return world.chance(0.4)
                ? Operator.Script.SUCCEEDS
                : anyOf(List.of(
                        Operator.Script.FAILS,
                        Operator.Script.FAILS_AND_PAUSES,
                        Operator.Script.IS_KILLED,
                        Operator.Script.IS_REVOKED));
    }

    private void pause() {
        List<String> jobs = world.chance(0.3) ? history.jobs() : List.of(anyJob());
        long length = SECOND + world.upTo(3 * MINUTE);
        if (world.chance(0.3)) {
            jobs.forEach(job -> operator.pause(job, Duration.ofMillis(length / MS)));
        } else {
            jobs.forEach(job -> operator.pause(job, Duration.ofMinutes(10)));
            world.after(length, () -> jobs.forEach(operator::resume));
        }
    }

    /** Pauses a job for a period that contains no slot, so that no trigger is dropped. */
    private void harmlessPause() {
        String job = anyJob();
        if (history.settings(job).policy().expectEvery().isEmpty()) {
            long start = History.nextMinute(world.now()) + 5 * SECOND;
            long end = start + world.upTo(50 * SECOND);
            if (!hasSlotBetween(job, start - SECOND, end + SECOND)) {
                world.at(start, () -> operator.pause(job, Pause.DEFAULT_LENGTH));
                world.at(end, () -> operator.resume(job));
            }
        }
    }

    private boolean hasSlotBetween(String job, long start, long end) {
        return Timetable.of(history.settings(job))
                .filter(times -> times.next(Host.instant(start)).isBefore(Host.instant(end)))
                .isPresent();
    }

    /** Revokes or cancels a job, usually while it is running or has a trigger queued. */
    private void intervene() {
        String job = anyJob();
        trigger(job);
        world.after(world.upTo(10 * SECOND), () -> trigger(job));
        Runnable intervention = world.chance(0.5) ? () -> operator.revoke(job) : () -> operator.cancel(job);
        world.after(world.upTo(20 * SECOND), intervention);
    }

    /**
     * Uses a pause to keep a trigger or a retry pending until an {@code exec} has started, and then revokes the exec.
     */
    private void abortedExec() {
        String job = anyJob();
        if (world.chance(0.5)) {
            trigger(job);
        } else {
            operator.exec(List.of(job), Operator.Script.SUCCEEDS);
        }
        world.after(SECOND, () -> trigger(job));
        world.after(2 * SECOND, () -> operator.pause(job, Duration.ofMinutes(2)));
        world.after(
                3 * SECOND,
                world.chance(0.3)
                        ? () -> operator.deploy(Operator.Script.IS_REVOKED)
                        : () -> operator.exec(List.of(job), Operator.Script.IS_REVOKED));
    }

    /**
     * Pauses and resumes a job around a data loss. Nodes remember the pause or resume that the store lost, but the
     * newer command must still take precedence.
     */
    private void ordersAroundDataLoss() {
        String job = anyJob();
        boolean endsPaused = world.chance(0.5);
        operator.pause(job, Duration.ofMinutes(10));
        if (endsPaused) {
            world.after(SECOND, () -> operator.resume(job));
        }
        world.after(2 * SECOND, () -> trigger(job));
        world.after(40 * SECOND, faults::loseData);
        // The store is up again by then, but sometimes no node has restored the lost pause or resume yet.
        long newOrder = 52 * SECOND + world.upTo(20 * SECOND);
        world.after(
                newOrder, endsPaused ? () -> operator.pause(job, Duration.ofMinutes(2)) : () -> operator.resume(job));
        world.after(newOrder + world.upTo(MINUTE), () -> trigger(job));
    }

    // Nodes

    private void rollingRestart() {
        if (!restarting) {
            restarting = true;
            restartFrom(0);
        }
    }

    private void restartFrom(int index) {
        if (index < history.setup.nodes) {
            history.stopNode(index, 10 * MINUTE)
                    .onSuccess(stopped -> world.after(SECOND + world.upTo(5 * SECOND), () -> {
                        history.startNode(index);
                        world.after(10 * SECOND, () -> restartFrom(index + 1));
                    }));
        }
    }

    private void disruptNode() {
        int index = world.random.nextInt(history.setup.nodes);
        long downtime = SECOND + world.upTo(world.chance(0.5) ? 10 * SECOND : 3 * MINUTE);
        if (world.chance(0.6)) {
            // Starts a run first. A fault at a random time rarely hits a run, let alone a run with a queued trigger.
            String job = history.jobs().stream()
                    .filter(history::isAtMostOnce)
                    .findFirst()
                    .orElseGet(this::anyJob);
            trigger(job);
            if (world.chance(0.5)) {
                world.after(100 * MS, () -> trigger(job));
            }
        }
        world.after(world.upTo(5 * SECOND), () -> {
            if (world.chance(0.5)) {
                history.stopNode(index, 0).onSuccess(stopped -> world.after(downtime, () -> history.startNode(index)));
            } else {
                history.crashNode(index);
                world.after(downtime, () -> history.startNode(index));
            }
        });
    }
}
