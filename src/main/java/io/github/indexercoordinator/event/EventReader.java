package io.github.indexercoordinator.event;

import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON that {@link EventJson} writes. The JSON may come from a different version or an external client, so
 * reading never throws: unknown fields are ignored, missing or mistyped fields are empty or zero, and an unknown
 * reason is read as {@code held}, as docs/reference/guarantees.md specifies.
 */
public final class EventReader {
    private final JsonObject json;

    private EventReader(JsonObject json) {
        this.json = json;
    }

    /** The typed event; empty if its name is unknown or its time is malformed. */
    public static Optional<PublishedEvent> read(JsonObject json) {
        EventReader reader = new EventReader(json);
        try {
            return Optional.ofNullable(reader.event())
                    .map(event -> new PublishedEvent(reader.text("node"), event, json));
        } catch (DateTimeException malformed) {
            return Optional.empty();
        }
    }

    /** The typed event, if it is readable and has this type. */
    public static <T extends CoordinatorEvent> Optional<T> read(JsonObject json, Class<T> type) {
        return read(json).flatMap(published -> published.as(type));
    }

    private @Nullable CoordinatorEvent event() {
        String job = text("indexer");
        Instant at = optional("at").map(Instant::parse).orElse(Instant.EPOCH);
        return switch (text("event")) {
            case "lock-won" -> new LockWon(job, at, run(), text("reason"), duration("ttlMs"), previous());
            case "skipped" -> skipped(job, at);
            case "queued" -> queued(job, at);
            case "released" -> released(job, at);
            case "lock-lost" -> new LockLost(job, at, run(), text("cause"));
            case "lock-revoked" -> revoked(job, at);
            case "trigger-rejected" ->
                new TriggerRejected(
                        optional("indexer"),
                        at,
                        optional("triggerId"),
                        text("source"),
                        text("error"),
                        optional("unknownIndexer"));
            case "heartbeat" -> new Heartbeat(job, at, run(), duration("remainingMs"));
            case "store-down" -> new StoreDown(at, text("store"), text("error"));
            case "store-up" -> new StoreUp(at, text("store"));
            default -> null;
        };
    }

    private Skipped skipped(String job, Instant at) {
        return new Skipped(
                job,
                at,
                optional("triggerId"),
                text("source"),
                reason(SkipReason.values(), SkipReason::label).orElse(SkipReason.HELD),
                optional("holder"),
                optional("holderOwner"),
                optionalDuration("remainingMs"),
                optional("store"),
                optionalDuration("intoRunMs"),
                optionalDuration("waitedMs"),
                optional("pausedBy").map(operator -> new CoordinatorEvent.PausedBy(operator, text("pauseReason"))));
    }

    private Queued queued(String job, Instant at) {
        return new Queued(
                job,
                at,
                optional("triggerId"),
                text("source"),
                reason(QueueReason.values(), QueueReason::label).orElse(QueueReason.HELD),
                number("since").orElse(0L),
                optional("holder"),
                optional("holderOwner"),
                optionalDuration("remainingMs"),
                optional("store"));
    }

    private Released released(String job, Instant at) {
        return new Released(
                job,
                at,
                run(),
                RunOutcome.decode(text("outcome"), text("detail")),
                optional("detail"),
                texts("repaired"),
                number("exitCode").map(Long::intValue),
                duration("durationMs"),
                duration("heldMs"),
                optional("outputTail"),
                flag("killedChildren"),
                optionalDuration("retryInMs"),
                flag("abandoned"),
                texts("indexes"));
    }

    private LockRevoked revoked(String job, Instant at) {
        return new LockRevoked(
                job,
                at,
                text("by"),
                optional("holder"),
                text("holderOwner"),
                optionalDuration("remainingMs"),
                flag("free"));
    }

    private CoordinatorEvent.Run run() {
        return new CoordinatorEvent.Run(
                text("runId"),
                text("owner"),
                number("fence").orElse(0L),
                optional("triggerId"),
                RunKind.sourceIn(json),
                texts("locks"),
                texts("stores"),
                optional("by"),
                optional("slot"));
    }

    private Optional<PreviousRun> previous() {
        if (optional("previousRunId").isEmpty() && optional("previousNode").isEmpty()) {
            return Optional.empty();
        }
        int attempt = number("attempt").orElse(0L).intValue();
        return Optional.of(new PreviousRun(text("previousRunId"), optional("previousNode"), attempt));
    }

    private <T> Optional<T> reason(T[] known, Function<T, String> label) {
        String reason = text("reason");
        return Stream.of(known).filter(each -> label.apply(each).equals(reason)).findFirst();
    }

    private Optional<String> optional(String field) {
        return json.getValue(field) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    private String text(String field) {
        return optional(field).orElse("");
    }

    private List<String> texts(String field) {
        return json.getValue(field) instanceof JsonArray values
                ? values.stream().map(String::valueOf).toList()
                : List.of();
    }

    private boolean flag(String field) {
        return Boolean.TRUE.equals(json.getValue(field));
    }

    private Optional<Long> number(String field) {
        return json.getValue(field) instanceof Number number ? Optional.of(number.longValue()) : Optional.empty();
    }

    private Optional<Duration> optionalDuration(String field) {
        return number(field).map(Duration::ofMillis);
    }

    private Duration duration(String field) {
        return optionalDuration(field).orElse(Duration.ZERO);
    }
}
