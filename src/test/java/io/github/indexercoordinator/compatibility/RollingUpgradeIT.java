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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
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
import org.junit.jupiter.params.provider.EnumSource;

/** Upgrades a busy fleet of the last release, which is built from git history, one node at a time. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RollingUpgradeIT {
    private static final List<String> NAMES = List.of("web1", "web2", "web3");

    private static final String JOBS = """
            stop: { wait: 20s }
            lock: { minInterval: 0s }
            defaults: { directory: ., onInterrupt: repeat }
            indexers:
              paused: { command: [touch, ran-while-paused] }
              long: { whenBusy: skip, command: [sh, -c, 'while [ -e hold ]; do sleep 0.1; done'] }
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
    final class BothStores {
        @Test
        void fleetIsUpgradedAndRolledBack() throws Exception {
            replaceNodes(Setup.BOTH, List.of(Release.CURRENT_JAR, Release.LAST.jar()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void fleetWithOneStoreIsUpgraded(Setup setup) throws Exception {
        replaceNodes(setup, List.of(Release.CURRENT_JAR));
    }

    /** Starts a fleet of the last release, and restarts its nodes from each of these jars in turn. */
    private void replaceNodes(Setup setup, List<Path> jars) throws Exception {
        for (String name : NAMES) {
            Path socket = Files.createDirectory(folder.resolve(name)).resolve("door");
            JarNode node = new JarNode(name, folder, stores.yaml(setup) + Scenario.door(socket) + JOBS);
            nodes.add(node);
            node.start(Release.LAST.jar());
        }
        nodes.get(0).http("PUT", "/api/pauses/paused", "");
        Process holder = oldShellClient("web1");
        Process rival = oldShellClient("web2");
        assertThat(succeeds(holder, "lock 10 report")).isTrue();
        FutureTask<Void> triggers = new FutureTask<>(this::triggerSteadily);
        new Thread(triggers, "triggers").start();

        for (Path jar : jars) {
            for (JarNode node : nodes) {
                node.stop();
                Instant restart = Instant.now();
                node.start(jar);
                int before = rounds.get();
                eventually("runs continue", () -> rounds.get() > before || triggers.isDone());
                assertThat(node.trigger("paused", "ignored").getString("reason"))
                        .isEqualTo("paused");
                assertThat(succeeds(holder, "held"))
                        .as("the socket lock is still held")
                        .isTrue();
                assertThat(succeeds(rival, "lock 0 report")).isFalse();
                JsonObject status =
                        CurrentStatus.read(() -> node.get("/api/status").encode());
                assertThat(status.encode()).doesNotContain("\"kind\":\"config-mismatch");
                checkEachNodeSeesTheOthers(restart);
                checkEachNodeExcludesTheOthers();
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

    /** Requires a recent heartbeat of each node, because an earlier one can be from the process that was replaced. */
    private void checkEachNodeSeesTheOthers(Instant since) throws Exception {
        for (JarNode node : nodes) {
            pollSlowly(
                    "the node lists all nodes", () -> nodesSeenBy(node, since).containsAll(NAMES));
        }
    }

    private static List<String> nodesSeenBy(JarNode node, Instant since) throws Exception {
        return node.get("/api/status").getJsonArray("nodes").stream()
                .map(JsonObject.class::cast)
                .filter(member -> member.getInstant("seenAt").isAfter(since) && !member.getBoolean("differs"))
                .map(member -> member.getString("node"))
                .toList();
    }

    private void checkEachNodeExcludesTheOthers() throws Exception {
        for (JarNode runner : nodes) {
            Path hold = Files.createFile(folder.resolve("hold"));
            String id = UUID.randomUUID().toString();
            JsonObject started = runner.trigger("long", id);
            assertThat(started.getString("event")).as("%s", started).isEqualTo("lock-won");
            for (JarNode node : nodes) {
                assertThat(node.trigger("long", UUID.randomUUID().toString()).getMap())
                        .containsEntry("event", "skipped")
                        .containsEntry("holder", started.getString("node"));
            }
            Files.delete(hold);
            runner.awaitDone("long", id);
        }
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

    private Process oldShellClient(String node) throws Exception {
        String library = Release.LAST.tree().resolve("docs/door/door.sh").toString();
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
