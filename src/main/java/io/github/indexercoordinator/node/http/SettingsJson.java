package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.status.JobJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/** Writes what the configuration says of an indexer that is of use beside its state. */
public final class SettingsJson {
    private SettingsJson() {}

    /**
     * What its trigger reindexes, and when it is scheduled next; {@code null} where it is not.
     *
     * @param now from when on
     */
    public static JsonObject write(Configuration configuration, String indexer, Instant now) {
        JsonObject json = JsonObject.of("reindexes", new JsonArray(configuration.reindexes(indexer)));
        IndexerSettings job = configuration.indexers().get(indexer);
        return job == null ? json.putNull("nextScheduledAt") : json.mergeIn(new JobJson(now).write(job));
    }
}
