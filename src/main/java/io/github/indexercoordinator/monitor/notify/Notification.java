package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One message about one or more problems that changed in the same way. {@link MessageText} renders it.
 *
 * @param items at least one, the most severe first
 */
record Notification(Status status, List<Item> items) {
    enum Status {
        OPENED,
        REMINDER,
        RESOLVED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One problem of a message.
     *
     * @param ending present in a message with the status {@code RESOLVED}
     * @param run the details of the failed run that the problem is about, if they are stored
     */
    record Item(Problem problem, Optional<Ending> ending, Optional<FailedRun> run) {
        private static final String OMITTED = "(omitted, because this target has refused a message with it)";

        private Item withoutOutput() {
            boolean hasLines =
                    run.filter(failed -> !failed.lastLines().isEmpty()).isPresent();
            if (problem.output().isEmpty() && !hasLines) {
                return this;
            }
            return new Item(problem.withOutput(OMITTED), ending, run.map(FailedRun::withoutOutput));
        }

        Optional<Resolution> resolution() {
            return ending.map(Ending::resolution);
        }

        /** Whether the message describes the problem itself, and not only its end. */
        boolean needsDetails() {
            return ending.map(Ending::unannounced).orElse(true);
        }
    }

    /**
     * How a problem has ended.
     *
     * @param at when the sending node first detected that it had ended
     * @param cancelledBy the operator who ended it by cancelling a run
     * @param unannounced whether the target has received no "opened" for the problem
     */
    record Ending(Instant at, Resolution resolution, Optional<String> cancelledBy, boolean unannounced) {
        /**
         * One word for message text and titles. JSON has the {@code resolution} instead, which does not show a
         * cancellation.
         */
        String label() {
            return cancelledBy.isPresent() ? "cancelled" : resolution.label();
        }
    }

    static Notification opened(Problem problem) {
        return new Notification(Status.OPENED, List.of(new Item(problem, Optional.empty(), Optional.empty())));
    }

    Notification withoutOutput() {
        return new Notification(status, items.stream().map(Item::withoutOutput).toList());
    }

    List<Problem> problems() {
        return items.stream().map(Item::problem).toList();
    }

    /** A single line without job output or control characters, safe for a mail header. */
    String title() {
        Item first = items.get(0);
        if (first.problem().is(ProblemKind.TEST)) {
            return PrintableText.escaped(
                    "[indexer-coordinator] test message from " + first.problem().subject());
        }
        String heading = status == Status.OPENED ? first.problem().severity().label() : status.label();
        String how = first.ending()
                .filter(end -> end.resolution() != Resolution.RECOVERED
                        || end.cancelledBy().isPresent())
                .map(end -> ", " + end.label())
                .orElse("");
        String others = items.size() > 1 ? " and " + (items.size() - 1) + " more" : "";
        return PrintableText.escaped("[indexer-coordinator] %s: %s (%s%s)%s"
                .formatted(heading, first.problem().subject(), first.problem().kind(), how, others));
    }
}
