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
 */
public record TriggerRequest(List<String> indexers, String id, Optional<Duration> patience, boolean onlyInvalid) {
    private static final int RANDOM_BYTES = 10;
    private static final String SOURCE = "cli";

    public TriggerRequest {
        indexers = List.copyOf(indexers);
        if (!TriggerParser.VALID_ID.matcher(id).matches()) {
            throw new IllegalArgumentException("--id takes 1 to 128 printable ASCII characters");
        }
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
        return new TriggerRequest(checked, id, patience, onlyInvalid);
    }

    public boolean waits() {
        return patience.isPresent();
    }

    /** The message for Redis. */
    public JsonObject message() {
        return body().put("indexer", new JsonArray(indexers));
    }

    /** The body for a node, whose URL names the indexer. */
    JsonObject body() {
        JsonObject body = new JsonObject().put("id", id).put("source", SOURCE);
        return onlyInvalid ? body.put(TriggerParser.ONLY_INVALID, true) : body;
    }
}
