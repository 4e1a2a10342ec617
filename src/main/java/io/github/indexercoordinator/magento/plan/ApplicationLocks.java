package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.HeldLocks.Lock;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.sqlclient.Row;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Finds the holders of the locks that Magento takes with {@code use_application_lock}. {@code ApplicationLocks.php}
 * describes the shop's lock provider. Without that description, Magento's default provider is assumed.
 */
public record ApplicationLocks(ShopJobs jobs, ShopDatabase database) {
    /** Never fails: a lock that cannot be read counts as free. A pass checks the locks again before it uses them. */
    public Future<HeldLocks> read() {
        return database.readFlag("application_locks")
                .map(row -> row.orElseGet(JsonObject::new))
                .otherwise(JsonObject.of())
                .compose(this::read)
                .otherwise(HeldLocks.NONE);
    }

    private Future<HeldLocks> read(JsonObject provider) {
        Set<String> indexers = new TreeSet<>(jobs.views().keySet());
        jobs.all().stream().filter(ShopJobs::rebuildsItsIndexer).forEach(job -> indexers.add(job.id()));
        if (indexers.isEmpty()) {
            return Future.succeededFuture(HeldLocks.NONE);
        }
        if (!provider.getBoolean("visible", true)) {
            return inferFromMarks(indexers);
        }
        List<String> ids = List.copyOf(indexers);
        var indexes = holders(ids, id -> "INDEXER" + id, provider);
        var views = holders(ids, id -> "MVIEW" + jobs.views().getOrDefault(id, id), provider);
        return Future.all(indexes, views).map(both -> new HeldLocks(indexes.result(), views.result()));
    }

    /**
     * Infers the held locks from the {@code working} marks, for a lock provider that only PHP can query. This is
     * reliable enough because {@code index_cron} removes a mark within a minute if its lock is free.
     */
    private Future<HeldLocks> inferFromMarks(Set<String> indexers) {
        return new StatesInDatabase(database).readIndexers(indexers).map(states -> {
            Map<String, Lock> held = new HashMap<>();
            states.forEach((id, state) -> {
                if (state.working()) {
                    held.put(id, new Lock(id, OptionalLong.empty()));
                }
            });
            return new HeldLocks(held, Map.of());
        });
    }

    private Future<Map<String, Lock>> holders(List<String> ids, UnaryOperator<String> nameOf, JsonObject provider) {
        // A failure is ignored, because Galera rejects the statement, and the shop may keep its locks only in the
        // coordinator's lock module.
        Future<Map<String, Lock>> inMysql = inMysql(ids, nameOf, provider.getJsonObject("mysqlNames", JsonObject.of()))
                .otherwise(Map.of());
        if (!provider.getBoolean("module", false)) {
            return inMysql;
        }
        List<Future<Boolean>> inModule = ids.stream()
                .map(id -> jobs.locks().apply(LockKeys.chosen(nameOf.apply(id))))
                .map(read -> read.map(lock -> lock.holder().isPresent()).otherwise(false))
                .toList();
        return Future.all(inModule).compose(all -> inMysql).map(sessions -> {
            Map<String, Lock> held = new HashMap<>(sessions);
            for (int i = 0; i < ids.size(); i++) {
                if (inModule.get(i).result()) {
                    held.putIfAbsent(ids.get(i), new Lock(ids.get(i), OptionalLong.empty()));
                }
            }
            return held;
        });
    }

    private Future<Map<String, Lock>> inMysql(List<String> ids, UnaryOperator<String> nameOf, JsonObject mysqlNames) {
        String columns = ids.stream()
                .map(id -> "IS_USED_LOCK(" + nameInMysql(nameOf.apply(id), mysqlNames) + ")")
                .collect(Collectors.joining(", "));
        return database.ask("SELECT " + columns).map(rows -> {
            Row row = rows.iterator().next();
            Map<String, Lock> held = new HashMap<>();
            for (int i = 0; i < ids.size(); i++) {
                if (row.getValue(i) instanceof Number session) {
                    held.put(ids.get(i), new Lock(ids.get(i), OptionalLong.of(session.longValue())));
                }
            }
            return held;
        });
    }

    /**
     * Returns an SQL expression for the lock's name in MySQL. The name must be neither empty nor too long, or MySQL
     * would reject the whole statement.
     */
    private static String nameInMysql(String name, JsonObject mysqlNames) {
        String reported = mysqlNames.getString(name, "");
        if (reported.isEmpty()) {
            return "LEFT(CONCAT(DATABASE(), " + literal("|" + name) + "), 64)";
        }
        return literal(reported);
    }

    private static String literal(String text) {
        return "CONVERT(X'" + HexFormat.of().formatHex(text.getBytes(UTF_8)) + "' USING utf8mb4)";
    }
}
