package io.github.indexercoordinator.cli.text;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.RunText;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.KilledWork;
import io.github.indexercoordinator.indexer.RunResult;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Formats events as human-readable text, one line each. */
public final class EventText {
    private static final Pattern TIME = Pattern.compile("\\b\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");

    private EventText() {}

    /** The line for an event. */
    public static String line(JsonObject event) {
        return subject(event) + what(event);
    }

    /** The line for a run's latest event. Unlike that event alone, the run shows whether it was cancelled. */
    public static String line(RecordedRun run) {
        JsonObject latest = run.latest().json();
        return subject(latest)
                + run.end().map(end -> ended(outcome(run, end), end)).orElseGet(() -> what(latest));
    }

    private static String subject(JsonObject event) {
        String indexer = of(event, "indexer");
        return of(event, "node") + ": " + (indexer.isEmpty() ? "" : indexer + " ");
    }

    /** Describes the event without its node and job. */
    static String what(JsonObject event) {
        return EventReader.read(event)
                .map(published -> describe(published.event()))
                .orElseGet(() -> of(event, "event"));
    }

    private static String describe(CoordinatorEvent event) {
        if (event instanceof LockWon won) {
            return RunText.lockedFor(won).orElseGet(() -> started(won)) + ", run "
                    + won.run().runId();
        } else if (event instanceof Skipped skipped) {
            return "skipped, " + whySkipped(skipped);
        } else if (event instanceof Released released) {
            return ended(RunText.outcome(released), released);
        } else if (event instanceof LockRevoked revoked) {
            return "cancelled by " + revoked.by() + ", was held by "
                    + revoked.holder().orElseGet(() -> owner(revoked.holderOwner()));
        } else if (event instanceof LockLost lost) {
            return lost.cause().equals(RunOutcome.REVOKED.label())
                    ? "stopping, cancelled"
                    : "lost its lock, " + lost.cause();
        } else if (event instanceof Queued queued) {
            return "queued, " + queued.explanation();
        } else if (event instanceof StoreDown down) {
            return down.store() + " is unavailable: " + down.error();
        } else if (event instanceof StoreUp up) {
            return up.store() + " is available again";
        } else if (event instanceof TriggerRejected rejected) {
            return "rejected, " + rejected.error();
        }
        return event.name();
    }

    private static String started(LockWon won) {
        return won.reason().equals("takeover")
                ? "took over from " + won.previous().flatMap(PreviousRun::node).orElse("another node")
                : "started";
    }

    /** Explains why a trigger was skipped, as in {@code held by web2, 45 s of its lease left}. */
    public static String whySkipped(Skipped skipped) {
        if (skipped.reason() == SkipReason.UNAVAILABLE) {
            return "lock store unavailable";
        }
        String left = skipped.remaining()
                .map(time -> ", " + seconds(time) + " of its lease left")
                .orElse("");
        return skipped.reason().label()
                + skipped.holder()
                        .or(() -> skipped.holderOwner().map(EventText::owner))
                        .filter(holder -> skipped.reason() == SkipReason.HELD)
                        .map(holder -> " by " + holder + left)
                        .orElse("");
    }

    private static String owner(String token) {
        return OwnerToken.revoked(token) ? "a cancelled run" : token;
    }

    /** Describes how a run ended. It needs the whole run, because the end event alone does not show a cancellation. */
    public static String outcome(RecordedRun run, Released end) {
        return run.cancellation()
                .map(cancelled ->
                        run.kind().countsAsResult() ? cancelled : run.kind().description() + " " + cancelled)
                .orElseGet(() -> RunText.outcome(end));
    }

    private static String ended(String outcome, Released end) {
        return outcome
                + RunText.detail(end).map(detail -> " (" + detail + ")").orElse("")
                + (end.duration().isZero() ? "" : " after " + TimeText.fine(end.duration()))
                + end.exitCode()
                        .filter(code -> code != 0)
                        .map(code -> ", " + signal(end).orElse("exit code " + code))
                        .orElse("")
                + remarks(end);
    }

    public static String remarks(Released end) {
        boolean detailNamesKill = end.detail().filter(KilledWork::isMentionedIn).isPresent();
        return (end.killedChildren() && !detailNamesKill ? "; leftover child processes were killed" : "")
                + end.retryIn()
                        .map(delay -> "; retry after " + TimeText.fine(delay))
                        .orElse("")
                + (end.abandoned() ? "; not repeated" : "");
    }

    /** The signal that made a run fail. Empty for other outcomes, where the coordinator sent the signal itself. */
    private static Optional<String> signal(Released end) {
        return end.exitCode()
                .filter(code -> end.outcome().equals(RunOutcome.FAILED))
                .flatMap(code -> RunResult.of(code).signal());
    }

    /** When the event happened, in this host's zone. */
    public static String at(JsonObject event) {
        return time(of(event, "at"), TimeText::absolute);
    }

    /** Like {@link #at}, with milliseconds. */
    public static String preciselyAt(JsonObject event) {
        return time(
                of(event, "at"),
                at -> TimeText.absolute(at) + String.format(Locale.ROOT, ".%03d", at.get(ChronoField.MILLI_OF_SECOND)));
    }

    private static String time(String timestamp, Function<Instant, String> format) {
        try {
            return format.apply(Instant.parse(timestamp));
        } catch (DateTimeException invalid) { // any client can publish events, so the timestamp may be invalid
            return timestamp;
        }
    }

    /** Converts the UTC timestamps in a text to this host's time zone. */
    static String local(String text) {
        return TIME.matcher(text).replaceAll(found -> time(found.group(), TimeText::absolute));
    }

    /** Formats a duration in whole seconds, rounded up so that a remaining time never appears as "0 s". */
    static String seconds(Duration time) {
        return Math.floorDiv(time.toMillis() + 999, 1000) + " s";
    }

    /**
     * Returns the end event's detail, or else the signal or output line that best explains a failure. Empty if there is
     * none.
     */
    public static String reason(Released end) {
        // The output of an interrupted run does not explain the interruption.
        if (end.detail().isPresent() || !end.failed()) {
            return RunText.detail(end).orElse("");
        }
        return signal(end).orElseGet(() -> ErrorLine.of(end.outputTail().orElse("")));
    }

    /** A field as text; empty when it is absent. */
    public static String of(JsonObject event, String field) {
        Object value = event.getValue(field);
        return value == null ? "" : value.toString();
    }
}
