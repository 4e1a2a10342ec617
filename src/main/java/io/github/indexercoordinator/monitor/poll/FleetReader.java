package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.SettingsExchange;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectations;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the fleet once, for a command. Nodes use {@link FleetMonitor}, which caches. Confined to one context. */
public final class FleetReader {
    private final Configuration configuration;
    private final FleetSources sources;
    private final BootClock clock = () -> Duration.ofNanos(System.nanoTime());
    private final StoreProbe stores;
    private final MemberRegistry registry;

    public FleetReader(Configuration configuration, FleetSources sources) {
        this.configuration = configuration;
        this.sources = sources;
        stores = new StoreProbe(sources, clock, () -> configuration);
        registry = new MemberRegistry(sources);
    }

    /** Reads the stores, the nodes and these jobs. Never fails: what cannot be read is marked as missing. */
    public Future<FleetSnapshot> read(Collection<IndexerSettings> jobs) {
        return stores.probe().compose(probed -> {
            Future<List<JobStatus>> statuses = readJobs(jobs);
            Future<SharedLocks> shared = statuses.compose(this::readSharedLocks);
            Future<Optional<Membership>> nodes = readNodes();
            Future<String> database = sources.database();
            Future<Map<String, Silence>> silences =
                    new Silences(sources.records()).read().otherwise(Map.of());
            return Future.all(shared, nodes, database, silences)
                    .map(all -> new FleetSnapshot(
                            stores.now(),
                            configuration,
                            database.result(),
                            stores.stores(),
                            statuses.result(),
                            shared.result(),
                            nodes.result(),
                            Optional.empty(),
                            sources.records().skipped(),
                            silences.result(),
                            List.of()));
        });
    }

    /**
     * Adds the running jobs that are no longer configured. Never fails.
     *
     * @param named further job names to try, in case no node lists them
     */
    public Future<FleetSnapshot> addRemovedJobs(FleetSnapshot fleet, List<String> named) {
        if (fleet.isUnreadable()) {
            return Future.succeededFuture(fleet);
        }
        RemovedJobReader reader = new RemovedJobReader(sources.ledgers(), configuration);
        reader.watch(named.stream().map(RemovedJob::named).toList());
        return reader.read(fleet.nodes(), Duration.ZERO)
                // Omit the jobs whose lock could not be read, because a name that the user gave may be a typo.
                .map(found -> fleet.withRemoved(
                        found.stream().filter(JobStatus::isCurrent).toList()));
    }

    /** The jobs that may be running or may start on these nodes, although the configuration does not have them. */
    public List<String> unconfiguredJobs(Membership nodes) {
        return new RemovedJobReader(sources.ledgers(), configuration)
                .candidatesOf(nodes)
                .map(RemovedJob::name)
                .distinct()
                .sorted()
                .toList();
    }

    /** Removes a node from the membership. A node that is still running registers again with its next heartbeat. */
    public Future<?> forget(String node) {
        return stores.probe().compose(probed -> registry.remove(node, stores.now()));
    }

    private Future<List<JobStatus>> readJobs(Collection<IndexerSettings> jobs) {
        if (jobs.isEmpty()) {
            return Future.succeededFuture(List.of());
        }
        Expectations expectations = new Expectations(sources.records());
        JobReader reader = new JobReader(sources.ledgers(), expectations, Future::succeededFuture);
        return Future.join(
                        expectations.load(),
                        HistoryDigest.read(
                                        sources,
                                        stores.now(),
                                        configuration.triggers().remember())
                                .onSuccess(reader::use))
                .transform(loaded -> reader.read(jobs, stores.now(), Duration.ZERO));
    }

    private Future<SharedLocks> readSharedLocks(List<JobStatus> jobs) {
        return jobs.stream().anyMatch(JobStatus::isCurrent)
                ? new SharedLockReader(sources).read(jobs, Duration.ZERO)
                : Future.succeededFuture(SharedLocks.UNKNOWN);
    }

    private Future<Optional<Membership>> readNodes() {
        if (stores.stores().stream().noneMatch(StoreStatus::isUp)) {
            // A read-only store would still respond, but would show every heartbeat as stale.
            return Future.succeededFuture(Optional.empty());
        }
        return registry.read(stores.now())
                .compose(nodes -> new SettingsExchange(sources.records()).addTo(nodes, configuration))
                .map(Optional::of)
                .otherwise(Optional.empty());
    }
}
