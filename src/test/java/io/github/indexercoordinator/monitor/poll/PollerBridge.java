package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** Lets a simulation run a node's monitoring rounds without {@link FleetMonitor}, which needs Vert.x. */
public final class PollerBridge {
    private static final Duration MAX_AGE = Duration.ofSeconds(20);

    private final FleetPoller poller;
    private List<String> nodesWithAllStores = List.of();

    public PollerBridge(LiveConfiguration live, FleetSources sources, LocalNode node, BootClock clock) {
        poller = new FleetPoller(live, sources, node, clock);
    }

    public Future<HealthReport> evaluate() {
        return poll().map(HealthRules::evaluate);
    }

    public Future<FleetSnapshot> poll() {
        return poller.poll(MAX_AGE).onSuccess(snapshot -> nodesWithAllStores = snapshot.nodesWithAllStores());
    }

    /** Reads every job's ledger again, as a node does for an HTTP client. */
    public Future<FleetSnapshot> refresh() {
        return poller.poll(Duration.ZERO);
    }

    /** The nodes that reached all stores in the last monitoring round. */
    public List<String> nodesWithAllStores() {
        return nodesWithAllStores;
    }

    public void storesChanged() {
        poller.storesChanged();
    }

    public void triggerDropped(Skipped skip) {
        poller.triggerDropped(skip);
    }

    public Future<?> leave() {
        return poller.leave();
    }
}
