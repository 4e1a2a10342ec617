package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.FollowUp;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * Somebody asks for a run of one indexer.
 *
 * @param indexer a known indexer
 * @param id names the request, so that it is run once however often and wherever it arrives; at most 128 printable ASCII
 *     characters
 * @param source where it came from: {@code redis}, {@code eventbus}, {@code http}, or what the sender says
 * @param broadcast whether every node hears the same message
 * @param followUp present if a node derived it from stored state
 */
public record Trigger(
        String indexer, Optional<String> id, String source, boolean broadcast, Optional<FollowUp> followUp) {
    /** The source of one of which only that it came is known. */
    public static final String UNKNOWN_SOURCE = "unknown";

    public Trigger {
        source = RunKind.jobSource(source);
    }

    /** One that this node alone hears. */
    public Trigger(String indexer, Optional<String> id, String source) {
        this(indexer, id, source, false);
    }

    public Trigger(String indexer, Optional<String> id, String source, boolean broadcast) {
        this(indexer, id, source, broadcast, Optional.empty());
    }

    /** A trigger that this node raises itself, and whose origin selects how the run is handled. */
    public static Trigger from(TriggerOrigin origin, String indexer, String id) {
        return new Trigger(indexer, Optional.of(id), origin.source());
    }

    /** A retry, catch-up or dependent run. The id may be empty. */
    public static Trigger followingUp(String indexer, String id, FollowUp followUp) {
        return new Trigger(
                indexer,
                Optional.of(id).filter(text -> !text.isEmpty()),
                followUp.cause(),
                /* broadcast= */ true,
                Optional.of(followUp));
    }

    /** Reads what {@link #toJson} wrote; for messages inside this JVM, which are not checked again. */
    public static Trigger of(JsonObject json) {
        return new Trigger(
                json.getString("indexer"),
                Optional.ofNullable(json.getString("id")),
                json.getString("source"),
                json.getBoolean("broadcast", false),
                Optional.ofNullable(json.getLong("followUp"))
                        .map(position -> new FollowUp(json.getString("source"), position)));
    }

    /** The trigger as a message between verticles. */
    public JsonObject toJson() {
        JsonObject json = new JsonObject()
                .put("indexer", indexer)
                .put("id", id.orElse(null))
                .put("source", source);
        followUp.ifPresent(derived -> json.put("followUp", derived.position()));
        return broadcast ? json.put("broadcast", true) : json;
    }

    Trigger heardByAll() {
        return new Trigger(indexer, id, source, true);
    }
}
