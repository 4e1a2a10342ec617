package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the commands of the current version and of the last release act on each other's nodes. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class MixedFleetIT {
    private static final String SETTINGS = """
            lock: { minInterval: 0s }
            defaults: { directory: ., command: [sh, work.sh, '{indexer}'], onInterrupt: repeat }
            indexers:
              price: { group: catalog }
              stock: { group: catalog, whenBusy: queue }
              feed: { command: [seq, '3'] }
            """;

    /** A script that runs while the file {@code NAME.hold} exists, and records an overlap with any other run. */
    private static final String WORK = """
            exec 7>>shop
            flock --nonblock 7 || echo "$1" >> overlaps
            echo "$1" >> journal
            while [ -e "$1.hold" ]; do sleep 0.1; done
            """;

    @AutoClose
    private final TestStores stores = new TestStores();

    private final List<JarNode> nodes = new ArrayList<>();
    private final List<Process> commands = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopEverything() {
        commands.forEach(Process::destroy);
        nodes.forEach(JarNode::stop);
        commands.forEach(command -> command.destroyForcibly().onExit().join());
    }

    @Test
    void bothReleasesDeployPauseAndReadOutputInOneFleet() throws Exception {
        Files.writeString(folder.resolve("work.sh"), WORK);
        Files.createFile(folder.resolve("journal"));
        JarNode old = startNode("web1", Release.LAST.jar());
        JarNode current = startNode("web2", Release.CURRENT_JAR);

        // The upgrade page says to ignore this warning of 1.2.0.
        assertThat(old.command("doctor")).containsPattern("warning .* web2 .* more than one minor version away");
        assertThat(current.command("doctor"))
                .containsPattern("web1 .* is running")
                .doesNotContain("minor version");
        checkRunThenDeployment(old, current, "old-first");
        checkRunThenDeployment(current, old, "current-first");
        checkPause(current, old, "paused-by-current");
        checkPause(old, current, "paused-by-old");
        checkOutput(old, current, "run-by-old");
        checkOutput(current, old, "run-by-current");

        assertThat(folder.resolve("overlaps")).doesNotExist();
        for (JarNode node : nodes) {
            assertThat(node.logWithoutSlowStarts())
                    .noneMatch(line -> line.contains("level=error") || line.contains("Exception"));
        }
    }

    /**
     * Checks that the deployer's {@code exec --all} waits for a job on the runner, and then blocks the runner's jobs
     * and deployments.
     */
    private void checkRunThenDeployment(JarNode runner, JarNode deployer, String id) throws Exception {
        startLongRun(runner, "price", id);
        assertThat(deployer.trigger("price", id + "-again").getMap())
                .containsEntry("event", "skipped")
                .containsEntry("holder", runner.get("/api/indexers/price").getString("node"));
        assertThat(exitCode(start(deployer, "exec", "--all", "--", "sh", "work.sh", "refused")))
                .isEqualTo(75);

        Files.createFile(folder.resolve(id + ".hold"));
        Process deployment = start(deployer, "exec", "--all", "--wait=1m", "--", "sh", "work.sh", id);
        finish("price");
        pollSlowly("the deployment has started", () -> journal().contains(id));
        assertThat(exitCode(start(runner, "exec", "--all", "--", "sh", "work.sh", "refused")))
                .isEqualTo(75);
        assertThat(runner.trigger("stock", id).getString("event")).isEqualTo("queued");
        finish(id);
        assertThat(exitCode(deployment)).isZero();
        runner.awaitDone("stock", id);

        assertThat(journal()).endsWith("price", id, "stock");
    }

    /** One release pauses a job, and the other one resumes it. */
    private void checkPause(JarNode pauser, JarNode resumer, String id) throws Exception {
        assertThat(pauser.http("PUT", "/api/pauses/stock", "").statusCode()).isEqualTo(200);
        for (JarNode node : nodes) {
            assertThat(node.trigger("stock", id).getString("reason")).isEqualTo("paused");
        }
        assertThat(resumer.command("resume", "stock")).startsWith("stock: resumed");
        run(pauser, "stock", id + "-resumed");
    }

    /** The complete output is only on the runner's disk. */
    private static void checkOutput(JarNode runner, JarNode reader, String id) throws Exception {
        String runId = runner.trigger("feed", id).getString("runId");
        runner.awaitDone("feed", id);
        assertThat(reader.command("logs", "feed", "--full", "--run=" + runId)).isEqualTo("1\n2\n3\n");
    }

    private JarNode startNode(String name, Path jar) throws Exception {
        JarNode node = new JarNode(name, folder, stores.yaml(Setup.BOTH) + SETTINGS);
        nodes.add(node);
        node.start(jar);
        return node;
    }

    private void run(JarNode node, String job, String id) throws Exception {
        long before = runsOf(job);
        JsonObject decision = node.trigger(job, id);
        assertThat(decision.getString("event")).as("%s", decision).isIn("lock-won", "queued");
        node.awaitDone(job, id);
        assertThat(runsOf(job)).isEqualTo(before + 1);
    }

    private void startLongRun(JarNode node, String job, String id) throws Exception {
        long before = runsOf(job);
        Files.createFile(folder.resolve(job + ".hold"));
        node.trigger(job, id);
        pollSlowly(job + " has started", () -> runsOf(job) > before);
    }

    private void finish(String work) throws IOException {
        Files.delete(folder.resolve(work + ".hold"));
    }

    private List<String> journal() throws IOException {
        return Files.readAllLines(folder.resolve("journal"));
    }

    private long runsOf(String job) throws IOException {
        return journal().stream().filter(job::equals).count();
    }

    private Process start(JarNode node, String... arguments) throws IOException {
        Process command = node.program(arguments)
                .redirectErrorStream(true)
                .redirectOutput(outputFile(commands.size()).toFile())
                .start();
        commands.add(command);
        return command;
    }

    private int exitCode(Process command) throws Exception {
        assertThat(command.waitFor(1, TimeUnit.MINUTES))
                .as("still running: %s", output(command))
                .isTrue();
        return command.exitValue();
    }

    private String output(Process command) throws IOException {
        return Files.readString(outputFile(commands.indexOf(command)));
    }

    private Path outputFile(int command) {
        return folder.resolve("command" + command + ".log");
    }
}
