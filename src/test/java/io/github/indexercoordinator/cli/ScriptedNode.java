package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.TestLinks.closedWith;

import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.testing.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A fake node that receives triggers through Redis and responds to each with the events that the test supplied. */
final class ScriptedNode {
    private static final int LARGEST = 65_536;

    private final String name;
    private final List<JsonObject> answers;
    private final RedisLink link;
    private final BlockingQueue<JsonObject> received = new LinkedBlockingQueue<>();

    /** Returns once the subscription is confirmed. */
    ScriptedNode(Vertx vertx, String uri, String name, JsonObject... answers) throws Exception {
        this.name = name;
        this.answers = List.of(answers);
        RedisAddress options = RedisAddress.of(uri, Duration.ofSeconds(5), name);
        link = closedWith(vertx, new RedisLink(vertx, options, new Random(1), LinkListener.NONE), RedisLink::close);
        RedisSubscription triggers = closedWith(
                vertx,
                new RedisSubscription(
                        vertx,
                        options,
                        new Random(1),
                        List.of(new Channel("indexer:trigger", false, LARGEST, new TriggerListener()))),
                RedisSubscription::close);
        Eventually.eventually("the node listens", triggers::isConfirmed);
    }

    /** Waits for the next received trigger. */
    JsonObject received() throws InterruptedException {
        JsonObject trigger = received.poll(20, TimeUnit.SECONDS);
        if (trigger == null) {
            throw new AssertionError("no trigger was heard");
        }
        return trigger;
    }

    /** Creates an event. The node, job and trigger id are added when it is published. */
    static JsonObject event(String event) {
        return new JsonObject().put("event", event);
    }

    private void answer(JsonObject trigger) {
        received.add(trigger);
        for (Object indexer : trigger.getJsonArray("indexer")) {
            answers.forEach(answer -> publish(
                    answer.copy().put("indexer", indexer).put("node", name).put("triggerId", trigger.getString("id"))));
        }
    }

    private void publish(JsonObject event) {
        String channel = "indexer:events:" + event.getString("event") + ":" + event.getString("indexer");
        link.send(Request.cmd(Command.PUBLISH).arg(channel).arg(event.encode()))
                .onFailure(cause -> received.add(new JsonObject().put("failed", cause.getMessage())));
    }

    private final class TriggerListener implements RedisSubscription.Listener {
        @Override
        public void confirmed() {}

        @Override
        public void lost(LinkFailure cause) {}

        @Override
        public void message(String channel, Buffer payload) {
            answer(new JsonObject(payload));
        }

        @Override
        public void oversized(String channel, int bytes) {}
    }
}
