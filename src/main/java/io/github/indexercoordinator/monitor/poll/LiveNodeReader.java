package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads from the stores which nodes are up right now. The list that {@link FleetMonitor} caches is too old to justify
 * refusing a trigger, because it may lack a node that has just started. Concurrent callers share one read. Thread-safe.
 */
public final class LiveNodeReader {
    private static final long TIMEOUT_SECONDS = 1;

    /**
     * The timeout of a read that callers share. A caller that joined a slower read would get outdated data, and a
     * handoff does not wait longer than this anyway.
     */
    private static final long SHARED_SECONDS = 2;

    private final Configuration configuration;
    private final FleetSources sources;
    private Future<FleetSnapshot> reading = Future.failedFuture("not read yet");

    public LiveNodeReader(Configuration configuration, FleetSources sources) {
        this.configuration = configuration;
        this.sources = sources;
    }

    /** The nodes that are or may be up. Fails if they are unknown. */
    public Future<List<NodeProfile>> read() {
        return readFleet().compose(this::profiles).timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Whether a node that started after this one is known to be able to start the job now. */
    public Future<Boolean> youngerNodeMayRun(IndexerSettings job) {
        return readFleet()
                .map(fleet -> fleet.nodes()
                        .filter(nodes -> nodes.youngerNodeMayRun(configuration.node(), job))
                        .isPresent());
    }

    private synchronized Future<FleetSnapshot> readFleet() {
        if (reading.isComplete()) {
            reading = new FleetReader(configuration, sources).read(List.of()).timeout(SHARED_SECONDS, TimeUnit.SECONDS);
        }
        return reading;
    }

    private Future<List<NodeProfile>> profiles(FleetSnapshot fleet) {
        List<NodeProfile> profiles = fleet.nodes().stream()
                .flatMap(nodes -> Stream.concat(nodes.live().stream(), nodes.uncertain().stream()))
                .map(Member::profile)
                .toList();
        // A list without the reading node is outdated, as after a store outage.
        return profiles.stream().map(NodeProfile::name).anyMatch(configuration.node()::equals)
                ? Future.succeededFuture(profiles)
                : Future.failedFuture("the list of nodes is incomplete");
    }
}
