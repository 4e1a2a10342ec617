package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Reads a run's output or events from the node that has them. The request is published on an event channel, and the
 * node writes one bounded response to a key that is deleted once it has been read. See {@link RelayResponder}.
 *
 * @param servers the read connection of each Redis server
 * @param chunkTimeout the timeout for a chunk. Other requests, which need less work, get half of it.
 */
public record OutputRelay(Vertx vertx, List<RedisLink> servers, EventNames names, Duration chunkTimeout)
        implements History {
    /**
     * The request field that holds the run's id is {@code TAIL}, {@code CHUNK} or {@code EVENTS}, depending on what is
     * requested.
     */
    static final String TAIL = "output";

    static final String CHUNK = "fullOutput";
    static final String EVENTS = "runEvents";
    /** The response field that gives the reason if the requested node has no result. */
    static final String MISSING = "missing";

    private static final int MAX_POLL_INTERVAL_MS = 50;
    private static final Duration REPEAT_INTERVAL = Duration.ofMillis(500);

    /** Supports only queries for one run. Other queries return an empty page. */
    @Override
    public Future<Page> read(Query query) {
        if (query.indexer().isEmpty() || query.runId().isEmpty()) {
            return Future.succeededFuture(Page.of(query, List.of(), Optional.empty()));
        }
        return events(RunReference.of(query.indexer().get(), query.runId().get()));
    }

    @Override
    public Future<Page> events(RunReference run) {
        Query query = Query.ofRun(run.job(), run.id());
        return request(run, JsonObject.of(EVENTS, run.id()))
                .map(response -> response.getJsonArray("events").stream()
                        .map(JsonObject.class::cast)
                        .map(EventEntry::atItsOwnTime)
                        .filter(query::fits)
                        .toList())
                .recover(cause ->
                        cause instanceof MissingOutput ? Future.succeededFuture(List.of()) : Future.failedFuture(cause))
                .map(events -> Page.of(query, events, Optional.empty()));
    }

    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        return request(run, JsonObject.of(TAIL, run.id(), "after", afterLine)).map(OutputPart::read);
    }

    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        return request(run, JsonObject.of(CHUNK, run.id(), "offset", offset)).map(OutputChunk::read);
    }

    private Future<JsonObject> request(RunReference run, JsonObject request) {
        String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        request.put("answer", id).put("job", run.job());
        run.node().ifPresent(node -> request.put("onNode", node));
        run.startedAt().ifPresent(start -> request.put("startedAt", start.toEpochMilli()));
        MissingOutput unanswered = run.node()
                .map(node ->
                        new MissingOutput(MissingOutput.Kind.UNREACHABLE, node + " did not respond: it may be down"))
                .orElseGet(MissingOutput::notHere);
        Exchange exchange = new Exchange(
                names.tag().addTo(request.encode()),
                names.response(id),
                request.containsKey(CHUNK) ? chunkTimeout : chunkTimeout.dividedBy(2),
                unanswered);
        return exchange.poll(0)
                .compose(response -> response.getValue(MISSING) instanceof String reason
                        ? Future.failedFuture(MissingOutput.gone(reason))
                        : Future.succeededFuture(response));
    }

    /** One request and the polls for its response. */
    private final class Exchange {
        private final String request;
        private final String key;
        private final Duration timeout;
        private final MissingOutput unanswered;
        /**
         * The sum of the pauses between polls. Elapsed time is not used, so that a stall of this process does not use
         * up the timeout.
         */
        private long waitedMs;

        private long repeatAtMs;

        Exchange(String request, String key, Duration timeout, MissingOutput unanswered) {
            this.timeout = timeout;
            this.request = request;
            this.key = key;
            this.unanswered = unanswered;
        }

        Future<JsonObject> poll(int attempt) {
            List<RedisLink> up = servers.stream().filter(RedisLink::isUp).toList();
            List<RedisLink> usable = up.isEmpty() ? servers : up;
            RedisLink server = usable.get(attempt % usable.size());
            return publishIfDue(usable)
                    .compose(published -> server.send(Request.cmd(Command.GET).arg(key)))
                    .transform(reply -> {
                        if (reply.failed() && usable.size() == 1) {
                            return Future.failedFuture(reply.cause());
                        }
                        Response found = reply.result();
                        return found == null ? pollLater(attempt + 1) : take(found, usable);
                    });
        }

        /**
         * Publishes the request to every usable server, because a node subscribes to only one of them. The request is
         * repeated at intervals, because a node ignores it while busy with other requests.
         */
        private Future<?> publishIfDue(List<RedisLink> usable) {
            if (waitedMs < repeatAtMs) {
                return Future.succeededFuture();
            }
            repeatAtMs = waitedMs + REPEAT_INTERVAL.toMillis();
            return Future.any(usable.stream()
                    .map(server -> server.send(
                            Request.cmd(Command.PUBLISH).arg(names.requests()).arg(request)))
                    .toList());
        }

        private Future<JsonObject> pollLater(int attempt) {
            if (waitedMs >= timeout.toMillis()) {
                return Future.failedFuture(unanswered);
            }
            int pause = Math.min(1 + attempt, MAX_POLL_INTERVAL_MS);
            waitedMs += pause;
            return vertx.timer(pause, TimeUnit.MILLISECONDS).compose(due -> poll(attempt));
        }

        private Future<JsonObject> take(Response found, List<RedisLink> usable) {
            return Future.any(usable.stream()
                            .map(server -> server.send(Request.cmd(Command.DEL).arg(key)))
                            .toList())
                    .otherwiseEmpty()
                    .map(deleted -> new JsonObject(found.toBuffer()));
        }
    }
}
