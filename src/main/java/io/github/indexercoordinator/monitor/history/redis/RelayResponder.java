package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Responds to the requests of an {@link OutputRelay} about this node's runs. Thread-safe. */
public final class RelayResponder {
    private static final Pattern REQUEST_ID = Pattern.compile("[0-9a-f]{16}");
    private static final int MAX_CONCURRENT = 4;
    private static final int REMEMBERED_REQUESTS = 256;
    private static final Duration RESPONSE_TTL = Duration.ofSeconds(10);

    private final String node;
    private final History own;
    private final List<RedisLink> servers;
    private final EventNames names;
    /**
     * The ids of recently accepted requests, used to ignore duplicates. A client repeats its request, and sends it
     * through every Redis server.
     */
    private final Set<String> accepted = new LinkedHashSet<>();

    private int active;

    /** @param own the node's memory and disk */
    public RelayResponder(String node, History own, List<RedisLink> servers, EventNames names) {
        this.node = node;
        this.own = own;
        this.servers = List.copyOf(servers);
        this.names = names;
    }

    /** Handles a message from the event channels. Any Redis client can send one, so it may be malformed. */
    public void received(JsonObject message) {
        if (!(message.getValue("answer") instanceof String id)
                || !REQUEST_ID.matcher(id).matches()) {
            return;
        }
        boolean addressed = node.equals(message.getValue("onNode"));
        if ((addressed || !message.containsKey("onNode")) && accept(id)) {
            respond(message)
                    .recover(cause -> addressed || knowsWhy(cause)
                            ? Future.succeededFuture(JsonObject.of(OutputRelay.MISSING, cause.getMessage()))
                            : Future.failedFuture(cause))
                    .compose(response -> write(id, response.toBuffer()))
                    .onComplete(done -> finished());
        }
    }

    /** Whether to explain why output is missing, although the request is not addressed to this node. */
    private static boolean knowsWhy(Throwable cause) {
        return cause instanceof MissingOutput missing && missing.kind() == MissingOutput.Kind.GONE;
    }

    private synchronized boolean accept(String id) {
        if (active >= MAX_CONCURRENT || !accepted.add(id)) {
            return false;
        }
        if (accepted.size() > REMEMBERED_REQUESTS) {
            accepted.remove(accepted.iterator().next());
        }
        active++;
        return true;
    }

    private synchronized void finished() {
        active--;
    }

    private Future<JsonObject> respond(JsonObject request) {
        if (request.getValue(OutputRelay.TAIL) instanceof String id) {
            return own.tail(run(request, id), number(request, "after")).map(OutputPart::json);
        }
        if (request.getValue(OutputRelay.CHUNK) instanceof String id) {
            return own.chunk(run(request, id), number(request, "offset"))
                    .map(chunk -> chunk.json().put("node", node));
        }
        if (request.getValue(OutputRelay.EVENTS) instanceof String id) {
            return own.read(History.Query.ofRun(run(request, id).job(), id)).compose(RelayResponder::events);
        }
        return Future.failedFuture("the request is from a later release");
    }

    private static Future<JsonObject> events(History.Page page) {
        JsonArray events =
                new JsonArray(page.events().stream().map(EventEntry::json).toList());
        return events.isEmpty()
                ? Future.failedFuture(MissingOutput.notHere())
                : Future.succeededFuture(JsonObject.of("events", events));
    }

    private RunReference run(JsonObject request, String id) {
        String job = request.getValue("job") instanceof String name ? name : "";
        Optional<Instant> start =
                Optional.of(number(request, "startedAt")).filter(ms -> ms > 0).map(Instant::ofEpochMilli);
        Optional<String> owner = Optional.of(node).filter(own -> request.containsKey("onNode"));
        return new RunReference(job, id, owner, start, RunKind.JOB);
    }

    private static long number(JsonObject request, String field) {
        return request.getValue(field) instanceof Number number ? Math.max(0, number.longValue()) : 0;
    }

    private Future<?> write(String id, Buffer response) {
        return Future.any(servers.stream()
                .map(server -> server.send(Request.cmd(Command.SET)
                        .arg(names.response(id))
                        .arg(response)
                        .arg("EX")
                        .arg(RESPONSE_TTL.toSeconds())))
                .toList());
    }
}
