package io.github.indexercoordinator.magento.install;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Magento's database. Only the states of indexers and views are changed there.
 *
 * @param reads asks a question; fails when there is no response within seconds
 * @param changes changes something; likewise
 * @param prefix stands before the names of all tables
 * @param views the view id of each indexer
 */
public record ShopDatabase(
        Function<String, Future<RowSet<Row>>> reads,
        Function<String, Future<RowSet<Row>>> changes,
        String prefix,
        Map<String, String> views) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_$]*");

    /** @throws IllegalArgumentException if the prefix is none */
    public ShopDatabase {
        if (!NAME.matcher(prefix).matches()) {
            throw new IllegalArgumentException("invalid table prefix: use only letters, digits, _ and $");
        }
    }

    /** A database in which each view has the name of its indexer. */
    public ShopDatabase(
            Function<String, Future<RowSet<Row>>> reads, Function<String, Future<RowSet<Row>>> changes, String prefix) {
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
        return reads.apply(sql);
    }

    public Future<RowSet<Row>> change(String sql) {
        return changes.apply(sql);
    }

    /** A table's name as a statement needs it. */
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

    /** The same for all records whose name has this start, by the rest of their name. */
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
