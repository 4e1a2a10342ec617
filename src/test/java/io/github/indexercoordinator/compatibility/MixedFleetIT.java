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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests nodes and commands of the current version and of earlier releases that share the lock stores. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Execution(ExecutionMode.CONCURRENT)
final class MixedFleetIT {
    private static final String SETTINGS = """
            lock: { ttl: 8s, heartbeat: 500ms, killGrace: 500ms, minInterval: 0s }
            defaults: { directory: ., command: [sh, work.sh, '{indexer}'] }
            indexers:
              price: { group: catalog }
              stock: { group: catalog, whenBusy: queue }
              payments: { onInterrupt: fail }
              export: { command: [sh, -c, 'echo export >> journal; sleep 600 &'], waitForChildren: 0s }
            """;

    /**
     * A script that runs while the file {@code NAME.hold} exists. It records an overlap of any two jobs other than
     * {@code payments}.
     */
    private static final String WORK = """
            exec 7>>shop
            [ "$1" = payments ] || flock --nonblock 7 || echo "$1" >> overlaps
            echo "$1" >> journal
            while [ -e "$1.hold" ]; do sleep 0.1; done
            """;

    private static final List<String> LEDGER_FIELDS = List.of(
            "pauses",
            "dropped",
            "idOrder",
            "interruptions",
            "abandoned",
            "killedChildren",
            "cancelled",
            "failure",
            "period");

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

    @ParameterizedTest
    @EnumSource(names = {"BOTH", "MYSQL"})
    void oldAndCurrentReleasesExcludeEachOtherAndTheFleetCanRollBack(Setup setup) throws Exception {
        Files.writeString(folder.resolve("work.sh"), WORK);
        Files.createFile(folder.resolve("journal"));
        JarNode old = startNode("web1", setup, Release.V0_3.jar());
        JarNode current = startNode("web2", setup, Release.CURRENT_JAR);

        checkRunThenDeployment(old, current, "old-first");
        checkRunThenDeployment(current, old, "current-first");
        checkPause(current, old, "paused-by-current");
        checkPause(old, current, "paused-by-old");

        old.stop();
        writeLedgerFields(current);
        current.stop();
        assertThat(storedLedgers(setup))
                .contains("#deployment", "#reserved")
                .contains(LEDGER_FIELDS.stream().map(field -> '"' + field + '"').toList());
        old.start(Release.V0_3.jar());
        checkRolledBack(old);

        assertThat(folder.resolve("overlaps")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "V0_5, BOTH",
        "V0_5, MYSQL",
        "V0_6, BOTH",
        "V0_7, BOTH",
        "V0_8, BOTH",
        "V0_9, BOTH",
        "V1_0, BOTH",
        "V1_1, BOTH"
    })
    void failureCountSurvivesAnUpgradeAndARollback(Release release, Setup setup) throws Exception {
        String settings = stores.yaml(setup) + """
                lock: { minInterval: 0s }
                jobs: { feed: { directory: ., command: [test, -e, fixed] } }
                """;
        JarNode node = new JarNode("web1", folder, settings);
        nodes.add(node);
        int failures = 0;
        for (Path jar : List.of(release.jar(), Release.CURRENT_JAR, release.jar())) {
            node.start(jar);
            String id = "failure-" + ++failures;
            node.trigger("feed", id);
            node.awaitDone("feed", id);
            String summary = failures == 1 ? "feed failed on web1" : "feed failed " + failures + " times in a row";
            pollSlowly(summary, () -> node.get("/api/status").encode().contains(summary));
        }

        Files.createFile(folder.resolve("fixed"));
        node.trigger("feed", "fixed");
        node.awaitDone("feed", "fixed");
        node.start(Release.CURRENT_JAR);

        assertThat(CurrentStatus.read(() -> node.get("/api/status").encode()).getJsonArray("problems"))
                .isEmpty();
        assertNoUnexpectedError(node);
    }

    @Test
    void doctorAcceptsAMixOfTheCurrentAndTheLastRelease() throws Exception {
        String settings = stores.yaml(Setup.REDIS) + "jobs: { feed: { directory: ., command: ['true'] } }\n";
        JarNode old = new JarNode("web1", folder, settings);
        JarNode current = new JarNode("web2", folder, settings);
        nodes.addAll(List.of(old, current));
        old.start(Release.V1_1.jar());
        current.start(Release.CURRENT_JAR);

        assertThat(old.command("doctor")).containsPattern("web2 .* is running").doesNotContain("minor version");
        assertThat(current.command("doctor"))
                .contains("version 1.1.0) is running")
                .doesNotContain("minor version");
    }

