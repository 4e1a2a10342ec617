package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The backlogs that remained after the last slice of {@code index_cron}. {@code SliceProgress.php} writes the record.
 *
 * @param views the backlog of each view id; empty unless a slice has ended recently and the run has continued
 */
public record SliceProgress(Map<String, ViewBacklog> views) {
    static final SliceProgress NONE = new SliceProgress(Map.of());

    /** Older records are ignored, because a killed run leaves its record behind. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /** Reads the record. Never fails, because the grant on the {@code flag} table is optional. */
    public static Future<SliceProgress> read(ShopDatabase database, Instant now) {
        return database.readFlag("progress")
                .map(flag -> flag.filter(json -> isRecent(json, now))
                        .map(json -> parse(json.getJsonObject("views")))
                        .orElse(NONE))
                .otherwise(NONE);
    }

    private static boolean isRecent(JsonObject json, Instant now) {
        Duration age = Duration.between(Instant.ofEpochSecond(json.getLong("time")), now);
        return age.abs().compareTo(LIFETIME) < 0;
    }

    private static SliceProgress parse(JsonObject views) {
        return new SliceProgress(views.fieldNames().stream()
                .collect(Collectors.toMap(view -> view, view -> backlog(views.getJsonObject(view)))));
    }

    private static ViewBacklog backlog(JsonObject view) {
        Optional<Duration> estimate =
                Optional.ofNullable(view.getLong("seconds")).map(Duration::ofSeconds);
        return new ViewBacklog(view.getLong("remaining"), /* more= */ false, List.of(), estimate);
    }
}
