package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.EnvPhpFollower.Change;
import io.github.indexercoordinator.config.ReloadStatus;
import io.github.indexercoordinator.config.host.ServiceAdvice;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the {@code restart-required} problem of a node whose Magento shop has new database settings in
 * {@code env.php}. Unlike other pending restarts, it causes a notification, because the user who edits the file may not
 * know about the nodes.
 *
 * @param embedded whether the node runs inside an application
 */
public record EnvPhpProblem(String node, boolean embedded) {
    /** Whether the given problem reports that a node's shop has moved to a different database. */
    public static boolean isMove(Problem problem) {
        return problem.is(ProblemKind.RESTART_REQUIRED) && problem.severity() == Problem.Severity.CRITICAL;
    }

    /** Builds the problem. It also names the pending settings in {@code reload} that the same restart would apply. */
    public Problem of(Change change, ReloadStatus reload) {
        String summary =
                node + " needs a restart because " + change.file() + " has a new " + String.join(", ", change.keys());
        Problem.Severity severity = Problem.Severity.WARNING;
        if (change.isMove()) {
            severity = Problem.Severity.CRITICAL;
            summary += ". The node does not use the shop's current tables, so indexes can stay outdated";
        }
        if (!reload.restartRequired().isEmpty()) {
            summary += ". A restart also applies " + String.join(", ", reload.restartRequired());
        }
        return new Problem(ProblemKind.RESTART_REQUIRED, severity, node, summary, remedy(change, reload))
                .withSince(change.since());
    }

    private String remedy(Change change, ReloadStatus reload) {
        List<String> steps = new ArrayList<>(List.of("If the change was a mistake, revert env.php"));
        if (change.passwordIsConfigured()) {
            steps.add("If the password has changed too, update mysql.password or mysql.passwordFile");
        }
        if (change.isMove() || ReloadProblems.mayMoveLocks(reload)) {
            steps.add("To apply the change, stop all nodes first, or jobs run twice");
            steps.add("Before that, note the pauses and pending runs on the dashboard");
            steps.add(RestartAdvice.DRAIN);
            steps.add("On every server: " + command("stop"));
            steps.add("Once all have stopped and have the new env.php, on every server: " + command("start"));
            steps.add("Then repeat any pauses and pending runs that are missing from: indexer-coordinator status");
        } else {
            steps.add("To apply the change, restart the nodes one at a time");
            steps.add(RestartAdvice.DRAIN);
            steps.add("On " + node + ": " + command("restart"));
        }
        return String.join(". ", steps);
    }

    private String command(String action) {
        if (embedded) {
            return action + " the application that runs the node";
        }
        return ServiceAdvice.of(action);
    }
}
