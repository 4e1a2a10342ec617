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
    private final AtomicInteger made = new AtomicInteger();

    @Test
    void concurrentRequestsForTheSameKeyShareOneResponse(Vertx vertx) {
        ResponseCache<String> shared = new ResponseCache<>(vertx);

        assertSame(shared.get("24h", this::make), shared.get("24h", this::make));
        assertEquals(1, made.get());
        assertSame(answer.future(), shared.get("1h", this::make));
        assertEquals(2, made.get());
    }

    @Test
    void cachedResponseIsRecomputedAfterItExpires(Vertx vertx) throws Exception {
        ResponseCache<String> shared = new ResponseCache<>(vertx);
        answer.complete("old");

        eventually("made again", () -> {
            assertEquals("old", shared.get("24h", this::make).result());
            return made.get() > 1;
        });
    }

    @Test
    void resultsBeyondTheCapacityAreNotKept(Vertx vertx) {
        ResponseCache<String> shared = new ResponseCache<>(vertx, 1);

        for (String key : List.of("24h", "7d", "24h", "7d")) {
            assertSame(answer.future(), shared.get(key, this::make));
        }

        assertEquals(3, made.get());
    }

    private Future<String> make() {
        made.incrementAndGet();
        return answer.future();
    }
}
