package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.compatibility.TestStores;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests embedded nodes that are configured with the builder instead of a file. */
final class EmbeddedBuilderIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    private final Vertx vertx = Vertx.vertx();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final EmbeddedNode.Builder builder = EmbeddedNode.builder(vertx);

    @BeforeEach
    void recordOutcomes() {
        vertx.eventBus().<JsonObject>consumer("indexer.events", event -> {
            if (event.body().getString("event").equals("released")) {
                outcomes.add(event.body().getString("outcome"));
            }
        });
    }

    @AfterEach
    void closeApplication() {
        answer(vertx.close());
    }

    @Test
    void eachTriggerRunsAndAnExceptionFailsTheRun() throws Exception {
        stores.mysql().query("DO 0");
        AtomicInteger calls = new AtomicInteger();
        EmbeddedNode node = answer(builder.mysql(stores.mysqlUri())
                .job("report", context -> {
                    vertx.timer(1).await();
                    if (calls.incrementAndGet() == 1) {
                        throw new IOException("disk full");
                    }
                })
                .start());

        assertThat(trigger(node)).isEqualTo("lock-won");
        awaitOutcomes("failed");
        assertThat(trigger(node)).isEqualTo("lock-won");
        awaitOutcomes("failed", "succeeded");
        assertThat(answer(node.trigger("report, other")).getString("event")).isEqualTo("trigger-rejected");
        assertThat(node.httpPort()).isZero();

        answer(node.close());
        assertThat(node.trigger("report").cause()).hasMessage("the node is closed");
        assertThat(answer(vertx.executeBlocking(() -> "open"))).isEqualTo("open");
    }

    @Test
    void timedOutJobIsInterruptedKeepsItsLockAndCannotSucceed() throws Exception {
        StubbornJob job = new StubbornJob();
        EmbeddedNode node = job.runOn(builder.set("redis.topology", "none").set("jobs.report.timeout", "200ms"));

        answer(job.interrupted.future());
        assertThat(trigger(node)).isEqualTo("skipped");
        job.mayReturn.release();
        awaitOutcomes("timed-out");
    }

    @Test
    void lostLeaseInterruptsTheJob() throws Exception {
        stores.redis().command("PING");
        StubbornJob job = new StubbornJob();
        job.runOn(builder.redis(stores.redisServer().uri()).set("lock.heartbeat", "2s"));

        stores.redis().command("SET", "indexer_lock:report", "other", "PX", "60000");
        answer(job.interrupted.future());
        job.mayReturn.release();
        awaitOutcomes("lock-lost");
    }

    @Test
    void cancellationInterruptsTheJob() throws Exception {
        StubbornJob job = new StubbornJob();
        EmbeddedNode node = job.runOn(withHttp());
        job.mayReturn.release();

        var unused = request(node, "POST", "/api/cancellations/report");
        answer(job.interrupted.future());
        eventually("the run ends", () -> !outcomes.isEmpty());
        assertThat(outcomes).doesNotContain("succeeded");
    }

    @Test
    void metersAreInTheApplicationsRegistryUntilTheNodeStops() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        registry.config().commonTags("application", "shop");
        Counter own = registry.counter("indexer.own", "indexer", "report");
        EmbeddedNode node = answer(
                withHttp().meterRegistry(registry).job("report", context -> {}).start());

        assertThat(trigger(node)).isEqualTo("lock-won");
        eventually(
                "the run is counted",
                () -> registry.get("indexer.run")
                                .tag("outcome", "succeeded")
                                .timer()
                                .count()
                        == 1);
        assertThat(request(node, "GET", "/metrics"))
                .contains("indexer_lock_won")
                .doesNotContain("indexer_own");

        answer(node.close());
        assertThat(registry.getMeters()).containsExactly(own);
        assertThat(registry.isClosed()).isFalse();
    }

    private EmbeddedNode.Builder withHttp() {
        return builder.set("redis.topology", "none").set("http", Map.of("port", 0, "token", "not-a-secret"));
    }

    private static String request(EmbeddedNode node, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer not-a-secret")
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }

    private static String trigger(EmbeddedNode node) {
        return answer(node.trigger("report")).getString("event");
    }

    private void awaitOutcomes(String... expected) throws Exception {
        eventually("the run ends", () -> outcomes.size() >= expected.length);
        assertThat(outcomes).containsExactly(expected);
    }

    /** Swallows its interrupt, and returns normally when the test allows it. */
    private static final class StubbornJob implements BlockingJob {
        final Promise<Void> started = Promise.promise();
        final Promise<Void> interrupted = Promise.promise();
        final Semaphore mayReturn = new Semaphore(0);

        @CanIgnoreReturnValue
        EmbeddedNode runOn(EmbeddedNode.Builder builder) {
            EmbeddedNode node = answer(builder.job("report", this).start());
            assertThat(trigger(node)).isEqualTo("lock-won");
            answer(started.future());
            return node;
        }

        @Override
        public void run(JobContext context) {
            started.complete();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                interrupted.complete();
                mayReturn.acquireUninterruptibly();
            }
        }
    }

    @Test
    void closeFailsAPendingTrigger() {
        EmbeddedNode node = answer(builder.set("redis.topology", "none")
                .job("report", context -> {})
                .start());
        vertx.eventBus().addInboundInterceptor(delivery -> {
            if (!delivery.message().address().equals("indexer.trigger")) {
                delivery.next();
            }
        });
        Future<JsonObject> waiting = node.trigger("report");

        answer(node.close());

        assertThat(waiting.cause()).hasMessage("the node is closed");
    }
}
