package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.PartialRuns;
import io.github.indexercoordinator.lock.RunInfo;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of a job that rebuilds indexes, taken by one poll.
 *
 * @param work the indexes that its current or next run rebuilds
 * @param changed the indexes whose state has changed since its last run started
 */
record RebuildJob(IndexerSettings settings, LockStatus lock, Set<String> work, Set<String> changed) {
    static RebuildJob of(
            IndexerSettings settings, LockStatus lock, RebuildOrder.Shop shop, Map<String, IndexerState> states) {
        Set<String> work = new HashSet<>();
        Set<String> changed = new HashSet<>();
        Instant lastStart = lastStartOf(lock);
        for (String index : shop.related().apply(settings.id())) {
            IndexerState state = states.getOrDefault(index, IndexerState.UNKNOWN);
            if (state.invalid() || state.working()) {
                work.add(index);
            }
            if (state.changedAt().filter(at -> !at.isBefore(lastStart)).isPresent()) {
                changed.add(index);
            }
        }
        currentRunOf(lock).ifPresent(run -> {
            // Magento marks an index valid before the run has checked it for overlaps.
            work.addAll(changed);
            if (!PartialRuns.rebuildsOnlyInvalid(lock.ledger(), run.origin())) {
                work.addAll(shop.builds().apply(settings.id()));
            }
        });
        return new RebuildJob(settings, lock, work, changed);
    }

    private static Optional<RunInfo> currentRunOf(LockStatus lock) {
        return lock.currentRun().filter(run -> run.kind() == RunKind.JOB);
    }

    private static Instant lastStartOf(LockStatus lock) {
        RunInfo last = lock.ledger().last().info();
        if (last.kind() != RunKind.JOB) {
            return Instant.EPOCH;
        }
        return Instant.ofEpochMilli(last.startedAtMillis()).truncatedTo(ChronoUnit.SECONDS);
    }

    String id() {
        return settings.id();
    }

    /** The start of the last run, truncated to whole seconds like Magento's timestamps. */
    Instant lastStart() {
        return lastStartOf(lock);
    }

    boolean isRunning() {
        return currentRunOf(lock).isPresent();
    }

    boolean isPausedOrDisabled() {
        return lock.remainingPause().isPresent() || !settings.policy().enabled() || DisabledMark.isSet(lock.ledger());
    }

    boolean sharesLockWith(RebuildJob other) {
        return !Collections.disjoint(settings.lockNames(), other.settings.lockNames());
    }

    /** The indexes of the job's run in progress, or of its last run if that run ended after this time. */
    Set<String> workSince(Instant time) {
        if (isRunning()) {
            return work;
        }
        RunInfo last = lock.ledger().last().info();
        if (last.kind() == RunKind.JOB && last.endedAtMillis() > time.toEpochMilli()) {
            return changed;
        }
        return Set.of();
    }
}
