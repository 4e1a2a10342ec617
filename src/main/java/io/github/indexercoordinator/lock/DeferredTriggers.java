package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Ledger.Request;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The trigger ids that a node has queued without the store that grants the lock. Other nodes may reach only that store,
 * and may already have run the same ids. A ledger's {@code wantedFence} cannot be lowered, so these triggers raise it
 * only as far as any next run settles. The first decision that includes the missing store then accepts each id that no
 * other node has decided. The ids are among the ledger's trigger ids too, but yield to any other copy's in a merge.
 *
 * @param wants for the key of each id, the fencing token that it wants; the oldest first
 * @param newest the last of these triggers
 */
record DeferredTriggers(Map<String, Long> wants, Request newest) {
    private static final DeferredTriggers NONE = new DeferredTriggers(Map.of(), Request.NONE);

    private static final LedgerField<DeferredTriggers> FIELD =
            new LedgerField<>("deferred", DeferredTriggers::toJson, DeferredTriggers::fromJson);

    static DeferredTriggers in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(NONE);
    }

    /** Queues a trigger whose id the ledger does not have, or has deferred. The oldest id beyond the limit counts as not yet run. */
    static Ledger add(Ledger ledger, String key, long want, Request request, long clockMicros) {
        Map<String, Long> wants = new LinkedHashMap<>(in(ledger).wants);
        if (wants.putIfAbsent(key, want) != null) {
            return ledger;
        }
        Ledger next = queue(TriggerIds.add(ledger, Map.of(key, want), clockMicros), 0, request);
        if (wants.size() > TriggerIds.MAX) {
            next = queue(next, wants.remove(wants.keySet().iterator().next()), request);
        }
        return next.withNewest(FIELD, clockMicros, new DeferredTriggers(wants, request));
    }

    /** Turns the ids that no node has decided meanwhile into ordinary triggers, and drops the others. */
    static Ledger accept(Ledger ledger, Duration duplicateWindow, long clockMicros) {
        return accept(ledger, duplicateWindow, clockMicros, (key, want) -> false);
    }

    /** Also queues a run for each id that may have arrived after the last run's start, if the job needs that. */
    static Ledger accept(Ledger ledger, Decision.Terms terms, LockObservation locks) {
        return accept(
                ledger,
                terms.duplicateWindow(),
                locks.clockMicros(),
                (key, want) -> terms.queuesWhenBusy() && mayFollowLastRun(ledger, key, want, locks));
    }

    private static Ledger accept(
            Ledger ledger, Duration duplicateWindow, long clockMicros, BiPredicate<String, Long> needsNextRun) {
        DeferredTriggers deferred = in(ledger);
        if (deferred.wants.isEmpty()) {
            return ledger;
        }
        Map<String, Long> unknown = new LinkedHashMap<>(deferred.wants);
        unknown.entrySet().removeIf(id -> {
            long sinceEarlierUse = id.getValue() - ledger.triggerIds().getOrDefault(id.getKey(), id.getValue());
            return sinceEarlierUse != 0 && sinceEarlierUse / 1000 < duplicateWindow.toMillis();
        });
        long nextRun = Decision.firstUnusedFence(ledger);
        unknown.replaceAll((key, want) -> needsNextRun.test(key, want) ? nextRun : want);
        // The tag stays the same, so a list that another node is extending without this store wins the merge.
        Ledger next = TriggerIds.add(ledger, unknown, clockMicros)
                .with(FIELD, ledger.get(FIELD).orElseThrow().fence(), NONE);
        long want = unknown.values().stream().reduce(0L, Math::max);
        boolean isServed = want <= ledger.settledFence()
                || (want <= ledger.fence() && ledger.hasPendingRun() && !ledger.hasQueuedTrigger());
        Request newest = deferred.newest;
        Request by = unknown.containsKey(TriggerRequest.key(newest.triggerId())) ? newest : newest.withoutId();
        return isServed ? next : queue(next, want, by);
    }

    /**
     * Whether the last run's fencing token may cover a trigger only because the stores' clocks differ, or have drifted
     * since by up to 1%.
     */
    private static boolean mayFollowLastRun(Ledger ledger, String key, long want, LockObservation locks) {
        long lead = ledger.fence() - want;
        long doubt = locks.clockMicros() - locks.earliestClockMicros() + (locks.clockMicros() - want) / 100;
        RunInfo last = ledger.last().info();
        return lead >= 0
                && lead <= doubt
                && last.kind() == RunKind.JOB
                && !key.equals(TriggerRequest.key(last.request().triggerId()));
    }

    /** Queues a run with at least this fencing token. A queued trigger for the job's whole work keeps its place. */
    private static Ledger queue(Ledger ledger, long want, Request request) {
        if (ledger.hasQueuedTrigger() && PartialRuns.isWhole(ledger, ledger.nextTrigger())) {
            return ledger.requested(want, ledger.nextTrigger());
        }
        long unused = Math.max(ledger.wantedFence() + 1, Decision.firstUnusedFence(ledger));
        return ledger.requested(Math.max(want, unused), request);
    }

    /** Whether the ledger has this id only as a deferred one. */
    static boolean isDeferred(Ledger ledger, String key) {
        Long want = in(ledger).wants.get(key);
        return want != null && want.equals(ledger.triggerIds().get(key));
    }

    /** The ledger's other ids. A copy of a deferred id without its list would count as decided. */
    static Map<String, Long> decidedIds(Ledger ledger) {
        Map<String, Long> ids = new LinkedHashMap<>(ledger.triggerIds());
        ids.keySet().removeIf(key -> isDeferred(ledger, key));
        return ids;
    }

    /** Merges the fencing tokens that an id wants in two ledgers, both of which have it. */
    static long mergeWants(String key, Ledger one, Ledger other) {
        long first = one.triggerIds().getOrDefault(key, 0L);
        long second = other.triggerIds().getOrDefault(key, 0L);
        if (first == second || isDeferred(one, key) == isDeferred(other, key)) {
            return Math.max(first, second);
        }
        return isDeferred(one, key) ? second : first;
    }

    private JsonObject toJson() {
        return wants.isEmpty()
                ? JsonObject.of()
                : JsonObject.of(
                        "ids",
                        new JsonObject(new LinkedHashMap<String, Object>(wants)),
                        "id",
                        newest.triggerId(),
                        "source",
                        newest.source(),
                        "at",
                        newest.atMillis(),
                        "by",
                        newest.by());
    }

    private static DeferredTriggers fromJson(JsonObject json) {
        JsonObject ids = json.getJsonObject("ids", JsonObject.of());
        Map<String, Long> wants = new LinkedHashMap<>();
        ids.fieldNames().stream()
                .sorted(Comparator.comparing(ids::getLong))
                .forEach(key -> wants.put(key, ids.getLong(key)));
        return new DeferredTriggers(
                wants,
                new Request(
                        json.getString("id", ""),
                        json.getString("source", ""),
                        json.getLong("at", 0L),
                        json.getString("by", "")));
    }
}
