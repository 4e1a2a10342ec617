package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads a report directly from the lock stores, which needs no running node. */
public record StoreStatusReader(Configuration configuration, FleetSources sources, StatusDetails details) {
    /**
     * Reports on all jobs, because a named job may be waiting for any of them. Never fails: stores that are down appear
     * as problems.
     *
     * @param named the jobs whose backlogs are counted; empty for all jobs
     */
    public Future<StatusReport> read(List<String> named) {
        FleetReader reader = new FleetReader(configuration, sources);
        Set<String> counted = configuration.indexers().keySet().stream()
                .filter(job -> named.isEmpty() || named.contains(job))
                .collect(Collectors.toSet());
        return reader.read(configuration.indexers().values())
                .compose(fleet -> reader.addRemovedJobs(fleet, named))
                .compose(fleet -> {
                    Future<Map<String, ViewBacklog>> backlogs = details.backlogs(counted);
                    Future<StatusJson.Extras> extras = StatusJson.Extras.read(details, fleet);
                    return Future.all(backlogs, extras)
                            .map(both -> new StatusJson(
                                            fleet,
                                            extras.result(),
                                            job -> Optional.ofNullable(
                                                    backlogs.result().get(job)),
                                            Map.of())
                                    .write(HealthRules.evaluate(fleet).problems()));
                });
    }
}
