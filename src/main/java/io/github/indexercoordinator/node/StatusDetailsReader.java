package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.github.indexercoordinator.monitor.status.JobOutputs;
import io.github.indexercoordinator.monitor.status.StatusDetails;
import io.github.indexercoordinator.monitor.status.StatusReport;
import io.github.indexercoordinator.monitor.status.StoreStatusReader;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads what {@code status} shows besides the jobs: skip counts, socket locks, Magento backlogs and job output. */
public record StatusDetailsReader(Configuration configuration, Servers servers) implements StatusDetails {
    /** The skip counts cover one day: these hours and the current hour. */
    private static final Duration HOURS_BEFORE = Duration.ofHours(23);

    /** Reads a whole report from the lock stores. See {@link StoreStatusReader#read}. */
    public Future<StatusReport> report(List<String> named) {
        return new StoreStatusReader(configuration, FleetSources.of(servers.stores()), this).read(named);
    }

    @Override
    public Future<Optional<Map<String, Long>>> skips(Instant now) {
        return servers.history()
                .map(history -> skips(history, now).map(Optional::of).otherwise(Optional.empty()))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
    }

    private static Future<Map<String, Long>> skips(History history, Instant now) {
        Map<String, Long> byJob = new HashMap<>();
        Consumer<SkipCounts> sum =
                hour -> hour.totals().forEach((cause, count) -> byJob.merge(cause.job(), count, Long::sum));
        return SkipCounts.read(history, now.minus(HOURS_BEFORE), now, /* maxDetails= */ 0, sum)
                .map(byJob);
    }

    @Override
    public Future<List<LockStatus>> programs() {
        return configuration.door().isPresent()
                ? servers.stores().operations().namedSocketLocks()
                : Future.succeededFuture(List.of());
    }

    @Override
    public Future<Map<String, ViewBacklog>> backlogs(Set<String> jobs) {
        return servers.magento().readBacklogs(jobs).otherwise(Map.of());
    }

    /** Reads output through Redis. Without Redis, it finds none. */
    public JobOutputs outputs() {
        return new JobOutputs(servers.history().orElseGet(() -> FleetHistory.of(FleetHistory.Local.NONE)));
    }
}
