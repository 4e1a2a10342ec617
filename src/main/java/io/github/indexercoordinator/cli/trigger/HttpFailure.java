package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.TriggerRefusal;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * Interprets the failure of a trigger that was sent to one node over HTTP.
 *
 * @param whyOverHttp why the trigger was sent over HTTP instead of only through Redis
 * @param lacksRedis whether publishing the trigger has failed
 */
record HttpFailure(String whyOverHttp, boolean lacksRedis, Throwable cause) {
    /** How much longer the trigger waits on that node for a lock store; empty if it does not wait. */
    Optional<Duration> remainingWait() {
        return cause instanceof TriggerRefusal refusal ? refusal.remainingWait() : Optional.empty();
    }

    /**
     * Whether the node's refusal is final. It is not final if the node is stopping or down, or lets the trigger wait.
     */
    boolean isFinal() {
        if (cause instanceof TriggerRefusal refusal) {
            return refusal.remainingWait().isEmpty() && !refusal.is(SkipReason.DRAINING);
        }
        return isRejection();
    }

    private boolean isRejection() {
        return cause instanceof CommandFailure failure && failure.exitCode() == ExitCode.USAGE.value();
    }

    /**
     * Returns the result of the trigger after this failure.
     *
     * @param answers the nodes' answers that were received through Redis
     */
    Verdict verdict(TriggerAnswers answers) {
        if (isRejection()) {
            return Verdict.refusal(ExitCode.USAGE, whyOverHttp + "; " + cause.getMessage());
        }
        return answers.refusal().orElseGet(() -> Verdict.refusal(ExitCode.UNAVAILABLE, explain(answers)));
    }

    /** Explains the failure. If the node reports why the job did not start, the reason for using HTTP is omitted. */
    private String explain(TriggerAnswers answers) {
        if (cause instanceof TriggerRefusal refusal && refusal.is(SkipReason.UNAVAILABLE)) {
            return storesUnavailable(answers);
        }
        if (cause instanceof TriggerRefusal refusal && refusal.is(SkipReason.NOT_ELIGIBLE)) {
            return "not started: " + NodeProfile.NO_ELIGIBLE_NODE;
        }
        return whyOverHttp + "; " + cause.getMessage();
    }

    private String storesUnavailable(TriggerAnswers answers) {
        return answers.mayStillRun(lacksRedis ? FleetHistory.REDIS_UNAVAILABLE : "its lock stores are unavailable");
    }
}
