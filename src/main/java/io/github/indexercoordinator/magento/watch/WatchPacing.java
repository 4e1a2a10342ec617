package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SavedProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when pending changes may trigger a view update. It relies mainly on the job's ledger and the lock store's
 * clock, so the nodes usually reach the same decision. Times are in milliseconds.
 */
final class WatchPacing {
    /** Resting for twice the length of the last run limits runs to a third of the time. */
    private static final int REST_FACTOR = 2;

    private static final long MINUTE = 60_000;
    /**
     * After a run longer than this, no watch run starts shortly before the scheduled run. After shorter runs, that rule
     * would add latency and save little.
     */
    private static final long LONG_RUN = 3_000;
    /** A view that a run did not advance gets one more run after this delay, and then only the scheduled runs. */
    private static final long STALL_DELAY = 10_000;

    /**
     * A view's version, and the job's fencing token when that version was last recorded.
     *
     * @param stalls the number of runs that started after the change was seen and left the view at this version
     */
    private record Progress(long version, long fence, int stalls) {}

    private final Map<String, Progress> progress = new HashMap<>();
    private long fence = -1;
    private long lastSeenRunning;
    private long firstSeenEnded;

    /**
     * Returns the time until a run may be triggered: zero if a run is due now, and empty if no run should be triggered.
     *
     * @param pending the current version of each view that is behind
     * @param spacing the minimum time between the starts of two consecutive watch runs
     */
    Optional<Duration> delay(Map<String, Long> pending, LockStatus job, Duration spacing) {
        long now = job.clockMicros() / 1000;
        RunInfo last = job.ledger().last().info();
        boolean free = job.state() == LockStatus.State.IDLE || job.state() == LockStatus.State.FAILING;
        observe(job, now);
        progress.keySet().retainAll(pending.keySet());
        pending.forEach((view, version) -> track(view, version, free && last.kind() == RunKind.JOB));
        int stalls = progress.values().stream().mapToInt(Progress::stalls).min().orElse(Integer.MAX_VALUE);
        if (!free || stalls > 1) {
            return Optional.empty();
        }
        if (last.kind() != RunKind.JOB || last.startedAtMillis() == 0) {
            return Optional.of(Duration.ZERO);
        }
        // The recorded end may come from another node's clock. This node's observations limit the error.
        long ended = Math.max(lastSeenRunning, Math.min(last.endedAtMillis(), firstSeenEnded));
        // After a sliced backlog, only the last slice counts, up to LONG_RUN. The scheduled run would have done the
        // same work, so no long rest is needed.
        long length = Math.max(
                0,
                SavedProgress.of(job.ledger())
                        .map(slice -> Math.min(LONG_RUN, last.endedAtMillis() - slice.toEpochMilli()))
                        .orElse(ended - last.startedAtMillis()));
        long start = Math.max(now, ended + Math.max(REST_FACTOR * length, stalls * STALL_DELAY));
        if (last.origin() == TriggerOrigin.CHANGELOG) {
            // The recorded start may come from a different lock store. If that store's clock is ahead, it must not
            // prolong the wait.
            start = Math.max(start, Math.min(last.startedAtMillis(), firstSeenEnded) + spacing.toMillis());
        }
        boolean crowdsScheduledRun = length > LONG_RUN && (1 + REST_FACTOR) * length > MINUTE - start % MINUTE;
        return crowdsScheduledRun && now - ended < MINUTE
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(start - now));
    }

    private void observe(LockStatus job, long now) {
        if (fence != job.ledger().fence()) {
            fence = job.ledger().fence();
            lastSeenRunning = 0;
            firstSeenEnded = Long.MAX_VALUE;
        }
        if (job.holder().isEmpty()) {
            firstSeenEnded = Math.min(firstSeenEnded, now);
        } else if (job.ledger().last().info().endedAtMillis() == 0) {
            lastSeenRunning = now;
        }
    }

    private void track(String view, long version, boolean runEnded) {
        Progress known = progress.get(view);
        if (known == null || known.version() != version) {
            progress.put(view, new Progress(version, fence, 0));
        } else if (runEnded && known.fence() != fence) {
            progress.put(view, new Progress(version, fence, known.stalls() + 1));
        }
    }
}
