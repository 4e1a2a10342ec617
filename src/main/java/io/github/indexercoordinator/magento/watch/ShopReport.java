package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What Magento reported during the last scheduled run of {@code index_cron}. {@code ShopReport.php} writes it.
 *
 * @param indexers the enabled indexers
 * @param fingerprint changes whenever the indexers, their views or their dependencies change
 * @param nextJob no extension job is due before this time; empty if the group has no such jobs
 * @param customWalkers the views whose walker an extension has changed
 * @param searchChecked false if a rejected search write may go unnoticed
 * @param searchReplacesInOneRequest false if Magento deletes search documents in a request of their own
 * @param unclearableCaches the in-memory caches that the shop has renamed or removed
 * @param forksDropLocks whether the shop asks for parallel rebuilds, which would lose its application locks
 * @param fileCache whether PHP ran with OPcache's file cache, or for an inspection, whether it could
 */
public record ShopReport(
        Set<String> indexers,
        String fingerprint,
        Optional<Instant> nextJob,
        List<String> customWalkers,
        boolean searchChecked,
        boolean searchReplacesInOneRequest,
        List<String> unclearableCaches,
        boolean forksDropLocks,
        boolean fileCache) {
    /** Empty before the first run. Fails if the table or the record is unreadable. */
    public static Future<Optional<ShopReport>> read(ShopDatabase database) {
        return database.readFlag("report").map(flag -> flag.map(ShopReport::parse));
    }

    public static ShopReport parse(JsonObject json) {
        return new ShopReport(
                json.getJsonArray("indexers").stream().map(String::valueOf).collect(Collectors.toSet()),
                json.getString("fingerprint", ""),
                Optional.ofNullable(json.getLong("nextJob")).map(Instant::ofEpochSecond),
                strings(json, "customWalkers"),
                json.getBoolean("searchChecked", true),
                json.getBoolean("searchReplacesInOneRequest", true),
                strings(json, "unclearableCaches"),
                json.getBoolean("forksDropLocks", false),
                json.getBoolean("fileCache", true));
    }

    static List<String> strings(JsonObject json, String field) {
        return json.getJsonArray(field, JsonArray.of()).stream()
                .map(String::valueOf)
                .toList();
    }

    boolean hasJobDue(Instant now) {
        return nextJob.filter(next -> !next.isAfter(now)).isPresent();
    }
}
