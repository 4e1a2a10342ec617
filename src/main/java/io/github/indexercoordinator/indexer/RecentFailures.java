package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** When a job last failed on each node, even if it has succeeded there since. It is kept in the job's ledger. */
public final class RecentFailures {
    private static final LedgerField<Map<String, Instant>> FIELD =
            new LedgerField<>("recentFailures", RecentFailures::toJson, RecentFailures::fromJson);

    private static final int MAX_NODES = 4;

    private RecentFailures() {}

    public static Map<String, Instant> in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(Map.of());
    }

    /** Records the end of a run, if it has failed. Idempotent. */
    public static Ledger update(Ledger ledger, LastRun run) {
        if (!run.info().countsAsResult() || !run.info().outcome().failedOrTimedOut()) {
            return ledger;
        }
        Map<String, Instant> all = new HashMap<>(in(ledger));
        all.put(run.info().node(), Instant.ofEpochMilli(run.info().endedAtMillis()));
        return ledger.with(FIELD, run.fence(), all);
    }

    private static JsonObject toJson(Map<String, Instant> failures) {
        JsonObject json = new JsonObject();
        failures.entrySet().stream()
                .sorted(Map.Entry.<String, Instant>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry::getKey))
                .limit(MAX_NODES)
                .forEach(
                        failure -> json.put(failure.getKey(), failure.getValue().toEpochMilli()));
        return json;
    }

    private static Map<String, Instant> fromJson(JsonObject json) {
        return json.fieldNames().stream()
                .collect(Collectors.toUnmodifiableMap(node -> node, node -> Instant.ofEpochMilli(json.getLong(node))));
    }
}
