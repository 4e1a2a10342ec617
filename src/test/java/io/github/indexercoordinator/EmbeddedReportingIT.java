package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.testing.BrokenLog;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests how a node without HTTP or alert targets reports to the application that embeds it. */
@Tag("gate")
final class EmbeddedReportingIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    @AutoClose
    private final LogCapture log = new LogCapture("ROOT");

    private final List<EmbeddedNode> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(EmbeddedNode::stop);
    }

    @Test
    void asyncJobHoldsItsLockUntilItsFutureFailsAndListenersReceiveTheOutcome() throws Exception {
        Promise<Void> work = Promise.promise();
        List<JsonObject> events = new CopyOnWriteArrayList<>();
        EmbeddedNode node = start(node("app")
                .asyncJob("export", "", context -> work.future())
                .onEvent(event -> {
                    event.clear();
                    throw new IllegalStateException("broken listener");
                })
                .onEvent(event -> events.add(event.put("onVertx", Context.isOnVertxThread()))));
        eventually("the node is ready", node::isReady);
        answer(node.trigger("export"));
        assertThat(answer(node.trigger("export")).getString("event")).isEqualTo("skipped");

        var closing = node.close();
        assertThat(node.isReady()).isFalse();
        work.fail("disk full");
        answer(closing);

        assertThat(events)
                .map(event -> event.getString("outcome", event.getString("event")))
                .containsSubsequence("lock-won", "skipped", "failed");
        assertThat(events).noneMatch(event -> event.getBoolean("onVertx"));
        assertThat(warnings("listener failed")).hasSameSizeAs(events);
    }

    @Test
    void jobsRunAndAreReportedWhileTheLogThrowsErrors() throws Exception {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        EmbeddedNode node = start(node("app")
                .job("export", context -> context.log("exported"))
                .set("jobs.backup.command", List.of("echo", "saved"))
                .onEvent(event -> outcomes.add(event.getString("outcome", ""))));
        eventually("the node is ready", node::isReady);

        try (BrokenLog broken = new BrokenLog()) {
            answer(node.trigger("export"));
            answer(node.trigger("backup"));
            eventually(
                    "both runs have ended",
                    () -> outcomes.stream().filter(text -> !text.isEmpty()).count() == 2);

            assertThat(outcomes).filteredOn(text -> !text.isEmpty()).containsOnly("succeeded");
            assertThat(broken.standardError()).contains("the log is broken", "exported", "saved");
        }
    }

    @Test
    void errorOfAnAwaitedMonoFailsTheRun() throws Exception {
        Mono<Void> work = Mono.error(new IllegalStateException("disk full"));
        Promise<String> outcome = Promise.promise();
        EmbeddedNode node = start(node("app")
                .job("export", context -> work.toFuture().join())
                .onEvent(event -> recordOutcome(event, outcome)));
        eventually("the node is ready", node::isReady);

        answer(node.trigger("export"));

        assertThat(answer(outcome.future())).isEqualTo("failed");
    }

    @Test
    void awaitedMonoHoldsItsLockAfterATimeout() throws Exception {
        Sinks.Empty<Void> work = Sinks.empty();
        Promise<Thread> interrupted = Promise.promise();
        Promise<String> outcome = Promise.promise();
        EmbeddedNode node = start(node("app")
                .job("export", context -> {
                    Thread thread = Thread.currentThread();
                    context.stopRequested().onSuccess(requested -> interrupted.tryComplete(thread));
                    work.asMono().toFuture().join();
                })
                .set("jobs.export.timeout", "1s")
                .onEvent(event -> recordOutcome(event, outcome)));
        eventually("the node is ready", node::isReady);
        try {
            answer(node.trigger("export"));
            Thread thread = answer(interrupted.future());
            eventually(
                    "the job has handled the interrupt",
                    () -> !thread.isInterrupted() && thread.getState() != Thread.State.RUNNABLE);

            assertThat(answer(node.trigger("export")).getString("event")).isEqualTo("skipped");
            assertThat(work.currentSubscriberCount()).isOne();
            assertThat(outcome.future().isComplete()).isFalse();
        } finally {
            work.tryEmitEmpty().orThrow();
        }
        assertThat(answer(outcome.future())).isEqualTo("timed-out");
    }

    @Test
    void listenerReceivesEventsOfOtherNodes() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        EmbeddedNode observer = start(
                node("app1").onEvent(event -> events.add(event.getString("event") + " " + event.getString("node"))));
        EmbeddedNode runner = start(node("app2"));
        eventually("both are ready", () -> observer.isReady() && runner.isReady());

        answer(runner.trigger("cleanup"));

        eventually("the event arrives", () -> events.contains("released app2"));
    }

    @Test
    void nodeWithAWrongPasswordIsNotReady() throws Exception {
        EmbeddedNode node = start(node("app").redis(stores.redisServer().uri().replace("//", "//app:mistyped@")));

        eventually(
                "the problem is logged", () -> !warnings("problem store-down").isEmpty());
        assertThat(node.isReady()).isFalse();
        assertThat(warnings("mistyped")).isEmpty();
    }

    @Test
    void twoApplicationsInOneNamespaceBothLogTheMismatch() throws Exception {
        start(node("billing").job("invoices", context -> {}));
        start(node("shipping").job("labels", context -> {}));

        eventually(
                "both nodes log the problem", () -> warnings("config-mismatch").size() == 2);
        assertThat(warnings("config-mismatch"))
                .allSatisfy(line -> assertThat(line)
                        .contains("own namespace", "restart the application")
                        .doesNotContain("systemctl"));
    }

    @Test
    void configurationWarningsAreLogged() throws Exception {
        start(node("app").set("jobs.orphan.command", List.of()).set("jobs.orphan.schedule", "0 6 * * *"));

        assertThat(warnings("orphan")).anyMatch(line -> line.contains("EmbeddedNode.builder()"));
    }

    private EmbeddedNode.Builder node(String name) throws Exception {
        stores.redis().command("PING");
        return EmbeddedNode.builder()
                .redis(stores.redisServer().uri())
                .set("redis.commandTimeout", "5s")
                .set("stop.wait", "1m")
                .set("node", name)
                .job("cleanup", context -> {});
    }

    @CanIgnoreReturnValue
    private EmbeddedNode start(EmbeddedNode.Builder builder) {
        EmbeddedNode node = answer(builder.start());
        nodes.add(node);
        return node;
    }

    private static void recordOutcome(JsonObject event, Promise<String> outcome) {
        if (event.getString("event").equals("released")) {
            outcome.tryComplete(event.getString("outcome"));
        }
    }

    private List<String> warnings(String text) {
        return log.messages(Level.WARN).stream()
                .filter(line -> line.contains(text))
                .toList();
    }
}
