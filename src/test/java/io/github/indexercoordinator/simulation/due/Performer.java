package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.Step;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Applies the steps of a plan to a history. A step for a job that the configuration lacks has no effect. */
final class Performer {
    private final History history;
    private final World world;
    private final StoreFaults faults;
    private final Operator operator;
    private final Set<String> endedCrontabs = new HashSet<>();

    Performer(History history) {
        this.history = history;
        world = history.world;
        faults = new StoreFaults(history);
        operator = new Operator(history);
    }

    void perform(Step step) {
        switch ((DueAction) step.action()) {
            case JOB -> startCrontab(step.text(0));
            case MYSQL_ALONE, THIRD_NODE, ONE_RUN_PER_NODE, HEALTHY, LONG -> {}
            case TRIGGER -> jobs(step, 0).forEach(job -> trigger(job, step.text(1), step.text(2)));
            case CRONTAB_ENDS -> endedCrontabs.add(step.text(0));
            case SLOT_CALL -> jobs(step, 1).forEach(job -> callSlot(step, job));
            case KILLED_SLOT_CALL -> jobs(step, 1).forEach(job -> callSlotAndKill(step, job));
            case EXEC ->
                operator.exec(step.text(0), step.text(1), step.time(2), step.time(3), Operator.Script.of(step.text(4)));
            case PAUSE -> jobs(step, 0).forEach(job -> operator.pause(job, duration(step.time(1))));
            case PAUSE_AND_RESUME -> jobs(step, 0).forEach(job -> pauseAndResume(job, step.time(1)));
            case RESUME -> jobs(step, 0).forEach(operator::resume);
            case SILENCE -> operator.silence(duration(step.time(0)));
            case REVOKE -> jobs(step, 0).forEach(operator::revoke);
            case CANCEL -> jobs(step, 0).forEach(operator::cancel);
            case RELOAD -> history.addJob();
            case ROLLING_RESTART -> restartFrom(0);
            case STOP -> history.stopNode(step.text(0), 0).onSuccess(stopped -> startLater(step));
            case CRASH -> {
                history.crashNode(step.text(0));
                startLater(step);
            }
            case SNAPSHOT -> history.stores.all.forEach(Store::saveSnapshot);
            case OUTAGE -> faults.outage(store(step, 0), Store.State.DOWN, step.time(1));
            case READ_ONLY -> faults.outage(store(step, 0), Store.State.REFUSING_WRITES, step.time(1));
            case BACKUP_LOCK -> faults.outage(store(step, 0), Store.State.BACKUP_LOCK, step.time(1));
            case FLUSH -> faults.erase(store(step, 0));
            case EMPTY_RESTART -> faults.restart(store(step, 0), step.time(1), faults::erase);
            case SNAPSHOT_RESTART -> faults.restart(store(step, 0), step.time(1), faults::loadSnapshot);
            case RECURRING_OUTAGE -> repeatOutage(step);
            case CUT -> faults.cutLink(step.text(0), store(step, 1), step.time(2));
            case FAILOVER -> history.failover.start(step.time(0), step.time(1));
        }
    }

    private List<String> jobs(Step step, int index) {
        return Stream.of(step.text(index).split(",", -1))
                .filter(history.jobs()::contains)
                .toList();
    }

    private Store store(Step step, int index) {
        return history.stores.all.get(history.setup.storeNames().indexOf(step.text(index)));
    }

    private static Duration duration(long micros) {
        return Duration.ofMillis(micros / MS);
    }

    /** Starts the crontab line that the job's {@code expectEvery} describes. */
    private void startCrontab(String job) {
        history.settings(job).policy().expectEvery().ifPresent(every -> {
            Dice dice = world.dice("crontab of " + job);
            long interval = every.toMillis() * MS;
            world.after(dice.upTo(interval), () -> runCrontab(job, interval, dice));
        });
    }

    private void runCrontab(String job, long interval, Dice dice) {
        if (endedCrontabs.contains(job)) {
            history.dueRuns.add(job, DueRunCheck.Cause.EXPECTED, world.now(), "");
            return;
        }
        String id = history.isHealthy() || dice.chance(0.7) ? "cron" + world.now() / SECOND : DueAction.NO_ID;
        String node =
                history.setup.redis && dice.chance(0.6) ? DueAction.ALL_NODES : dice.anyOf(history.setup.machines);
        world.trace("CRONTAB triggers %s with id %s on %s", job, id, node);
        trigger(job, id, node);
        world.after(interval, () -> runCrontab(job, interval, dice));
    }

    /** A healthy history triggers no paused job, because that would be a missed run. */
    private boolean mayTrigger(String job) {
        return !history.isHealthy() || !history.pauses.isPaused(job);
    }

    private void trigger(String job, String id, String receiver) {
        if (!mayTrigger(job)) {
            return;
        }
        boolean broadcast = receiver.equals(DueAction.ALL_NODES);
        Trigger trigger =
                new Trigger(job, Optional.of(id).filter(any -> !id.equals(DueAction.NO_ID)), "test", broadcast);
        if (broadcast) {
            history.liveNodes().stream()
                    .filter(node -> history.stores.deliversEventsTo(node.host))
                    .forEach(node -> node.host.after(world.upTo(2 * MS), () -> node.trigger(trigger)));
        } else {
            history.liveNodes().stream()
                    .max(Comparator.comparing(node -> node.host.name.equals(receiver)))
                    .ifPresent(node -> node.trigger(trigger));
        }
    }

    private void callSlot(Step step, String job) {
        if (mayTrigger(job)) {
            Work.Outcome outcome = step.text(3).equals("fails") ? Work.Outcome.FAILED : Work.Outcome.SUCCEEDED;
            new SlotCaller(history, new Host(world, "cron", step.text(0)), job, step.time(2), step.time(4), outcome)
                    .run();
        }
    }

    private void callSlotAndKill(Step step, String job) {
        Host host = new Host(world, "cron", step.text(0));
        new SlotCaller(history, host, job, SlotCaller.DEFAULT_WAIT, step.time(3), Work.Outcome.SUCCEEDED).run();
        host.after(step.time(2), () -> history.kill(host));
    }

    private void pauseAndResume(String job, long length) {
        operator.pause(job, Duration.ofMinutes(10));
        world.after(length, () -> operator.resume(job));
    }

    private void repeatOutage(Step step) {
        StoreFaults.Recovery recovery = StoreFaults.Recovery.of(step.text(4));
        for (long delay = 0; delay < step.time(1); delay += Math.max(SECOND, step.time(0))) {
            world.after(delay, () -> faults.outage(store(step, 2), step.time(3), recovery));
        }
    }

    private void startLater(Step step) {
        world.after(step.time(1), () -> history.startNode(step.text(0)));
    }

    private void restartFrom(int index) {
        if (index < history.setup.machines.size()) {
            String node = history.setup.machines.get(index);
            long downtime = SECOND + world.dice("restart of " + node).upTo(5 * SECOND);
            history.stopNode(node, 10 * MINUTE)
                    .onSuccess(stopped -> world.after(downtime, () -> {
                        history.startNode(node);
                        world.after(10 * SECOND, () -> restartFrom(index + 1));
                    }));
        }
    }
}
