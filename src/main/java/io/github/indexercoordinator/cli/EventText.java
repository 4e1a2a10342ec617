package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.run.RunResult;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.regex.Pattern;

/** Events as a person reads them, a line each. */
final class EventText {
    /** {@code 2026-11-30T04:10:00+01:00}. */
    static final DateTimeFormatter SECOND = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX");
    /** {@code 2026-11-30T04:10:00.123+01:00}. */
    static final DateTimeFormatter MILLISECOND = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX");

    private static final DateTimeFormatter DAY_AND_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

    private static final Pattern TIME = Pattern.compile("\\b\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");

    private EventText() {}

    /** A moment before now as people say it: {@code 06:24}, with its day if that is not today's. */
    static String clock(Instant moment, Instant now) {
        String then = DAY_AND_TIME.format(moment.atZone(ZoneId.systemDefault()));
        String today = DAY_AND_TIME.format(now.atZone(ZoneId.systemDefault())).substring(0, 11);
        return then.startsWith(today) ? then.substring(11) : then;
    }

    /** The line for an event. */
    static String line(JsonObject event) {
        String indexer = of(event, "indexer");
        return of(event, "node") + ": " + (indexer.isEmpty() ? "" : indexer + " ") + what(event);
    }

    /** The line without who it was and about what. */
    static String what(JsonObject event) {
        return switch (of(event, "event")) {
            case "lock-won" -> started(event) + ", run " + of(event, "runId");
            case "skipped" -> "skipped, " + whySkipped(event);
            case "released" -> of(event, "outcome") + why(event) + after(event) + exit(event);
            case "lock-revoked" -> "revoked by " + of(event, "by") + ", was held by " + holder(event);
            case "lock-lost" -> "lost its lock, " + of(event, "cause");
            case "queued" -> "queued, " + of(event, "reason");
            case "store-down" -> of(event, "store") + " does not respond: " + of(event, "error");
            case "store-up" -> of(event, "store") + " responds again";
            case "trigger-rejected" -> "rejected, " + of(event, "error");
            default -> of(event, "event");
        };
    }

    private static String started(JsonObject event) {
        return of(event, "reason").equals("takeover") ? "took over from " + of(event, "previousNode") : "started";
    }

    /** Why a trigger was skipped, {@code held by web2, 45 s of its lease left}. */
    static String whySkipped(JsonObject event) {
        String holder = holder(event);
        String left = event.getValue("remainingMs") instanceof Number remaining
                ? ", " + seconds(Duration.ofMillis(remaining.longValue())) + " of its lease left"
                : "";
        if (of(event, "reason").equals("unavailable")) {
            return "no lock store responded";
        }
        return of(event, "reason") + (holder.isEmpty() ? "" : " by " + holder + left);
    }

    private static String holder(JsonObject event) {
        if (event.getValue("holder") != null) {
            return of(event, "holder");
        }
        String owner = of(event, "holderOwner");
        return OwnerToken.revoked(owner) ? "nobody (revoked)" : owner;
    }

    private static String why(JsonObject event) {
        String detail = of(event, "detail");
        return detail.isEmpty() ? "" : " (" + detail + ")";
    }

    private static String after(JsonObject event) {
        return event.getValue("durationMs") instanceof Number took
                ? " after " + seconds(Duration.ofMillis(took.longValue()))
                : "";
    }

    private static String exit(JsonObject event) {
        return event.getValue("exitCode") instanceof Number code && code.intValue() != 0
                ? ", " + signal(event).orElse("exit code " + code.intValue())
                : "";
    }

    /** Which signal has made a run fail. Other runs are ended by ours. */
    private static Optional<String> signal(JsonObject released) {
        return released.getValue("exitCode") instanceof Number code
                        && of(released, "outcome").equals(RunOutcome.FAILED.label())
                ? RunResult.of(code.intValue()).signal()
                : Optional.empty();
    }

    /** When it happened, for people: in the time of this host, with its offset. */
    static String at(JsonObject event, DateTimeFormatter format) {
        try {
            return format.format(Instant.parse(of(event, "at")).atZone(ZoneId.systemDefault()));
        } catch (DateTimeException strange) { // anybody may publish events
            return of(event, "at");
        }
    }

    /** A text for people with the times in it as this host has them. */
    static String local(String text) {
        return TIME.matcher(text).replaceAll(time -> at(new JsonObject().put("at", time.group()), SECOND));
    }

    /** When an event was, as {@link #clock(Instant, Instant)} says it. */
    static String clock(JsonObject event, Instant now) {
        try {
            return clock(Instant.parse(of(event, "at")), now);
        } catch (DateTimeException strange) { // anybody may publish events
            return of(event, "at");
        }
    }

    /** A time in whole seconds, rounded up so that what is still to come is never "0 s". */
    static String seconds(Duration time) {
        return Math.floorDiv(time.toMillis() + 999, 1000) + " s";
    }

    /** The line that says best why a run has failed; empty when it has not, or nobody knows. */
    static String reason(JsonObject released) {
        String detail = of(released, "detail");
        // What a run has printed before it was cut short is no reason.
        if (!detail.isEmpty()
                || EventReader.read(released, CoordinatorEvent.Released.class)
                        .filter(CoordinatorEvent.Released::failed)
                        .isEmpty()) {
            return detail;
        }
        return signal(released).orElseGet(() -> ErrorLine.of(of(released, "outputTail")));
    }

    /** A field as text; empty when it is absent. */
    static String of(JsonObject event, String field) {
        Object value = event.getValue(field);
        return value == null ? "" : value.toString();
    }
}
