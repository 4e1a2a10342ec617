package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs one line per event, with its fields as key-value pairs. Owner tokens are left out, because a token is enough to
 * release a lock. A holder that is an external client is logged as {@code foreign}.
 */
public final class LogPublisher implements EventPublisher {
    private static final Set<String> OMITTED_FIELDS = Set.of("v", "event", "at", "owner", "holderOwner", "outputTail");

    private static final Set<RunOutcome> FAILURES =
            Set.of(RunOutcome.FAILED, RunOutcome.TIMED_OUT, RunOutcome.LOCK_LOST);

    private final Logger log;
    private final EventJson json;
    private final Function<String, Optional<Throwable>> failures;
    private final Function<String, Duration> minIntervals;

    /**
     * Creates a publisher that logs to this class's logger.
     *
     * @param failures given a run id, removes and returns the masked exception that the run's handler threw
     * @param minIntervals given a job's name, returns its minimum interval between runs; zero if that setting does not
     *     apply to the job
     */
    public LogPublisher(
            EventJson json, Function<String, Optional<Throwable>> failures, Function<String, Duration> minIntervals) {
        this(json, failures, minIntervals, LoggerFactory.getLogger(LogPublisher.class));
    }

    LogPublisher(
            EventJson json,
            Function<String, Optional<Throwable>> failures,
            Function<String, Duration> minIntervals,
            Logger log) {
        this.minIntervals = minIntervals;
        this.json = json;
        this.failures = failures;
        this.log = log;
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        Level level = level(event);
        Optional<Throwable> failure =
                event instanceof Released end ? failures.apply(end.run().runId()) : Optional.empty();
        if (!log.isEnabledForLevel(level)) {
            return;
        }
        LoggingEventBuilder line = log.atLevel(level);
        JsonObject fields = json.write(event);
        if (fields.getValue("holderOwner") != null && fields.getValue("holder") == null) {
            fields.put("holder", "foreign");
        }
        Optional<String> minInterval = droppingInterval(event).map(Durations::show);
        minInterval.ifPresent(length -> fields.put("minInterval", length));
        for (Map.Entry<String, Object> field : fields) {
            if (field.getValue() != null && !OMITTED_FIELDS.contains(field.getKey())) {
                line = line.addKeyValue(name(field), PrintableText.escaped(text(field.getValue())));
            }
        }
        String detail = minInterval
                .map(length -> " (no trigger id, and within the minInterval of " + length + ")")
                .orElse("");
        line.setCause(failure.orElse(null))
                .log(LogLine.mustStandAlone() ? EventSentence.of(event, failure) + detail : event.name());
    }

    /** Returns the job's {@code minInterval} if that setting caused the event's trigger to be skipped. */
    private Optional<Duration> droppingInterval(CoordinatorEvent event) {
        if (event instanceof Skipped skip
                && skip.reason() == SkipReason.DUPLICATE
                && skip.triggerId().isEmpty()) {
            return Optional.of(minIntervals.apply(skip.indexerId())).filter(length -> !length.isZero());
        }
        return Optional.empty();
    }

    private static String text(Object value) {
        return value instanceof JsonArray several
                ? several.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }

    private static String name(Map.Entry<String, Object> field) {
        return field.getKey().equals("runId") ? "run" : field.getKey();
    }

    /**
     * Whether the skipped trigger is a schedule slot that is not on a whole minute. These skips are not logged as
     * warnings, because during a store outage an {@code @every} schedule would cause one every few seconds. The outage
     * has its own warning.
     */
    private static boolean isBetweenMinutes(Skipped skip) {
        return skip.source().equals("schedule")
                && skip.triggerId()
                        .filter(id -> id.matches(".*T\\d\\d:\\d\\d:\\d\\dZ"))
                        .isPresent();
    }

    private static Level level(CoordinatorEvent event) {
        if (event instanceof Heartbeat) {
            return Level.DEBUG;
        }
        if (event instanceof Skipped skip) {
            return switch (skip.reason()) {
                case UNAVAILABLE -> isBetweenMinutes(skip) ? Level.INFO : Level.WARN;
                case HELD, DUPLICATE, PAUSED, DISABLED, DRAINING, GIVEN_UP, NOT_ELIGIBLE -> Level.INFO;
            };
        }
        boolean degraded = event instanceof LockLost
                || event instanceof LockRevoked
                || event instanceof StoreDown
                || event instanceof TriggerRejected
                || (event instanceof Released run && FAILURES.contains(run.outcome()));
        return degraded ? Level.WARN : Level.INFO;
    }
}
