package io.github.indexercoordinator.trigger;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.trigger.UndecidedTriggerException.Reason;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class TriggerRouterTest {
    private final BlockingQueue<Message<JsonObject>> received = new LinkedBlockingQueue<>();
    private Context context;
    private TriggerRouter router;

    @BeforeEach
    void listen(Vertx vertx) {
        context = vertx.getOrCreateContext();
        router = new TriggerRouter(vertx.eventBus(), Duration.ofSeconds(60));
        vertx.eventBus().<JsonObject>consumer(TriggerRouter.address("stock"), received::add);
        vertx.eventBus().<JsonObject>consumer(TriggerRouter.address("price"), received::add);
    }

    @Test
    void identicalTriggersAreMergedOnlyWhileTheyWait() throws Exception {
        List<Future<JsonObject>> first = route("stock", 0, Limits.TRIGGERS_AT_ONCE);
        Future<JsonObject> waits = route("price", 1, 1).get(0);
        assertNotSame(first.get(0), route("stock", 0, 1).get(0), "it is being decided, and may not know of this one");
        assertSame(waits, route("price", 1, 1).get(0));

        received.take().reply(new JsonObject().put("event", "skipped"));

        assertEquals("skipped", answer(first.get(0)).getString("event"));
        for (int i = 1; i < Limits.TRIGGERS_AT_ONCE; i++) {
            assertEquals("" + i, received.take().body().getString("id"));
        }
        assertEquals("price", received.take().body().getString("indexer"));
    }

    @Test
    void triggerFloodForOneJobDoesNotShedTriggersOfOtherJobs() throws Exception {
        List<Future<JsonObject>> storm = route("stock", 0, Limits.TRIGGERS_AT_ONCE + Limits.TRIGGERS_OF_ONE + 1);

        Throwable refused = storm.get(storm.size() - 1).cause();
        assertEquals(Reason.OVERLOADED, ((UndecidedTriggerException) refused).reason());
        assertEquals(1, storm.stream().filter(Future::isComplete).count());
        assertEquals(false, route("price", 0, 1).get(0).isComplete());
    }

    @Test
    void totalNumberOfWaitingTriggersIsLimited() {
        int indexers = Limits.TRIGGERS / Limits.TRIGGERS_OF_ONE;
        route("stock", 0, Limits.TRIGGERS_AT_ONCE);
        for (int i = 0; i < indexers; i++) {
            assertEquals(
                    List.of(),
                    route("indexer" + i, 0, Limits.TRIGGERS_OF_ONE).stream()
                            .filter(Future::isComplete)
                            .toList());
        }

        assertEquals(true, route("price", 0, 1).get(0).failed());
    }

    /** Routes {@code count} triggers with consecutive ids, starting at {@code from}. */
    @CanIgnoreReturnValue
    private List<Future<JsonObject>> route(String indexer, int from, int count) {
        return answer(Future.future(routed -> context.runOnContext(hop -> {
            List<Future<JsonObject>> decisions = new ArrayList<>();
            for (int i = from; i < from + count; i++) {
                decisions.add(router.route(new Trigger(indexer, Optional.of("" + i), "test")));
            }
            routed.complete(decisions);
        })));
    }
}
