package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.notify.Notification.Ending;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The notification state of one problem for one target: what has been sent, and which message ("opened", a reminder or
 * "resolved") is due. One elected node at a time, the <em>sender</em>, sends to a target. A problem <em>flaps</em> if
 * it returns soon after it was reported as resolved. Not thread-safe.
 */
final class Incident {
    enum Phase {
        /** The target has not received "opened" yet. */
        NEW,
        OPEN,
        /**
         * The target has received "resolved", or the incident ended without a message. It is kept to detect flapping.
         */
        CLOSED
    }

    /**
     * The state that a new sender needs, and whose change must therefore be stored. The problem's text is omitted,
     * because it changes often.
     */
    record Progress(
            Phase phase,
            Instant phaseAt,
            int flaps,
            Optional<Problem.Severity> announced,
            Optional<Instant> heldUntil) {}

    private Problem problem;
    private Phase phase = Phase.NEW;

    /** When the phase started, or the last message was sent. */
    private Instant phaseAt;

    /** How often the problem returned soon after it was reported as resolved. */
    private int flaps;

    /**
     * The severity last sent to the target. Empty before "opened", and during a silence, after which "opened" is sent
     * again.
     */
    private Optional<Problem.Severity> announced = Optional.empty();

    /** Empty while the problem exists. */
    private Optional<Ending> ending = Optional.empty();

    /** Whether "resolved" is the only message that may be sent. */
    private boolean muted;

    /** Present if {@link Grouping} has held back "opened", until the next message is sent. */
    private Optional<Instant> heldUntil = Optional.empty();

    private Duration retryDelay = AlertDelays.FIRST_RETRY_DELAY;
    private Instant notBefore;

    private Incident(Problem problem, Instant phaseAt, Instant notBefore) {
        this.problem = problem;
        this.phaseAt = phaseAt;
        this.notBefore = notBefore;
    }

    static Incident detected(Problem problem, Instant now) {
        return new Incident(problem, now, now.plus(batchWindowOf(problem)));
    }

    /**
     * A store outage needs no batch window. {@link OutageDelay} has already waited for it to persist, and for outages
     * of the other stores.
     */
    private static Duration batchWindowOf(Problem problem) {
        return problem.is(ProblemKind.STORE_DOWN) ? Duration.ZERO : AlertDelays.BATCH_WINDOW;
    }

    /**
     * Creates the incident for a one-time event, such as a failed deployment. It is sent even if its problem clears
     * immediately.
     */
    static Incident occurred(Problem event, Instant now) {
        return new Incident(event, now.minus(AlertDelays.BATCH_WINDOW), now.plus(AlertDelays.BATCH_WINDOW));
    }

    /**
     * Returns the incident for a later event with the same key. Unexpected output can recur on every other run, so its
     * recurrences count as flaps, which delay "resolved" as they do for failures.
     */
    Incident recurred(Problem event, Instant now) {
        Incident next = occurred(event, now);
        if (!event.is(ProblemKind.UNEXPECTED_OUTPUT)) {
            return next;
        }
        if (phase == Phase.CLOSED) {
            next.flaps = flapsAfterReturn();
            return next;
        }
        present(event, /* wanted= */ true, now);
        return this;
    }

    private int flapsAfterReturn() {
        return Math.min(flaps + 1, AlertDelays.RESOLVE_DELAYS.size() - 1);
    }

    Problem problem() {
        return problem;
    }

    Progress progress() {
        return new Progress(phase, phaseAt, flaps, announced, heldUntil);
    }

    /** How the problem has ended; empty while it exists. */
    Optional<Ending> ending() {
        return ending;
    }

    /**
     * Whether this in-memory incident is more current than the stored one, which a different sender may have written.
     */
    boolean supersedes(Incident stored) {
        String runId = problem.notes().runId();
        boolean sentByOther = phase == Phase.NEW
                && stored.phase == Phase.OPEN
                && !runId.isEmpty()
                && runId.equals(stored.problem.notes().runId());
        return !sentByOther && !phaseAt.isBefore(stored.phaseAt);
    }

    /**
     * Whether this incident, which is one of the fleet's stored incidents, makes it unnecessary to send {@code own}.
     * That is the incident that a node kept locally for the same problem during a store outage.
     */
    boolean covers(Incident own) {
        return switch (phase) {
            case NEW -> !own.wasSent();
            case OPEN -> true;
            case CLOSED -> own.wasSent() ? phaseAt.isAfter(own.phaseAt) : hasChangedDuring(own);
        };
    }

    /**
     * Whether this incident started, or had a message sent, after the given outage began. An outage's incident is
     * created about {@link AlertDelays#LASTING_OUTAGE} after the outage begins.
     */
    boolean hasChangedDuring(Incident outage) {
        return phaseAt.isAfter(outage.phaseAt.minus(AlertDelays.LASTING_OUTAGE));
    }

