package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.command.Redirections;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.store.StoreConnections;

/** The part of a problem's remedy that says where the output of a run is. */
public final class OutputAdvice {
    private OutputAdvice() {}

    static String logs(JobStatus job, String runId) {
        return "indexer-coordinator logs " + job.name() + (runId.isEmpty() ? "" : " --run=" + runId);
    }

    /**
     * @param introduction the text that precedes the {@code logs} command, unless the command must be run on the run's
     *     node
     */
    static String locate(JobStatus job, String node, String runId, FleetSnapshot fleet, String introduction) {
        return fleet.outputOnlyOn(node)
                        .filter(only -> StoreConnections.hasSharedStore(fleet.configuration()))
                        .map(OutputAdvice::referralTo)
                        .orElse(introduction)
                + logs(job, runId);
    }

    /**
     * Rewrites a remedy for a terminal on the given node's server, omitting the advice to go to that node.
     * Notifications and JSON keep that advice, because they can be read anywhere.
     */
    public static String forReaderOn(String node, String remedy) {
        String referral = referralTo(node);
        if (remedy.startsWith(referral)) {
            return remedy.substring(referral.length());
        }
        return remedy.replace(referral, "For the stored output, run: ");
    }

    private static String referralTo(String node) {
        return "The output is on " + node + ". Run there: ";
    }

    /** Why the stored output may not explain the job's last failure; empty if nothing suggests that. */
    static String whyMissing(JobStatus job, FleetSnapshot fleet) {
        RunInfo last = job.lastRun();
        String error = last.failures().error().text();
        // With outputTail: 0, the ledger has no error line even if the run has printed one.
        boolean silent = fleet.configuration().events().outputTail() > 0 && error.matches("(exit code \\d+)?");
        if (ShellLine.in(job.settings().command())
                .filter(line -> silent ? Redirections.divertsOutput(line) : Redirections.divertsErrors(line))
                .isPresent()) {
            return "The command redirects its output, so look in that file on "
                    + last.failures().node() + ", or remove the redirection. ";
        }
        return silent && job.settings().hasCommand() && last.outcome().equals(RunOutcome.TIMED_OUT)
                ? "It printed nothing, which can mean that its output was buffered; for Python, add PYTHONUNBUFFERED: 1"
                        + " to the job's env. "
                : "";
    }
}
