package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits a ledger to its newest trigger ids. Each id is stored with the minimum fencing token of the run that it waits
 * for, and ids are ordered by that token. Several ids can have the same token, so the ledger field {@code idOrder}
 * stores their order of arrival.
 */
final class TriggerIds {
    static final int MAX = 50;

    /** Enough digits of an id's key to distinguish it from the others. A collision only changes which id is dropped. */
    private static final int DIGITS = 6;

    private static final LedgerField<List<String>> ORDER = new LedgerField<>(
            "idOrder",
            keys -> JsonObject.of("keys", String.join(" ", keys)),
            json -> List.of(json.getString("keys").split(" ", -1)));

    private TriggerIds() {}

    /**
     * Adds trigger ids to the ledger, and drops the oldest ids beyond {@link #MAX}.
     *
     * @param arrived the new ids with their fencing tokens, in order of arrival
     * @param clock the current time in µs
     */
    static Ledger add(Ledger ledger, Map<String, Long> arrived, long clock) {
        if (ledger.triggerIds().entrySet().containsAll(arrived.entrySet())) {
            return ledger;
        }
        Map<String, Long> all = new HashMap<>(ledger.triggerIds());
        arrived.forEach((key, want) -> all.merge(key, want, Math::max));
        if (Set.copyOf(all.values()).size() == all.size()) {
            return ledger.withTriggerIds(newest(all, ledger.fields()));
        }
        List<String> order = new ArrayList<>(orderIn(ledger.fields()));
        arrived.keySet().forEach(key -> order.add(abbreviated(key)));
        List<String> kept = newestKeys(all, order);
        all.keySet().retainAll(kept);
        return ledger.withTriggerIds(all)
                .withNewest(
                        ORDER, clock, kept.stream().map(TriggerIds::abbreviated).toList());
    }

    /** The ids to keep, given the fields of their ledger. */
    static Map<String, Long> newest(Map<String, Long> ids, Map<String, LedgerField.Stored> fields) {
        if (ids.size() <= MAX) {
            return ids;
        }
        Map<String, Long> kept = new HashMap<>(ids);
        Comparator<Map.Entry<String, Long>> age = oldestFirst(orderIn(fields));
        // There is usually only one id too many, so finding the oldest is cheaper than sorting.
        while (kept.size() > MAX) {
            kept.remove(Collections.min(kept.entrySet(), age).getKey());
        }
        return kept;
    }

    /** The keys of the ids to keep, the oldest first. */
    private static List<String> newestKeys(Map<String, Long> ids, List<String> order) {
        return ids.entrySet().stream()
                .sorted(oldestFirst(order))
                .skip(Math.max(0, ids.size() - MAX))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Comparator<Map.Entry<String, Long>> oldestFirst(List<String> order) {
        return Map.Entry.<String, Long>comparingByValue()
                .thenComparingInt(id -> order.lastIndexOf(abbreviated(id.getKey())))
                .thenComparing(Map.Entry.comparingByKey());
    }

    private static List<String> orderIn(Map<String, LedgerField.Stored> fields) {
        return Optional.ofNullable(fields.get(ORDER.name()))
                .flatMap(ORDER::decode)
                .map(LedgerField.Tagged::value)
                .orElse(List.of());
    }

    private static String abbreviated(String key) {
        return key.substring(0, Math.min(key.length(), DIGITS));
    }
}
