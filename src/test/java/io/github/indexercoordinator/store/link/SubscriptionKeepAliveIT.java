package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests messages that arrive between a subscription's keep-alive request and the reply to that request. */
@Tag("gate")
final class SubscriptionKeepAliveIT {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private final class Subscriber implements AutoCloseable {
        private final SubscriptionRecorder recorder = new SubscriptionRecorder();
        private final FaultProxy network;
        private final RedisSubscription subscription;

        Subscriber(int port, String channel, Function<RedisAddress, RedisServer> topology) throws Exception {
            network = new FaultProxy("127.0.0.1", port);
            RedisAddress address =
                    RedisAddress.of("redis://127.0.0.1:" + network.port(), Duration.ofSeconds(1), "test/keep-alive");
            List<Channel> channels = List.of(new Channel(channel, false, 1024, recorder));
            subscription = closedWith(
                    vertx,
                    new RedisSubscription(vertx, topology.apply(address), new Random(1), channels),
                    RedisSubscription::close);
            eventually("it has subscribed", subscription::isConfirmed);
        }

        /**
         * Receives a message while the proxy holds back a keep-alive. The keep-alive is still held when this method
         * returns.
         */
        void receiveDuringKeepAlive(Callable<?> publish) throws Exception {
            int events = recorder.events().size();
            network.holdRequests();
            awaitKeepAlive();
            publish.call();
            eventually("the message has arrived", () -> recorder.events().size() > events);
        }

        void awaitKeepAlive() throws Exception {
            long requests = network.requests();
            eventually("a keep-alive was sent", () -> network.requests() > requests);
        }

        void assertSurvives(Callable<?> publish) throws Exception {
            awaitKeepAlive(); // The next keep-alive follows a quiet interval.
            receiveDuringKeepAlive(publish);
            network.deliver();
            awaitKeepAlive();

            assertThat(subscription.isConfirmed()).isTrue();
            assertThat(recorder.events()).containsOnlyOnce("confirmed");
        }

        @Override
        public void close() throws IOException {
            network.close();
        }
    }

    @Test
    void messageDuringAKeepAliveKeepsTheSubscription() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                Subscriber subscriber = new Subscriber(redis.port(), "a", address -> address)) {
            subscriber.assertSurvives(() -> redis.command("PUBLISH", "a", "trigger"));
        }
    }

    @Test
    @Tag("slow")
    void messageDuringAKeepAliveKeepsTheSubscriptionToACluster(@TempDir Path folder) throws Exception {
        try (RedisProcess redis = new RedisProcess(
                        "--cluster-enabled",
                        "yes",
                        "--cluster-config-file",
                        folder.resolve("nodes.conf").toString())
                .start()) {
            redis.command("CLUSTER", "ADDSLOTS", redis.command("CLUSTER", "KEYSLOT", "key"));
            try (Subscriber subscriber =
                    new Subscriber(redis.port(), "a", node -> new ClusterSlot(List.of(node), "key"))) {
                subscriber.assertSurvives(() -> redis.command("PUBLISH", "a", "trigger"));
            }
        }
    }

    @Test
    @Tag("slow")
    void noticeDuringAKeepAliveKeepsTheSubscriptionToASentinel() throws Exception {
        try (RedisGroup group = new RedisGroup()) {
            group.start();
            int port = URI.create(group.firstSentinel()).getPort();
            try (RespConnection sentinel = new RespConnection(port);
                    Subscriber subscriber = new Subscriber(port, "+set", address -> address)) {
                subscriber.assertSurvives(() -> sentinel.command("SENTINEL", "SET", RedisGroup.NAME, "quorum", "2"));
            }
        }
    }

    @Test
    void unansweredKeepAliveIsReportedAsATimeout() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                Subscriber subscriber = new Subscriber(redis.port(), "a", address -> address)) {
            subscriber.network.holdRequests();

            eventually(
                    "the loss is reported", () -> !subscriber.recorder.losses().isEmpty());
            assertThat(subscriber.recorder.losses().get(0))
                    .hasMessageContaining("no response from Redis at 127.0.0.1:" + subscriber.network.port());
        }
    }

    @Test
    void replyThatFollowsAMessageStillRevealsADemotion() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                Subscriber subscriber = new Subscriber(redis.port(), "a", address -> address)) {
            subscriber.receiveDuringKeepAlive(() -> redis.command("PUBLISH", "a", "trigger"));
            redis.command("REPLICAOF", "127.0.0.1", String.valueOf(Ports.free()));
            long requests = subscriber.network.requests();
            subscriber.network.refuse(true);
            subscriber.network.deliver();

            eventually("the demotion is reported", () -> subscriber.recorder.count("lost REFUSEDREADONLY") > 0);
            assertThat(subscriber.network.requests()).isEqualTo(requests);
        }
    }
}
