package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Access to Magento's database. Its only writes change the states of indexers and views.
 *
 * @param reads runs a query; fails if there is no response within seconds
 * @param changes runs a statement that changes rows; also fails if there is no response within seconds
 * @param prefix the prefix of all table names
 * @param views the view id of each indexer
 */
public record ShopDatabase(
        Function<Statement, Future<RowSet<Row>>> reads,
        Function<Statement, Future<RowSet<Row>>> changes,
        String prefix,
        Map<String, String> views) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_$]*");

    /**
     * Validates the prefix.
     *
     * @throws IllegalArgumentException if the prefix is not a valid table prefix
     */
    public ShopDatabase {
        if (!NAME.matcher(prefix).matches()) {
            throw new IllegalArgumentException("invalid table prefix: use only letters, digits, _ and $");
        }
    }

    /** A database in which each view has the name of its indexer. */
    public ShopDatabase(
            Function<Statement, Future<RowSet<Row>>> reads,
            Function<Statement, Future<RowSet<Row>>> changes,
            String prefix) {
        this(reads, changes, prefix, Map.of());
    }

    public ShopDatabase withViews(Map<String, String> declared) {
        return new ShopDatabase(reads, changes, prefix, declared);
    }

    public String viewOf(String indexer) {
        return views.getOrDefault(indexer, indexer);
    }

    public String indexerOf(String view) {
        return views.keySet().stream()
                .filter(indexer -> viewOf(indexer).equals(view))
                .findFirst()
                .orElse(view);
    }

    /** Whether a name is safe to use in a statement. */
    public static boolean isName(String name) {
        return !name.isEmpty() && NAME.matcher(name).matches();
    }

    public Future<RowSet<Row>> ask(String sql) {
        return reads.apply(Statement.of(sql));
    }

    /** Runs a query with one value for each {@code ?}. */
    public Future<RowSet<Row>> ask(String sql, List<String> values) {
        return reads.apply(new Statement(sql, Tuple.from(values.toArray())));
    }

    /** Runs a write with one value for each {@code ?}. */
    public Future<RowSet<Row>> change(String sql, List<String> values) {
        return changes.apply(new Statement(sql, Tuple.from(values.toArray())));
    }

    /** Returns a table's name with the prefix, quoted for use in a statement. */
    public String table(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid Magento table name: " + name);
        }
        return "`" + prefix + name + "`";
    }

    /** Reads a record that the PHP programs keep in Magento's {@code flag} table. Fails if it is unreadable. */
    public Future<Optional<JsonObject>> readFlag(String name) {
        return ask("SELECT flag_data FROM %s WHERE flag_code = 'indexer_coordinator_%s'".formatted(table("flag"), name))
                .map(rows -> rows.stream().findFirst().map(row -> new JsonObject(row.getString(0))));
    }

    /**
     * Reads all records in the {@code flag} table whose name has this prefix. The keys are the names without the
     * prefix.
     */
    public Future<Map<String, JsonObject>> readFlags(String start) {
        String code = "indexer_coordinator_" + start;
        return ask("SELECT flag_code, flag_data FROM %s WHERE flag_code LIKE '%s%%'".formatted(table("flag"), code))
                .map(rows -> {
                    Map<String, JsonObject> records = new TreeMap<>();
                    for (Row row : rows) {
                        records.put(row.getString(0).substring(code.length()), new JsonObject(row.getString(1)));
                    }
                    return records;
                });
    }
}
