package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.cli.text.CommandOutput;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import java.util.List;
import java.util.stream.Stream;

/**
 * Prints the progress of a trigger, as JSON events or as text.
 *
 * @param quiet whether only errors are printed, on standard error
 */
public record TriggerReport(CommandOutput command, TriggerRequest request, boolean json, boolean quiet) {
    void event(PublishedEvent published) {
        if (json) {
            if (!quiet) {
                command.print(List.of(published.json().encode()));
            }
            return;
        }
        published.as(Released.class).filter(end -> request.waits()).ifPresent(this::output);
        print(EventText.line(published.json()));
    }

    /**
     * Prints the end of a run's output. Cron emails a failure's output, so quiet mode prints it too, unless another
     * attempt follows.
     */
    private void output(Released end) {
        Stream<String> lines =
                ShortOutput.overwritten(end.outputTail().orElse("")).lines().map(line -> "  " + line);
        if (!quiet) {
            lines.forEach(this::print);
        } else if (end.retryIn().isEmpty() && !end.awaitsRepeat()) {
            lines.forEach(command::note);
        }
    }

    /** Prints the result for a job. Refusals are omitted, because they are reported together when the command exits. */
    void decided(String job, Verdict verdict) {
        if (verdict.kind() == Verdict.Kind.REFUSAL) {
            return;
        }
        String line = job + ": " + verdict.message() + (request.waits() ? "" : ", id " + request.id());
        boolean failed = verdict.exitCode() != ExitCode.DONE && verdict.exitCode() != ExitCode.HELD;
        if (failed && silent()) {
            command.note(line);
        } else {
            print(line);
        }
    }

    void sentOverHttp(String job, NodeTarget node, String reason) {
        print(job + ": sent to the node at " + node.url() + " (" + reason + ")");
    }

    void waitsForStore(String job) {
        print(job + ": no lock store responds; waiting");
    }

    void paused(LockStatus status) {
        Pause pause = status.ledger().pause();
        status.remainingPause().ifPresent(left -> {
            print(status.name() + " is paused by " + pause.by() + " for " + TimeText.atMost(left)
                    + (pause.reason().isEmpty() ? "" : ": " + PrintableText.escaped(pause.reason()))
                    + "; this trigger starts nothing");
            print("  -> indexer-coordinator resume " + status.name());
        });
    }

    void repeated(String job, EarlierUse use) {
        print(job + ": this id " + use.fate() + " at " + TimeText.absolute(use.at())
                + "; nothing was started. For a new run, use a different id");
    }

    /** Whether human-readable text is suppressed on standard output. */
    boolean silent() {
        return json || quiet;
    }

    private void print(String line) {
        if (!silent()) {
            command.say(line);
        }
    }
}
