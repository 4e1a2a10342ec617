package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes and reads the nodes' heartbeats, which are shared records in the lock stores. Confined to one context. */
public final class MemberRegistry {
    public static final String KIND = "node";

    private final SharedRecords records;

    /** The last heartbeat read for each node that has not left. It is still available if a store loses its data. */
    private final Map<String, Member> remembered = new HashMap<>();

    /** The newest record read for each node, in case a later read reaches only a store that missed that record. */
    private final Map<String, Reading> newest = new HashMap<>();

    private record Reading(SharedRecord record, Instant writtenAt) {
        SharedRecord at(Instant now) {
            return new SharedRecord(record.name(), record.value(), record.version(), Duration.between(writtenAt, now));
        }
    }

    public MemberRegistry(FleetSources sources) {
        records = sources.records();
        records.validate(KIND, MemberRegistry::isValid);
    }

    /** Writes a node's heartbeat. */
    public Future<?> publish(Member node) {
        JsonObject json = node.report()
                .orElseThrow()
                .toJson()
                .put("version", node.version())
                .put("host", node.host())
                .put("configuration", node.configuration())
                .put("database", node.database())
                .put("at", node.seenAt().toString());
        return records.put(KIND, node.name(), json, Membership.REMEMBERED);
    }

    /**
     * The last record that was written under a node's name.
     *
     * @param heartbeat empty if the record marks a clean stop
     */
    public record LastRecord(Optional<Member> heartbeat, Duration age) {}

    /** Reads the last record under this name. */
    public Future<Optional<LastRecord>> find(String name) {
        return records.read(KIND, name)
                .map(found -> found.map(record -> new LastRecord(
                        hasLeft(record) ? Optional.empty() : Optional.of(member(record)), record.age())));
    }

    /** Replaces a node's heartbeat with a record that says that the node has left. */
    public Future<?> remove(String name, Instant now) {
        JsonObject mark = JsonObject.of("left", true, "at", now.toString());
        return records.put(KIND, name, mark, Membership.REMEMBERED);
    }

    /** Reads the fleet's membership. Fails if no store responds. */
    public Future<Membership> read(Instant now) {
        return records.contents(KIND).map(contents -> {
            List<SharedRecord> heartbeats = newestOf(contents.records(), now);
            List<Membership.Sighting> all = sightings(heartbeats);
            all.addAll(lostHeartbeats(contents, now));
            return Membership.of(all, now)
                    .withStopped(stopped(heartbeats, now))
                    .withUnreadable(contents.unreadable(), now);
        });
    }

    /**
     * Replaces each record that is too old to count as live with the highest version read so far. A recent record is
     * always used, because versions can decrease if a store's clock is set back.
     */
    private List<SharedRecord> newestOf(List<SharedRecord> stored, Instant now) {
        newest.values()
                .removeIf(known -> known.writtenAt().plus(Membership.REMEMBERED).isBefore(now));
        List<SharedRecord> current = new ArrayList<>();
        for (SharedRecord record : stored) {
            Reading best = newest.merge(
                    record.name(),
                    new Reading(record, now.minus(record.age())),
                    (known, read) -> known.record().version() > record.version() ? known : read);
            current.add(record.age().compareTo(Membership.GONE_AFTER) < 0 ? record : best.at(now));
        }
        return current;
    }

    /** The nodes with a heartbeat record. */
    private List<Membership.Sighting> sightings(List<SharedRecord> heartbeats) {
        List<Membership.Sighting> found = new ArrayList<>();
        for (SharedRecord heartbeat : heartbeats) {
            Member node = member(heartbeat);
            if (hasLeft(heartbeat)) {
                remembered.remove(node.name());
            } else {
                remembered.put(node.name(), node);
                found.add(new Membership.Sighting(node, heartbeat.age().compareTo(Membership.GONE_AFTER) < 0));
            }
        }
        return found;
    }

    /**
     * The remembered nodes whose record has disappeared. They stay listed, because a node that stops cleanly leaves a
     * record that says so: a missing record only means that a store lost it.
     */
    private List<Membership.Sighting> lostHeartbeats(SharedRecords.Contents stored, Instant now) {
        Set<String> listed = new HashSet<>(stored.unreadable());
        stored.records().forEach(heartbeat -> listed.add(heartbeat.name()));
        remembered
                .values()
                .removeIf(node -> node.seenAt().plus(Membership.REMEMBERED).isBefore(now));
        return remembered.values().stream()
                .filter(node -> !listed.contains(node.name()))
                .map(node -> new Membership.Sighting(
                        node, node.seenAt().plus(Membership.GONE_AFTER).isAfter(now)))
                .toList();
    }

    private static Map<String, Instant> stopped(List<SharedRecord> heartbeats, Instant now) {
        return heartbeats.stream()
                .filter(MemberRegistry::hasLeft)
                .collect(Collectors.toMap(SharedRecord::name, mark -> now.minus(mark.age())));
    }

    private static boolean isValid(JsonObject heartbeat) {
        JsonFields fields = new JsonFields(heartbeat);
        return fields.instant("at").isPresent() && (fields.flag("left") || NodeReport.isValid(fields));
    }

    private static boolean hasLeft(SharedRecord heartbeat) {
        return new JsonFields(heartbeat.value()).flag("left");
    }

    private static Member member(SharedRecord heartbeat) {
        JsonFields fields = new JsonFields(heartbeat.value());
        return new Member(
                heartbeat.name(),
                fields.text("version"),
                fields.text("host"),
                fields.text("configuration"),
                fields.text("database"),
                fields.instant("at").orElse(Instant.EPOCH),
                Optional.of(NodeReport.fromJson(fields)));
    }
}