    @Test
    void slotCallsExcludeTheOldNodeAndNeverMakeItRunTheJob() throws Exception {
        Files.writeString(folder.resolve("work.sh"), WORK);
        Files.createFile(folder.resolve("journal"));
        String settings = stores.yaml(Setup.REDIS) + SETTINGS + "door: { socket: door }\n";
        JarNode old = new JarNode("web1", folder, settings);
        nodes.add(old);
        old.start(Release.V0_3.jar());
        JarNode cron = new JarNode("web2", folder, settings); // never started

        startLongRun(old, "price", "first");
        assertThat(exitCode(callSlot(cron, "price", "skipped"))).isZero();
        Files.createFile(folder.resolve("waited.hold"));
        Process waited = waiting(callSlot(cron, "stock", "waited"));
        finish("price");
        pollSlowly("the call has started", () -> journal().contains("waited"));
        assertThat(old.trigger("stock", "queued").getString("event")).isEqualTo("queued");
        finish("waited");
        assertThat(exitCode(waited)).isZero();
        old.awaitDone("stock", "queued");
        assertThat(exitCode(callSlot(cron, "stock", "finished"))).isZero();

        Files.createFile(folder.resolve("killed.hold"));
        Process running = callSlot(cron, "price", "killed");
        pollSlowly("the call has started", () -> journal().contains("killed"));
        waiting(callSlot(cron, "stock", "abandoned")).destroyForcibly().onExit().join();
        running.destroyForcibly().onExit().join();
        pollSlowly(
                "the lease has expired", () -> !old.get("/api/indexers/price").getBoolean("held"));
        assertThat(storedLedgers(Setup.REDIS)).contains("\"slotRun\"", "\"slotCalls\"");

        // A node that starts, as after a rollback, looks for pending and interrupted runs.
        old.start(Release.V0_3.jar());
        run(old, "payments", "rolled-back");
        assertThat(journal()).containsExactly("price", "waited", "stock", "finished", "killed", "payments");
        run(old, "price", "rolled-back");
        run(old, "stock", "rolled-back");

        assertThat(journal()).endsWith("payments", "price", "stock");
        assertThat(folder.resolve("overlaps")).doesNotExist();
        assertNoUnexpectedError(old);
    }

    /** Starts a call in a slot of its own, whose command writes {@code name} to the journal. */
    private Process callSlot(JarNode server, String job, String name) throws Exception {
        long second = Instant.now().getEpochSecond();
        eventually("the next slot has begun", () -> Instant.now().getEpochSecond() > second);
        return start(server, "exec", "--slot=1s", job, "--", "sh", "work.sh", name);
    }

    private Process waiting(Process call) throws Exception {
        pollSlowly("the call waits", () -> output(call).contains("; waiting"));
        return call;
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

    /**
     * Causes each of {@link #LEDGER_FIELDS} to be stored. Leaves {@code price} with an interrupted run, and
     * {@code stock} paused.
     */
    private void writeLedgerFields(JarNode node) throws Exception {
        run(node, "export", "leaves-children");

        startLongRun(node, "price", "cancelled");
        // The ledger has idOrder only if two ids wait for the same fencing token. The id that started the run may wait
        // for an earlier token, so two more ids are needed.
        node.trigger("price", "covered");
        node.trigger("price", "also-covered");
        Process failing = start(node, "exec", "--all", "--wait=1m", "--", "false");
        eventually("the deployment waits", () -> output(failing).contains("waiting for"));
        assertThat(node.http("POST", "/api/cancellations/price", "").statusCode())
                .isEqualTo(200);
        assertThat(exitCode(failing)).isEqualTo(1);
        finish("price");
        node.command("exec", "--all", "--wait=1m", "--", "true");

        node.http("PUT", "/api/pauses/stock", "");
        node.trigger("stock", "dropped");

        startLongRun(node, "payments", "abandoned");
        startLongRun(node, "price", "interrupted");
        long runs = runsOf("price");
        node.start(Release.CURRENT_JAR);
        pollSlowly("the interrupted run is repeated", () -> runsOf("price") > runs);
    }

    private void checkRolledBack(JarNode old) throws Exception {
        finish("price");
        finish("payments");
        old.awaitDone("price", "interrupted");
        assertThat(old.trigger("price", "interrupted").getString("reason")).isEqualTo("duplicate");
        assertThat(old.trigger("stock", "still-paused").getString("reason")).isEqualTo("paused");
        old.command("resume", "--all");
        for (String job : List.of("price", "stock", "payments", "export")) {
            run(old, job, "rolled-back");
        }
        old.command("exec", "--all", "--wait=1m", "--", "sh", "work.sh", "rolled-back");

        assertThat(journal()).endsWith("price", "stock", "payments", "export", "rolled-back");
        assertThat(runsOf("payments")).as("the abandoned run is not repeated").isEqualTo(2);
        assertThat(old.command("status")).contains("payments").doesNotContain("#deployment", "#reserved");
        pollSlowly(
                "the only problem is the one that each run of export causes",
                () -> old.problems().equals(List.of("killed-children export")));
        assertNoUnexpectedError(old);
    }

    /** Ignores the error about a run that must not be repeated, because some tests leave such a run on purpose. */
    private static void assertNoUnexpectedError(JarNode node) throws IOException {
        assertThat(node.logWithoutSlowStarts())
                .filteredOn(line -> !line.contains("the run will not be repeated"))
                .noneMatch(line -> line.contains("level=error") || line.contains("Exception"));
    }

    /** The names and contents of all ledgers. */
    private String storedLedgers(Setup setup) throws Exception {
        if (setup == Setup.MYSQL) {
            return stores.mysql()
                    .query("SET group_concat_max_len = 1000000;"
                            + " SELECT CONVERT(GROUP_CONCAT(name, ledger) USING utf8mb4) FROM indexer_lock");
        }
        StringBuilder ledgers = new StringBuilder();
        for (String key : stores.redis().list("KEYS", "*:ledger")) {
            ledgers.append(key).append(stores.redis().command("HGET", key, "ledger"));
        }
        return ledgers.toString();
    }

    private JarNode startNode(String name, Setup setup, Path jar) throws Exception {
        JarNode node = new JarNode(name, folder, stores.yaml(setup) + SETTINGS);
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
