package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Ports;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds {@code docs/examples/spring-boot} outside the checkout, and runs it. */
@Tag("slow")
final class SpringBootIT {
    private static final String BOOT_3 = "3.5.16";
    private static final String BOOT_4 = "4.2.1";
    private static final String ITS_OWN_NETTY = "${netty.version}";
    private static final Pattern STARTED = Pattern.compile("report started \\(run \\w+, trigger (\\S+)\\)");

    private final List<Process> started = new ArrayList<>();

    @AutoClose
    private final TestStores stores = new TestStores();

    @TempDir
    private Path folder;

    @BeforeAll
    static void installArtifact() throws Exception {
        String thin = "target/indexer-coordinator-" + Version.current() + ".jar";
        Programs.run(new ProcessBuilder(
                "./mvnw", "-B", "-q", "install:install-file", "-Dfile=" + thin, "-DpomFile=pom.xml"));
    }

    @AfterEach
    void killApplications() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @ParameterizedTest
    @ValueSource(strings = {BOOT_3, BOOT_4})
    void twoSpringApplicationsRunEachSlotOnceAndSigtermLetsARunFinish(String boot) throws Exception {
        copyExample(boot, boot.equals(BOOT_3) ? "4.2.22.Final" : ITS_OWN_NETTY);
        maven("-DfailIfNoTests");
        Map<String, Process> nodes = Map.of("app1", start("app1", Map.of()), "app2", start("app2", Map.of()));
        for (String node : nodes.keySet()) {
            awaitOutput(node, "Started Application");
        }
        int earlier = slots().size();
        pollSlowly("two slots have run with both nodes", () -> slots().size() >= earlier + 2);

        List<String> busy = new ArrayList<>();
        eventually("a run is in progress", () -> {
            for (String node : nodes.keySet()) {
                if (output(node).stripTrailing().endsWith("writing the report")) {
                    nodes.get(node).destroy();
                    return busy.add(node);
                }
            }
            return false;
        });

        awaitOutput(busy.get(0), "closing the reports");
        String log = output(busy.get(0));
        assertThat(log.substring(log.lastIndexOf("writing the report")))
                .containsSubsequence("the report is written", "report succeeded after", "closing the reports");
        assertThat(slots()).doesNotHaveDuplicates().allMatch(slot -> slot.getEpochSecond() % 10 == 0);
        assertThat(output("app1") + output("app2")).contains("report skipped").doesNotContain("ERROR");
    }

    @Test
    void jobsStartAfterFlywayAndStopBeforeTheRedisClient() throws Exception {
        Map<String, String> settings = buildWithFlywayAndRedis();

        Process lazy = start("lazy", with(settings, "SPRING_MAIN_LAZYINITIALIZATION", "true"));
        awaitOutput("lazy", "rows: []");
        // A stop just after "report started" hands the run off without calling the handler.
        awaitOutput("lazy", "the handler is waiting");
        // Unlike Process.destroy, this leaves stdin open. The run continues until stdin is closed.
        lazy.toHandle().destroy();
        awaitOutput("lazy", "report: waiting for the run");
        lazy.getOutputStream().close();
        pollSlowly("the application has exited", () -> !lazy.isAlive());
        assertThat(output("lazy"))
                .containsSubsequence("Successfully applied 1 migration", "connected to MySQL", "report succeeded")
                .doesNotContain("report failed");

        assertThat(failedStart("broken", with(settings, "SPRING_PROFILES_ACTIVE", "broken")))
                .contains("broken release")
                .doesNotContain("connected to MySQL");

        start("released", with(settings, "SPRING_PROFILES_ACTIVE", "released"))
                .getOutputStream()
                .close();
        awaitOutput("released", "report succeeded");
    }

    @Test
    void flywayMigratesAnEmptyDatabaseFirstWithEagerBeans() throws Exception {
        start("eager", buildWithFlywayAndRedis());

        awaitOutput("eager", "rows: []");
        assertThat(output("eager")).containsSubsequence("Successfully applied 1 migration", "connected to MySQL");
    }

