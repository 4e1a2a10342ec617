package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and resets the states in Magento's {@code indexer_state} and {@code mview_state}. Each table is read with one
 * short query.
 */
public record StatesInDatabase(ShopDatabase database, Supplier<Future<HeldLocks>> locks) implements IndexerStates {
    private static final Logger LOG = LoggerFactory.getLogger(StatesInDatabase.class);

    /** A state table, with its id column and the status to which a {@code working} row is reset. */
    private enum Table {
        INDEXERS("indexer_state", "indexer_id", "invalid"),
        VIEWS("mview_state", "view_id", "idle");

        private final String title;
        private final String id;
        private final String unmarked;

        Table(String title, String id, String unmarked) {
            this.title = title;
            this.id = id;
            this.unmarked = unmarked;
        }
    }

    /** Creates an instance that does not read the application locks, and treats them all as free. */
    public StatesInDatabase(ShopDatabase database) {
        this(database, IndexerStates.UNKNOWN::heldLocks);
    }

    /** Creates an instance that knows the view ids and reads the application locks of these jobs' indexers. */
    public StatesInDatabase(ShopJobs jobs, ShopDatabase database) {
        this(database.withViews(jobs.views()), new ApplicationLocks(jobs, database)::read);
    }

    @Override
    public Future<HeldLocks> heldLocks() {
        return locks.get();
    }

    @Override
    public Future<Optional<String>> passReport(String flag, String pass) {
        return database.readFlag(flag)
                .map(row ->
                        Optional.of(row.map(reports -> reports.getString(pass)).orElse("")))
                .otherwise(Optional.empty());
    }

