package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.CoordinatorEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes a job wait for a run whose lock or result may be in a store that this node cannot reach. Each wait lasts one
 * TTL, so this does not prevent an overlap during a longer split. All times are by the boot clock. Used from the job's
 * context.
 */
public final class UnreachableRuns {
    /** The wait must poll, because no event reports that the run has ended or has reached the other store. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    // Any Redis client can publish events, so these limits bound the effect of forged ones.
    private static final int MAX_RUNS = 32;
    private static final Duration MAX_OTHER_TTL = Duration.ofMinutes(10);

    /** By owner token, the oldest first. Ended runs stay, because events and replies can arrive out of order. */
    private final Map<String, SeenRun> runs = new LinkedHashMap<>();

    private final Map<String, Duration> downSince = new HashMap<>();
    private String awaitedResult = "";
    private Duration resultDeadline = Duration.ZERO;

    private static final class SeenRun {
        private final Set<String> stores = new HashSet<>();
        private Duration ttl = Duration.ZERO;
        private boolean ended;

        /** When the run's {@code lock-won} arrived. A read that was sent earlier cannot show that the run has ended. */
        private Duration announcedAt = Duration.ZERO;

        /**
         * When the run's store became unreachable. Other nodes receive no heartbeat events, so this node must assume
         * that the run renewed its lease until then.
         */
        private @Nullable Duration unreachableSince;

        void seenIn(Collection<String> more, Duration leaseLeft) {
            stores.addAll(more);
            ttl = Collections.max(List.of(ttl, Collections.min(List.of(leaseLeft, MAX_OTHER_TTL))));
        }

        boolean isOnlyIn(String store) {
            return !ended && stores.size() == 1 && stores.contains(store);
        }

        Duration leaseLeft(Duration ownTtl, Duration now) {
            return unreachableSince == null
                    ? Duration.ZERO
                    : unreachableSince
                            .plus(Collections.max(List.of(ttl, ownTtl)))
                            .minus(now);
        }
    }

    /** Handles an event about one of the job's locks. The event may be forged, repeated or late. */
    public void onEvent(CoordinatorEvent event, Duration now) {
        if (event instanceof CoordinatorEvent.LockWon won) {
            SeenRun run = run(won.run().ownerToken());
            run.announcedAt = now;
            run.seenIn(won.run().stores().stream().limit(2).toList(), won.ttl());
        } else if (event instanceof CoordinatorEvent.Released released) {
            ended(released.run().ownerToken());
        }
    }

    /** Records that this owner's processes have exited. */
    public void ended(String ownerToken) {
        run(ownerToken).ended = true;
    }

    /** Records that this node cannot reach a store. Waits count from the outage's start, so no event extends them. */
    public void storeDown(String store, Duration now) {
        Duration since = downSince.computeIfAbsent(store, first -> now);
        for (SeenRun run : runs.values()) {
            if (run.isOnlyIn(store) && run.unreachableSince == null) {
                run.unreachableSince = since;
            }
        }
    }

    /** Records a new connection, which ends an outage even if that outage was not noticed. */
    public void storeUp(String store, Duration now) {
        storeDown(store, now);
        downSince.remove(store);
    }

    private SeenRun run(String ownerToken) {
        if (runs.size() >= MAX_RUNS && !runs.containsKey(ownerToken)) {
            runs.remove(runs.keySet().iterator().next());
        }
        return runs.computeIfAbsent(ownerToken, first -> new SeenRun());
    }

    /** Updates the known runs from a read that was sent at this time. */
    void observe(Race.Context race, LedgerReader.Reading reading, Duration readAt) {
        race.stores()
                .namesExcept(reading.copies().keySet())
                .forEach(store -> storeDown(store, race.clock().now()));
        LastRun last = reading.ledger().last();
        if (last.info().endedAtMillis() > 0 && !AbandonedRun.isUnknown(reading.ledger(), last.fence())) {
            ended(last.ownerToken());
        }
        Set<SeenRun> holding = new HashSet<>();
        for (Holder holder : reading.obstacles().holders()) {
            if (isRun(holder, race.terms())) {
                SeenRun run = run(holder.ownerToken());
                run.seenIn(List.of(holder.store()), holder.remainingTtl().orElse(Duration.ZERO));
                run.unreachableSince = null;
                holding.add(run);
            }
        }
        for (String store : race.stores().names(reading.copies().keySet())) {
            downSince.remove(store);
            // A store that has just reconnected may have lost the lock, so a missing lock counts only after the
            // recovery time.
            if (race.memory()
                    .reconnects()
                    .recoveryLeft(store, race.recovery().restoreTime(), readAt)
                    .isEmpty()) {
                runs.values()
                        .removeIf(run ->
                                run.isOnlyIn(store) && !holding.contains(run) && run.announcedAt.compareTo(readAt) < 0);
            }
        }
    }

    /** Whether the holder is a run or a deployment, and not a reservation or an external program. */
    private static boolean isRun(Holder holder, LockTerms terms) {
        return holder.node().isPresent()
                && (terms.names().contains(holder.name()) || holder.name().equals(Deployment.LOCK));
    }

    /**
     * The delay before the next read, while a run that was seen in only one of two stores may still have its lease
     * there.
     */
    Optional<Duration> waitForLease(Race.Context race, Duration now) {
        return runs.entrySet().stream()
                .filter(run -> race.stores().haveOptionalFallback()
                        && !run.getKey().equals(race.claim().token()))
                .map(Map.Entry::getValue)
                .filter(run -> !run.ended && run.stores.size() == 1)
                .flatMap(run -> pollWithin(run.leaseLeft(race.terms().ttl(), now)).stream())
                .findFirst();
    }

    /**
     * The delay before the next read, while this owner's result may still arrive. Empty after one TTL, when the run is
     * abandoned with an unknown result.
     */
    Optional<Duration> waitForResult(String ownerToken, Duration ttl, Duration now) {
        if (!ownerToken.equals(awaitedResult)) {
            awaitedResult = ownerToken;
            resultDeadline = now.plus(ttl);
        }
        return pollWithin(resultDeadline.minus(now));
    }

    private static Optional<Duration> pollWithin(Duration left) {
        return left.compareTo(Duration.ZERO) > 0
                ? Optional.of(Collections.min(List.of(left, POLL_INTERVAL)))
                : Optional.empty();
    }
}
