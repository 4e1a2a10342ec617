package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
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
 * @param get requests a path from the node.
 */
public record RemoteStatus(Function<String, Future<JsonObject>> get) {
    /** The reason given for asking a node when no lock store is configured. */
    public static final String NO_STORES = "the locks are in the node's own memory";

    /**
     * Fetches the node's report. Fails if the node does not respond.
     *
     * @param own the command's own report, for which no store responded; empty if no store is configured
     */
    public Future<StatusReport> report(Optional<StatusReport> own) {
        return get.apply("/api/status")
                .compose(json -> json.getValue("indexers") instanceof JsonArray
                        ? Future.succeededFuture(complete(json, own))
                        : Future.failedFuture("the node's response is not a status report"));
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
