package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.NodeSelector;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import java.util.List;

/**
 * Reports a job that no running node can run, because its {@code nodes} setting allows none or none has its handler.
 */
final class NoEligibleNodeRule extends NodeRule {
    @Override
    public ProblemKind kind() {
        return ProblemKind.NO_NODES;
    }

    @Override
    void check(Membership nodes, FleetSnapshot fleet, Findings findings) {
        for (JobStatus job : fleet.jobs()) {
            IndexerSettings settings = job.settings();
            if (NodeProfile.mayAllRun(settings) || !needsNode(job) || includes(nodes.live(), settings)) {
                continue;
            }
            if (nodes.live().isEmpty() || includes(nodes.uncertain(), settings)) {
                findings.unknown(job.name());
            } else {
                // A crash is already reported as node-gone, and a normal start or restart should cause no notification.
                boolean quiet = includes(nodes.gone(), settings)
                        || nodes.isStarting(fleet.at())
                        || nodes.justStopped(fleet.at()).stream()
                                .anyMatch(name -> NodeProfile.unknown(name).mayRun(settings));
                findings.report(problem(settings).withQuiet(quiet));
            }
        }
    }

    /**
     * Whether the job needs a node. False for a disabled job, and for a job without a command that may serve only as a
     * lock for {@code exec}.
     */
    static boolean needsNode(JobStatus job) {
        IndexerSettings settings = job.settings();
        Ledger ledger = job.lock().ledger();
        boolean awaitsRetry = !settings.policy().retries().isEmpty()
                && Retry.outstanding(ledger).isPresent();
        return settings.policy().enabled()
                && (settings.hasCommand()
                        || NodeProfile.isStartedByNodes(settings)
                        || ledger.hasPendingRun()
                        || awaitsRetry);
    }

    private Problem problem(IndexerSettings job) {
        NodeSelector allowed = job.policy().nodes();
        String listed = allowed.isRestricted() ? " (nodes: " + allowed + ")" : "";
        return job.hasCommand()
                ? Problem.critical(
                        kind(),
                        job.id(),
                        "No node that may run " + job.id() + " is up" + listed,
                        "Start one of these nodes, or change the job's nodes setting and reload")
                : Problem.critical(
                        kind(),
                        job.id(),
                        "No node can run " + job.id() + ", which has no command" + listed,
                        "If cron starts this job, remove its schedule and after, set expectSchedule, and cancel any"
                                + " pending run. If a Java application runs it, start that application,"
                                + " or restart it if its log says that a run has not stopped");
    }

    private static boolean includes(List<Member> members, IndexerSettings job) {
        return members.stream().anyMatch(node -> node.profile().mayRun(job));
    }
}
