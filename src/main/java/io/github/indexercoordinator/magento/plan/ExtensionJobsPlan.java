package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs the jobs that extensions have added to Magento's {@code index} cron group, in a single pass. */
final class ExtensionJobsPlan implements RunPlan {
    /** PHP's exit code after a job has failed. A wrapper may replace it with a different one. */
    private static final int JOB_FAILED = 1;

    private final List<String> command;
    private final Passes passes;
    private final OutputSigns signs = new OutputSigns();

    ExtensionJobsPlan(List<String> configured, Passes passes) {
        command = PhpScript.EXTENSION_JOBS.expand(configured);
        this.passes = passes;
    }

    @Override
    public Future<Next> begin() {
        return Future.succeededFuture(new Next.Command(passes.begin(command), Duration.ZERO));
    }

    @Override
    public void onOutput(String line) {
        signs.add(line);
        passes.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        if (signs.all().contains(OutputSigns.Sign.CRON_DISABLED)) {
            return Future.succeededFuture(done(exitCode));
        }
        return passes.ended(exitCode, command).map(next -> afterPass(exitCode, next));
    }

    private Next afterPass(int exitCode, Optional<Next> next) {
        if (exitCode == 0 && passes.hasReportedFailure()) {
            return done(JOB_FAILED);
        }
        return next.orElseGet(() -> done(exitCode));
    }

    private Next done(int exitCode) {
        Verdict verdict =
                exitCode == JOB_FAILED ? Verdict.JOB_FAILED : Verdict.ofCron(exitCode, signs.all(), CronJobs.UNKNOWN);
        return new Next.Done(new RunResult(exitCode, verdict == Verdict.SUCCEEDED, verdict.detail(), List.of()));
    }
}
