package io.github.indexercoordinator.http;

import io.github.indexercoordinator.config.Schedule;
import io.github.indexercoordinator.fleet.LockJson;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.members.Member;
import io.github.indexercoordinator.fleet.members.Membership;
import io.github.indexercoordinator.fleet.snapshot.Blockers;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.fleet.snapshot.SignOfLife;
import io.github.indexercoordinator.fleet.snapshot.StoreStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Writes the document that {@code GET /api/status} and {@code status --json} have in common. */
public final class StatusJson {
    private final FleetSnapshot fleet;

    /** Many jobs share a schedule, and evaluating one is slow. */
    private final Map<Schedule, Instant> nextSlots = new HashMap<>();

    public StatusJson(FleetSnapshot fleet) {
        this.fleet = fleet;
    }

    /**
     * The whole document, including job output.
     *
     * @param extras further fields for a job
     */
    public JsonObject write(List<JobStatus> jobs, List<Problem> problems, Function<String, JsonObject> extras) {
        return new JsonObject()
                .put("at", fleet.at().toString())
                .put("configuration", fleet.configuration().hash())
                .put("problems", array(problems, Problem::toJson))
                .put("missing", new JsonArray(fleet.missing()))
                .put("stores", array(fleet.stores(), StatusJson::store))
                .put("indexers", array(jobs, job -> job(job).mergeIn(extras.apply(job.name()))))
                .put(
                        "nodes",
                        fleet.nodes()
                                .map(nodes -> array(nodes.live(), this::node))
                                .orElse(null))
                .put("gone", fleet.nodes().map(StatusJson::gone).orElse(null));
    }

    private static <T> JsonArray array(List<T> items, Function<T, JsonObject> writer) {
        return new JsonArray(items.stream().map(writer).toList());
    }

    private static JsonObject store(StoreStatus store) {
        return new JsonObject()
                .put("store", store.name())
                .put("required", store.required())
                .put("up", store.isUp())
                .put("error", store.error().orElse(null));
    }

    private JsonObject job(JobStatus job) {
        Optional<SignOfLife> sign = job.signOfLife();
        Optional<Instant> next = job.settings()
                .schedule()
                .map(schedule -> nextSlots.computeIfAbsent(schedule, key -> schedule.next(fleet.at())));
        return new JsonObject()
                .put("indexer", job.name())
                .put("state", job.lock().state().label())
                .put("stopping", job.lock().revokedBy().isPresent())
                .mergeIn(LockJson.write(job.lock()))
                .put(
                        "lastRunKind",
                        job.lock().ledger().fence() == 0
                                ? null
                                : job.lastRun().kind().label())
                .put("blockedBy", blocker(job).orElse(null))
                .put("stores", LockJson.byStore(job.lock()))
                .put(
                        "renewedMsAgo",
                        sign.map(seen -> seen.renewedAgo().toMillis()).orElse(null))
                .put("alive", sign.map(SignOfLife::alive).orElse(null))
                .put("usualMs", job.lengths().usual().map(Duration::toMillis).orElse(null))
                .put(
                        "ageMs",
                        job.isCurrent()
                                ? Math.max(
                                        0,
                                        Duration.between(job.readAt(), fleet.at())
                                                .toMillis())
                                : null)
                .put("reindexes", new JsonArray(fleet.configuration().reindexes(job.name())))
                .put("nextScheduledAt", next.map(Instant::toString).orElse(null));
    }

    private Optional<String> blocker(JobStatus job) {
        boolean mayBeBlocked =
                job.lock().holder().isPresent() || job.lock().ledger().owed();
        return mayBeBlocked ? new Blockers(fleet).of(job) : Optional.empty();
    }

    private JsonObject node(Member node) {
        return new JsonObject()
                .put("node", node.name())
                .put("version", node.version())
                .put("configuration", node.configuration())
                .put("same", node.configuration().equals(fleet.configuration().hash()))
                .put("otherShop", node.usesOtherDatabase(fleet.database()))
                .put("seenAt", node.seenAt().toString());
    }

    private static JsonObject gone(Membership nodes) {
        JsonObject gone = new JsonObject();
        nodes.gone().forEach(node -> gone.put(node.name(), node.seenAt().toString()));
        return gone;
    }
}
