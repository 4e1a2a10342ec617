package io.github.indexercoordinator.event.redis;

import io.github.indexercoordinator.event.OutputPart;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a run prints, or has printed, from the node that runs it. The question goes to all nodes, where their events go; the one that
 * knows the run writes the answer to a key that lives for ten seconds. So nothing is sent unless somebody asks.
 */
public final class LiveOutputs {
    static final String QUESTION = "output";
    private static final int LOOKS = 20;
    private static final int BETWEEN_LOOKS_MS = 50;

    private final Function<Request, Future<@Nullable Response>> redis;
    private final EventNames names;
    private final AtomicBoolean answering = new AtomicBoolean();

    /** @param redis sends a command; should not be the locks' connection, for the answers are large */
    public LiveOutputs(Function<Request, Future<@Nullable Response>> redis, EventNames names) {
        this.redis = redis;
        this.names = names;
    }

    /** What a run has printed after so many lines; of one that has failed also when its node does not know it any more. */
    public Future<Optional<OutputPart>> read(Vertx vertx, String indexer, String runId, long after) {
        return ask(vertx, runId, after)
                .compose(live -> live.isPresent() || after > 0
                        ? Future.succeededFuture(live)
                        : new RedisOutputs(redis, names)
                                .read(indexer, Optional.of(runId))
                                .map(kept -> kept.map(output -> OutputPart.whole(output.text()))));
    }

    private Future<Optional<OutputPart>> ask(Vertx vertx, String runId, long after) {
        String answer = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        JsonObject question = JsonObject.of(QUESTION, runId, "after", after, "answer", answer);
        return redis.apply(Request.cmd(Command.PUBLISH)
                        .arg(names.channelPrefix() + ":" + QUESTION)
                        .arg(question.encode()))
                .compose(asked -> look(vertx, answer, LOOKS));
    }

    private Future<Optional<OutputPart>> look(Vertx vertx, String answer, int looks) {
        return redis.apply(Request.cmd(Command.GET).arg(names.answer(answer))).compose(found -> {
            if (found != null) {
                return Future.succeededFuture(read(found.toString()));
            }
            return looks == 0
                    ? Future.succeededFuture(Optional.empty())
                    : vertx.timer(BETWEEN_LOOKS_MS, TimeUnit.MILLISECONDS)
                            .compose(waited -> look(vertx, answer, looks - 1));
        });
    }

    private static Optional<OutputPart> read(String answer) {
        try {
            return Optional.of(OutputPart.read(new JsonObject(answer)));
        } catch (DecodeException | ClassCastException noAnswer) {
            return Optional.empty();
        }
    }

    /**
     * Answers if it is a question, and about a run that is known here. One answer at a time: who gets none asks again.
     *
     * @param message what was heard among the events
     * @param outputs finds what a run of this node has printed after so many lines
     */
    public void heard(JsonObject message, Known outputs) {
        if (message.getValue(QUESTION) instanceof String runId
                && message.getValue("after") instanceof Number after
                && message.getValue("answer") instanceof String answer
                && answer.matches("[0-9a-f]{16}")) {
            outputs.after(runId, after.longValue())
                    .filter(part -> answering.compareAndSet(false, true))
                    .ifPresent(part -> redis.apply(Request.cmd(Command.SET)
                                    .arg(names.answer(answer))
                                    .arg(part.json().encode())
                                    .arg("EX")
                                    .arg(10))
                            .onComplete(written -> answering.set(false)));
        }
    }

    /** The outputs of one node. */
    @FunctionalInterface
    public interface Known {
        /** What a run has printed after so many lines; empty when it is not known here. */
        Optional<OutputPart> after(String runId, long lines);
    }
}
