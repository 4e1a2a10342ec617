package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Reports that the last {@code exec --all} failed, died, or was cancelled or interrupted. The application may then be
 * half upgraded.
 */
final class ExecFailedRule implements HealthRule {
    /** The subject of every problem of {@code exec --all}. */
    static final String SUBJECT = "deployment";

    private static final Duration SHOWN_FOR = Duration.ofHours(24);

    @Override
    public ProblemKind kind() {
        return ProblemKind.EXEC_FAILED;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        Optional<Deployment> deployment = fleet.sharedLocks().deployment();
        if (deployment.isEmpty()) {
            findings.unknown(SUBJECT);
            return;
        }
        if (deployment.get().lock().holder().filter(Holder::hasLapsed).isPresent()) {
            findings.unknown(SUBJECT);
        }
        deployment.get().newestFailure().ifPresent(failure -> {
            // The deployment may be alive, with its lock in MySQL alone.
            if (failure.outcome().equals(RunOutcome.NONE) && fleet.mysqlGrants() && fleet.lacksMysql()) {
                findings.unknown(SUBJECT);
                return;
            }
            if (!failure.superseded() && failure.at().plus(SHOWN_FOR).isAfter(fleet.at())) {
                findings.report(problem(failure));
            }
            if (failure.at().plus(HealthReport.RECENT).isAfter(fleet.at())) {
                findings.occurred(problem(failure));
            }
        });
    }

    private Problem problem(Deployment.Failure failure) {
        String what = Map.of(RunOutcome.NONE, "died", RunOutcome.FAILED, "failed", RunOutcome.REVOKED, "was cancelled")
                .getOrDefault(failure.outcome(), "was interrupted");
        return Problem.critical(
                        kind(),
                        SUBJECT,
                        "The deployment (exec --all) " + what + " on " + failure.node()
                                + FailingRule.execResult(failure.reason(), failure.duration()),
                        FailingRule.adviceOnKilledWork(failure.reason()) + "Check the caller's log on " + failure.node()
                                + " and deploy again. To stop jobs from running meanwhile:"
                                + " indexer-coordinator pause --all --keep-longer --for 4h --reason 'failed deployment'."
                                + " A pause drops triggers, so end it after the deployment:"
                                + " indexer-coordinator resume --all --reason 'failed deployment'")
                .withSince(failure.at())
                .withExpiry(failure.at().plus(SHOWN_FOR));
    }
}
