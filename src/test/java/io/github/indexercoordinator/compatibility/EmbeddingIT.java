package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.magento.watch.ShopMonitor;
import io.github.indexercoordinator.testing.LogCapture;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes inside Java applications, with the current classes and those of the last release. */
@Tag("slow")
final class EmbeddingIT {
    private static final String BUILD_CLASS_PATH =
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

    @AutoClose
    private final TestStores stores = new TestStores();

    private final Vertx application = Vertx.vertx();

    @TempDir
    private Path folder;

    @AfterEach
    void closeApplication() {
        answer(application.close());
    }

    @Test
    void fleetEventAddressCarriesAllNodesAndLocalAddressOnlyTheOwnNode() throws Exception {
        List<String> local = finishedRuns("indexer.events");
        List<String> fleet = finishedRuns("indexer.fleet.events");
        EmbeddedNode node = answer(EmbeddedNode.start(application, configuration("app", Setup.REDIS)));
        eventually(
                "the node has subscribed",
                () -> stores.redis().command("PUBSUB", "NUMPAT").equals("1"));
        EmbeddedNode other = answer(EmbeddedNode.start(stores.vertx(), configuration("web2", Setup.REDIS)));

        trigger(application, "report", "here");
        eventually("the local run is reported", () -> !local.isEmpty());
        trigger(stores.vertx(), "export", "there");
        eventually("the remote run is reported", () -> fleet.contains("web2"));
        answer(other.close());
        answer(node.close());
        answer(node.close());

        assertThat(fleet).containsExactly("app", "web2");
        assertThat(local).containsExactly("app");
        assertThat(application.deploymentIDs()).isEmpty();
    }

    @Test
    void closingVertxStopsTheJobAndReleasesItsLock() throws Exception {
        answer(EmbeddedNode.start(application, configuration("app", Setup.BOTH)));
        trigger(application, "endless", "once");

        try (LogCapture log = new LogCapture("ROOT")) {
            answer(application.close());
            assertThat(log.messages(Level.ERROR)).isEmpty();
        }
        assertThat(stores.redis().command("EXISTS", "indexer_lock:endless")).isEqualTo("0");
        assertThat(stores.redis().outcome("endless")).isEqualTo("interrupted");
        assertThat(stores.mysql().query("SELECT COUNT(*) FROM indexer_lock WHERE owner <> ''"))
                .isEqualTo("0");
    }

    @Test
    void aNodeLogsNoErrorUnderTheAclOfTheLastRelease() throws Exception {
        Path file = configuration("app", Setup.REDIS);
        Files.writeString(file, Files.readString(file).replace("redis://", "redis://coordinator:PASSWORD@"));
        assertThat(stores.redisServer()
                        .command(Release.LAST.read("acl.txt").strip().split(" ", -1)))
                .isEqualTo("OK");
        List<String> finished = finishedRuns("indexer.events");

        try (LogCapture log = new LogCapture("ROOT")) {
            EmbeddedNode node = answer(EmbeddedNode.start(application, file));
            trigger(application, "report", "once");
            eventually("the run has finished", () -> !finished.isEmpty());
            answer(node.close());
            assertThat(log.messages(Level.ERROR)).isEmpty();
        }
    }

    @Test
    void newMagentoIndexerBecomesAJob() throws Exception {
        Path shop = folder.resolve("shop");
        installIndexer(shop, "price");
        Path file = configuration("app", Setup.REDIS);
        Files.writeString(file, "magento: { root: '" + shop + "', discover: true }\n", StandardOpenOption.APPEND);
        // The node caches Magento's answer in the user's home directory.
        String home = System.setProperty("user.home", folder.toString());
        try {
            answer(EmbeddedNode.start(application, file));
        } finally {
            System.setProperty("user.home", home);
        }
        assertThat(decision(application, "feed", "early")).isEqualTo("trigger-rejected");

        installIndexer(shop, "feed");
        application.eventBus().publish(ShopMonitor.DISCOVER, "");

        eventually("the job runs", () -> decision(application, "feed", "late").equals("lock-won"));
    }

