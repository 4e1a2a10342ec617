package io.github.indexercoordinator.event;

import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Run;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes events as public JSON, version 1. Fields may be added, but never renamed or removed. Immutable.
 *
 * @param node the name of the publishing node
 */
public record EventJson(String node) {
    // ISO_INSTANT drops the milliseconds when they are zero, and prints nanoseconds when there are any.
    private static final DateTimeFormatter TO_THE_MILLISECOND =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    /** The event with the common fields first. Durations are whole milliseconds; absent values are {@code null}. */
    public JsonObject write(CoordinatorEvent event) {
        JsonObject common = new JsonObject()
                .put("v", 1)
                .put("event", event.name())
                .put("indexer", event.indexer().orElse(null))
                .put("node", node)
                .put("at", timestamp(event.at()));
        return common.mergeIn(details(event));
    }

    /** Formats a time as events do: ISO 8601 in UTC, with milliseconds. */
    public static String timestamp(Instant time) {
        return TO_THE_MILLISECOND.format(time);
    }

    private static JsonObject details(CoordinatorEvent event) {
        if (event instanceof LockWon won) {
            return lockWon(won);
        } else if (event instanceof Skipped skipped) {
            return skipped(skipped);
        } else if (event instanceof Queued queued) {
            return queued(queued);
        } else if (event instanceof Released released) {
            return released(released);
        } else if (event instanceof LockLost lost) {
            return run(lost.run()).put("cause", lost.cause());
        } else if (event instanceof LockRevoked revoked) {
            return lockRevoked(revoked);
        } else if (event instanceof TriggerRejected rejected) {
            JsonObject json = trigger(rejected.triggerId(), rejected.source()).put("error", rejected.error());
            rejected.unknownIndexer().ifPresent(name -> json.put("unknownIndexer", name));
            return json;
        } else if (event instanceof Heartbeat heartbeat) {
            return run(heartbeat.run()).put("remainingMs", heartbeat.remaining().toMillis());
        } else if (event instanceof StoreDown down) {
            return new JsonObject().put("store", down.store()).put("error", down.error());
        } else {
            return new JsonObject().put("store", ((StoreUp) event).store());
        }
    }

    private static JsonObject lockWon(LockWon won) {
        JsonObject json = run(won.run())
                .put("reason", won.reason())
                .put("ttlMs", won.ttl().toMillis());
        won.previous()
                .ifPresent(previous -> json.put("previousRunId", previous.runId())
                        .put("previousNode", previous.node().orElse(null))
                        .put("attempt", previous.attempt()));
        return json;
    }

    private static JsonObject skipped(Skipped skipped) {
        JsonObject json = trigger(skipped.triggerId(), skipped.source())
                .put("reason", skipped.reason().label())
                .put("holder", skipped.holder().orElse(null))
                .put("holderOwner", skipped.holderOwner().orElse(null))
                .put("remainingMs", millis(skipped.remaining()))
                .put("store", skipped.store().orElse(null))
                .put("intoRunMs", millis(skipped.intoRun()));
        skipped.waited().ifPresent(waited -> json.put("waitedMs", waited.toMillis()));
        skipped.pause()
                .ifPresent(pause -> json.put("pausedBy", pause.operator()).put("pauseReason", pause.reason()));
        return json;
    }

    private static JsonObject queued(Queued queued) {
        return trigger(queued.triggerId(), queued.source())
                .put("reason", queued.reason().label())
                .put("since", queued.minFencingToken())
                .put("holder", queued.holder().orElse(null))
                .put("holderOwner", queued.holderOwner().orElse(null))
                .put("remainingMs", millis(queued.remaining()))
                .put("store", queued.store().orElse(null));
    }

    private static JsonObject lockRevoked(LockRevoked revoked) {
        return new JsonObject()
                .put("by", revoked.by())
                .put("holder", revoked.holder().orElse(null))
                .put("holderOwner", revoked.holderOwner())
                .put("remainingMs", millis(revoked.remaining()))
                .put("free", revoked.free());
    }

    private static JsonObject released(Released released) {
        JsonObject json = run(released.run())
                .put("outcome", released.outcome().label())
                .put("detail", released.detail().orElse(null))
                .put("exitCode", released.exitCode().orElse(null))
                .put("durationMs", released.duration().toMillis())
                .put("heldMs", released.held().toMillis())
                .put("outputTail", released.outputTail().orElse(null));
        released.retryIn().ifPresent(delay -> json.put("retryInMs", delay.toMillis()));
        if (released.killedChildren()) {
            json.put("killedChildren", true);
        }
        if (released.abandoned()) {
            json.put("abandoned", true);
        }
        if (!released.indexes().isEmpty()) {
            json.put("indexes", new JsonArray(released.indexes()));
        }
        return released.repaired().isEmpty() ? json : json.put("repaired", new JsonArray(released.repaired()));
    }

    private static JsonObject run(Run run) {
        JsonObject json = new JsonObject()
                .put("runId", run.runId())
                .put("owner", run.ownerToken())
                .put("fence", run.fencingToken())
                .put("triggerId", run.triggerId().orElse(null))
                .mergeIn(RunKind.toJson(run.source()))
                .put("locks", new JsonArray(run.locks()))
                .put("stores", new JsonArray(run.stores()));
        run.by().ifPresent(user -> json.put("by", user));
        run.slot().ifPresent(slot -> json.put("slot", slot));
        return json;
    }

    private static JsonObject trigger(Optional<String> triggerId, String source) {
        return new JsonObject().put("triggerId", triggerId.orElse(null)).put("source", source);
    }

    private static @Nullable Long millis(Optional<Duration> duration) {
        return duration.map(Duration::toMillis).orElse(null);
    }
}
