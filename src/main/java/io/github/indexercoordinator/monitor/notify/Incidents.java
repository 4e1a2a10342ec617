package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.monitor.rules.Resolution;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares successive health reports and yields the messages that one target should receive. Not thread-safe. */
final class Incidents {
    private final Map<Problem.Key, Incident> byKey = new LinkedHashMap<>();

    Collection<Incident> all() {
        return List.copyOf(byKey.values());
    }

    /**
     * Adds the stored incidents. An in-memory incident is kept if it is newer, because the store may have lost data.
     */
    void restore(Collection<Incident> stored) {
        stored.forEach(incident -> byKey.merge(
                incident.problem().key(), incident, (known, read) -> known.supersedes(read) ? known : read));
    }

    /**
     * Adds an incident that this node kept locally during a store outage, unless the known incident for the same
     * problem makes it unnecessary.
     */
    void adopt(Incident own) {
        byKey.merge(own.problem().key(), own, (known, added) -> known.covers(added) ? known : added);
    }

    void remove(Incident incident) {
        byKey.remove(incident.problem().key(), incident);
    }

    void clear() {
        byKey.clear();
    }

    /**
     * Opens or updates incidents for the problems that {@code wanted} selects, and ends the incidents whose problem the
     * report shows to be over.
     */
    void observe(HealthReport report, Predicate<Problem> wanted, Instant now) {
        byKey.forEach((key, incident) -> {
            Resolution resolution =
                    report.isResolved(key) ? report.resolutions().apply(incident.problem()) : Resolution.UNKNOWN;
            if (resolution == Resolution.UNKNOWN) {
                incident.uncertain();
            } else {
                incident.cleared(resolution, report.cancelledBy().apply(incident.problem()), now);
            }
        });
        byKey.values().removeIf(incident -> incident.isObsolete(now));
        for (Problem event : report.occurrences()) {
            Incident known = byKey.get(event.key());
            if (wanted.test(event) && !event.isSilenced() && (known == null || known.isOlderThan(event))) {
                byKey.put(event.key(), known == null ? Incident.occurred(event, now) : known.recurred(event, now));
            }
        }
        report.problems().stream().filter(problem -> !problem.quiet()).forEach(problem -> {
            Incident known = byKey.get(problem.key());
            if (known != null) {
                known.present(problem, wanted.test(problem), now);
            } else if (wanted.test(problem) && !problem.isSilenced()) {
                byKey.put(problem.key(), Incident.detected(problem, now));
            }
        });
    }

    /** Applies silences, by subject, that may be newer than the last report. */
    void silence(Map<String, Silence> silences) {
        byKey.forEach((key, incident) ->
                Optional.ofNullable(silences.get(key.subject())).ifPresent(incident::silence));
    }

    /**
     * The problems for which a message with this status is due. If there are any, those that are almost due are
     * included.
     */
    List<Notification.Item> due(Notification.Status status, Instant now, Duration remind) {
        if (dueAt(status, now, remind, incident -> true).isEmpty()) {
            return List.of();
        }
        return dueAt(status, now.plus(AlertDelays.BATCH_WINDOW), remind, incident -> true);
    }

    /** The selected problems for which a message with this status is due at the given time, most severe first. */
    List<Notification.Item> dueAt(
            Notification.Status status, Instant time, Duration remind, Predicate<Incident> selected) {
        return byKey.values().stream()
                .filter(incident -> incident.due(time, remind).equals(Optional.of(status)))
                .filter(selected)
                .sorted(Comparator.comparing(
                                (Incident incident) -> incident.problem().severity())
                        .reversed())
                .map(incident -> new Notification.Item(
                        incident.problem(),
                        incident.ending().filter(end -> status == Notification.Status.RESOLVED),
                        Optional.empty()))
                .toList();
    }

    /**
     * Withholds "resolved" for problems that a different problem has replaced, because recipients would mistake it for
     * a recovery. The old problem is closed without a message once the target knows of the new one. Until then it stays
     * open, so that the target still receives the recovery if the new problem is never sent.
     */
    void withholdReplaced(Instant now) {
        Set<String> announced = byKey.values().stream()
                .filter(Incident::isAnnounced)
                .map(Incident::problem)
                .filter(HealthRules::canReplaceAnother)
                .map(Problem::subject)
                .collect(Collectors.toSet());
        byKey.forEach((key, incident) -> incident.withholdIfReplaced(announced.contains(key.subject()), now));
    }

    void delivered(Notification message, Instant now) {
        message.problems()
                .forEach(sent -> find(sent).ifPresent(incident -> incident.delivered(message.status(), sent, now)));
    }

    void undelivered(Notification message, Instant now) {
        message.problems().forEach(sent -> find(sent).ifPresent(incident -> incident.undelivered(now)));
    }

    private Optional<Incident> find(Problem problem) {
        return Optional.ofNullable(byKey.get(problem.key()));
    }
}
