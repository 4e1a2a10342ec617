package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reports the faults of the search engine that {@code RejectedProducts.php} and {@code SearchOutage.php} record. */
final class SearchProblems {
    private static final int MAX_NAMED = 5;
    /**
     * Longer than a restart of the search engine, and leaves the operator half of the time for which purges are held.
     */
    private static final Duration OUTAGE_GRACE = Duration.ofMinutes(5);

    private SearchProblems() {}

    static Future<List<Problem>> rejectedProducts(ShopDatabase database) {
        return read(database, "rejected", products -> Optional.of(rejection(products)));
    }

    static Future<List<Problem>> outage(ShopDatabase database, String indexCron, Instant now) {
        Problem problem = Problem.warning(
                ProblemKind.VIEW_STUCK,
                indexCron,
                "The search engine is unavailable. Page cache purges are held for 10 minutes; after that, purged listings are empty.",
                "Check the search engine. The next run of " + indexCron + " then purges the pages.");
        return read(
                database,
                "search_outage",
                outage -> Optional.ofNullable(outage.getLong("since"))
                        .map(Instant::ofEpochSecond)
                        .filter(since -> since.plus(OUTAGE_GRACE).isBefore(now))
                        .map(problem::withSince));
    }

    /** Fails if the database is unreachable. */
    private static Future<List<Problem>> read(
            ShopDatabase database, String flag, Function<JsonObject, Optional<Problem>> judge) {
        return database.readFlag(flag)
                .map(row -> row.flatMap(judge).stream().toList())
                .recover(ShopHealth::noneUnlessUnreachable);
    }

    private static Problem rejection(JsonObject products) {
        List<JsonObject> named = products.fieldNames().stream()
                .limit(MAX_NAMED)
                .map(products::getJsonObject)
                .toList();
        String skus = named.stream().map(product -> product.getString("sku")).collect(Collectors.joining(", "));
        String more = products.size() > MAX_NAMED ? " and %d more".formatted(products.size() - MAX_NAMED) : "";
        return Problem.warning(
                ProblemKind.SEARCH_REJECTED,
                "catalogsearch_fulltext",
                "Products are missing from search, because the search engine rejected them: %s%s (%s)."
                        .formatted(skus, more, named.get(0).getString("reason")),
                "Correct and save each product, or correct the attribute and run: indexer-coordinator reindex catalogsearch_fulltext");
    }
}
