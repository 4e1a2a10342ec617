package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.fleet.Problem;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one target knows about one problem. Immutable; all rules for the timing of messages are here.
 *
 * @param clearedAt when the problem disappeared; empty while it exists
 * @param phaseAt when the phase started or the last reminder was sent
 * @param flaps how often the problem returned soon after it was reported as resolved
 * @param attempts failed deliveries of the message that is due
 * @param notBefore the earliest time for the next delivery
 */
record Incident(
        Problem problem,
        Phase phase,
        Optional<Instant> clearedAt,
        Instant phaseAt,
        int flaps,
        int attempts,
        Instant notBefore) {
    /** Problems that appear within this time are sent together. */
    static final Duration BATCH_WINDOW = Duration.ofSeconds(2);

    /** With the backoff below, delivery is attempted for about two hours. */
    static final int MAX_ATTEMPTS = 64;

    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(2);
    static final Duration FLAP_MEMORY = Duration.ofHours(1);

    /** How long a problem must be absent to count as resolved, by the number of flaps. */
    private static final List<Duration> RESOLVE_DELAYS =
            List.of(Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ofMinutes(30));

    enum Phase {
        /** The target has not received "opened" yet. */
        NEW,
        OPEN,
        /** The target has received "resolved". The incident is kept only to detect flapping. */
        CLOSED
    }

    static Incident detected(Problem problem, Instant now) {
        return detected(problem, now, 0);
    }

    private static Incident detected(Problem problem, Instant now, int flaps) {
        return new Incident(problem, Phase.NEW, Optional.empty(), now, flaps, 0, now.plus(BATCH_WINDOW));
    }

    /** An event that is sent even if its problem clears at once. */
    static Incident occurred(Problem event, Instant now) {
        return new Incident(event, Phase.NEW, Optional.empty(), now.minus(BATCH_WINDOW), 0, 0, now.plus(BATCH_WINDOW));
    }

    /** Whether this incident is about an earlier event of the same kind and subject. */
    boolean isOlderThan(Problem event) {
        return problem.since().orElse(Instant.MIN).isBefore(event.since().orElse(Instant.MIN));
    }

    Incident present(Problem current, Instant now) {
        return phase == Phase.CLOSED
                ? detected(current, now, Math.min(flaps + 1, RESOLVE_DELAYS.size() - 1))
                : new Incident(current, phase, Optional.empty(), phaseAt, flaps, attempts, notBefore);
    }

    Incident cleared(Instant now) {
        return new Incident(problem, phase, clearedAt.or(() -> Optional.of(now)), phaseAt, flaps, attempts, notBefore);
    }

    /** Withdraws a resolution that has not been sent, because its evidence is gone. */
    Incident uncertain(Instant now) {
        return phase == Phase.CLOSED ? this : present(problem, now);
    }

    /** The message to send at this time, if any. */
    Optional<Notification.Status> due(Instant now, Duration remind) {
        if (phase == Phase.CLOSED || now.isBefore(notBefore)) {
            return Optional.empty();
        }
        if (phase == Phase.NEW) {
            return Optional.of(Notification.Status.OPENED);
        }
        if (clearedAt.isPresent()) {
            return clearedAt
                    .filter(at -> !now.isBefore(at.plus(RESOLVE_DELAYS.get(flaps))))
                    .map(at -> Notification.Status.RESOLVED);
        }
        return remind.isZero() || now.isBefore(phaseAt.plus(remind))
                ? Optional.empty()
                : Optional.of(Notification.Status.REMINDER);
    }

    Incident delivered(Notification.Status status, Instant now) {
        Phase next = status == Notification.Status.RESOLVED ? Phase.CLOSED : Phase.OPEN;
        return new Incident(problem, next, clearedAt, now, flaps, 0, now);
    }

    /** Schedules a retry, or drops the message after the last attempt. */
    Incident undelivered(Notification.Status status, Instant now) {
        if (attempts + 1 >= MAX_ATTEMPTS) {
            return delivered(status, now);
        }
        long delay = (long) Math.min(Math.pow(2, attempts), (double) MAX_RETRY_DELAY.toSeconds());
        return new Incident(problem, phase, clearedAt, phaseAt, flaps, attempts + 1, now.plusSeconds(delay));
    }

    /** A problem that clears within the batch window, such as a reconnect, is not sent. A failed run always is. */
    boolean isObsolete(Instant now) {
        return phase == Phase.CLOSED
                ? now.isAfter(phaseAt.plus(FLAP_MEMORY))
                : isTentative(now) && clearedAt.isPresent();
    }

    boolean isTentative(Instant now) {
        return phase == Phase.NEW && problem.failures() == 0 && now.isBefore(phaseAt.plus(BATCH_WINDOW));
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("problem", problem.toJson())
                .put("phase", phase.name())
                .put("phaseAt", phaseAt.toEpochMilli())
                .put("flaps", flaps);
    }

    /** Reads a stored incident; empty if it is malformed. The new sender checks for itself whether it has cleared. */
    static Optional<Incident> fromJson(JsonObject json) {
        if (!(json.getValue("problem") instanceof JsonObject stored
                && json.getValue("phaseAt") instanceof Number millis
                && json.getValue("flaps") instanceof Number count)) {
            return Optional.empty();
        }
        Phase phase = Stream.of(Phase.values())
                .filter(known -> known.name().equals(json.getValue("phase")))
                .findFirst()
                .orElse(Phase.NEW);
        Instant at = Instant.ofEpochMilli(millis.longValue());
        int flaps = Math.max(0, Math.min(count.intValue(), RESOLVE_DELAYS.size() - 1));
        return Problem.fromJson(stored)
                .map(problem -> new Incident(problem, phase, Optional.empty(), at, flaps, 0, Instant.EPOCH));
    }
}
