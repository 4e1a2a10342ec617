package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.notify.Notification.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Groups related problems for a mail or chat target. After a message, further messages with the same status, kind and
 * severity are held for a minute. There is no separate queue: a held message is an {@link Incident} that has not been
 * sent yet, and is stored like any other. Not thread-safe.
 */
final class Grouping {
    private final Map<Group, Instant> sentAt = new HashMap<>();

    private record Group(Status status, String kind, Problem.Severity severity) {
        static Group of(Status status, Problem problem) {
            return new Group(status, problem.kind(), problem.severity());
        }
    }

    /**
     * Records a delivered message. Store outages are not grouped, because {@link OutageDelay} has already delayed them.
     */
    void delivered(Notification message, Instant now) {
        if (message.status() != Status.REMINDER) {
            message.problems().stream()
                    .filter(problem -> !problem.is(ProblemKind.STORE_DOWN))
                    .forEach(problem -> sentAt.put(Group.of(message.status(), problem), now));
        }
    }

    /**
     * Marks the incidents whose "opened" message must wait, so that a node that takes over sending also knows that they
     * were held.
     */
    void markHeld(Incidents incidents, Instant now) {
        for (Incident incident : incidents.all()) {
            collectingUntil(Status.OPENED, incident, now).ifPresent(incident::holdUntil);
        }
    }

    /**
     * The problems for which a message with this status is due. If there are any, those that are almost due are
     * included.
     */
    List<Notification.Item> due(Incidents incidents, Status status, Instant now, Duration remind) {
        Predicate<Incident> ready = incident -> !isHeld(incident, status, incidents, now);
        if (incidents.dueAt(status, now, remind, ready).isEmpty()) {
            return List.of();
        }
        // Simultaneous recoveries can appear in successive reports. Without looking ahead, the later ones would wait a
        // minute.
        Duration ahead = status == Status.RESOLVED ? AlertDelays.SETTLING_TIME : AlertDelays.BATCH_WINDOW;
        return incidents.dueAt(
                status,
                now.plus(ahead),
                remind,
                incident -> collectingUntil(status, incident, now).isEmpty());
    }

    /** The problems whose message is due, or about to be, but has to wait. */
    Set<Problem.Key> held(Incidents incidents, Instant now) {
        return incidents.all().stream()
                .filter(incident -> incident.due(now.plus(AlertDelays.SETTLING_TIME), Duration.ZERO)
                        .filter(status -> isHeld(incident, status, incidents, now))
                        .isPresent())
                .map(incident -> incident.problem().key())
                .collect(Collectors.toSet());
    }

    /** Whether this incident's message has to wait. It may still be included in a different incident's message. */
    private boolean isHeld(Incident incident, Status status, Incidents all, Instant now) {
        if (status == Status.RESOLVED && incident.problem().is(ProblemKind.STORE_DOWN)) {
            return waitsForOtherStore(incident, all, now);
        }
        return incident.isHeld(now) || collectingUntil(status, incident, now).isPresent();
    }

    /**
     * When the hold on the incident's group ends, if there is one. A send time in the future, after the clock was set
     * back, causes no hold.
     */
    private Optional<Instant> collectingUntil(Status status, Incident incident, Instant now) {
        return Optional.ofNullable(sentAt.get(Group.of(status, incident.problem())))
                .filter(sent -> !now.isBefore(sent))
                .map(sent -> sent.plus(AlertDelays.GROUPING))
                .filter(now::isBefore);
    }

    /**
     * Whether a store's "resolved" message should wait, for up to a minute, for another store to recover. Stores that
     * failed together rarely recover in the same second.
     */
    private static boolean waitsForOtherStore(Incident outage, Incidents all, Instant now) {
        if (isResolvedDue(outage, now.minus(AlertDelays.GROUPING))) {
            return false;
        }
        return all.all().stream()
                .filter(other -> other.problem().is(ProblemKind.STORE_DOWN) && other.isPending())
                .anyMatch(other -> !isResolvedDue(other, now));
    }

    private static boolean isResolvedDue(Incident incident, Instant time) {
        return incident.due(time, Duration.ZERO).equals(Optional.of(Status.RESOLVED));
    }
}
