package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** Runs the jobs that extensions have added to Magento's {@code index} cron group. */
final class ExtensionJobsPlan implements RunPlan {
    private final List<String> command;
    private final OutputSigns signs = new OutputSigns();

    ExtensionJobsPlan(List<String> configured) {
        command = PhpScript.EXTENSION_JOBS.expand(configured);
    }

    @Override
    public Future<Next> begin() {
        return Future.succeededFuture(new Next.Command(command, Duration.ZERO));
    }

    @Override
    public void onOutput(String line) {
        signs.add(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        Verdict verdict = exitCode == 1 ? Verdict.JOB_FAILED : Verdict.ofCron(exitCode, signs.all(), CronJobs.UNKNOWN);
        return Future.succeededFuture(
                new Next.Done(new RunResult(exitCode, verdict == Verdict.SUCCEEDED, verdict.detail(), List.of())));
    }
}
