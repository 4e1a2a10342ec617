package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;

/** Reports the products that the search engine has rejected. {@code RejectedProducts.php} lists them. */
final class RejectedProducts {
    private static final int MAX_NAMED = 5;

    private RejectedProducts() {}

    /** Fails if the database is unreachable. The grant for the list's table is optional. */
    static Future<List<Problem>> read(ShopDatabase database) {
        return database.readFlag("rejected")
                .map(flag -> flag.map(RejectedProducts::problem).stream().toList())
                .recover(cause -> cause instanceof LinkFailure && !ShopHealth.isSetupError(cause)
                        ? Future.failedFuture(cause)
                        : Future.succeededFuture(List.of()));
    }

    private static Problem problem(JsonObject products) {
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
