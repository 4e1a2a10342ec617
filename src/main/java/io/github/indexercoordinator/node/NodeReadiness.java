package io.github.indexercoordinator.node;

import io.github.indexercoordinator.indexer.NodePhase;
import io.github.indexercoordinator.node.http.Readiness;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.trigger.redis.RedisTriggerVerticle;
import java.util.List;

/** Reports whether a node can accept triggers, from its cached state and without querying a store. Thread-safe. */
final class NodeReadiness implements Readiness {
    private final StoreConnections stores;
    private final List<RedisTriggerVerticle> subscriptions;
    private final NodeLiveness liveness;
    private final HostShutdown hostShutdown;
    private volatile NodePhase phase = NodePhase.RUNNING;
    private volatile boolean started;

    NodeReadiness(
            StoreConnections stores,
            List<RedisTriggerVerticle> subscriptions,
            NodeLiveness liveness,
            HostShutdown hostShutdown) {
        this.stores = stores;
        this.subscriptions = subscriptions;
        this.liveness = liveness;
        this.hostShutdown = hostShutdown;
    }

    /** Records that the node has published its first heartbeat, or has given up waiting for that. */
    void started() {
        started = true;
    }

    /**
     * A node is not ready before its first heartbeat. A rollout stops an old node as soon as the new one is ready, so
     * the other nodes must know the new node by then.
     */
    @Override
    public List<String> whyNotReady() {
        List<String> reasons = Readiness.super.whyNotReady();
        if (reasons.isEmpty() && !started) {
            return List.of("the node is starting");
        }
        return reasons;
    }

    void enter(NodePhase next) {
        phase = next;
    }

    @Override
    public NodePhase phase() {
        if (phase == NodePhase.RUNNING && hostShutdown.hasBegun()) {
            return NodePhase.DRAINING;
        }
        return phase;
    }

    @Override
    public List<String> whyNotLive() {
        return liveness.faults();
    }

    @Override
    public List<String> reasons() {
        List<String> faults = whyNotLive();
        if (!faults.isEmpty()) {
            return faults;
        }
        List<String> missing = stores.health().whyUnavailable(stores.locks());
        boolean subscribed = subscriptions.stream().anyMatch(RedisTriggerVerticle::isSubscribed);
        // With Redlock, one subscription suffices during an outage, but not while the others are still being opened.
        boolean starting = isSubscribing();
        return missing.isEmpty() && (starting || (stores.redis().isAnyUp() && !subscribed))
                ? List.of("the subscription to the trigger channel is not confirmed")
                : missing;
    }

    boolean canLock() {
        return stores.health().whyUnavailable(stores.locks()).isEmpty();
    }

    /**
     * The readiness that the heartbeat reports. A node that is still subscribing counts as ready, or its heartbeat
     * would report "unready" for seconds after the first readiness probe has passed.
     */
    boolean isReadyOrSubscribing() {
        return (isSubscribing() && canLock()) || reasons().isEmpty();
    }

    private boolean isSubscribing() {
        return subscriptions.stream().anyMatch(source -> !source.firstAttempt().isComplete());
    }
}
