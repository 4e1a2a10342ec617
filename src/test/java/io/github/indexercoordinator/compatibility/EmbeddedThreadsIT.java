package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.magento.install.BoundedProcess;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stopped node leaves no thread. Each scenario has its own JVM, because other tests leave threads in this one. */
@Tag("gate")
final class EmbeddedThreadsIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    enum Scenario {
        OWN_VERTX_STARTED_TWICE,
        APPLICATIONS_VERTX,
        VERTX_CLOSES_FIRST,
        FAILED_STARTS,
        SECOND_NODE,
        HANDLER_IGNORES_INTERRUPT,
        SLOW_NOTIFICATION,
        SLOW_DISCOVERY
    }

    @ParameterizedTest
    @EnumSource
    void stoppedNodeLeavesNoThread(Scenario scenario, @TempDir Path folder) throws Exception {
        stores.redis().command("PING");

        String output = Programs.run(Programs.java(
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                scenario.name(),
                folder.toString(),
                stores.redisServer().uri(),
                Integer.toString(Ports.free())));

        assertThat(output).contains("the scenario has passed");
    }

    static final class Application {
        /**
         * Threads that the JDK or static fields of Netty and Vert.x own. The node is not responsible for stopping them.
         */
        private static final String SHARED_THREADS =
                "process reaper.*|globalEventExecutor.*|Cleaner-.*|Keep-Alive-Timer";

        private static final String VERTX_THREADS = "vert\\.?x-.*";
        private static final String WORKER_POOLS = "indexer-coordinator-.*";

        private static final String TOKEN = "0123456789abcdef0123456789abcdef";

        private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
        private final Set<String> finished = ConcurrentHashMap.newKeySet();
        private final Path folder;
        private final String redis;
        private final int port;

        private Application(Path folder, String redis, int port) {
            this.folder = folder;
            this.redis = redis;
            this.port = port;
        }

        public static void main(String[] arguments) {
            try {
                new Application(Path.of(arguments[1]), arguments[2], Integer.parseInt(arguments[3]))
                        .run(Scenario.valueOf(arguments[0]));
                System.out.println("the scenario has passed");
            } catch (Exception | AssertionError failure) {
                failure.printStackTrace(System.out);
            }
            System.exit(0);
        }

        private void run(Scenario scenario) throws Exception {
            switch (scenario) {
                case OWN_VERTX_STARTED_TWICE -> startTwice();
                case APPLICATIONS_VERTX -> closeOnApplicationsVertx();
                case VERTX_CLOSES_FIRST -> closeVertx();
                case FAILED_STARTS -> failToStart();
                case SECOND_NODE -> stopBesideSecondNode();
                case HANDLER_IGNORES_INTERRUPT -> abandonHandler();
                case SLOW_NOTIFICATION -> stopDuringNotification();
                case SLOW_DISCOVERY -> stopDuringDiscovery();
            }
        }

        private void startTwice() throws Exception {
            for (int start = 0; start < 2; start++) {
                startAndUse(EmbeddedNode.builder()).stop();
                assertOnlyThreads();
            }
        }

        private void closeOnApplicationsVertx() throws Exception {
            EmbeddedNode node = startAndUse(EmbeddedNode.builder(Vertx.vertx()));

            answer(node.close());

            assertOnlyThreadsOfApplicationsVertx();
        }

        private void closeVertx() throws Exception {
            Vertx vertx = Vertx.vertx();
            var unused = startAndUse(EmbeddedNode.builder(vertx));

            answer(vertx.close());

            assertOnlyThreads();
        }

        private void failToStart() throws Exception {
            Path invalid = Files.writeString(folder.resolve("invalid.yaml"), "unknown: key");
            assertThatThrownBy(() -> answer(EmbeddedNode.builder().file(invalid).start()))
                    .hasMessageContaining("unknown");
            assertOnlyThreads();

            try (ServerSocket occupied = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(() ->
                                answer(withEveryPart(EmbeddedNode.builder()).start()))
                        .hasMessageContaining(Integer.toString(occupied.getLocalPort()));
            }
            assertOnlyThreads();

            assertThatThrownBy(() -> answer(EmbeddedNode.start(Vertx.vertx(), invalid)))
                    .hasMessageContaining("unknown");
            assertOnlyThreadsOfApplicationsVertx();
        }

        private void stopBesideSecondNode() throws Exception {
            CountDownLatch started = new CountDownLatch(1);
            CountDownLatch finish = new CountDownLatch(1);
            EmbeddedNode second = start(
                    node(EmbeddedNode.builder()).set("namespace", "second:").job("lasting", context -> {
                        started.countDown();
                        finish.await();
                    }));
            answer(second.trigger("lasting"));
            started.await();

            startAndUse(EmbeddedNode.builder()).stop();

            assertThat(newThreads()).containsOnlyOnce("handler").doesNotContain("guard", "run-reader", "crash-marker");
            finish.countDown();
            eventually("the run has succeeded", () -> finished.contains("lasting succeeded"));
            finished.clear();
            runJob(second, "lasting", "succeeded");
            second.stop();
            assertOnlyThreads();
        }

        private void abandonHandler() throws Exception {
            CountDownLatch started = new CountDownLatch(1);
            CompletableFuture<Void> finish = new CompletableFuture<>();
            EmbeddedNode node = start(node(EmbeddedNode.builder())
                    .set("stop.wait", "0s")
                    .set("lock.killGrace", "1s")
                    .job("stubborn", context -> {
                        started.countDown();
                        finish.join();
                    }));
            answer(node.trigger("stubborn"));
            started.await();

            node.stop();

            assertOnlyThreads("handler");
            finish.complete(null);
            eventually(
                    "the thread has ended with its handler", () -> newThreads().isEmpty());
        }

        private void stopDuringNotification() throws Exception {
            // The program runs longer than a stopping notifier waits for deliveries.
            String program = "cd '" + folder + "'; touch started; sleep 7; touch delivered";
            EmbeddedNode node = start(node(EmbeddedNode.builder())
                    .set("notify.targets", List.of(Map.of("command", List.of("sh", "-c", program))))
                    .job("broken", context -> {
                        throw new IOException("disk full");
                    }));
            runJob(node, "broken", "failed");
            eventually("the delivery has started", () -> Files.exists(folder.resolve("started")));

            node.stop();

            assertOnlyThreads();
            assertThat(folder.resolve("delivered")).exists();
        }

        /** Starts the discovery program directly, because a node that runs as root never queries Magento. */
        private void stopDuringDiscovery() throws Exception {
            EmbeddedNode node = start(node(EmbeddedNode.builder()));
            BoundedProcess magento = new BoundedProcess(System.getenv(), Duration.ofMinutes(2));
            var unused =
                    FileAccess.inBackground(() -> magento.ask(List.of("sh", "-c", "touch asked; sleep 120"), folder));
            eventually("the program has started", () -> Files.exists(folder.resolve("asked")));

            node.stop();

            assertOnlyThreads();
        }

        private EmbeddedNode.Builder node(EmbeddedNode.Builder builder) {
            return builder.redis(redis)
                    .set("redis.commandTimeout", "5s")
                    .set("redis.waitAfterStart", false)
                    .set("defaults.directory", folder)
                    .onEvent(event -> finished.add(event.getString("indexer") + " " + event.getString("outcome")));
        }

        private EmbeddedNode.Builder withEveryPart(EmbeddedNode.Builder builder) {
            return node(builder)
                    .set("http.port", port)
                    .set("http.token", TOKEN)
                    .set("door.socket", folder.resolve("door"))
                    .set("jobs.command.command", List.of("echo", "done"))
                    .job("blocking", context -> context.log("done"))
                    .asyncJob("async", context -> Future.succeededFuture())
                    .job("slow", context -> new CountDownLatch(1).await())
                    .set("jobs.slow.timeout", "1s");
        }

        private EmbeddedNode startAndUse(EmbeddedNode.Builder builder) throws Exception {
            finished.clear();
            EmbeddedNode node = start(withEveryPart(builder));
            for (String job : List.of("blocking", "async")) {
                runJob(node, job, "succeeded");
            }
            runJob(node, "slow", "timed-out");
            String run = runJob(node, "command", "succeeded");
            var request = URI.create("http://127.0.0.1:" + port + "/api/runs/" + run + "/full-output?indexer=command")
                    .toURL()
                    .openConnection();
            request.setRequestProperty("Authorization", "Bearer " + TOKEN);
            request.getInputStream().close();
            return node;
        }

        private static EmbeddedNode start(EmbeddedNode.Builder builder) throws Exception {
            EmbeddedNode node = answer(builder.start());
            eventually("the node is ready", node::isReady);
            return node;
        }

        /** Returns the run's id. */
        @CanIgnoreReturnValue
        private String runJob(EmbeddedNode node, String job, String outcome) throws Exception {
            String run = answer(node.trigger(job)).getString("runId");
            eventually(job + " has " + outcome, () -> finished.contains(job + " " + outcome));
            return run;
        }

        private List<String> newThreads() {
            return Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !threadsBefore.contains(thread))
                    .map(Thread::getName)
                    .filter(name -> !name.matches(SHARED_THREADS))
                    .toList();
        }

        /**
         * Waits for the threads of Vert.x, because Vert.x reports that a thread has ended just before the thread exits.
         */
        private void assertOnlyThreads(String... expected) throws Exception {
            assertThat(newThreads())
                    .filteredOn(name -> !name.matches(VERTX_THREADS + "|" + WORKER_POOLS))
                    .containsExactly(expected);
            eventually("the threads of Vert.x have exited", () -> newThreads().equals(List.of(expected)));
        }

        private void assertOnlyThreadsOfApplicationsVertx() throws Exception {
            assertThat(newThreads()).allMatch(name -> name.matches(VERTX_THREADS + "|" + WORKER_POOLS));
            eventually(
                    "the workers have exited",
                    () -> newThreads().stream().noneMatch(name -> name.matches(WORKER_POOLS)));
        }
    }
}
