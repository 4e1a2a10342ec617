package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.trigger.ScheduleVerticle;
import io.netty.channel.EventLoop;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node reports a failed scheduler or event loop in its health checks and its log. */
@Tag("gate")
final class NodeLivenessTest {
    /** Runs once, when the thread that has set it next reads the boot clock through the scheduler. */
    private static final ThreadLocal<Runnable> BEFORE_CLOCK_READ = new ThreadLocal<>();

    /** Has more event loops than a node uses, so that a test can shut down an unused loop and still send requests. */
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(32));

    private final LogCapture log = new LogCapture(NodeVerticle.class.getPackageName());
    private final AtomicInteger failedTicks = new AtomicInteger();
    private volatile boolean ticksFail;
    private volatile Duration skipped = Duration.ZERO;
    private NodeVerticle node;

    @BeforeEach
    void startNode(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"),
                "{node: web1, redis: {topology: none}, http: {port: %d}, indexers: {price: {}}}"
                        .formatted(Ports.free()));
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
        InstantSource wallClock = this::wallTime;
        HostResources host =
                new HostResources(this::bootTime, wallClock.withZone(ZoneOffset.UTC), new ScriptedLauncher());
        node = new NodeVerticle(configuration, host, new Secret("token"));
        vertx.deployVerticle(node).await(20, SECONDS);
        eventually("the node is ready", node::isReady);
    }

    @AfterEach
    void stopNode() throws Exception {
        log.close();
        vertx.close().await(20, SECONDS);
    }

    @Test
    void nodeIsNotLiveUntilItsSchedulerCompletesATickAgain() throws Exception {
        failTicks();
        assertThat(status("live")).isEqualTo(200);

        skipped = Duration.ofMinutes(1);

        eventually("the node logs it without being asked", () -> errors().contains("the scheduler has not"));
        assertThat(node.isReady()).isFalse();
        assertThat(status("live")).isEqualTo(503);
        assertThat(status("ready")).isEqualTo(503);

        ticksFail = false;

        eventually("the scheduler continues", node::isReady);
        assertThat(status("live")).isEqualTo(200);
    }

    @Test
    void nodeIsNotLiveAfterAnEventLoopHasEnded() throws Exception {
        EventLoop unused = ((VertxInternal) vertx).nettyEventLoopGroup().next();

        assertThat(unused.shutdownGracefully(0, 0, SECONDS).await(20, SECONDS)).isTrue();

        assertThat(node.isReady()).isFalse();
        assertThat(status("live")).isEqualTo(503);
        assertThat(status("ready")).isEqualTo(503);
        assertThat(errors()).containsOnlyOnce("an event loop has ended");
    }

    @Test
    void nodeStaysLiveAfterItsSchedulerIsUndeployed() throws Exception {
        undeploySchedulerAndSkipAnHour();

        assertThat(status("live")).isEqualTo(200);
        assertThat(errors()).isEmpty();
    }

    @Test
    void nodeStaysLiveIfItsSchedulerIsUndeployedDuringACheck() {
        BEFORE_CLOCK_READ.set(() -> assertThatNoException().isThrownBy(this::undeploySchedulerAndSkipAnHour));

        boolean ready = node.isReady();

        assertThat(skipped).hasHours(1);
        assertThat(errors()).isEmpty();
        assertThat(ready).isTrue();
    }

    private void undeploySchedulerAndSkipAnHour() throws Exception {
        String scheduler = ((VertxInternal) vertx)
                .deploymentManager().deployments().stream()
                        .filter(deployed -> deployed.deployment().identifier().contains("ScheduleVerticle"))
                        .findFirst()
                        .orElseThrow()
                        .id();
        vertx.undeploy(scheduler).await(20, SECONDS);
        skipped = Duration.ofHours(1);
    }

    private void failTicks() throws Exception {
        ticksFail = true;
        eventually("a tick has failed", () -> failedTicks.get() > 0);
    }

    private Duration bootTime() {
        Runnable action = BEFORE_CLOCK_READ.get();
        if (action != null && isCalledByScheduler()) {
            BEFORE_CLOCK_READ.remove();
            action.run();
        }
        return skipped.plusNanos(System.nanoTime());
    }

    private Instant wallTime() {
        if (ticksFail && isCalledByScheduler()) {
            failedTicks.incrementAndGet();
            throw new OutOfMemoryError("simulated");
        }
        return Clock.systemUTC().instant();
    }

    private static boolean isCalledByScheduler() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().equals(ScheduleVerticle.class.getName())));
    }

    private String errors() {
        return String.join("\n", log.messages(Level.ERROR));
    }

    private int status(String probe) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpPort() + "/health/" + probe);
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
        request.setReadTimeout(20_000);
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }
}
