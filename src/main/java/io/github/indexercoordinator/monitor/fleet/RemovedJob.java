package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A job that is no longer in the configuration, but whose last run may still be in progress.
 *
 * @param ttl the TTL of that run's lease. If it is unknown, both it and {@code heartbeat} are zero.
 */
public record RemovedJob(String name, List<String> groups, Duration ttl, Duration heartbeat) {
    public static RemovedJob of(IndexerSettings job) {
        return new RemovedJob(job.id(), job.groups(), job.ttl(), job.heartbeat());
    }

    /** A job of which only the name is known. */
    public static RemovedJob named(String name) {
        return new RemovedJob(name, List.of(), Duration.ZERO, Duration.ZERO);
    }

    /** Whether a run of the job holds this lock. A cancelled run counts until the lock is free. */
    public static boolean isRunning(LockStatus lock) {
        boolean stopping =
                lock.revokedBy().isPresent() && lock.ledger().last().info().countsAsResult();
        return stopping || lock.currentRun().isPresent();
    }

    /** Asks the lock stores whether an unvalidated name is that of a running job. False if no store responds. */
    public static Future<Boolean> isRunning(String name, LockOperations locks) {
        return LockKeys.isJobName(name)
                ? locks.status(name).map(RemovedJob::isRunning).otherwise(false)
                : Future.succeededFuture(false);
    }

    /** Settings for displaying the job. They have no command. */
    public IndexerSettings settings() {
        return new IndexerSettings(
                name,
                List.of(),
                "",
                Duration.ZERO,
                ttl,
                heartbeat,
                Duration.ZERO,
                Duration.ZERO,
                Map.of(),
                groups,
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }

    public JsonObject toJson() {
        return new JsonObject()
                .put("job", name)
                .put("groups", new JsonArray(groups))
                .put("ttlMs", ttl.toMillis())
                .put("heartbeatMs", heartbeat.toMillis());
    }

    public static RemovedJob fromJson(JsonFields fields) {
        return new RemovedJob(
                fields.text("job"),
                fields.list("groups", String.class),
                fields.millis("ttlMs").orElse(Duration.ZERO),
                fields.millis("heartbeatMs").orElse(Duration.ZERO));
    }
}
