package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.fleet.FleetSources;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.redis.RedisHistory;
import io.github.indexercoordinator.event.redis.RedisOutputs;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.monitor.FleetReader;
import io.github.indexercoordinator.fleet.rules.HealthRules;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.watch.ViewBacklog;
import io.github.indexercoordinator.node.Servers;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what {@code status} prints from the lock stores.
 *
 * @param indexers the jobs to show
 */
record StatusReading(Configuration configuration, List<String> indexers) {
    /** Together with the current hour, one day. */
    private static final Duration HOURS_BEFORE = Duration.ofHours(23);

    /** Never fails: stores that are down appear as problems. */
    Future<FleetStatus> read(Servers servers) {
        return new FleetReader(configuration, FleetSources.of(servers.stores()))
                .read(namedFirst())
                .compose(fleet -> {
                    List<JobStatus> shown = fleet.jobs().subList(0, named().size());
                    List<Problem> problems = HealthRules.evaluate(fleet).problems();
                    return details(servers, shown, fleet.at())
                            .map(details -> new FleetStatus(fleet, shown, problems, details, Optional.empty()));
                });
    }

    List<IndexerSettings> named() {
        return indexers.stream()
                .distinct()
                .map(id -> requireNonNull(configuration.indexers().get(id)))
                .toList();
    }

    /** The named jobs, followed by all others, any of which may be what they wait for. */
    private List<IndexerSettings> namedFirst() {
        return Stream.concat(named().stream(), configuration.indexers().values().stream())
                .distinct()
                .toList();
    }

    /** Whether to show the last lines of output, which would be too long for a list of all jobs. */
    boolean outputs() {
        return indexers.size() == 1
                || indexers.size() < configuration.indexers().size();
    }

    private Future<FleetStatus.Details> details(Servers servers, List<JobStatus> shown, Instant now) {
        Future<Map<String, ViewBacklog>> backlogs = servers.backlogs()
                .map(known -> known.of(Set.copyOf(indexers)).otherwise(Map.of()))
                .orElseGet(() -> Future.succeededFuture(Map.of()));
        Future<List<LockStatus>> programs =
                configuration.door().isPresent() ? servers.operations().chosen() : Future.succeededFuture(List.of());
        Future<Optional<Map<String, Long>>> skips = servers.history()
                .map(history -> skips(history, now).map(Optional::of).otherwise(Optional.empty()))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
        Future<Map<String, OutputPart>> outputs = readOutputs(servers, outputs() ? shown : List.of());
        return Future.all(backlogs, programs, skips, outputs)
                .map(all -> new FleetStatus.Details(
                        skips.result(), outputs.result(), programs.result(), backlogs.result()));
    }

    private static Future<Map<String, Long>> skips(RedisHistory history, Instant now) {
        return history.skipCounts(now.minus(HOURS_BEFORE), now)
                .map(counts -> counts.stream()
                        .collect(Collectors.groupingBy(
                                RedisHistory.SkipCount::indexer,
                                Collectors.summingLong(RedisHistory.SkipCount::count))));
    }

    private static Future<Map<String, OutputPart>> readOutputs(Servers servers, List<JobStatus> jobs) {
        Map<String, OutputPart> outputs = new HashMap<>();
        Future<?> read = Future.succeededFuture();
        for (JobStatus job : jobs) { // a node answers one request at a time
            read = read.transform(before -> output(servers, job))
                    .onSuccess(output -> output.ifPresent(known -> outputs.put(job.name(), known)));
        }
        return read.transform(done -> Future.succeededFuture(outputs));
    }

    /** The output of the last failed run if the job is failing, otherwise that of its current run. */
    private static Future<Optional<OutputPart>> output(Servers servers, JobStatus job) {
        RunInfo.Failures failures = job.lastRun().failures();
        Optional<RedisOutputs> kept = servers.outputs();
        if (failures.times() > 0 && kept.isPresent()) {
            // A run that printed nothing must not be shown with the output of another.
            Optional<String> failed = Optional.of(failures.runId()).filter(id -> !id.isEmpty());
            return kept.get().read(job.name(), failed).map(found -> found.map(part -> OutputPart.whole(part.text())));
        }
        return job.lock().holder().flatMap(Holder::run).isPresent()
                        && job.lastRun().kind() == RunKind.JOB
                ? servers.output(
                        job.name(), OwnerToken.runId(job.lock().ledger().last().token()), 0)
                : Future.succeededFuture(Optional.empty());
    }
}