    @Test
    void springHealthIsDownUntilTheStoreAcceptsThePassword() throws Exception {
        copyExample(BOOT_3, "4.2.22.Final");
        addDependency("org.springframework.boot", "spring-boot-starter-web");
        maven("-Dmaven.test.skip");
        stores.redis().command("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all");
        String mistyped = stores.redisServer().uri().replace("//", "//app:mistyped@");
        int port = Ports.free();
        start("app", Map.of("REDIS_URL", mistyped, "SERVER_ADDRESS", "127.0.0.1", "SERVER_PORT", "" + port));
        awaitOutput("app", "Started Application");

        assertThat(healthStatus(port)).as("health with a wrong password").isEqualTo(503);

        stores.redis().command("ACL", "SETUSER", "app", ">mistyped");
        pollSlowly("the application is healthy", () -> healthStatus(port) == 200);
    }

    @Test
    void springTestContextsFireNoScheduleAndShareNoLocks() throws Exception {
        copyExample(BOOT_3, "4.2.22.Final");
        Files.copy(
                Path.of("src/test/resources/spring/CachedContextTest.java.txt"),
                folder.resolve("src/test/java/example/CachedContextTest.java"));

        maven("-Dtest=CachedContextTest");
    }

    @Test
    void startErrorNamesTheOutdatedNettyOfSpringBoot3() throws Exception {
        build(BOOT_3, ITS_OWN_NETTY);

        assertThat(failedStart("app", Map.of()))
                .contains("a node needs Netty 4.2.0 or newer, but found 4.1.", "netty.version")
                .doesNotContain("NoClassDefFoundError");
    }

    @Test
    void oldestSupportedNettyRunsJobsButHttpIsRefused() throws Exception {
        build(BOOT_3, "4.2.0.Final");

        assertThat(failedStart("server", Map.of("COORDINATOR_HTTP_PORT", "" + Ports.free())))
                .contains("the HTTP server needs Netty 4.2.16 or newer, but found 4.2.0.Final");
        assertThat(failedStart("client", Map.of("COORDINATOR_DEFAULTS_PING", "http://127.0.0.1:" + Ports.free())))
                .contains("target needs Netty 4.2.16");
        stores.mysql().query("DO 0");
        start("plain", Map.of("COORDINATOR_MYSQL_URI", stores.mysqlUri(), "COORDINATOR_MYSQL_COMMAND_TIMEOUT", "5s"));
        awaitOutput("plain", "report succeeded");
        assertThat(output("plain")).contains("connected to MySQL").doesNotContain("ERROR", "NoSuch");
    }

    @Test
    void oldestNettyForHttpServesAndSendsRequests() throws Exception {
        build(BOOT_3, "4.2.16.Final");
        int port = Ports.free();
        try (NotificationSink monitor = new NotificationSink()) {
            start("app", Map.of("COORDINATOR_HTTP_PORT", "" + port, "COORDINATOR_DEFAULTS_PING", monitor.url("/ping")));
            awaitOutput("app", "report succeeded");

            eventually("the ping arrives", () -> !monitor.requests("/ping").isEmpty());
        }
        try (var status =
                URI.create("http://127.0.0.1:" + port + "/api/status").toURL().openStream()) {
            assertThat(status).asString(UTF_8).contains("report");
        }
    }

    private void build(String boot, String netty) throws Exception {
        copyExample(boot, netty);
        maven("-Dmaven.test.skip");
    }

    private void copyExample(String boot, String netty) throws Exception {
        Programs.run(new ProcessBuilder("cp", "-R", "docs/examples/spring-boot/.", folder.toString()));
        Path pom = folder.resolve("pom.xml");
        String text = Files.readString(pom);
        assertThat(text).contains(">" + BOOT_3 + "<", ">" + Version.current() + "<");
        Files.writeString(
                pom,
                text.replace(BOOT_3, boot)
                        .replaceFirst(
                                "(?<=netty-bom</artifactId>\\s{1,20}<version>)[^<]+", Matcher.quoteReplacement(netty)));
        if (boot.equals(BOOT_4)) {
            addDependency("org.springframework.boot", "spring-boot-sql");
            replace("src/main/java/example/Jobs.java", "actuate.health", "health.contributor");
            replace("src/test/java/example/ApplicationTest.java", "actuate.health", "health.contributor");
        }
    }

    private void addDependency(String group, String artifact) throws Exception {
        replace(
                "pom.xml",
                "\n  </dependencies>",
                "<dependency><groupId>%s</groupId><artifactId>%s</artifactId></dependency>\n  </dependencies>"
                        .formatted(group, artifact));
    }

