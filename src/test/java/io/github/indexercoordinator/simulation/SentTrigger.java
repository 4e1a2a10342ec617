package io.github.indexercoordinator.simulation;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A trigger that the simulation has sent, with the nodes' responses. */
final class SentTrigger {
    final String indexer;
    final @Nullable String id;
    final List<String> answers = new ArrayList<>();
    long at;
    /** The largest difference between the stores' clocks when the trigger was sent, in µs. */
    long clockSpread;
    /** Whether a node has responded that a future or current run covers the trigger. */
    boolean accepted;
    /** Whether the trigger needs no run, for example because of a pause, a revocation or another program's lock. */
    boolean excused;

    boolean revokedRunHeldLock;
    /** How many copies the nodes have received. */
    int deliveries;

    SentTrigger(String indexer, @Nullable String id) {
        this.indexer = indexer;
        this.id = id;
    }

    void answered(int node, JsonObject decision) {
        String reason = decision.getString("reason", "");
        String event = decision.getString("event");
        answers.add("n" + node + " " + event + " " + reason);
        if (!event.equals("skipped")) {
            accepted = true;
            return;
        }
        switch (reason) {
            case "held" -> {
                boolean externalHolder = decision.getValue("holder") == null;
                accepted |= !externalHolder;
                excused |= externalHolder && !accepted;
            }
            case "duplicate" -> accepted = true;
            case "paused", "given-up" -> excused = true;
            default -> {}
        }
    }
}
