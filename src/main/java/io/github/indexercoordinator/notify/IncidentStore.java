package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.records.SharedRecord;
import io.github.indexercoordinator.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Elects one sender for a target and keeps that target's incidents in the lock stores, so that a different node can
 * continue after the sender dies. Two senders at once only cause a duplicate message, so the election needs no fencing.
 * Call one method at a time.
 */
final class IncidentStore {
    static final Duration SENDER_TTL = Duration.ofSeconds(30);

    private static final String SENDER_KIND = "notify-sender";
    private static final Duration RENEWAL_AGE = SENDER_TTL.dividedBy(3);
    private static final Duration INCIDENT_TTL = Duration.ofDays(30);

    private final SharedRecords records;
    private final String targetId;
    private final String incidentKind;
    private final String instance = UUID.randomUUID().toString();
    private final Incidents incidents = new Incidents();
    private final Map<String, Revision> saved = new HashMap<>();
    private boolean loaded;

    /** Excludes the problem's text, which changes often. Includes the day, so that a long incident never expires. */
    private record Revision(Incident.Phase phase, Instant phaseAt, Instant day) {}

    IncidentStore(SharedRecords records, String targetId) {
        this.records = records;
        this.targetId = targetId;
        this.incidentKind = "notify-" + targetId;
        records.validate(SENDER_KIND, sender -> sender.getValue("instance") instanceof String);
        records.validate(incidentKind, incident -> Incident.fromJson(incident).isPresent());
    }

    /** The fleet's incidents while this node is the sender. */
    Incidents incidents() {
        return incidents;
    }

    /** Becomes or remains the sender if no other node is, and returns whether this node is the sender. */
    Future<Boolean> elect() {
        return records.read(SENDER_KIND, targetId).compose(this::claim).compose(elected -> {
            if (!elected) {
                incidents.clear();
                return Future.succeededFuture(false);
            }
            return loaded ? Future.succeededFuture(true) : load().map(true);
        });
    }

    private Future<Boolean> claim(Optional<SharedRecord> sender) {
        boolean ours = sender.filter(this::isOurs).isPresent();
        loaded &= ours;
        if (sender.isPresent() && (!ours || sender.get().age().compareTo(RENEWAL_AGE) < 0)) {
            return Future.succeededFuture(ours);
        }
        long version = sender.map(SharedRecord::version).orElse(SharedRecords.ABSENT);
        return records.replace(SENDER_KIND, targetId, version, JsonObject.of("instance", instance), SENDER_TTL);
    }

    private boolean isOurs(SharedRecord sender) {
        return instance.equals(sender.value().getValue("instance"));
    }

    /** Incidents that are only in memory are kept, because the store may have lost its data. */
    private Future<Void> load() {
        return records.list(incidentKind).compose(stored -> {
            incidents.restore(stored.stream()
                    .flatMap(entry -> Incident.fromJson(entry.value()).stream())
                    .toList());
            saved.clear();
            loaded = true;
            return Future.succeededFuture();
        });
    }

    /** Writes the incidents that changed, one at a time. */
    Future<Void> save(Instant now) {
        Future<Void> writes = Future.succeededFuture();
        for (Incident incident : incidents.all()) {
            String name = incident.problem().kind() + ":" + incident.problem().subject();
            Revision revision = new Revision(incident.phase(), incident.phaseAt(), now.truncatedTo(ChronoUnit.DAYS));
            Duration ttl = incident.phase() == Incident.Phase.CLOSED ? Incident.FLAP_MEMORY : INCIDENT_TTL;
            if (!incident.isTentative(now) && !revision.equals(saved.get(name))) {
                writes = writes.compose(previous -> records.put(incidentKind, name, incident.toJson(), ttl))
                        .compose(written -> {
                            saved.put(name, revision);
                            return Future.succeededFuture();
                        });
            }
        }
        return writes;
    }

    /** Lets a different node become the sender at once. */
    Future<Boolean> resign() {
        return records.read(SENDER_KIND, targetId)
                .compose(sender -> sender.filter(this::isOurs).isPresent()
                        ? records.delete(SENDER_KIND, targetId)
                        : Future.succeededFuture(false));
    }
}
