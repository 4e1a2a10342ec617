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
 * A request to trigger jobs.
 *
 * @param id the trigger id, 1 to 128 printable ASCII characters
 * @param waitTimeout how long to wait for the runs; empty if the caller does not wait
 * @param onlyInvalid whether the runs rebuild the invalid Magento indexes of their groups, instead of their own index
 * @param call present for {@code --slot} without {@code --wait}, and for a waiting call that the launcher passes on
 * @param by the user to record with the runs; empty for a call that cron makes
 */
public record TriggerRequest(
        List<String> indexers,
        String id,
        Optional<Duration> waitTimeout,
        boolean onlyInvalid,
        Optional<Call> call,
        String by) {
    private static final int RANDOM_BYTES = 10;
    private static final String SOURCE = "cli";

    /**
     * The time of a {@code trigger --slot} call. During a store outage, the nodes keep the trigger. They later evaluate
     * it as if it had been processed at that time.
     *
     * @param at when the call was made, by the boot clock
     * @param waitsForStore false if the launcher script waits instead, and this process only forwards the call
     */
    public record Call(Duration at, boolean waitsForStore) {}

    public TriggerRequest {
        indexers = List.copyOf(indexers);
        if (!TriggerParser.VALID_ID.matcher(id).matches()) {
            throw new IllegalArgumentException("--id takes 1 to 128 printable ASCII characters");
        }
    }

    public TriggerRequest(List<String> indexers, String id, Optional<Duration> waitTimeout, boolean onlyInvalid) {
        this(indexers, id, waitTimeout, onlyInvalid, Optional.empty(), "");
    }

    public TriggerRequest(List<String> indexers, String id, Optional<Duration> waitTimeout) {
        this(indexers, id, waitTimeout, /* onlyInvalid= */ false);
    }

    /** Returns a new random trigger id. */
    public static String randomId() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public TriggerRequest of(List<String> checked) {
        return new TriggerRequest(checked, id, waitTimeout, onlyInvalid, call, by);
    }

    public TriggerRequest sentBy(String user) {
        return new TriggerRequest(indexers, id, waitTimeout, onlyInvalid, call, user);
    }

    public TriggerRequest withCall(Call slotCall) {
        return new TriggerRequest(indexers, id, waitTimeout, onlyInvalid, Optional.of(slotCall), by);
    }

    /** Whether this process repeats the request while a node keeps the trigger waiting for a lock store. */
    public boolean waitsForStore() {
        return call.filter(Call::waitsForStore).isPresent();
    }

    public boolean waits() {
        return waitTimeout.isPresent();
    }

    /** Returns the message to publish on Redis. {@code now} is the current time of the boot clock. */
    public JsonObject messageAt(Duration now) {
        return bodyAt(now).put("indexer", new JsonArray(indexers));
    }

    /** Returns the body of the HTTP request to one node. It omits the job, which the URL names. */
    public JsonObject bodyAt(Duration now) {
        JsonObject body = new JsonObject().put("id", id).put("source", SOURCE);
        call.ifPresent(slotCall -> body.put(
                TriggerParser.CALLED_MS_AGO,
                Math.max(0, now.minus(slotCall.at()).toMillis())));
        if (!by.isEmpty()) {
            body.put(TriggerParser.BY, by);
        }
        return onlyInvalid ? body.put(TriggerParser.ONLY_INVALID, true) : body;
    }
}
