package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Marks the trigger ids that arrived during a run and were skipped. The ledger stores a skipped id with that run's
 * fencing token, and may store the id that started the run with the same token. The token alone therefore does not show
 * to which trigger the run's outcome belongs.
 */
final class SkippedIds {
    private static final int DIGITS = 8;

    private static final LedgerField<List<String>> FIELD = new LedgerField<>(
            "skippedIds",
            marks -> JsonObject.of("marks", String.join(" ", marks)),
            json -> List.of(json.getString("marks").split(" ", -1)));

    private SkippedIds() {}

    /**
     * Marks the ids that were skipped for the run in progress, unless they are already stored with its fencing token.
     *
     * @param arrived for each id's key, the minimum fencing token of the run that it waits for
     */
    static Ledger mark(Ledger ledger, Map<String, Long> arrived, long clock) {
        String cause = TriggerRequest.key(ledger.last().info().triggerId());
        List<String> added = arrived.entrySet().stream()
                .filter(id -> id.getValue() == ledger.fence() && !id.getKey().equals(cause))
                .filter(id -> !id.getValue().equals(ledger.triggerIds().get(id.getKey())))
                .map(id -> markOf(id.getKey(), id.getValue()))
                .toList();
        if (added.isEmpty()) {
            return ledger;
        }
        List<String> marks = new ArrayList<>(marksIn(ledger));
        marks.addAll(added);
        int dropped = Math.max(0, marks.size() - TriggerIds.MAX);
        return ledger.withNewest(FIELD, clock, List.copyOf(marks.subList(dropped, marks.size())));
    }

    static boolean contains(Ledger ledger, String key) {
        Long want = ledger.triggerIds().get(key);
        return want != null && marksIn(ledger).contains(markOf(key, want));
    }

    /**
     * The mark of an id. It includes the fencing token, so that it no longer applies once the id waits for a later run.
     */
    private static String markOf(String key, long want) {
        return TriggerRequest.key(key + " " + want).substring(0, DIGITS);
    }

    private static List<String> marksIn(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(List.of());
    }
}
