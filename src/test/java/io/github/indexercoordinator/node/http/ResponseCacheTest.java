package io.github.indexercoordinator.node.http;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ResponseCacheTest {
    private final Promise<String> answer = Promise.promise();
    private final AtomicInteger computations = new AtomicInteger();

    @Test
    void concurrentRequestsForTheSameKeyShareOneResponse(Vertx vertx) {
        ResponseCache<String> shared = new ResponseCache<>(vertx);

        assertSame(shared.get("24h", this::compute), shared.get("24h", this::compute));
        assertEquals(1, computations.get());
        assertSame(answer.future(), shared.get("1h", this::compute));
        assertEquals(2, computations.get());
    }

    @Test
    void cachedResponseIsRecomputedAfterItExpires(Vertx vertx) throws Exception {
        ResponseCache<String> shared = new ResponseCache<>(vertx);
        answer.complete("old");

        eventually("made again", () -> {
            assertEquals("old", shared.get("24h", this::compute).result());
            return computations.get() > 1;
        });
    }

    @Test
    void responsesBeyondTheCapacityAreNotCached(Vertx vertx) {
        ResponseCache<String> shared = new ResponseCache<>(vertx, 1);

        for (String key : List.of("24h", "7d", "24h", "7d")) {
            assertSame(answer.future(), shared.get(key, this::compute));
        }

        assertEquals(3, computations.get());
    }

    private Future<String> compute() {
        computations.incrementAndGet();
        return answer.future();
    }
}
