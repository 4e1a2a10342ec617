package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.simulation.World;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that runs and execs that share a lock do not overlap, that no healthy lease is lost, and that no trigger id or
 * slot runs twice.
 */
final class ExclusionCheck {
    /** A lease with less time left is about to be given up because it could not be renewed. */
    private static final long HEALTHY_LEASE = 10 * SECOND;

    /** A run's lock can be missing from a store because of a fault that ended this long before. */
    private static final long TTL = MINUTE;

    private final World world;
    private final Facts facts;
    private final Function<String, IndexerSettings> settings;

    ExclusionCheck(World world, Facts facts, Function<String, IndexerSettings> settings) {
        this.world = world;
        this.facts = facts;
        this.settings = settings;
    }

    /** Checks work that is starting. Call this before the work is added to the facts. */
    void started(Work next) {
        for (Work earlier : facts.works) {
            if (earlier.isRunning() && shareLock(earlier, next) && next.unknownJobs.containsAll(earlier.jobs)) {
                facts.exception("group: all started beside a new job, before its node had reloaded", next);
            } else if (earlier.isRunning() && shareLock(earlier, next)) {
                classify("overlap", earlier, next);
            } else if (repeats(earlier, next)) {
                checkRepeat(earlier, next);
            }
        }
    }

    private boolean repeats(Work earlier, Work next) {
        if (earlier.kind != next.kind || !earlier.jobs.equals(next.jobs)) {
            return false;
        }
        if (!next.slotId.isEmpty()) {
            return next.slotId.equals(earlier.slotId);
        }
        // A retry keeps the id of its trigger.
        boolean isFinal = earlier.outcome == Work.Outcome.SUCCEEDED
                || (earlier.completed()
                        && settings.apply(next.jobs.get(0)).policy().retries().isEmpty());
        return !next.triggerId.isEmpty() && next.triggerId.equals(earlier.triggerId) && isFinal && !earlier.signalled;
    }

    private void checkRepeat(Work earlier, Work next) {
        if (!next.slotId.isEmpty()) {
            classify("exec --slot ran a slot twice", earlier, next);
        } else if (earlier.releasedAt > earlier.endedAt + HEALTHY_LEASE) {
            facts.exception("run repeated because its node could not store the result in time", next);
        } else {
            classify("trigger id ran twice", earlier, next);
        }
    }

    private void classify(String what, Work earlier, Work next) {
        String detail = earlier + " and " + next;
        if (facts.lostDataSince(earlier.startedAt - TTL)) {
            facts.exception(what + " after a data loss", detail);
        } else if (facts.stores.wereSplit(earlier.startedAt - 2 * Connection.TIMEOUT, world.now())) {
            facts.exception(what + " in a split", detail);
        } else {
            facts.fault(what, detail);
        }
    }

    /** Checks a lease that its process has given up, identified by the owner token. */
    void leaseLost(String token) {
        facts.count("leases lost");
        facts.withToken(token)
                .filter(work -> !work.stoppedByOperator() && holdsInEnoughStores(work) && !hadSecondHolder(work))
                .ifPresent(work -> facts.fault("healthy lease lost", work));
    }

    private boolean holdsInEnoughStores(Work work) {
        long holding = facts.stores.all.stream()
                .filter(store -> store.timeLeft(work.jobs.get(0), work.token) > HEALTHY_LEASE)
                .count();
        return holding >= facts.stores.quorum;
    }

    private boolean hadSecondHolder(Work work) {
        return facts.any(overlapping(work));
    }

    /** Whether two pieces of work that share a lock have run at the same time. */
    boolean anyOverlap() {
        return facts.any(this::hadSecondHolder);
    }

    private Predicate<Work> overlapping(Work work) {
        return other -> !other.equals(work)
                && other.startedAt < work.endedAt
                && work.startedAt < other.endedAt
                && shareLock(work, other);
    }

    private boolean shareLock(Work one, Work other) {
        return !Collections.disjoint(one.locks, other.locks);
    }

    /** The locks that a run of this job takes. */
    List<String> locksOf(String job) {
        return settings.apply(job).lockNames();
    }
}
