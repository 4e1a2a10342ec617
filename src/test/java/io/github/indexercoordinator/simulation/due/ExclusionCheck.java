package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.World;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that runs and execs that share a lock do not overlap, that no healthy lease is lost, and that no trigger id or
 * slot runs twice.
 */
final class ExclusionCheck {
    /** A lease with less time left is about to be given up because it could not be renewed. */
    private static final long HEALTHY_LEASE = 10 * SECOND;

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
            if (earlier.isRunning() && shareLock(earlier, next)) {
                checkOverlap(earlier, next);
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

    private void checkOverlap(Work earlier, Work next) {
        String detail = earlier + " and " + next;
        Optional<String> unknownJob = Optional.of(next.host.name + " did not know " + earlier.jobs)
                .filter(cause -> next.unknownJobs.containsAll(earlier.jobs));
        if (!facts.exempts(Exemption.NEW_JOB_BESIDE_GROUP_ALL, detail, unknownJob)
                && !facts.exempts(Exemption.LOCK_LOST_WITH_DATA, detail, lossOfLock(earlier))) {
            facts.fault("overlap", detail);
        }
    }

    /**
     * A data loss during the work, if enough stores would still hold its lock without it. With Redis and MySQL, a loss
     * in Redis explains nothing.
     */
    private Optional<Store.DataLoss> lossOfLock(Work work) {
        List<Store.DataLoss> losses = facts.stores.all.stream()
                .filter(store -> store.timeLeft(work.locks.get(0), work.token) <= 0)
                .flatMap(store -> store.losses().stream())
                .filter(loss -> loss.at() >= work.startedAt - Facts.WRITE_TIME)
                .toList();
        long holding = facts.stores.all.stream()
                .filter(store -> store.timeLeft(work.locks.get(0), work.token) > 0)
                .count();
        boolean explains = facts.stores.grantor().isEmpty()
                && holding < facts.stores.quorum
                && holding + losses.size() >= facts.stores.quorum;
        return losses.stream().findFirst().filter(loss -> explains);
    }

    private void checkRepeat(Work earlier, Work next) {
        String detail = earlier + " and " + next;
        boolean isSlot = !next.slotId.isEmpty();
        if (!facts.exempts(Exemption.REPEAT_AFTER_DATA_LOSS, detail, facts.lossOf(earlier))
                && (isSlot || !facts.exempts(Exemption.REPEAT_OF_UNSTORED_RESULT, detail, whyUnstored(earlier)))) {
            facts.fault(isSlot ? "exec --slot ran a slot twice" : "trigger id ran twice", detail);
        }
    }

    private Optional<?> whyUnstored(Work work) {
        if (work.releasedAt <= work.endedAt + HEALTHY_LEASE) {
            return Optional.empty();
        }
        return work.host.exitedAt() <= work.endedAt + Facts.WRITE_TIME
                ? Optional.of(work.host.name + " had exited")
                : facts.stores.unusable(work.endedAt, world.now()).map(store -> store + " was unusable");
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
                .filter(store -> !store.redis || reliesOnRedis(work))
                .count();
        return holding >= facts.stores.quorum;
    }

    private boolean reliesOnRedis(Work work) {
        return facts.stores
                .grantor()
                .map(mysql -> mysql.showsRelianceOnRedis(work.token))
                .orElse(true);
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
