package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what a framework needs from an embedded node, such as a blocking stop and log messages that are readable
 * without their key-value pairs.
 */
final class EmbeddedLifecycleIT {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void closeVertx() {
        answer(vertx.close());
    }

    @Test
    void stopReturnsOnlyAfterTheRunHasEnded() throws Exception {
        CountDownLatch finish = new CountDownLatch(1);
        try (LogCapture log = new LogCapture("ROOT")) {
            EmbeddedNode node = start(EmbeddedNode.builder().job("lasting", context -> finish.await()));
            answer(node.trigger("lasting"));
            FutureTask<Boolean> stopped = new FutureTask<>(() -> {
                node.stop();
                return log.messages(Level.INFO).stream().anyMatch(line -> line.startsWith("lasting succeeded after"));
            });
            new Thread(stopped).start();
            eventually(
                    "the node waits",
                    () -> log.messages(Level.INFO).stream()
                            .anyMatch(line -> line.startsWith("lasting: waiting for the run")));

            finish.countDown();

            assertThat(stopped.get(1, TimeUnit.MINUTES)).isTrue();
            node.stop();
        }
    }

    @Test
    void stopOnAnEventLoopFailsAndLeavesTheNodeRunning() {
        EmbeddedNode node = start(EmbeddedNode.builder(vertx).job("brief", context -> {}));

        assertThatThrownBy(() -> answer(vertx.timer(1).andThen(due -> node.stop())))
                .hasMessageContaining("call close() instead");

        assertThat(answer(node.trigger("brief")).getString("event")).isEqualTo("lock-won");
    }

    @Test
    void failureIsLoggedOnceWithItsJobAndMaskedCauses() throws Exception {
        try (LogCapture log = new LogCapture("ROOT")) {
            EmbeddedNode node = start(EmbeddedNode.builder(vertx)
                    .set("defaults.env", Map.of("DB_PASSWORD", "hunter2"))
                    .job("broken", context -> {
                        context.log("connecting");
                        IOException cause = new IOException("refused hunter2");
                        IllegalStateException failure = new IllegalStateException("database is gone", cause);
                        cause.addSuppressed(failure);
                        throw failure;
                    }));
            answer(node.trigger("broken"));
            node.stop();

            assertThat(log.events())
                    .filteredOn(entry -> entry.getFormattedMessage().startsWith("broken"))
                    .map(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.startsWith("broken started"))
                    .anyMatch(line -> line.startsWith("broken: connecting"))
                    .noneMatch(line -> line.contains("Caused by") || line.contains("\tat "));
            assertThat(log.events())
                    .filteredOn(entry -> entry.getFormattedMessage().contains("database is gone"))
                    .singleElement()
                    .satisfies(entry -> {
                        assertThat(entry.getLevel()).isEqualTo(Level.WARN);
                        assertThat(entry.getFormattedMessage()).startsWith("broken failed after");
                        assertThat(ThrowableProxyUtil.asString(entry.getThrowableProxy()))
                                .contains(
                                        "IllegalStateException: database is gone",
                                        "IOException: refused ***",
                                        "EmbeddedLifecycleIT")
                                .doesNotContain("hunter2");
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"indexers", "fleet"})
    void workerPoolOfTheApplicationKeepsItsSize(String name) {
        int threads = 16;
        start(EmbeddedNode.builder(vertx).job("brief", context -> {}));
        WorkerExecutor pool = vertx.createSharedWorkerExecutor(name, threads);
        CyclicBarrier allRunning = new CyclicBarrier(threads);

        List<Future<Integer>> tasks = Stream.generate(
                        () -> pool.executeBlocking(() -> allRunning.await(20, TimeUnit.SECONDS), /* ordered= */ false))
                .limit(threads)
                .toList();

        assertThat(answer(Future.all(tasks)).list()).doesNotHaveDuplicates();
    }

    @CanIgnoreReturnValue
    private static EmbeddedNode start(EmbeddedNode.Builder builder) {
        return answer(
                builder.set("redis.topology", "none").set("stop.wait", "1m").start());
    }
}
