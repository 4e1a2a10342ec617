package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Run;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import java.util.Optional;

/** Describes an event in a log message that needs no key-value pairs, such as {@code report failed after 2 s}. */
final class EventSentence {
    private static final int MAX_ERROR_LENGTH = 300;

    private EventSentence() {}

    /**
     * Returns the log message for an event.
     *
     * @param failure the exception that the job's handler threw, with its secrets masked
     */
    static String of(CoordinatorEvent event, Optional<Throwable> failure) {
        return PrintableText.escaped(event.indexer().map(job -> job + " ").orElse("") + what(event, failure));
    }

    private static String what(CoordinatorEvent event, Optional<Throwable> failure) {
        if (event instanceof LockWon won) {
            String started = won.reason().equals("takeover") ? "started again after a takeover" : "started";
            return RunText.lockedFor(won).orElse(started) + of(won.run());
        } else if (event instanceof Released end) {
            return ended(end, failure) + of(end.run());
        } else if (event instanceof Skipped skip) {
            return "skipped: " + skip.reason().label()
                    + skip.holder()
                            .filter(holder -> skip.reason() == SkipReason.HELD)
                            .map(holder -> " by " + holder)
                            .orElse("")
                    + skip.pause().map(pause -> " " + pause.text()).orElse("")
                    + skip.triggerId().map(id -> " (trigger " + id + ")").orElse("");
        } else if (event instanceof Queued queued) {
            return "queued: " + queued.explanation()
                    + queued.triggerId().map(id -> " (trigger " + id + ")").orElse("");
        } else if (event instanceof LockLost lost) {
            return "lost its lock: " + lost.cause() + of(lost.run());
        } else if (event instanceof LockRevoked revoked) {
            return "was cancelled by " + revoked.by();
        } else if (event instanceof StoreDown down) {
            return "this node cannot use the lock store " + down.store() + ": " + down.error();
        } else if (event instanceof StoreUp up) {
            return "this node can use the lock store " + up.store() + " again";
        } else if (event instanceof TriggerRejected rejected) {
            return "a trigger was rejected: " + rejected.error();
        }
        return event.name();
    }

    private static String ended(Released end, Optional<Throwable> failure) {
        Optional<String> reason = failure.map(thrown ->
                        ShortOutput.line(thrown.toString().lines().findFirst().orElse(""), MAX_ERROR_LENGTH))
                .or(() -> RunText.detail(end))
                .or(() -> end.exitCode()
                        .filter(code -> end.outcome().equals(RunOutcome.FAILED))
                        .map(code -> "exit code " + code));
        return RunText.outcome(end) + " after " + TimeText.fine(end.duration())
                + reason.map(text -> ": " + text).orElse("")
                + end.retryIn()
                        .map(delay -> "; retry after " + TimeText.fine(delay))
                        .orElse("");
    }

    private static String of(Run run) {
        return " (run " + run.runId()
                + run.triggerId().map(id -> ", trigger " + id).orElse("")
                + run.by().map(user -> ", by " + user).orElse("") + ")";
    }
}
