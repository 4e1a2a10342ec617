package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests embedded nodes in applications that lack one of the node's libraries or use a different version of it. */
@Tag("slow")
final class ApplicationLibrariesIT {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String SLF4J_1 = "org.slf4j:slf4j-api:1.7.36";
    private static final String UNUSED_NETTY_4_1 = "io.netty:netty-codec-mqtt:4.1.118.Final";
    private static final String MIXTURE = "mixes Netty 4.1 and 4.2";
    private static final String LOST_SPANS = "the OpenTelemetry agent receives no spans";

    @TempDir
    private static Path libraries;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"builder", "builder with Vertx", "file", "file with handlers"})
    void vertx4IsRefusedWithoutAdviceToUpgradeVertx(String way) throws Exception {
        String classPath = library("io.vertx:vertx-core:4.5.22") + ":" + without("vertx-");

        assertThat(run(classPath, Start.class, way))
                .contains("IllegalStateException: a node needs Vert.x 5.0 or newer, but found vertx-core 4.5.22")
                .contains("Quarkus 3")
                .doesNotContain("use version", "netty-bom");
    }

    @ParameterizedTest
    @ValueSource(strings = {"builder", "builder with Vertx", "file", "file with handlers", "verticle"})
    void slf4j1IsRefused(String way) throws Exception {
        String classPath = library(SLF4J_1) + ":" + without("slf4j-api-");

        assertThat(run(classPath, Start.class, way))
                .contains("IllegalStateException: a node needs SLF4J 2.0 or newer, but found slf4j-api 1.7.36");
    }

    @Test
    void slf4j1IsRefusedIfItHidesSlf4j2() throws Exception {
        assertThat(run(library(SLF4J_1) + ":" + CLASS_PATH, Start.class, "builder"))
                .contains("a node needs SLF4J 2.0 or newer");
    }

    @Test
    void jobsRunWithTheOldestSupportedSlf4j() throws Exception {
        String classPath = library("org.slf4j:slf4j-api:2.0.0") + ":" + library("org.slf4j:slf4j-simple:2.0.0") + ":"
                + without("slf4j-api-|logback-");

        assertThat(runJobs(classPath)).contains("java succeeded after");
    }

    @Test
    void prometheusRegistryOlderThan1Dot13IsRefused() throws Exception {
        String classPath = library("io.micrometer:micrometer-registry-prometheus:1.12.13") + ":"
                + without("micrometer-registry-prometheus-");

        assertThat(run(classPath, Start.class, "builder"))
                .contains("IllegalStateException: a node needs micrometer-registry-prometheus 1.13 or newer");
    }

    @Test
    void jobsHttpAndMetricsWorkWithoutOpenTelemetry() throws Exception {
        assertThat(runJobs(without("opentelemetry-"))).doesNotContain(LOST_SPANS, MIXTURE);
    }

    @Test
    void openTelemetryAgentWithoutTheApiCausesAWarning() throws Exception {
        Path agent = library("io.opentelemetry.javaagent:opentelemetry-javaagent:2.20.1");

        assertThat(runJobs(without("opentelemetry-") + ":" + agent)).containsOnlyOnce(LOST_SPANS);
    }

    @Test
    void unusedNettyJarOfADifferentVersionCausesOneWarning() throws Exception {
        assertThat(runJobs(CLASS_PATH + ":" + library(UNUSED_NETTY_4_1)))
                .containsOnlyOnce(MIXTURE)
                .contains("netty-codec-mqtt 4.1.118.Final", "io.netty:netty-bom");
    }

    @Test
    void deployedVerticleWarnsOfMixedNettyVersions() throws Exception {
        assertThat(run(CLASS_PATH + ":" + library(UNUSED_NETTY_4_1), Start.class, "verticle"))
                .contains(MIXTURE, "the node started");
    }

    @Test
    void mixedNettyVersionsInAMergedJarCauseAWarning() throws Exception {
        Path merged = Files.copy(Release.CURRENT_JAR, folder.resolve("merged application.jar"));
        addMissingFiles(library(UNUSED_NETTY_4_1), merged);

        assertThat(runJobs(merged + ":" + without("netty-"))).contains(MIXTURE, "netty-codec-mqtt 4.1.118.Final");
    }

    @Test
    void relocatedNettyCausesNoVersionWarning() throws Exception {
        assertThat(runJobs(library("io.grpc:grpc-netty-shaded:1.68.1") + ":" + CLASS_PATH))
                .doesNotContain(MIXTURE);
    }

    private static void addMissingFiles(Path source, Path target) throws Exception {
        try (FileSystem from = FileSystems.newFileSystem(source);
                FileSystem to = FileSystems.newFileSystem(target);
                Stream<Path> files = Files.walk(from.getPath("/"))) {
            for (Path file : files.toList()) {
                Path copy = to.getPath(file.toString());
                if (Files.notExists(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** Downloads a jar, given as GROUP:ARTIFACT:VERSION. */
    private static Path library(String coordinates) throws Exception {
        String[] parts = coordinates.split(":", -1);
        Path jar = libraries.resolve(parts[1] + "-" + parts[2] + ".jar");
        if (Files.notExists(jar)) {
            Programs.run(new ProcessBuilder(
                    "./mvnw",
                    "-B",
                    "-q",
                    "dependency:copy",
                    "-Dartifact=" + coordinates,
                    "-DoutputDirectory=" + libraries));
        }
        return jar;
    }

    /** The tests' class path, without the jars whose names start with this pattern. */
    private static String without(String names) {
        String remaining = Stream.of(CLASS_PATH.split(":", -1))
                .filter(entry -> !entry.matches(".*/(" + names + ")[^/]*\\.jar"))
                .collect(Collectors.joining(":"));
        assertThat(remaining).isNotEqualTo(CLASS_PATH);
        return remaining;
    }

    private String runJobs(String classPath) throws Exception {
        String output = run(classPath, Jobs.class, "");
        assertThat(output)
                .contains("java: succeeded", "command: succeeded", "indexer_runs_active")
                .doesNotContain("NoClassDefFoundError");
        return output;
    }

    private String run(String classPath, Class<?> application, String way) throws Exception {
        Path file = Files.writeString(folder.resolve("coordinator.yaml"), """
                redis: { topology: none }
                http: { port: 0, token: not-a-secret }
                jobs:
                  java: { command: [] }
                  command: { command: ['true'], directory: . }
                """);
        ProcessBuilder program = Programs.java("-cp", classPath, application.getName(), file.toString(), way);
        return Programs.run(program.redirectErrorStream(true));
    }

    /** Starts a node in the given way, and prints the result. Uses only methods that Vert.x 4 has too. */
    static final class Start {
        private Start() {}

        public static void main(String[] arguments) throws Exception {
            String result = start(Path.of(arguments[0]), arguments[1])
                    .map("the node started")
                    .otherwise(Throwable::toString)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            System.out.println(result);
            System.exit(0);
        }

        private static Future<?> start(Path file, String way) throws Exception {
            return switch (way) {
                case "builder" -> start(EmbeddedNode.builder(), file);
                case "builder with Vertx" -> start(EmbeddedNode.builder(Vertx.vertx()), file);
                case "file" -> EmbeddedNode.start(Vertx.vertx(), file);
                case "file with handlers" ->
                    EmbeddedNode.start(Vertx.vertx(), file, Map.of("java", context -> Future.succeededFuture()));
                case "verticle" -> Verticle.deploy(file);
                default -> throw new IllegalArgumentException(way);
            };
        }

        private static Future<?> start(EmbeddedNode.Builder builder, Path file) {
            return builder.file(file)
                    .set("jobs.command.env", Map.of("NAME", "value"))
                    .job("java", "@every 1h", context -> {})
                    .asyncJob("async", context -> Future.succeededFuture())
                    .onEvent(event -> {})
                    .start();
        }
    }

    private static final class Verticle {
        static Future<?> deploy(Path file) throws Exception {
            BootClock clock = SystemBootClock.ofThisHost();
            return Vertx.vertx()
                    .deployVerticle(new NodeVerticle(
                            ConfigurationLoader.ofProcess(MagentoInstallations.ofProcess())
                                    .load(file),
                            new HostResources(clock, Clock.systemUTC(), new GuardLauncher(GuardTools.find(), clock)),
                            new Secret("not-a-secret")));
        }
    }

    /** Runs a Java job and a command, and prints their outcomes and the metrics. */
    static final class Jobs {
        private Jobs() {}

        public static void main(String[] arguments) throws Exception {
            BlockingQueue<JsonObject> released = new LinkedBlockingQueue<>();
            EmbeddedNode node = answer(EmbeddedNode.builder()
                    .file(Path.of(arguments[0]))
                    .job("java", context -> {})
                    .onEvent(event -> {
                        if (event.getString("event").equals("released")) {
                            released.add(event);
                        }
                    })
                    .start());
            try {
                for (String job : List.of("java", "command")) {
                    answer(node.trigger(job));
                    System.out.println(job + ": " + released.take().getString("outcome"));
                }
                URI metrics = URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics");
                try (InputStream text = metrics.toURL().openStream()) {
                    text.transferTo(System.out);
                }
            } finally {
                node.stop();
            }
        }
    }
}
