package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Builds a node's status report from its {@link FleetMonitor}. If no store responds for a job, the state known to that
 * job's worker on this node is used, so that the node's running jobs are shown during an outage. Thread-safe.
 */
public final class NodeStatus {
    /** How long a report waits for an optional part. */
    private static final long MAX_WAIT_MS = 1000;

    private final FleetMonitor monitor;
    private final StatusDetails details;
    private final Function<String, Future<LockStatus>> lastKnownLocks;
    private final Function<String, Optional<ViewBacklog>> backlogs;
    private final JobOutputs outputs;
    private final Redactor redactor;
    private Optional<Built> newest = Optional.empty();

    /** A report and the configuration that it describes. All callers share it until the monitor's next round. */
    public record Answer(StatusReport report, Configuration configuration) {}

    private record Built(Instant evaluatedAt, CompletionStage<Answer> answer) {}

    /** @param lastKnownLocks asks a job's worker for the last lock status that it knows */
    public NodeStatus(
            FleetMonitor monitor,
            StatusDetails details,
            Function<String, Future<LockStatus>> lastKnownLocks,
            Function<String, Optional<ViewBacklog>> backlogs,
            History history,
            Redactor redactor) {
        this.monitor = monitor;
        this.details = details;
        this.lastKnownLocks = lastKnownLocks;
        this.backlogs = backlogs;
        outputs = new JobOutputs(history);
        this.redactor = redactor;
    }

    /** Returns the current report. Completes on the given context. */
    public Future<Answer> current(Context caller) {
        return monitor.refresh(caller)
                .compose(evaluation -> Future.fromCompletionStage(shared(evaluation, caller), caller));
    }

    private synchronized CompletionStage<Answer> shared(FleetMonitor.Evaluation evaluation, Context caller) {
        Instant at = evaluation.report().at();
        Built built = newest.filter(last -> last.evaluatedAt().equals(at))
                .orElseGet(() -> new Built(at, build(evaluation, caller).toCompletionStage()));
        newest = Optional.of(built);
        return built.answer();
    }

    private Future<Answer> build(FleetMonitor.Evaluation evaluation, Context caller) {
        FleetSnapshot fleet = evaluation.snapshot();
        Future<StatusJson.Extras> extras =
                bounded(StatusJson.Extras.read(details, fleet)).otherwise(StatusJson.Extras.UNKNOWN);
        Future<Map<String, LockStatus>> local = askWorkers(fleet);
        return Future.all(extras, local)
                .compose(both -> caller.executeBlocking(() -> {
                    StatusReport report = new StatusJson(fleet, extras.result(), backlogs, local.result())
                            .write(evaluation.report().problems());
                    return new Answer(report.mapOutput(redactor::redact), fleet.configuration());
                }));
    }

    private Future<Map<String, LockStatus>> askWorkers(FleetSnapshot fleet) {
        Map<String, LockStatus> known = new ConcurrentHashMap<>();
        List<Future<LockStatus>> replies = fleet.allJobs()
                .filter(job -> !job.isCurrent())
                .map(job -> lastKnownLocks.apply(job.name()).andThen(reply -> {
                    if (reply.succeeded()) {
                        known.put(job.name(), reply.result());
                    }
                }))
                .toList();
        return bounded(Future.join(replies)).transform(done -> Future.succeededFuture(Map.copyOf(known)));
    }

    private static <T> Future<T> bounded(Future<T> part) {
        return part.timeout(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** The reader of job output. It uses the node's own history, so it finds the node's runs without a store. */
    public JobOutputs outputs() {
        return outputs;
    }
}
