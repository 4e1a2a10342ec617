package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.NodeClient;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Pauses, resumes or cancels jobs through a node's HTTP API. Commands use this if there is no shared lock store,
 * because the locks are then only in that node's memory.
 */
record NodeActions(Subcommand command, Configuration configuration) {
    void pause(List<String> jobs, Pause.Order order, boolean keepLonger) throws Exception {
        JsonObject body =
                JsonObject.of("forMs", order.length().toMillis(), "reason", order.reason(), "keepLonger", keepLonger);
        send(HttpMethod.PUT, jobs, job -> "/api/pauses/" + job + operator(), body.toBuffer(), this::print);
    }

    /**
     * Resumes the jobs.
     *
     * @param results receives the node's response for each job
     */
    void resume(List<String> jobs, Optional<String> reason, Consumer<JsonFields> results) throws Exception {
        String query = reason.map(text -> "?reason=" + NodeClient.encode(text)).orElse("");
        send(HttpMethod.DELETE, jobs, job -> "/api/pauses/" + job + query, Buffer.buffer(), results);
    }

    /**
     * Cancels a job. The node checks whether the job exists, because it may still run a job that was removed from the
     * file.
     */
    void cancel(String job) throws Exception {
        List<String> jobs = LockKeys.isJobName(job) ? List.of(job) : NamedIndexers.check(List.of(job), configuration);
        send(HttpMethod.POST, jobs, name -> "/api/cancellations/" + name + operator(), Buffer.buffer(), this::print);
    }

    private String operator() {
        return "?by=" + NodeClient.encode(Operator.of(configuration));
    }

    private void print(JsonFields result) {
        command.say(result.text("message"));
    }

    private void send(
            HttpMethod method, List<String> jobs, UnaryOperator<String> path, Buffer body, Consumer<JsonFields> results)
            throws Exception {
        NodeTarget target = command.target(null, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            NodeClient node = loop.await(
                    () -> Future.succeededFuture(new NodeClient(loop.vertx(), target, configuration.fleet())));
            for (String job : jobs) {
                results.accept(new JsonFields(loop.await(() -> node.ask(method, path.apply(job), body))));
            }
        }
    }
}
