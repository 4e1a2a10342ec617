package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Asks a node for its report over HTTP, for a command that has no lock store to read.
 *
 * @param get requests a path from the node. It fails with {@link MissingOutput} if the status is 404.
 */
public record RemoteStatus(Configuration configuration, Function<String, Future<JsonObject>> get) {
    /** The reason given for asking a node when no lock store is configured. */
    public static final String NO_STORES = "the locks are in the node's own memory";

    /**
     * Fetches the node's report. Fails if the node does not respond.
     *
     * @param own the command's own report, for which no store responded; empty if no store is configured
     */
    public Future<StatusReport> report(Optional<StatusReport> own) {
        return get.apply("/api/indexers")
                .map(JsonFields::new)
                .compose(local -> get.apply("/api/status")
                        // A version 0.1 node lacks this route.
                        .recover(cause -> own.map(report -> Future.succeededFuture(addRuns(report.toJson(), local)))
                                .orElseGet(() ->
                                        cause instanceof MissingOutput ? fromLocks() : Future.failedFuture(cause)))
                        .map(json -> json.containsKey("source") ? json : addRuns(json, local)))
                .compose(json -> json.getValue("indexers") instanceof JsonArray
                        ? Future.succeededFuture(complete(json, own))
                        : Future.failedFuture("the node's response is not a status report"));
    }

    private Future<JsonObject> fromLocks() {
        return get.apply("/api/locks").map(locks -> new LegacyStatus(configuration, new JsonFields(locks)).toJson());
    }

    /**
     * Adds the node's running jobs to its report. Before version 0.3, a report does not show them during a store
     * outage.
     */
    private static JsonObject addRuns(JsonObject json, JsonFields local) {
        StatusReport report = new StatusReport(json);
        Map<String, JsonFields> workers = new HashMap<>();
        local.objects("indexers").forEach(job -> workers.put(job.text("indexer"), job));
        for (JobReport job : report.jobs()) {
            if (!job.isCurrent()) {
                // A node before version 0.3 reports any earlier pause as lasting for decades, so the pause is dropped.
                job.fields().json().putNull("paused");
                Optional.ofNullable(workers.get(job.name()))
                        .filter(worker -> !worker.text("runId").isEmpty())
                        .ifPresent(worker -> markRunning(job, worker, local.text("node"), report.at()));
            }
            job.fields().json().putNull("skipped24h");
        }
        return json.put("node", local.text("node")).put("programs", new JsonArray());
    }

    private static void markRunning(JobReport job, JsonFields worker, String node, Instant now) {
        JsonObject json = job.fields()
                .json()
                .put("state", LockStatus.State.RUNNING.label())
                .put("held", true)
                .put("holder", node)
                .put("remainingMs", worker.number("remainingMs"));
        // The node may not have read the ledger since this run started.

        job.lastRun()
                .filter(run -> run.text("runId").equals(worker.text("runId")))
                .flatMap(run -> run.instant("startedAt"))
                .ifPresent(start -> json.put(
                        "intoRunMs", Math.max(0, Duration.between(start, now).toMillis())));
    }

    private static StatusReport complete(JsonObject json, Optional<StatusReport> own) {
        StatusReport answer = new StatusReport(json);
        answer.jobs().forEach(job -> job.fields().json().getMap().keySet().removeAll(Set.of("command", "commandLine")));
        String why = own.flatMap(StatusReport::partial).orElse(NO_STORES);
        own.ifPresent(report ->
                json.put("stores", report.toJson().getValue("stores")).put("problems", problems(answer, report)));
        return new StatusReport(json.put("source", StatusReport.FROM_NODE)
                .put("partial", StatusJson.showingOnly(why, answer.fields().text("node"))));
    }

    /** The node's problems, plus the stores that only this command cannot reach. */
    private static JsonArray problems(StatusReport node, StatusReport own) {
        Map<Problem.Key, Problem> all = new LinkedHashMap<>();
        List<String> stores = own.fields().objects("stores").stream()
                .map(store -> store.text("store"))
                .toList();
        Stream.concat(
                        own.problems().stream().filter(problem -> stores.contains(problem.subject())),
                        node.problems().stream())
                .forEach(problem -> all.put(problem.key(), problem));
        return new JsonArray(all.values().stream()
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .map(Problem::toJson)
                .toList());
    }
}
