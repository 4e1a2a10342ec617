package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.CurrentStatus;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Upgrades real nodes of earlier releases, which are built from git history. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RollingUpgradeIT {
    private static final String JOBS = """
            stop: { wait: 20s }
            defaults: { directory: . }
            indexers:
              paused: { command: [touch, ran-while-paused] }
              steady:
                whenBusy: queue
                command: [sh, -c, 'mkdir running || touch overlap; echo $INDEXER_FENCE >> fences; sleep 0.3; rmdir running']
            """;

    @AutoClose
    private final TestStores stores = new TestStores();

    private final List<JarNode> nodes = new ArrayList<>();
    private final List<Process> clients = new ArrayList<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean stopping;

    @TempDir
    private Path folder;

    @AfterEach
    void stopEverything() {
        stopping = true;
        clients.forEach(Process::destroy);
        nodes.forEach(JarNode::stop);
    }

    /** A separate class, so that {@code .ci/gate-tests} can select this test. */
    @Nested
    final class LastRelease {
        @Test
        void lastReleaseIsUpgradedAndRolledBackWithBothStores() throws Exception {
            aBusyFleetIsUpgradedAndRolledBackNodeByNode(Release.V1_1, Setup.BOTH);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            V1_1, REDIS
            V1_1, MYSQL
            V1_0, BOTH
            V1_0, REDIS
            V1_0, MYSQL
            V0_9, BOTH
            V0_9, REDIS
            V0_9, MYSQL
            V0_8, BOTH
            V0_8, REDIS
            V0_8, MYSQL
            V0_7, BOTH
            V0_7, REDIS
            V0_7, MYSQL
            V0_6, BOTH
            V0_6, REDIS
            V0_6, MYSQL
            V0_5, REDIS
            V0_5, MYSQL
            V0_5, BOTH
            V0_4, REDIS
            V0_4, MYSQL
            V0_4, BOTH
            V0_3, REDIS
            V0_3, MYSQL
            V0_3, BOTH
            FORMAT_2, BOTH
            """)
    void aBusyFleetIsUpgradedAndRolledBackNodeByNode(Release release, Setup setup) throws Exception {
        Path previous = release.jar();
        for (String name : List.of("web1", "web2", "web3")) {
            Path socket = Files.createDirectory(folder.resolve(name)).resolve("door");
            addNode(name, stores.yaml(setup) + Scenario.door(socket) + JOBS).start(previous);
        }
        nodes.get(0).http("PUT", "/api/pauses/paused", "");
        Process holder = oldShellClient(release, "web1");
        Process rival = oldShellClient(release, "web2");
        assertThat(succeeds(holder, "lock 10 report")).isTrue();
        FutureTask<Void> triggers = new FutureTask<>(this::triggerSteadily);
        new Thread(triggers, "triggers").start();

        for (Path jar : List.of(Release.CURRENT_JAR, previous)) {
            for (JarNode node : nodes) {
                node.start(jar);
                int before = rounds.get();
                eventually("runs continue", () -> rounds.get() > before || triggers.isDone());
                assertThat(node.trigger("paused", "ignored").getString("reason"))
                        .isEqualTo("paused");
                assertThat(succeeds(holder, "held"))
                        .as("the socket lock is still held")
                        .isTrue();
                assertThat(succeeds(rival, "lock 0 report")).isFalse();
                // Releases before 0.2.0 have no status route.
                if (jar.equals(Release.CURRENT_JAR) || release.hasPolicies()) {
                    JsonObject status =
                            CurrentStatus.read(() -> node.get("/api/status").encode());
                    assertThat(status.encode()).doesNotContain("\"kind\":\"config-mismatch");
                }
            }
        }
        stopping = true;
        triggers.get();

        assertThat(succeeds(holder, "unlock")).isTrue();
        assertThat(succeeds(rival, "lock 10 report")).isTrue();
        assertThat(folder.resolve("overlap")).doesNotExist();
        assertThat(folder.resolve("ran-while-paused")).doesNotExist();
        assertThat(Files.readAllLines(folder.resolve("fences")))
                .hasSizeGreaterThanOrEqualTo(rounds.get())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    /**
     * Each round sends a trigger to every node and waits for the runs of all accepted triggers, so that a later run
     * cannot hide a lost one.
     */
    private Void triggerSteadily() throws Exception {
        while (!stopping) {
            List<String> accepted = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                String id = rounds.get() + "-" + i;
                if (accepts(nodes.get((rounds.get() + i) % nodes.size()), id)) {
                    accepted.add(id);
                }
            }
            assertThat(accepted).isNotEmpty();
            for (String id : accepted) {
                pollSlowly("trigger " + id + " has had its run", () -> everyRespondingNodeConfirms(id));
            }
            rounds.incrementAndGet();
        }
        return null;
    }

    private static boolean accepts(JarNode node, String id) throws InterruptedException {
        try {
            JsonObject decision = node.trigger("steady", id);
            return !decision.isEmpty() && !decision.getString("reason", "").matches("draining|unavailable|duplicate");
        } catch (IOException restarting) {
            return false;
        }
    }

    private boolean everyRespondingNodeConfirms(String id) throws InterruptedException {
        int unreachable = 0;
        for (JarNode node : nodes) {
            try {
                if (!node.get("/api/indexers/steady?triggerId=" + id).getBoolean("done", false)) {
                    return false;
                }
            } catch (IOException restarting) {
                unreachable++;
            }
        }
        return unreachable < nodes.size();
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL", "BOTH"})
    void currentNodeWaitsForAFormat1NodeAndFinishesItsWork(Setup setup) throws Exception {
        JarNode old = addNode("web1", stores.yaml(setup) + Scenario.JOBS);
        old.start(Release.FORMAT_1.jar());
        new Scenario(old, folder).play();
        JarNode current = addNode("web2", stores.yaml(setup) + Scenario.JOBS);
        current.start(Release.CURRENT_JAR);

        assertThat(current.trigger("interrupted", "third").getString("holder")).isEqualTo("web1");
        eventually("the wait is logged", () -> current.log().contains("waiting for the lease of a format 1 node"));
        old.stop();
        Files.createFile(folder.resolve("finish"));

        current.awaitDone("interrupted", "first");
        current.awaitDone("queued", "second");
        assertThat(current.trigger("succeeded", "first").getString("reason")).isEqualTo("duplicate");
        assertThat(current.trigger("paused", "second").getString("reason")).isEqualTo("paused");
    }

    private JarNode addNode(String name, String settings) throws IOException {
        JarNode node = new JarNode(name, folder, settings);
        nodes.add(node);
        return node;
    }

    private Process oldShellClient(Release release, String node) throws Exception {
        String library = release.tree().resolve("docs/door/door.sh").toString();
        ProcessBuilder builder = new ProcessBuilder(
                "bash", "-c", ". \"$0\"; while read -r line; do door $line >&2; echo $?; done", library);
        builder.environment()
                .put("INDEXER_DOOR", folder.resolve(node).resolve("door").toString());
        Process client = builder.start();
        clients.add(client);
        return client;
    }

    private static boolean succeeds(Process client, String request) throws IOException {
        client.outputWriter().append(request).append('\n').flush();
        return "0".equals(client.inputReader().readLine());
    }
}
