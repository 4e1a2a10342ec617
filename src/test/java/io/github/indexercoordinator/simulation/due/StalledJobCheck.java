package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Checks that the notification target has an open problem while jobs do not run. It must have one once the stores have
 * let no job start for three minutes, or for one TTL and two minutes if that is longer. A job that needs a run must
 * never go without one for 20 minutes.
 */
final class StalledJobCheck {
    private static final long LONGEST_SILENCE = 20 * MINUTE;

    private final History history;
    private final World world;
    private final List<Refusal> refusals = new ArrayList<>();

    /** By job, the last time at which an open problem accounted for it. */
    private final Map<String, Long> notifiedAt = new HashMap<>();

    private long stoppedSince = Work.NEVER;
    private long lastDownAt;

    /** A trigger that a node could not store. */
    private record Refusal(String job, long at) {}

    StalledJobCheck(History history) {
        this.history = history;
        world = history.world;
    }

    void refused(String job, long at) {
        refusals.add(new Refusal(job, at));
    }

    /** Checks every second until this time. */
    void watchUntil(long end) {
        checkStores();
        if (world.now() % (10 * SECOND) == 0) {
            history.jobs().forEach(this::checkJob);
        }
        if (world.now() < end) {
            world.after(SECOND, () -> watchUntil(end));
        }
    }

    private void checkStores() {
        long ttl = history.configuration().indexers().values().stream()
                .mapToLong(job -> job.ttl().toMillis() * MS)
                .max()
                .orElse(0);
        if (history.stores.canGrant(ttl)) {
            // A waiting slot needs the stores for one recovery time.
            if (world.now() - lastDownAt > Failover.RECOVERY_TIME) {
                stoppedSince = Work.NEVER;
            }
            return;
        }
        if (!history.stores.canGrant(0)) {
            lastDownAt = world.now();
        }
        if (stoppedSince == Work.NEVER || history.facts.any(work -> work.startedAt > stoppedSince)) {
            stoppedSince = world.now();
        }
        if (world.now() - stoppedSince <= Math.max(3 * MINUTE, ttl + 2 * MINUTE)) {
            return;
        }
        if (history.problems.isOutageNotified()) {
            history.facts.count("seconds of notified stoppage");
        } else {
            history.facts.fault("no job can start, and no outage is notified", "since " + stoppedSince / SECOND + " s");
            stoppedSince = Work.NEVER;
        }
    }

    private void checkJob(String job) {
        long neededAt = needsRunSince(job);
        if (neededAt == Work.NEVER) {
            return;
        }
        if (history.problems.isNotified(job) || history.problems.isOutageNotified()) {
            if (notifiedAt.put(job, world.now()) == null) {
                history.facts.count("stalled jobs notified");
            }
        } else if (world.now() - Math.max(neededAt, notifiedAt.getOrDefault(job, 0L)) > LONGEST_SILENCE) {
            history.facts.fault(
                    "job has not run for 20 minutes, and no problem is notified",
                    job + " since " + neededAt / SECOND + " s");
            notifiedAt.put(job, world.now());
        }
    }

    /** The time of the job's oldest due run or refused trigger since which the job has not been running. */
    private long needsRunSince(String job) {
        long ranAt = history.facts.works.stream()
                .filter(work -> work.countsFor(job))
                .mapToLong(work -> work.endedAt)
                .max()
                .orElse(-1);
        LongStream due = history.dueRuns.uncovered(world.now()).stream()
                .filter(run -> run.job.equals(job))
                .mapToLong(run -> run.at);
        LongStream refused =
                refusals.stream().filter(refusal -> refusal.job.equals(job)).mapToLong(Refusal::at);
        return LongStream.concat(due, refused).filter(at -> at > ranAt).min().orElse(Work.NEVER);
    }
}
