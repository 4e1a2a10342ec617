package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts the pending changes in Magento's changelogs. It lists the views with one query, and then queries the
 * changelogs of the scheduled views one at a time. At most {@value #MAX_COUNTED_ROWS} rows of a changelog are counted.
 *
 * @param held whether a run in progress accounts for a state of an indexer or of its view
 */
public record Backlogs(ShopDatabase database, BiFunction<String, IndexerState, Future<Boolean>> held) {
    private static final int MAX_COUNTED_ROWS = 100_000;
    private static final Pattern TABLE_PART = Pattern.compile("[A-Za-z0-9_]{1,60}");

    /** Reads the backlogs of these jobs. */
    public Backlogs(ShopJobs jobs, ShopDatabase database) {
        this(database.withViews(jobs.views()), jobs::explains);
    }

    /** A row of {@code mview_state}. */
    private record View(String indexer, String id, IndexerState state, long version) {}

    /**
     * The backlogs at one time.
     *
     * @param waiting by indexer, the version of each view whose changes wait for an update, rather than for a rebuild
     */
    public record Reading(Map<String, ViewBacklog> backlogs, Map<String, Long> waiting) {}

    /**
     * Reads the backlog of each given indexer that is on "Update by Schedule". Other indexers are included only if they
     * have a stale {@code working} mark. Fails if the database is unreachable.
     */
    public Future<Reading> of(Set<String> indexers, SliceProgress slices) {
        Map<String, ViewBacklog> found = new LinkedHashMap<>();
        return views(indexers)
                .compose(views -> each(views, 0, slices, found)
                        .compose(done -> new StatesInDatabase(database).readIndexers(indexers))
                        .compose(states -> addAbandoned(states, found)
                                .map(all -> new Reading(all, waiting(views, states, all, slices)))));
    }

    /**
     * Keeps the views that wait for the catalog from being reported as far behind or stalled.
     * {@code ExtensionOrder.php} lists them. Never fails.
     */
    Future<Reading> excuseWaits(Reading reading) {
        return database.readFlag("waiting")
                .map(flag -> flag.map(json -> json.getJsonArray("views")).orElseGet(JsonArray::new))
                .map(views -> excuse(reading, views))
                .otherwise(reading);
    }

    /** These views need no fault of their own: if they wait too long, the catalog's view is reported. */
    private Reading excuse(Reading reading, JsonArray views) {
        Map<String, ViewBacklog> backlogs = new LinkedHashMap<>(reading.backlogs());
        Map<String, Long> waiting = new LinkedHashMap<>(reading.waiting());
        reading.backlogs().forEach((indexer, backlog) -> {
            if (views.contains(database.viewOf(indexer))) {
                backlogs.put(indexer, backlog.without(Fault.FAR_BEHIND));
                waiting.remove(indexer);
            }
        });
        return new Reading(backlogs, waiting);
    }

    private static Map<String, Long> waiting(
            List<View> views, Map<String, IndexerState> states, Map<String, ViewBacklog> found, SliceProgress slices) {
        return views.stream()
                .filter(view ->
                        found.getOrDefault(view.indexer(), ViewBacklog.NONE).changes() > 0)
                .filter(view -> !slices.views().containsKey(view.id()))
                .filter(view -> !view.state().status().equals("suspended"))
                .filter(view -> states.getOrDefault(view.indexer(), IndexerState.UNKNOWN)
                        .valid())
                .collect(Collectors.toMap(View::indexer, View::version));
    }

    /**
     * Adds a fault for each indexer with a {@code working} mark that no run accounts for. This includes indexers on
     * "Update on Save", because Magento refuses to rebuild any marked indexer.
     */
    private Future<Map<String, ViewBacklog>> addAbandoned(
            Map<String, IndexerState> states, Map<String, ViewBacklog> found) {
        Map<String, Future<Boolean>> explained = new LinkedHashMap<>();
        states.forEach((indexer, state) -> {
            if (state.working()) {
                explained.put(indexer, held.apply(indexer, state));
            }
        });
        return Future.join(List.copyOf(explained.values())).transform(done -> {
            explained.forEach((indexer, answer) -> {
                if (answer.succeeded() && !answer.result()) {
                    found.put(
                            indexer,
                            found.getOrDefault(indexer, ViewBacklog.NONE).with(Fault.WORKING_ALONE));
                }
            });
            return Future.succeededFuture(found);
        });
    }

    private Future<List<View>> views(Set<String> indexers) {
        Map<String, String> ids = new LinkedHashMap<>();
        indexers.stream()
                .filter(indexer -> TABLE_PART.matcher(indexer).matches())
                .forEach(indexer -> ids.put(database.viewOf(indexer), indexer));
        return database.ask("SELECT view_id, status, version_id, COALESCE(CAST(updated AS CHAR), '') AS updated FROM "
                        + database.table("mview_state") + " WHERE mode = 'enabled'")
                .map(rows -> {
                    List<View> views = new ArrayList<>();
                    for (Row row : rows) {
                        String indexer = ids.get(row.getString("view_id"));
                        Number version = (Number) row.getValue("version_id");
                        if (indexer != null) {
                            views.add(new View(
                                    indexer,
                                    row.getString("view_id"),
                                    new IndexerState(String.valueOf(row.getValue("status")), row.getString("updated")),
                                    version == null ? 0 : version.longValue()));
                        }
                    }
                    return views;
                });
    }

    private Future<?> each(List<View> views, int index, SliceProgress slices, Map<String, ViewBacklog> found) {
        if (index == views.size()) {
            return Future.succeededFuture();
        }
        View view = views.get(index);
        // An unreadable or missing changelog must not prevent the others from being read.
        return Optional.ofNullable(slices.views().get(view.id()))
                .map(Future::succeededFuture)
                .orElseGet(() -> backlog(view))
                .map(backlog -> found.put(view.indexer(), backlog))
                .transform(result -> each(views, index + 1, slices, found));
    }

    private Future<ViewBacklog> backlog(View view) {
        Future<Boolean> isUnexplained = view.state().blocksUpdates()
                ? held.apply(view.indexer(), view.state()).map(held -> !held)
                : Future.succeededFuture(false);
        Future<RowSet<Row>> counted = database.ask(backlogQuery(view));
        return Future.all(counted, isUnexplained).map(both -> {
            Row row = counted.result().iterator().next();
            List<Fault> faults = new ArrayList<>();
            if (view.version() > row.getLong("last")) {
                faults.add(Fault.VERSION_AHEAD);
            }
            if (isUnexplained.result()) {
                faults.add(Fault.WORKING_ALONE);
            }
            boolean more = row.getLong("counted") >= MAX_COUNTED_ROWS;
            if (more) {
                faults.add(Fault.FAR_BEHIND);
            }
            return new ViewBacklog(row.getLong("changes"), more, faults);
        });
    }

    /**
     * The query for a view's backlog and its changelog's last version. An emptied changelog keeps that version in
     * AUTO_INCREMENT. If AUTO_INCREMENT is below the view's version too, a server restart has reset it.
     */
    private String backlogQuery(View view) {
        String log = database.table(view.id() + "_cl");
        return """
                SELECT COUNT(DISTINCT part.entity_id) AS changes, COUNT(*) AS counted,
                  CAST(GREATEST(COALESCE((SELECT MAX(version_id) FROM %1$s), 0), COALESCE((SELECT AUTO_INCREMENT FROM
                    information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = '%2$s'), 1) - 1) AS SIGNED) AS last
                FROM (SELECT entity_id FROM %1$s WHERE version_id > %3$d ORDER BY version_id LIMIT %4$d) AS part
                """.formatted(log, log.replace("`", ""), view.version(), MAX_COUNTED_ROWS);
    }
}