    private static void installIndexer(Path shop, String id) throws Exception {
        Map<String, String> files = Map.of(
                "app/etc/env.php", "<?php return ['db' => ['table_prefix' => '']];",
                "app/etc/config.php", "<?php return ['modules' => ['A_B' => 1]];",
                "app/code/A/B/etc/module.xml", "<config><module name='A_B'/></config>",
                "app/code/A/B/etc/indexer.xml", "<config><indexer id='" + id + "'/></config>",
                "bin/magento", "#!/bin/sh\nprintf '%-40s %s\\n' " + id + " Title\n");
        for (Map.Entry<String, String> entry : files.entrySet()) {
            Path file = shop.resolve(entry.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, entry.getValue());
        }
        assertThat(shop.resolve("bin/magento").toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aSecondNodeOnOneVertxCausesAWarning() throws Exception {
        try (LogCapture log = new LogCapture("ROOT")) {
            answer(answer(EmbeddedNode.start(application, configuration("closed", Setup.MEMORY)))
                    .close());
            answer(EmbeddedNode.start(application, configuration("first", Setup.MEMORY)));
            answer(EmbeddedNode.start(application, configuration("second", Setup.MEMORY)));

            assertThat(log.messages(Level.WARN))
                    .filteredOn(message -> message.contains("shares its Vertx"))
                    .singleElement()
                    .asString()
                    .contains("second");
        }
    }

    @Test
    void invalidConfigurationFailsTheStartOfAnEmbeddedNode() throws Exception {
        Path file = Files.writeString(folder.resolve("invalid.yaml"), "lock: { ttl: soon }");
        assertThatThrownBy(() -> answer(EmbeddedNode.start(application, file)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("lock.ttl");
    }

    @Test
    void aProgramWrittenForTheLastReleaseCompiles() {
        compileEmbedder(Release.CURRENT_JAR);
    }

    @Test
    void aProgramCompiledAgainstTheLastReleaseRuns() throws Exception {
        compileEmbedder(Release.LAST.jar());
        // The application's own resources come first on the class path and must not replace the node's.
        Files.writeString(Files.createDirectory(folder.resolve("sql")).resolve("schema.sql"), "not the node's");
        String file = configuration("app", Setup.MYSQL).toString();
        assertThat(Programs.run(Programs.java("-cp", folder + ":" + Release.CURRENT_JAR, "Embedder", file)))
                .contains("lock-won");
    }

    @Test
    void theExampleProjectRunsOnTheThinArtifactAndSurvivesAKilledNode() throws Exception {
        String thin = "target/indexer-coordinator-" + Version.current() + ".jar";
        try (ZipFile jar = new ZipFile(thin)) {
            assertThat(jar.stream().map(ZipEntry::getName)).noneMatch(name -> name.matches("io/vertx/.*|.*logback.*"));
        }
        assertThat(Path.of("docs/examples/embedding/pom.xml")).content().contains(">" + Version.current() + "<");
        Programs.run(new ProcessBuilder(
                "./mvnw", "-B", "-q", "install:install-file", "-Dfile=" + thin, "-DpomFile=pom.xml"));
        Programs.run(new ProcessBuilder("cp", "-R", "docs/examples/embedding/.", folder.toString()));

        stores.redis().command("PING");
        stores.mysql().query("DO 0");
        Path libraries = folder.resolve("classpath");
        List<Process> started = new ArrayList<>();
        try {
            started.add(startExample(
                    "first",
                    new ProcessBuilder(
                            "./mvnw",
                            "-B",
                            "-q",
                            "-f",
                            folder.toString(),
                            "compile",
                            BUILD_CLASS_PATH,
                            "exec:exec",
                            "-Dmdep.outputFile=" + libraries)));
            // Maven may have to download its plugins first.
            eventually(
                    "the example is built",
                    Duration.ofMinutes(10),
                    () -> Files.exists(libraries) || !started.get(0).isAlive());
            assertThat(libraries).as(output("first")).exists();
            pollSlowly("the first node runs the job", () -> output("first").contains("page 1 of attempt 1"));
            String classPath = folder.resolve("target/classes") + ":" + Files.readString(libraries);
            started.add(startExample("second", Programs.java("-Dpages=1", "-cp", classPath, "example.Application")));
            pollSlowly(
                    "the second node skips its trigger", () -> output("second").contains("trigger skipped"));
            assertThat(output("first")).doesNotContain("ERROR");
            assertThat(output("second")).doesNotContain("page 1");

            kill(started.get(0));
            pollSlowly("the second node takes over", () -> output("second").contains("page 1 of attempt 2"));
            eventually(
                    "the run succeeds",
                    () -> "succeeded"
                            .equals(new JsonObject(stores.redis()
                                            .command("hget", "{reports:indexer_lock:report}:ledger", "ledger"))
                                    .getJsonObject("last", new JsonObject())
                                    .getString("outcome")));
        } finally {
            started.forEach(EmbeddingIT::kill);
        }
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    /** All processes have the default node name and share a state directory, as they do in a first trial. */
    private Process startExample(String name, ProcessBuilder example) throws Exception {
        example.environment()
                .putAll(Map.of(
                        "COORDINATOR_REDIS_WAIT_AFTER_START",
                        "false",
                        "REDIS_URL",
                        stores.redisServer().uri(),
                        "COORDINATOR_MYSQL_URI",
                        stores.mysqlUri(),
                        "COORDINATOR_REDIS_COMMAND_TIMEOUT",
                        "5s",
                        "COORDINATOR_MYSQL_COMMAND_TIMEOUT",
                        "5s",
                        "COORDINATOR_LOCK_TTL",
                        "15s",
                        "COORDINATOR_LOCK_HEARTBEAT",
                        "2s",
                        "COORDINATOR_LOCK_KILL_GRACE",
                        "1s",
                        "XDG_STATE_HOME",
                        folder.toString()));
        return example.redirectErrorStream(true)
                .redirectOutput(folder.resolve(name).toFile())
                .start();
    }

    private String output(String name) throws Exception {
        return Files.readString(folder.resolve(name));
    }

    @Test
    void javaJobNeedsNoToolsOrStateDirectoryAndTheJvmExitsAfterClose() throws Exception {
        for (String tool : List.of("bash", "busybox", "setsid", "perl")) {
            Files.createSymbolicLink(folder.resolve(tool), Path.of("/bin/false"));
        }
        stores.redis().command("PING");
        ProcessBuilder program = Programs.java(
                "-cp",
                System.getProperty("java.class.path"),
                OneRun.class.getName(),
                stores.redisServer().uri());
        program.environment().put("PATH", folder.toString());
        program.environment()
                .put(
                        "XDG_STATE_HOME",
                        Files.createFile(folder.resolve("no-directory")).toString());

        assertThat(Programs.run(program.redirectErrorStream(true))).contains("no lock store; call");
        assertThat(stores.redis().outcome("report")).isEqualTo("succeeded");
    }

    /** Exits only if both the failed start and {@code close} have closed their {@code Vertx}. */
    static final class OneRun {
        public static void main(String[] args) {
            EmbeddedNode.Builder builder = EmbeddedNode.builder()
                    .job("report", context -> context.log("done"))
                    .set("stop.wait", "1m");
            System.out.println(builder.start()
                    .map("started")
                    .otherwise(Throwable::getMessage)
                    .await());
            builder.redis(args[0])
                    .set("redis.commandTimeout", "5s")
                    .start()
                    .compose(node -> node.trigger("report").compose(decision -> node.close()))
                    .await();
        }
    }

    private void compileEmbedder(Path jar) {
        String source = Release.LAST.fixture("Embedder.java").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", jar.toString(), "-d", folder.toString(), source))
                .isZero();
    }

    private List<String> finishedRuns(String address) {
        List<String> nodes = new CopyOnWriteArrayList<>();
        application.eventBus().<JsonObject>consumer(address, message -> {
            if (message.body().getString("event").equals("released")) {
                nodes.add(message.body().getString("node"));
            }
        });
        return nodes;
    }

    private static void trigger(Vertx vertx, String job, String id) {
        assertThat(decision(vertx, job, id)).isEqualTo("lock-won");
    }

    private static String decision(Vertx vertx, String job, String id) {
        return answer(vertx.eventBus().<JsonObject>request("indexer.trigger", JsonObject.of("indexer", job, "id", id)))
                .body()
                .getString("event");
    }

    private Path configuration(String node, Setup setup) throws Exception {
        return Files.writeString(folder.resolve(node + ".yaml"), stores.yaml(setup) + """
                node: %s
                http: { port: 0, token: not-a-secret }
                stop: { wait: 200ms }
                defaults: { directory: ., command: ['true'] }
                indexers: { report: {}, export: {}, endless: { command: [sleep, '600'] } }
                """.formatted(node));
    }
}
