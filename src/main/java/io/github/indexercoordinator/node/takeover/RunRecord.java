package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The data about a run in progress that the node needs after a restart.
 *
 * @param locks the run's locks, with the job's own lock first
 * @param sessions the run's sessions on the MySQL lock store
 * @param obstacle why the locks must not be freed early; empty if no reason is known
 * @param currentUntil the time until which this record is valid, by the boot clock. If the lease was renewed later, the
 *     node has failed to update the record.
 */
record RunRecord(
        String ownerToken,
        List<String> locks,
        Duration ttl,
        RunProcessIds processes,
        Set<Session> sessions,
        String obstacle,
        Duration currentUntil) {
    String job() {
        return locks.get(0);
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("token", ownerToken)
                .put("locks", new JsonArray(locks))
                .put("ttlMs", ttl.toMillis())
                .put("cgroup", processes.cgroup().map(Path::toString).orElse(null))
                .put("processSessions", new JsonArray(List.copyOf(processes.sessions())))
                .put(
                        "sqlSessions",
                        new JsonArray(sessions.stream()
                                .map(session -> JsonObject.of("id", session.id(), "client", session.client()))
                                .toList()))
                .put("obstacle", obstacle)
                .put("optIn", true)
                .put("currentUntilMs", currentUntil.toMillis());
    }

    /** Throws if a required field is missing, because an incomplete record proves nothing. */
    static RunRecord fromJson(JsonObject json) {
        String token = json.getString("token");
        List<String> locks =
                json.getJsonArray("locks").stream().map(String.class::cast).toList();
        if (OwnerToken.node(token).isEmpty() || locks.isEmpty()) {
            throw new IllegalArgumentException("malformed token or locks");
        }
        RunProcessIds processes = new RunProcessIds(
                OwnerToken.runId(token),
                Optional.ofNullable(json.getString("cgroup")).map(Path::of),
                json.getJsonArray("processSessions").stream()
                        .map(id -> ((Number) id).longValue())
                        .collect(Collectors.toSet()));
        Set<Session> sessions = json.getJsonArray("sqlSessions").stream()
                .map(JsonObject.class::cast)
                .map(session -> new Session(session.getLong("id"), session.getString("client")))
                .collect(Collectors.toSet());
        // Version 0.5.0 lacks this field and enabled earlyTakeover by default, so its empty obstacle does not show that
        // the operator opted in.
        String obstacle = json.getBoolean("optIn", false)
                ? requireNonNull(json.getString("obstacle"))
                : "it was started by version 0.5.0";
        return new RunRecord(
                token,
                locks,
                Duration.ofMillis(json.getLong("ttlMs")),
                processes,
                sessions,
                obstacle,
                Duration.ofMillis(json.getLong("currentUntilMs")));
    }
}