    private void replace(String file, String text, String replacement) throws Exception {
        Path path = folder.resolve(file);
        Files.writeString(path, Files.readString(path).replace(text, replacement));
    }

    /** Returns the variables that make the application and its node share an empty database. */
    private Map<String, String> buildWithFlywayAndRedis() throws Exception {
        copyExample(BOOT_3, "4.2.22.Final");
        addDependency("org.springframework.boot", "spring-boot-starter-data-redis");
        addDependency("org.springframework.boot", "spring-boot-starter-jdbc");
        addDependency("org.flywaydb", "flyway-mysql");
        addDependency("org.mariadb.jdbc", "mariadb-java-client");
        Files.writeString(
                folder.resolve("src/main/java/example/Application.java"),
                Files.readString(Path.of("src/test/resources/spring/Application.java.txt")));
        Path migrations = Files.createDirectories(folder.resolve("src/main/resources/db/migration"));
        Files.writeString(migrations.resolve("V1__reports.sql"), "CREATE TABLE reports (id INT);");
        maven("-Dmaven.test.skip");
        stores.mysql().query("DO 0");
        URI database = URI.create(stores.mysqlUri());
        return Map.of(
                "COORDINATOR_MYSQL_URI", database.toString(),
                "COORDINATOR_MYSQL_COMMAND_TIMEOUT", "5s",
                "SPRING_DATA_REDIS_URL", stores.redisServer().uri(),
                "SPRING_LIFECYCLE_TIMEOUTPERSHUTDOWNPHASE", "1ms",
                "SPRING_DATASOURCE_URL",
                        "jdbc:mariadb://%s:%d%s?user=%s"
                                .formatted(
                                        database.getHost(),
                                        database.getPort(),
                                        database.getPath(),
                                        database.getUserInfo().replace(":", "&password=")));
    }

    private static Map<String, String> with(Map<String, String> settings, String name, String value) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(name, value);
        return all;
    }

    private void maven(String option) throws Exception {
        Process maven =
                launch("maven", new ProcessBuilder("./mvnw", "-B", "-q", "-f", folder.toString(), option, "package"));
        // Maven may have to download Spring first.
        eventually("the example is built", Duration.ofMinutes(10), () -> !maven.isAlive());
        assertThat(maven.exitValue()).as(output("maven")).isZero();
    }

    @CanIgnoreReturnValue
    private Process start(String node, Map<String, String> settings) throws Exception {
        stores.redis().command("PING");
        ProcessBuilder application = Programs.java(
                "-XX:TieredStopAtLevel=1",
                "-jar",
                folder.resolve("target/application.jar").toString());
        application
                .environment()
                .putAll(Map.of(
                        "COORDINATOR_REDIS_WAIT_AFTER_START",
                        "false",
                        "REDIS_URL",
                        stores.redisServer().uri(),
                        "COORDINATOR_NODE",
                        node,
                        "COORDINATOR_REDIS_COMMAND_TIMEOUT",
                        "5s",
                        "XDG_STATE_HOME",
                        folder.resolve(node + "-state").toString()));
        application.environment().putAll(settings);
        return launch(node, application);
    }

    private Process launch(String name, ProcessBuilder program) throws Exception {
        Process process = program.redirectErrorStream(true)
                .redirectOutput(folder.resolve(name).toFile())
                .start();
        started.add(process);
        return process;
    }

    private String failedStart(String node, Map<String, String> settings) throws Exception {
        Process process = start(node, settings);
        pollSlowly("the application has exited", () -> !process.isAlive());
        assertThat(process.exitValue()).isNotZero();
        return output(node);
    }

    private void awaitOutput(String node, String text) throws Exception {
        pollSlowly(
                node + " prints " + text,
                () -> output(node).contains(text) || output(node).contains("Application run failed"));
        assertThat(output(node)).contains(text);
    }

    private static int healthStatus(int port) throws Exception {
        URI health = URI.create("http://127.0.0.1:" + port + "/actuator/health");
        var connection = (HttpURLConnection) health.toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private List<Instant> slots() throws Exception {
        return Stream.of(output("app1"), output("app2"))
                .flatMap(log -> STARTED.matcher(log).results())
                .map(found -> Instant.parse(found.group(1).replaceFirst("(T\\d\\d:\\d\\d)Z", "$1:00Z")))
                .toList();
    }

    private String output(String name) throws Exception {
        return Files.readString(folder.resolve(name));
    }
}
