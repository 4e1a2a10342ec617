package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The status that a node publishes in its heartbeat. Times come from a store's clock.
 *
 * @param instance differs for each start, so that two processes with the same name can be distinguished
 * @param configuredAt when the node's shared settings last changed, or when it started
 * @param recoveredAt when it could take locks again after its last outage
 * @param kinds the kinds of problems that it checks itself
 * @param unknownKinds the kinds that it cannot evaluate now, or whose problems did not fit into the heartbeat
 * @param missed by job, when it last dropped a trigger during a store outage. Only nodes of 1.2 publish this;
 *     later ones use the ledger.
 * @param startFaults by job, why the command cannot start on this node; an empty string means that the fault was fixed
 * @param removedJobs the jobs that a reload has removed from this node, and that may still be running on any node
 * @param handlers the jobs whose Java handler it can call
 */
public record NodeReport(
        String instance,
        Instant startedAt,
        Instant configuredAt,
        Optional<Instant> recoveredAt,
        List<Problem> problems,
        Set<String> kinds,
        Set<String> unknownKinds,
        Map<String, Instant> missed,
        Map<String, String> startFaults,
        List<RemovedJob> removedJobs,
        Set<String> handlers,
        NodeState state) {

    // Together, these limits keep a heartbeat within the size limit of a shared record.
    private static final int MAX_PROBLEM_BYTES = 7_000;
    private static final int MAX_LIST_BYTES = 2_000;

    /** The space that the handlers use is deducted from the space for problems. */
    private static final int MAX_HANDLER_BYTES = 4_000;

    /** Whether the node reports every lock store as up. A single failed probe makes this false. */
    public boolean reachesAllStores() {
        return !unknownKinds.contains(ProblemKind.STORE_DOWN.label())
                && problems.stream().noneMatch(problem -> problem.is(ProblemKind.STORE_DOWN));
    }

    /**
     * The node's {@code store-down} problem for this lock store, if any. It is quiet (only displayed) until a later
     * probe confirms the outage.
     */
    public Optional<Problem> outageOf(String store) {
        Problem.Key key = new Problem.Key(ProblemKind.STORE_DOWN, store);
        return problems.stream().filter(problem -> problem.key().equals(key)).findFirst();
    }

    public JsonObject toJson() {
        JsonArray handled = handlersJson();
        JsonArray fitting = fitting(
                problems.stream().map(Problem::toJson),
                MAX_PROBLEM_BYTES - handled.toBuffer().length());
        Set<String> unknown = new TreeSet<>(unknownKinds);
        problems.stream().skip(fitting.size()).forEach(omitted -> unknown.add(omitted.kind()));
        return new JsonObject()
                .put("instance", instance)
                .put("state", state.label())
                .put("startedAt", startedAt.toString())
                .put("configuredAt", configuredAt.toString())
                .put("recoveredAt", recoveredAt.map(Instant::toString).orElse(null))
                .put("problems", fitting)
                .put("kinds", new JsonArray(List.copyOf(kinds)))
                .put("unknownKinds", new JsonArray(List.copyOf(unknown)))
                .put("handlers", handled)
                .put("startFaults", startFaultsJson())
                .put("removedJobs", fitting(removedJobs.stream().map(RemovedJob::toJson), MAX_LIST_BYTES));
    }

    /**
     * The handlers, or a wildcard if they do not fit. A truncated list would make other nodes skip the triggers of the
     * omitted jobs.
     */
    private JsonArray handlersJson() {
        JsonArray all = new JsonArray(handlers.stream().sorted().toList());
        return all.toBuffer().length() <= MAX_HANDLER_BYTES ? all : new JsonArray(List.copyOf(NodeProfile.ANY_HANDLER));
    }

    private JsonArray startFaultsJson() {
        return fitting(
                startFaults.entrySet().stream()
                        .map(entry -> JsonObject.of("job", entry.getKey(), "fault", entry.getValue())),
                MAX_LIST_BYTES);
    }

    private static JsonArray fitting(Stream<JsonObject> items, int maxBytes) {
        JsonArray kept = new JsonArray();
        int bytes = 0;
        for (JsonObject item : items.toList()) {
            bytes += item.toBuffer().length() + 1;
            if (bytes > maxBytes) {
                break;
            }
            kept.add(item);
        }
        return kept;
    }

    /** Whether {@link #fromJson} can read the times and all problems. */
    static boolean isValid(JsonFields fields) {
        return fields.instant("startedAt").isPresent()
                && fields.instant("configuredAt").isPresent()
                && (fields.json().getValue("recoveredAt") == null
                        || fields.instant("recoveredAt").isPresent())
                && fields.json().getValue("problems") instanceof JsonArray problems
                && problems.stream()
                        .allMatch(item -> item instanceof JsonObject json
                                && Problem.fromJson(json).isPresent());
    }

    public static NodeReport fromJson(JsonFields fields) {
        Map<String, Instant> missed = new TreeMap<>();
        fields.list("missed", JsonObject.class).stream()
                .map(JsonFields::new)
                .forEach(entry -> entry.instant("at").ifPresent(at -> missed.put(entry.text("job"), at)));
        Map<String, String> startFaults = new TreeMap<>();
        fields.list("startFaults", JsonObject.class).stream()
                .map(JsonFields::new)
                .forEach(entry -> startFaults.put(entry.text("job"), entry.text("fault")));
        return new NodeReport(
                fields.text("instance"),
                fields.instant("startedAt").orElse(Instant.EPOCH),
                fields.instant("configuredAt").orElse(Instant.EPOCH),
                fields.instant("recoveredAt"),
                fields.list("problems", JsonObject.class).stream()
                        .flatMap(problem -> Problem.fromJson(problem).stream())
                        .toList(),
                Set.copyOf(fields.list("kinds", String.class)),
                Set.copyOf(fields.list("unknownKinds", String.class)),
                missed,
                startFaults,
                fields.objects("removedJobs").stream().map(RemovedJob::fromJson).toList(),
                Set.copyOf(fields.list("handlers", String.class)),
                NodeState.ofLabel(fields.text("state")));
    }
}
