package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The last output of failed runs, kept in Redis so that it can be read on every server. Each job has a stream with the
 * {@code released} event and the output of its last 100 failed runs. The stream expires a week after the last of them.
 *
 * @param redis sends a command; should not use the locks' connection, because the responses are large
 */
public record RedisOutputs(Function<Request, Future<@Nullable Response>> redis, EventNames names) {
    private static final int MAX_RUNS = 100;
    private static final int MAX_CHARACTERS = 16 << 10;
    private static final Duration KEEP = Duration.ofDays(7);

    /**
     * A failed run.
     *
     * @param released the event that reported its end
     * @param text its last lines of output, each with its newline
     */
    public record Output(JsonObject released, String text) {}

    /** Reads the output of the given run, or of the last failed run if no id is given. Empty if none is stored. */
    public Future<Optional<Output>> read(String indexer, Optional<String> runId) {
        Request newestFirst = Request.cmd(Command.XREVRANGE)
                .arg(names.outputs(indexer))
                .arg("+")
                .arg("-")
                .arg("COUNT")
                .arg(runId.isPresent() ? MAX_RUNS : 1);
        return redis.apply(newestFirst).map(entries -> {
            for (Response entry : entries == null ? List.<Response>of() : entries) {
                Response fields = entry.get(1);
                Output output = new Output(
                        new JsonObject(fields.get(1).toString()), fields.get(3).toString());
                if (runId.isEmpty() || runId.get().equals(output.released.getValue("runId"))) {
                    return Optional.of(output);
                }
            }
            return Optional.empty();
        });
    }

    /**
     * Returns a publisher that stores the output of this node's failed runs. A write that fails is retried when the
     * next event arrives.
     *
     * @param outputs returns a run's output by its id
     */
    public EventPublisher keeper(Function<String, Optional<String>> outputs, EventJson json) {
        return new Keeper(outputs, json);
    }

    private final class Keeper implements EventPublisher {
        private final Function<String, Optional<String>> outputs;
        private final EventJson json;
        private final Deque<Released> waiting = new ArrayDeque<>();
        private boolean busy;

        Keeper(Function<String, Optional<String>> outputs, EventJson json) {
            this.outputs = outputs;
            this.json = json;
        }

        @Override
        public synchronized void publish(CoordinatorEvent event, boolean publishedByStore) {
            if (event instanceof Released released && !released.outcome().succeeded()) {
                waiting.addLast(released);
                if (waiting.size() > Limits.OUTPUTS) {
                    waiting.removeFirst();
                }
            }
            next();
        }

        private synchronized void next() {
            if (busy || waiting.isEmpty()) {
                return;
            }
            Released released = waiting.removeFirst();
            busy = true;
            outputs.apply(released.run().runId())
                    .filter(text -> !text.isEmpty())
                    .<Future<?>>map(text -> write(released, text, json))
                    .orElseGet(Future::succeededFuture)
                    .onComplete(written -> done(released, written.succeeded()));
        }

        private synchronized void done(Released released, boolean written) {
            busy = false;
            if (written) {
                next();
            } else {
                waiting.addLast(released);
            }
        }
    }

    /** Stores the last lines of a failed run's output. The caller must already have masked its secrets. */
    public Future<?> write(Released released, String text, EventJson json) {
        String stream = names.outputs(released.indexerId());
        Request add = Request.cmd(Command.XADD)
                .arg(stream)
                .arg("MAXLEN")
                .arg(MAX_RUNS)
                .arg("*")
                .arg("event")
                .arg(json.write(released).encode())
                .arg("output")
                .arg(last(text));
        return redis.apply(add)
                .compose(added ->
                        redis.apply(Request.cmd(Command.EXPIRE).arg(stream).arg(KEEP.toSeconds())));
    }

    private static String last(String text) {
        return text.length() <= MAX_CHARACTERS
                ? text
                : "[earlier output omitted]\n" + text.substring(text.indexOf('\n', text.length() - MAX_CHARACTERS) + 1);
    }
}
