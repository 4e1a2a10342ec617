package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MeasuredDuration;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the status of a job's lock as JSON. Absent values are {@code null}, as are the holder fields of a free lock.
 */
public final class LockJson {
    private LockJson() {}

    /** Writes one job's holder, last run, queued trigger, retry and pause. */
    public static JsonObject write(LockStatus status) {
        LastRun last = status.ledger().last();
        return held(status.holder())
                .put("held", status.holders().isEmpty() ? null : status.holder().isPresent())
                .put("fence", last.fence() == 0 ? null : last.fence())
                .put("lastRun", last.fence() == 0 ? null : run(status.ledger()))
                .put("lastDetail", text(last.info().detail()))
                .put("waiting", status.queuedTrigger().map(LockJson::waiting).orElse(null))
                .put("retryPending", Retry.outstanding(status.ledger()).isPresent())
                .put("paused", pause(status));
    }

    /** Writes the lock's status according to each store, by store name. A store that is down has {@code held: null}. */
    public static JsonObject byStore(LockStatus status) {
        JsonObject stores = new JsonObject();
        status.holders().forEach((store, holder) -> {
            LockStatus own = status.seenBy(store);
            stores.put(
                    store,
                    held(holder)
                            .put(
                                    "fence",
                                    own.ledger().fence() == 0
                                            ? null
                                            : own.ledger().fence())
                            .put("paused", pause(own)));
        });
        status.storeErrors()
                .forEach((store, why) ->
                        stores.put(store, new JsonObject().putNull("held").put("error", why)));
        return stores;
    }

    /** Writes the given named socket locks. */
    public static JsonArray programs(List<LockStatus> locks) {
        return new JsonArray(locks.stream()
                .map(lock -> new JsonObject()
                        .put("lock", lock.name())
                        .put("program", lock.ledger().last().info().program())
                        .mergeIn(held(lock.holder())))
                .toList());
    }

    /** Writes the holder of a lock. */
    public static JsonObject held(Optional<Holder> holder) {
        return new JsonObject()
                .put("held", holder.isPresent())
                .put("holder", holder.flatMap(Holder::node).orElse(null))
                .put("holderOwner", holder.map(Holder::ownerToken).orElse(null))
                .put("remainingMs", millis(holder.flatMap(Holder::expiresIn)))
                .put("intoRunMs", millis(holder.flatMap(Holder::runningFor)));
    }

    /**
     * Writes the status when no lock store responds. {@code held} is null, so that it is not mistaken for a free lock.
     */
    public static JsonObject unreachable(Throwable failure) {
        return new JsonObject().putNull("held").put("error", "no lock store responds: " + failure.getMessage());
    }

    /** Writes the job's pause; null if the job is not paused. */
    public static @Nullable JsonObject pause(LockStatus status) {
        return status.remainingPause()
                .map(left -> new JsonObject()
                        .put("by", status.ledger().pause().by())
                        .put("reason", status.ledger().pause().reason())
                        .put("since", time(status.ledger().pause().sinceMillis()))
                        .put("remainingMs", left.toMillis()))
                .orElse(null);
    }

    private static JsonObject waiting(Ledger.Request waiting) {
        return new JsonObject()
                .put("triggerId", text(waiting.triggerId()))
                .put("source", waiting.source())
                .put("since", time(waiting.atMillis()));
    }

    private static JsonObject run(Ledger ledger) {
        LastRun run = ledger.last();
        RunInfo info = run.info();
        return new JsonObject()
                .put("runId", run.id())
                .put("node", text(info.node()))
                .put("fence", run.fence())
                .put("triggerId", text(info.triggerId()))
                .mergeIn(RunKind.toJson(info.source()))
                .put("attempt", info.attempt())
                .put("startedAt", time(info.startedAtMillis()))
                .put("outcome", text(info.outcome().label()))
                .put("detail", text(info.detail()))
                .put("endedAt", time(info.endedAtMillis()))
                .put("durationMs", millis(MeasuredDuration.ofLastRun(ledger)))
                .put("failures", info.failures().times())
                .put("failingSince", time(info.failures().sinceMillis()))
                .put("error", text(info.failures().error().text()))
                .put("failingNode", text(info.failures().node()))
                .put("failingRun", text(info.failures().runId()));
    }

    private static @Nullable String text(String text) {
        return text.isEmpty() ? null : text;
    }

    private static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }

    private static @Nullable Long millis(Optional<Duration> time) {
        return time.map(Duration::toMillis).orElse(null);
    }
}
