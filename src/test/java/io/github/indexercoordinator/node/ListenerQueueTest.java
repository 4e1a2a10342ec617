package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ListenerQueueTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @AutoClose
    private final LogCapture log = new LogCapture(ListenerQueue.class);

    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final List<Integer> received = new ArrayList<>();
    private final ListenerQueue queue = new ListenerQueue(event -> {
        unblocked.join();
        received.add(event.getInteger("number"));
    });

    @AfterEach
    void unblock() {
        unblocked.complete(true);
    }

    @Test
    void overflowDropsTheNewestEventsAndCountsThem() {
        int accepted = ListenerQueue.CAPACITY + 1;
        offer(accepted + 3);
        unblock();

        assertThat(queue.close(PATIENCE)).succeedsWithin(PATIENCE);
        assertThat(received).isEqualTo(IntStream.range(0, accepted).boxed().toList());
        assertThat(log.messages(Level.WARN)).hasSize(2).endsWith("dropped 3 events for a slow onEvent listener");
    }

    @Test
    void stuckListenerDoesNotPreventClosing() {
        offer(3);

        assertThat(queue.close(Duration.ZERO)).succeedsWithin(PATIENCE);
        assertThat(log.messages(Level.WARN)).containsExactly("dropped 2 events for a slow onEvent listener");
    }

    private void offer(int count) {
        IntStream.range(0, count)
                .forEach(number -> queue.offer(JsonObject.of("number", number).encode()));
    }
}