    @Override
    public Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
        return readIndexers(indexers).map(Optional::of).otherwise(cause -> {
            LOG.warn("cannot read indexer_state; runs are judged by their output: {}", cause.getMessage());
            return Optional.empty();
        });
    }

    @Override
    public Future<Map<String, IndexerState>> ofViews(Set<String> indexers) {
        return readViews(indexers).otherwise(cause -> {
            LOG.warn("cannot read mview_state: {}", cause.getMessage());
            return Map.of();
        });
    }

    public Future<Map<String, IndexerState>> readIndexers(Set<String> indexers) {
        return read(Table.INDEXERS, indexers);
    }

    /** The states of the views, by indexer. */
    public Future<Map<String, IndexerState>> readViews(Set<String> indexers) {
        Map<String, String> owners = new LinkedHashMap<>();
        indexers.forEach(indexer -> owners.put(database.viewOf(indexer), indexer));
        return read(Table.VIEWS, owners.keySet()).map(views -> {
            Map<String, IndexerState> states = new HashMap<>();
            views.forEach((view, state) -> states.put(owners.getOrDefault(view, view), state));
            return states;
        });
    }

    /** An unfinished update in the journal of {@code PurgeJournal.php}, with the view's version at its start. */
    record Update(String view, long version) {}

    Future<Optional<Update>> readUnfinishedUpdate() {
        return database.readFlag("purge")
                .map(row -> row.filter(journal -> journal.getString("view", "").matches("[\\w.-]+"))
                        .map(journal -> new Update(journal.getString("view"), journal.getLong("version"))));
    }

    /**
     * Reads the update's {@code working} mark, keyed by indexer. Empty if the view has a different version by now,
     * because the mark then belongs to another process.
     */
    Future<Map<String, IndexerState>> readMarkOf(Update update) {
        String condition = " AND status = 'working' AND COALESCE(version_id, 0) = " + update.version();
        return read(Table.VIEWS, Set.of(update.view()), condition)
                .map(views -> views.entrySet().stream()
                        .collect(Collectors.toMap(view -> database.indexerOf(view.getKey()), Map.Entry::getValue)));
    }

    private Future<Map<String, IndexerState>> read(Table table, Set<String> ids) {
        return read(table, ids, "");
    }

    private Future<Map<String, IndexerState>> read(Table table, Set<String> ids, String condition) {
        if (ids.isEmpty()) {
            return Future.succeededFuture(Map.of());
        }

        String query = "SELECT %2$s AS id, status, DATE_FORMAT(updated, '%%Y-%%m-%%d %%H:%%i:%%s') AS updated FROM %1$s"
                + " WHERE %2$s IN (%3$s)";
        String sql = query.formatted(database.table(table.title), table.id, placeholders(ids)) + condition;
        return database.ask(sql, List.copyOf(ids)).map(rows -> {
            Map<String, IndexerState> states = new HashMap<>();
            for (Row row : rows) {
                states.put(row.getString("id"), new IndexerState(text(row, "status"), text(row, "updated")));
            }
            return states;
        });
    }

    private static String placeholders(Collection<String> values) {
        return String.join(", ", Collections.nCopies(values.size(), "?"));
    }

    /** Marks those of the indexers as invalid that are in one of these states. */
    public Future<Void> invalidate(List<String> indexers, List<String> from) {
        if (indexers.isEmpty()) {
            return Future.succeededFuture();
        }
        String sql =
                "UPDATE %s SET status = 'invalid', updated = UTC_TIMESTAMP() WHERE indexer_id IN (%s) AND status IN (%s)";
        return database.change(
                        sql.formatted(database.table(Table.INDEXERS.title), placeholders(indexers), placeholders(from)),
                        Stream.concat(indexers.stream(), from.stream()).toList())
                .mapEmpty();
    }

    private static String text(Row row, String column) {
        return Objects.requireNonNullElse(row.getString(column), "");
    }

    @Override
    public Future<CronJobs> cronSince(Instant moment) {
        return readCron(moment, "LIKE 'indexer\\_%'").otherwise(cause -> {
            LOG.warn("cannot read cron_schedule; cron:run is judged by its exit code: {}", cause.getMessage());
            return CronJobs.UNKNOWN;
        });
    }

    /**
     * Whether Magento's cron has started a job of the {@code index} group since this time. Fails if the table is
     * unreadable.
     */
    public Future<Boolean> hasCronIndexedSince(Instant moment) {
        // An extension may have a job with a similar name in a different group.
        String jobs = "IN ('indexer_reindex_all_invalid', 'indexer_update_all_views', 'indexer_clean_all_changelogs')";
        return readCron(moment, jobs).map(cron -> cron.begun() > 0);
    }

    private Future<CronJobs> readCron(Instant moment, String jobCondition) {
        String since = "FROM_UNIXTIME(" + moment.getEpochSecond() + ")";
        return database.ask("""
                        SELECT COALESCE(SUM(executed_at >= %1$s), 0) AS begun,
                          COALESCE(SUM(status = 'pending' AND scheduled_at <= %1$s), 0) AS due,
                          COALESCE(SUM(status = 'error' AND executed_at >= %1$s), 0) AS failed,
                          LEFT(COALESCE(MAX(IF(status = 'error' AND executed_at >= %1$s, messages, '')), ''), 300) AS error
                        FROM %2$s WHERE job_code %3$s
                        """.formatted(since, database.table("cron_schedule"), jobCondition))
                .map(rows -> {
                    Row row = rows.iterator().next();
                    return new CronJobs(
                            row.getLong("begun"), row.getLong("due"), row.getLong("failed") > 0, text(row, "error"));
                });
    }

    @Override
    public Future<Void> unmark(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
        Map<String, IndexerState> byView = new LinkedHashMap<>();
        views.forEach((indexer, state) -> byView.put(database.viewOf(indexer), state));
        return unmark(Table.INDEXERS, indexers)
                .compose(done -> resumeViews(indexers.keySet()))
                .compose(done -> unmark(Table.VIEWS, byView));
    }

    /**
     * Resumes the views that an interrupted rebuild has left suspended. Otherwise, their changes would wait until the
     * index is rebuilt.
     */
    private Future<Void> resumeViews(Set<String> indexers) {
        if (indexers.isEmpty()) {
            return Future.succeededFuture();
        }
        List<String> views = indexers.stream().map(database::viewOf).toList();
        String sql = "UPDATE %s SET status = 'idle' WHERE status = 'suspended' AND view_id IN (%s)";
        return database.change(sql.formatted(database.table("mview_state"), placeholders(views)), views)
                .mapEmpty();
    }

    private Future<Void> unmark(Table table, Map<String, IndexerState> marks) {
        if (marks.isEmpty()) {
            return Future.succeededFuture();
        }
        List<String> values = marks.entrySet().stream()
                .flatMap(mark -> Stream.of(mark.getKey(), mark.getValue().updated()))
                .toList();
        String pairs = String.join(", ", Collections.nCopies(marks.size(), "(?, ?)"));
        String sql = "UPDATE %s SET status = '%s' WHERE status = 'working' AND (%s, updated) IN (%s)";
        return database.change(sql.formatted(database.table(table.title), table.unmarked, table.id, pairs), values)
                .mapEmpty();
    }
}
