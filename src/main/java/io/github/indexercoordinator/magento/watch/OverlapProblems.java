package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Warns of the overlaps that {@code UnrepairedIndexes.php} records. Each warning has its index as the subject. */
public final class OverlapProblems {
    private OverlapProblems() {}

    /** The warnings for these indexes. Fails if the database is unreachable. */
    public static Future<List<Problem>> read(ShopDatabase database, Set<String> indexes) {
        return database.readFlags("unrepaired_")
                .map(records -> records.entrySet().stream()
                        .filter(record -> indexes.contains(record.getKey()))
                        .map(record -> warning(record.getKey(), record.getValue()))
                        .toList())
                .recover(ShopHealth::noneUnlessUnreachable);
    }

    private static Problem warning(String index, JsonObject record) {
        List<String> affected = new ArrayList<>(List.of(index));
        affected.addAll(ShopReport.strings(record, "dependents"));
        String foreign = String.join(", ", ShopReport.strings(record, "foreign"));
        String summary =
                "These indexes may be wrong: %s. Another process keeps rebuilding %s, which prevents their repair."
                        .formatted(String.join(", ", affected), foreign);
        String remedy = "Remove the crontab line or script that resets or reindexes " + foreign
                + ", or let it pass the same names to indexer-coordinator reindex."
                + " If you kill it, reset its index once. Then run: indexer-coordinator reindex "
                + String.join(" ", affected);
        return Problem.warning(ProblemKind.MAGENTO_SETUP, index, summary, remedy)
                .withSince(Instant.ofEpochSecond(record.getLong("since")));
    }
}
