package io.github.indexercoordinator.store.link;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class RedisLinkTest {
    private final AtomicInteger lookups = new AtomicInteger();
    private Runnable moved = () -> {};

    /** A server whose address lookup never completes. */
    private final class UnresolvedServer implements RedisServer {
        @Override
        public String title() {
            return "a server";
        }

        @Override
        public String name() {
            return "test";
        }

        @Override
        public Duration timeout() {
            return Duration.ofSeconds(1);
        }

        @Override
        public Future<RedisAddress> locate(Vertx vertx) {
            lookups.incrementAndGet();
            return Promise.<RedisAddress>promise().future();
        }

        @Override
        public Optional<RedisSubscription> watch(Vertx vertx, RandomGenerator random, Runnable whenMoved) {
            moved = whenMoved;
            return Optional.empty();
        }
    }

    /** Without this limit, a faulty or malicious sentinel could crash every node. */
    @Test
    void floodOfMoveNoticesCausesOneAddressLookup(Vertx vertx) {
        var unused = new RedisLink(vertx, new UnresolvedServer(), new Random(1), LinkListener.NONE);
        for (int i = 0; i < 1000; i++) {
            moved.run();
        }
        assertTrue(lookups.get() <= 2, () -> "it was asked " + lookups + " times, once of them for the connection");
    }
}
