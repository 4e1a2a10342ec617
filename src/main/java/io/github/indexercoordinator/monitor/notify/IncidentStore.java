package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps one notification target's incidents in the lock stores, so that a different node can take over sending to it.
 * Call one method at a time.
 */
final class IncidentStore {
    private static final Duration TTL = Duration.ofDays(30);

    /** Differs from every real revision, so a loaded incident is written once more. */
    private static final Revision UNKNOWN = new Revision(
            new Incident.Progress(Incident.Phase.NEW, Instant.EPOCH, 0, Optional.empty(), Optional.empty()),
            Instant.EPOCH);

    private final SharedRecords records;
    private final String kind;
    private final Incidents incidents = new Incidents();
    private final Map<String, Revision> saved = new HashMap<>();

    /**
     * Identifies what was last saved. It includes the day, so that a long incident is rewritten daily and never
     * expires.
     */
    private record Revision(Incident.Progress progress, Instant day) {}

    IncidentStore(SharedRecords records, String targetId) {
        this.records = records;
        this.kind = "notify-" + targetId;
        records.validate(kind, incident -> Incident.fromJson(incident).isPresent());
        records.declareLongestTtl(kind, TTL);
    }

    /**
     * The in-memory copy of the stored incidents. It is current only while this node is the one that sends to the
     * target.
     */
    Incidents incidents() {
        return incidents;
    }

    Future<Void> load() {
        return records.list(kind).compose(stored -> {
            incidents.restore(stored.stream()
                    .flatMap(entry -> Incident.fromJson(entry.value()).stream())
                    .toList());
            saved.clear();
            stored.forEach(entry -> saved.put(entry.name(), UNKNOWN));
            return Future.succeededFuture();
        });
    }

    /** Reads one stored incident, without adding it to {@link #incidents()}. */
    Future<Optional<Incident>> read(Problem.Key key) {
        return records.read(kind, nameOf(key)).map(stored -> stored.flatMap(entry -> Incident.fromJson(entry.value())));
    }

    private static String nameOf(Problem.Key key) {
        return key.kind() + ":" + key.subject();
    }

    /** Writes the incidents that changed, and deletes those that were dropped, one at a time. */
    Future<Void> save(Instant now) {
        Future<Void> writes = Future.succeededFuture();
        Set<String> dropped = new HashSet<>(saved.keySet());
        for (Incident incident : incidents.all()) {
            String name = nameOf(incident.problem().key());
            dropped.remove(name);
            Revision revision = new Revision(incident.progress(), now.truncatedTo(ChronoUnit.DAYS));
            Duration ttl = incident.progress().phase() == Incident.Phase.CLOSED ? AlertDelays.FLAP_MEMORY : TTL;
            if (!incident.isTentative(now) && !revision.equals(saved.get(name))) {
                writes = writes.compose(previous -> records.put(kind, name, incident.toJson(), ttl))
                        .onSuccess(written -> saved.put(name, revision));
            }
        }
        for (String name : dropped) {
            writes = writes.compose(previous -> records.delete(kind, name))
                    .onSuccess(deleted -> saved.remove(name))
                    .mapEmpty();
        }
        return writes;
    }
}
