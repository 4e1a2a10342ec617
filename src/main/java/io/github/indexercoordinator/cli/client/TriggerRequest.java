package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.trigger.TriggerParser;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * What {@code trigger} asks for.
 *
 * @param id 1 to 128 printable ASCII characters
 * @param patience how long to wait for the runs; empty: not at all
 * @param onlyInvalid whether the runs rebuild the invalid Magento indexes of their groups, instead of their own
 * @param calledAt present if the trigger waits for the lock stores: when the command was called, by the boot clock
 */
public record TriggerRequest(
        List<String> indexers,
        String id,
        Optional<Duration> patience,
        boolean onlyInvalid,
        Optional<Duration> calledAt) {
    private static final int RANDOM_BYTES = 10;
    private static final String SOURCE = "cli";

    public TriggerRequest {
        indexers = List.copyOf(indexers);
        if (!TriggerParser.VALID_ID.matcher(id).matches()) {
            throw new IllegalArgumentException("--id takes 1 to 128 printable ASCII characters");
        }
    }

    public TriggerRequest(List<String> indexers, String id, Optional<Duration> patience, boolean onlyInvalid) {
        this(indexers, id, patience, onlyInvalid, Optional.empty());
    }

    public TriggerRequest(List<String> indexers, String id, Optional<Duration> patience) {
        this(indexers, id, patience, /* onlyInvalid= */ false);
    }

    /** An id that no other trigger has. */
    public static String randomId() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public TriggerRequest of(List<String> checked) {
        return new TriggerRequest(checked, id, patience, onlyInvalid, calledAt);
    }

    /** This request as a call that was made at this time of the boot clock, and waits for the lock stores. */
    public TriggerRequest waitingSince(Duration time) {
        return new TriggerRequest(indexers, id, patience, onlyInvalid, Optional.of(time));
    }

    public boolean waits() {
        return patience.isPresent();
    }

    /** The message for Redis. */
    public JsonObject message() {
        return body().put("indexer", new JsonArray(indexers));
    }

    /** The body for a node, whose URL names the job, at this time of the boot clock. */
    public JsonObject bodyAt(Duration now) {
        JsonObject body = body();
        calledAt.ifPresent(
                time -> body.put(TriggerParser.CALLED_MS_AGO, now.minus(time).toMillis()));
        return body;
    }

    private JsonObject body() {
        JsonObject body = new JsonObject().put("id", id).put("source", SOURCE);
        return onlyInvalid ? body.put(TriggerParser.ONLY_INVALID, true) : body;
    }
}
