package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.status.JobJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/** Writes the settings of a job that the API shows alongside its state. */
public final class SettingsJson {
    private SettingsJson() {}

    /**
     * Writes what the job reindexes, and its next scheduled time, which is {@code null} without a schedule.
     *
     * @param now the time after which the next scheduled time is sought
     */
    public static JsonObject write(Configuration configuration, String indexer, Instant now) {
        JsonObject json = JsonObject.of("reindexes", new JsonArray(configuration.reindexes(indexer)));
        IndexerSettings job = configuration.indexers().get(indexer);
        return job == null ? json.putNull("nextScheduledAt") : json.mergeIn(new JobJson(now).write(job));
    }
}
