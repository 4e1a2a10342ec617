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
 * @param call present for {@code --slot} without {@code --wait}
 */
public record TriggerRequest(
        List<String> indexers, String id, Optional<Duration> patience, boolean onlyInvalid, Optional<Call> call) {
    private static final int RANDOM_BYTES = 10;
    private static final String SOURCE = "cli";

    /**
     * A call that nodes keep during a store outage, and decide as of its time.
     *
     * @param at by the boot clock
     * @param waitsForStore false if the launcher waits instead, and this process only passes the call on
     */
    public record Call(Duration at, boolean waitsForStore) {}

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
        return new TriggerRequest(checked, id, patience, onlyInvalid, call);
    }

    public TriggerRequest as(Call made) {
        return new TriggerRequest(indexers, id, patience, onlyInvalid, Optional.of(made));
    }

    /** Whether this process repeats the request for as long as a node lets it wait for a lock store. */
    public boolean waitsForStore() {
        return call.filter(Call::waitsForStore).isPresent();
    }

    public boolean waits() {
        return patience.isPresent();
    }

    /** The message for Redis, at this time of the boot clock. */
    public JsonObject messageAt(Duration now) {
        return bodyAt(now).put("indexer", new JsonArray(indexers));
    }

    /** The same for one node, whose URL names the job. */
    public JsonObject bodyAt(Duration now) {
        JsonObject body = new JsonObject().put("id", id).put("source", SOURCE);
        call.ifPresent(made -> body.put(
                TriggerParser.CALLED_MS_AGO, Math.max(0, now.minus(made.at()).toMillis())));
        return onlyInvalid ? body.put(TriggerParser.ONLY_INVALID, true) : body;
    }
}
