package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Compares successive health reports and yields the messages that one target should receive. Not thread-safe. */
final class Incidents {
    private final Map<Problem.Key, Incident> byKey = new LinkedHashMap<>();

    Collection<Incident> all() {
        return List.copyOf(byKey.values());
    }

    void restore(Collection<Incident> stored) {
        stored.forEach(incident -> byKey.put(incident.problem().key(), incident));
    }

    void clear() {
        byKey.clear();
    }

    /** Opens the problems that qualify, and clears the incidents that the report proves to be over. */
    void observe(HealthReport report, Predicate<Problem> qualifies, Instant now) {
        byKey.replaceAll((key, incident) -> report.isResolved(key) ? incident.cleared(now) : incident.uncertain(now));
        byKey.values().removeIf(incident -> incident.isObsolete(now));
        for (Problem event : report.occurrences()) {
            Incident known = byKey.get(event.key());
            if (qualifies.test(event) && (known == null || known.isOlderThan(event))) {
                byKey.put(event.key(), Incident.occurred(event, now));
            }
        }
        for (Problem problem : report.problems()) {
            if (!problem.quiet() && qualifies.test(problem)) {
                byKey.compute(
                        problem.key(),
                        (key, known) -> known == null ? Incident.detected(problem, now) : known.present(problem, now));
            }
        }
    }

    /** The problems for which this message is due, together with those for which it is about to be. */
    List<Problem> due(Notification.Status status, Instant now, Duration remind) {
        return dueAt(status, now, remind).isEmpty()
                ? List.of()
                : dueAt(status, now.plus(Incident.BATCH_WINDOW), remind);
    }

    private List<Problem> dueAt(Notification.Status status, Instant time, Duration remind) {
        return byKey.values().stream()
                .filter(incident -> incident.due(time, remind).equals(Optional.of(status)))
                .map(Incident::problem)
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .toList();
    }

    void delivered(Notification message, Instant now) {
        update(message, incident -> incident.delivered(message.status(), now));
    }

    void undelivered(Notification message, Instant now) {
        update(message, incident -> incident.undelivered(message.status(), now));
    }

    private void update(Notification message, UnaryOperator<Incident> change) {
        message.problems()
                .forEach(problem -> byKey.computeIfPresent(problem.key(), (key, known) -> change.apply(known)));
    }
}
