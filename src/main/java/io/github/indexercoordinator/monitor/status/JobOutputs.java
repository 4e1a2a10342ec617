package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the output that {@code status JOB} shows above the table. */
public record JobOutputs(History history) {
    /**
     * By job, the output of the last failed run if the job is failing, otherwise that of its newest run. Nothing is
     * read if no job is named, or if several are named and they are all the jobs, because the text would become too
     * long. Never fails.
     *
     * @param whole the report before the named jobs were selected
     */
    public Future<Map<String, OutputPart>> of(StatusReport whole, List<String> named) {
        List<JobReport> jobs = whole.only(named).jobs();
        Map<String, OutputPart> outputs = new HashMap<>();
        Future<?> done = Future.succeededFuture();
        if (!named.isEmpty() && (jobs.size() == 1 || jobs.size() < whole.jobs().size())) {
            // The jobs are read one at a time, because a node limits its concurrent output requests.
            for (JobReport job : jobs) {
                done = done.transform(previous -> of(job))
                        .onSuccess(output -> output.ifPresent(known -> outputs.put(job.name(), known)));
            }
        }
        return done.transform(last -> Future.succeededFuture(outputs));
    }

    private Future<Optional<OutputPart>> of(JobReport job) {
        if (job.isFailing()) {
            return read(job.name(), job.ofLastRun("failingRun"), job.ofLastRun("failingNode"));
        }
        // A cancellation erases the run's id, and an empty id selects the job's newest run.
        boolean cancelled = job.ofLastRun("outcome").equals(RunOutcome.REVOKED.label());
        return (cancelled || !job.ofLastRun("runId").isEmpty()) && job.lastRunKind() == RunKind.JOB
                ? read(job.name(), job.ofLastRun("runId"), job.ofLastRun("node"))
                : Future.succeededFuture(Optional.empty());
    }

    /** Reads a run's last lines. The run's id and node are empty if an earlier release recorded the failure. */
    private Future<Optional<OutputPart>> read(String job, String runId, String node) {
        RunReference run = RunReference.of(job, runId);
        return history.tail(node.isEmpty() ? run : run.on(node), 0).map(Optional::of);
    }
}
