package io.github.indexercoordinator.simulation;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A trigger that the simulation has sent, with the nodes' responses. */
final class SentTrigger {
    final String indexer;
    final @Nullable String id;
    long at;
    /** The same time by the clock of the first store. */
    long firstStoreClock;
    /** Whether the trigger's run has died so often that it is not repeated. */
    boolean givenUp;
    /** How many copies the nodes have received. */
    int deliveries;
    /** When a node last responded that it has queued the trigger. */
    long queuedAt = Long.MIN_VALUE;

    private final List<String> answers = new ArrayList<>();
    private final List<Acceptance> acceptances = new ArrayList<>();

    /**
     * A node's response that a future or current run covers the trigger.
     *
     * @param stores those that had responded to the node's last request
     */
    private record Acceptance(Node node, int life, List<Server> stores, boolean knewLastClock) {}

    SentTrigger(String indexer, @Nullable String id) {
        this.indexer = indexer;
        this.id = id;
    }

    void answered(Node node, JsonObject decision, long now) {
        String reason = decision.getString("reason", "");
        String event = decision.getString("event");
        answers.add("n" + node.id() + " " + event + " " + reason);
        if (event.equals("queued")) {
            queuedAt = now;
        }
        boolean isHeldByNode = reason.equals("held") && decision.getValue("holder") != null;
        if (!event.equals("skipped") || isHeldByNode || reason.equals("duplicate")) {
            List<Server> stores = node.links.stream()
                    .filter(link -> link.isResponding(indexer))
                    .map(Link::server)
                    .toList();
            acceptances.add(new Acceptance(
                    node,
                    node.life(),
                    stores,
                    node.links.get(node.links.size() - 1).knowsClock(indexer)));
        }
    }

    boolean isAccepted() {
        return !acceptances.isEmpty();
    }

    /** Whether an accepting node knew the clock of the last store, which is MySQL if there is one. */
    boolean wasAcceptedWithKnownClock() {
        return acceptances.stream().anyMatch(Acceptance::knewLastClock);
    }

    boolean mayBeStoredIn(Server server) {
        return acceptances.stream().anyMatch(accepted -> accepted.stores().contains(server));
    }

    /** Whether a node that has accepted the trigger has been running ever since. */
    boolean isRemembered() {
        return acceptances.stream()
                .anyMatch(accepted -> !accepted.node().dead && accepted.node().life() == accepted.life());
    }

    @Override
    public String toString() {
        return "trigger %s of %s at %.3f %s".formatted(id, indexer, at / 1e6, answers);
    }
}