    /** Whether the target has received "opened", but not yet "resolved". */
    boolean wasSent() {
        return phase == Phase.OPEN;
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    /** Whether the target still has to receive a message: "opened", or eventually "resolved". */
    boolean isPending() {
        return wasSent() || (phase == Phase.NEW && !muted);
    }

    /**
     * Holds the "opened" message until this time. Has no effect if the target already knows the problem and its
     * severity, or if the message was held before.
     */
    void holdUntil(Instant time) {
        boolean hasNews = phase == Phase.NEW || (phase == Phase.OPEN && hasRisen());
        if (hasNews && heldUntil.isEmpty()) {
            heldUntil = Optional.of(time);
        }
    }

    boolean isHeld(Instant now) {
        return heldUntil.filter(now::isBefore).isPresent();
    }

    /** Whether this incident is about an earlier event of the same kind and subject. */
    boolean isOlderThan(Problem event) {
        return problem.since().orElse(Instant.MIN).isBefore(event.since().orElse(Instant.MIN));
    }

    /**
     * Updates the incident with a problem that is still present.
     *
     * @param wanted whether the target's settings select the problem in its current state
     */
    void present(Problem current, boolean wanted, Instant now) {
        if (phase == Phase.CLOSED) {
            if (!wanted || current.isSilenced()) {
                return;
            }
            flaps = flapsAfterReturn();
            announced = Optional.empty();
            notBefore = now.plus(batchWindowOf(current));
            enter(Phase.NEW, now);
        }
        ending = Optional.empty();
        muted = current.isSilenced() || (!wanted && phase == Phase.OPEN);
        // A node has a single problem for all of its delivery faults, and one for all of its crashes. That problem has
        // the date of the newest fault or crash, so a later date must be announced again.
        boolean hasNewFault = wanted
                && (current.is(ProblemKind.NOTIFY_FAILED) || current.is(ProblemKind.NODE_CRASHED))
                && isOlderThan(current);
        if (wanted || muted) {
            if (current.severity() != problem.severity()) {
                heldUntil = Optional.empty(); // The hold applied to the previous severity.
            }
            problem = current;
        }
        if (current.isSilenced() || hasNewFault) {
            announced = Optional.empty();
        } else if (announced.isPresent() && !hasRisen() && now.isAfter(phaseAt.plus(AlertDelays.SEVERITY_MEMORY))) {
            announced = Optional.of(current.severity());
        }
    }

    /** Mutes the incident until a report shows the problem without a silence. */
    void silence(Silence silence) {
        if (phase != Phase.CLOSED && !muted) {
            problem = problem.withSilence(silence);
            muted = true;
            announced = Optional.empty();
        }
    }

    /**
     * Records that the problem has ended. A problem that clears within the batch window is not sent, unless it is a
     * failed run.
     */
    void cleared(Resolution resolution, Optional<String> cancelledBy, Instant now) {
        // Each health report calls this again, and may correct the resolution. The first end time is kept. RECOVERED
        // can change only to REPLACED, for example when a hung run is reported as failed a moment later.
        ending = Optional.of(new Ending(
                ending.map(Ending::at).orElse(now),
                ending.map(Ending::resolution)
                        .filter(first -> first == Resolution.RECOVERED && resolution != Resolution.REPLACED)
                        .orElse(resolution),
                ending.flatMap(Ending::cancelledBy).or(() -> cancelledBy),
                /* unannounced= */ phase == Phase.NEW));
        if (phase == Phase.NEW
                && (muted || isTentative(now) || now.isAfter(ending.get().at().plus(AlertDelays.SENT_AFTER_END)))) {
            // The incident is closed without a message. It is remembered only if it has flapped before, to keep that
            // count.
            enter(Phase.CLOSED, flaps > 0 ? now : Instant.EPOCH);
        }
    }

    /** Cancels an unsent "resolved" message, because the evidence that the problem has ended is gone. */
    void uncertain() {
        if (phase != Phase.CLOSED) {
            ending = Optional.empty();
        }
    }

    /** Whether the target knows of the problem, and it still exists. */
    boolean isAnnounced() {
        return phase == Phase.OPEN && ending.isEmpty();
    }

    /**
     * Withholds "resolved" if a different problem has replaced this one, unless an operator has cancelled the run.
     * Closes the incident without a message once the target knows of the new problem.
     */
    void withholdIfReplaced(boolean successorAnnounced, Instant now) {
        if (phase == Phase.OPEN
                && ending.filter(end -> end.resolution() == Resolution.REPLACED
                                && end.cancelledBy().isEmpty())
                        .isPresent()) {
            ending = Optional.empty();
            muted = true;
            if (successorAnnounced) {
                enter(Phase.CLOSED, now);
            }
        }
    }

    /** The message to send at this time, if any. */
    Optional<Notification.Status> due(Instant now, Duration remind) {
        if (phase == Phase.CLOSED || now.isBefore(notBefore)) {
            return Optional.empty();
        }
        if (phase == Phase.NEW) {
            return firstMessage(now);
        }
        if (!muted && needsOpenedAgain()) {
            return Optional.of(Notification.Status.OPENED);
        }
        if (ending.isPresent()) {
            return ending.filter(end -> !now.isBefore(end.at().plus(AlertDelays.RESOLVE_DELAYS.get(flaps))))
                    .map(end -> Notification.Status.RESOLVED);
        }
        return muted || remind.isZero() || HealthRules.isPastEvent(problem) || now.isBefore(phaseAt.plus(remind))
                ? Optional.empty()
                : Optional.of(Notification.Status.REMINDER);
    }

    /**
     * The first message to send, if any. A delayed message must not present a problem as open if it has since ended,
     * unless a different problem has replaced it.
     */
    private Optional<Notification.Status> firstMessage(Instant now) {
        if (muted) {
            return Optional.empty();
        }
        Optional<Ending> over = ending.filter(end -> end.resolution() != Resolution.REPLACED);
        if (over.isEmpty() || !isDelayed(now)) {
            return Optional.of(Notification.Status.OPENED);
        }
        return over.filter(end -> !now.isBefore(end.at().plus(AlertDelays.SETTLING_TIME)))
                .map(end -> Notification.Status.RESOLVED);
    }

    /** Whether "opened" was held, or concerns a store outage and no node could deliver it in time. */
    private boolean isDelayed(Instant now) {
        if (problem.is(ProblemKind.STORE_DOWN)) {
            return !now.isBefore(phaseAt.plus(AlertDelays.SETTLING_TIME));
        }
        return heldUntil.isPresent();
    }

    private boolean needsOpenedAgain() {
        if (ending.isEmpty()) {
            return hasRisen() || announced.isEmpty();
        }
        return hasRisen() && heldUntil.isEmpty();
    }

    private boolean hasRisen() {
        return announced
                .filter(known -> problem.severity().compareTo(known) > 0)
                .isPresent();
    }

    /**
     * Records that the target has received a message.
     *
     * @param sent the problem as the message described it; it may have changed during the delivery
     */
    void delivered(Notification.Status status, Problem sent, Instant now) {
        enter(status == Notification.Status.RESOLVED ? Phase.CLOSED : Phase.OPEN, now);
        announced = Optional.of(sent.severity());
        ending = ending.map(end -> new Ending(end.at(), end.resolution(), end.cancelledBy(), /* unannounced= */ false));
        retryDelay = AlertDelays.FIRST_RETRY_DELAY;
        notBefore = now;
    }

    /** Whether the last attempt has failed, and a message is still waiting for its retry. */
    boolean awaitsRetry(Instant now) {
        return retryDelay.compareTo(AlertDelays.FIRST_RETRY_DELAY) > 0
                && due(Collections.max(List.of(now, notBefore)), Duration.ZERO).isPresent();
    }

    void undelivered(Instant now) {
        notBefore = now.plus(retryDelay);
        retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), AlertDelays.MAX_RETRY_DELAY));
    }

    private void enter(Phase next, Instant at) {
        phase = next;
        phaseAt = at;
        heldUntil = Optional.empty();
    }

    boolean isObsolete(Instant now) {
        return phase == Phase.CLOSED && now.isAfter(phaseAt.plus(AlertDelays.FLAP_MEMORY));
    }

    boolean isTentative(Instant now) {
        return phase == Phase.NEW && problem.failures() == 0 && now.isBefore(phaseAt.plus(batchWindowOf(problem)));
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("problem", problem.toJson())
                .put("phase", phase.name())
                .put("phaseAt", phaseAt.toEpochMilli())
                .put("flaps", flaps)
                .put("announced", announced.map(Problem.Severity::label).orElse(""))
                .put("heldUntil", heldUntil.map(Instant::toString).orElse(null));
    }

    /**
     * Reads a stored incident; empty if it is malformed. The end of a problem is not stored, because the node that
     * takes over sending detects it again.
     */
    static Optional<Incident> fromJson(JsonObject json) {
        if (!(json.getValue("problem") instanceof JsonObject stored
                && json.getValue("phaseAt") instanceof Number millis
                && json.getValue("flaps") instanceof Number count)) {
            return Optional.empty();
        }
        return Problem.fromJson(stored).map(problem -> {
            Incident incident = new Incident(problem, Instant.ofEpochMilli(millis.longValue()), Instant.EPOCH);
            incident.phase = Stream.of(Phase.values())
                    .filter(known -> known.name().equals(json.getValue("phase")))
                    .findFirst()
                    .orElse(Phase.NEW);
            incident.flaps = Math.max(0, Math.min(count.intValue(), AlertDelays.RESOLVE_DELAYS.size() - 1));
            incident.muted = problem.isSilenced();
            incident.heldUntil = new JsonFields(json).instant("heldUntil");
            // Earlier releases do not store the announced severity.
            Object severity = json.getValue(
                    "announced",
                    incident.phase == Phase.NEW ? "" : problem.severity().label());
            incident.announced = Stream.of(Problem.Severity.values())
                    .filter(known -> known.label().equals(severity))
                    .findFirst();
            return incident;
        });
    }
}
