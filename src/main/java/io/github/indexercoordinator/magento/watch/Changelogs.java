package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the views that have unprocessed changes, with one statement that reads two index entries per changelog. */
final class Changelogs {
    private static final Duration VIEW_LIST_LIFETIME = Duration.ofSeconds(30);

    private final InstantSource clock;
    private String statement = "";
    private Instant expires = Instant.MIN;

    Changelogs(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * The current version of each view that has unprocessed rows, and is neither busy nor suspended. Processed rows
     * below a view's version are deleted, so a row there was committed late.
     */
    Future<Map<String, Long>> pending(ShopDatabase database) {
        return refresh(database)
                .compose(ready -> statement.isEmpty()
                        ? Future.succeededFuture(Map.<String, Long>of())
                        : database.ask(statement).map(Changelogs::versions))
                // Lists the views again at the next poll, because a deployment may have dropped a changelog.
                .onFailure(cause -> expires = Instant.MIN);
    }

    private static Map<String, Long> versions(RowSet<Row> rows) {
        return rows.stream().collect(Collectors.toMap(row -> row.getString(0), row -> row.getLong(1), Math::min));
    }

    private Future<?> refresh(ShopDatabase database) {
        if (clock.instant().isBefore(expires)) {
            return Future.succeededFuture();
        }
        Future<RowSet<Row>> tables = database.ask("SHOW TABLES LIKE '%_cl'");
        Future<RowSet<Row>> views = database.ask("SELECT view_id FROM " + database.table("mview_state"));
        return Future.all(tables, views).map(both -> {
            Set<String> existing = tables.result().stream()
                    .map(row -> String.valueOf(row.getValue(0)))
                    .collect(Collectors.toSet());
            statement = statement(
                    database,
                    views.result().stream()
                            .map(row -> String.valueOf(row.getValue(0)))
                            .filter(view ->
                                    ShopDatabase.isName(view) && existing.contains(database.prefix() + view + "_cl"))
                            .toList());
            expires = clock.instant().plus(VIEW_LIST_LIFETIME);
            return statement;
        });
    }

    private static String statement(ShopDatabase database, List<String> views) {
        if (views.isEmpty()) {
            return "";
        }
        StringBuilder rows = new StringBuilder();
        StringBuilder indexers = new StringBuilder();
        for (String view : views) {
            rows.append("""
                     WHEN '%1$s' THEN (SELECT MAX(version_id) FROM %2$s) > COALESCE(v.version_id, 0)
                       OR (SELECT MIN(version_id) FROM %2$s) < v.version_id
                    """.formatted(view, database.table(view + "_cl")));
            indexers.append(" WHEN '%s' THEN '%s'".formatted(view, database.indexerOf(view)));
        }
        return """
                SELECT view_id, COALESCE(v.version_id, 0) FROM %s v
                WHERE v.mode = 'enabled' AND v.status = 'idle' AND CASE view_id%s END
                  AND NOT EXISTS (SELECT 1 FROM %s i WHERE i.status = 'suspended' AND indexer_id = CASE view_id%s END)
                """.formatted(database.table("mview_state"), rows, database.table("indexer_state"), indexers);
    }
}
