package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node that keeps its name, port and configuration while it is restarted from the jars of different releases. */
final class JarNode implements AutoCloseable {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int port = Ports.free();
    private final Path folder;
    private final Path file;
    private final Path log;
    private final List<String> slowStartWarnings = new ArrayList<>();
    private Path jar = Release.CURRENT_JAR;
    private @Nullable Process process;

    JarNode(String name, Path folder, String settings) throws IOException {
        this.folder = folder;
        String own = "node: %s\nhttp: { port: %d, token: not-a-secret }\n".formatted(name, port);
        file = Files.writeString(folder.resolve(name + ".yaml"), own + settings);
        log = folder.resolve(name + ".log");
    }

    /** Stops the node if it is running, starts it from a jar, and waits until it is ready. */
    void start(Path release) throws Exception {
        stop();
        jar = release;
        // Waits for the log line before polling, because Vert.x logs an exception for a connection that arrives while
        // its server is starting.
        int earlierOutput = Files.exists(log) ? log().length() : 0;
        Process started = program("run")
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()))
                .start();
        process = started;
        pollSlowly("the node is ready", () -> {
            assertThat(started.isAlive()).as("exited: %s", log()).isTrue();
            return log().indexOf("started", earlierOutput) >= 0 && isReady();
        });
        log().substring(earlierOutput)
                .lines()
                .takeWhile(line -> !line.contains("msg=started"))
                .filter(line -> line.contains("has been blocked for"))
                .forEach(slowStartWarnings::add);
    }

    private boolean isReady() throws InterruptedException {
        try {
            return http("GET", "/health/ready", "").statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Prepares a subcommand of the node's release with the node's configuration. */
    ProcessBuilder program(String... arguments) {
        ProcessBuilder builder = Programs.java("-jar", jar.toString(), "-c", file.toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("XDG_STATE_HOME", folder.toString());
        return builder.directory(folder.toFile());
    }

    /** Runs a subcommand of the node's release with the node's configuration. */
    @CanIgnoreReturnValue
    String command(String... arguments) throws Exception {
        return Programs.run(program(arguments));
    }

    @CanIgnoreReturnValue
    HttpResponse<String> http(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer not-a-secret")
                .timeout(Duration.ofSeconds(30))
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    JsonObject get(String path) throws IOException, InterruptedException {
        return new JsonObject(http("GET", path, "").body());
    }

    /**
     * Triggers a job and returns the event with the node's decision, or an empty object if the node did not accept the
     * trigger.
     */
    @CanIgnoreReturnValue
    JsonObject trigger(String job, String id) throws IOException, InterruptedException {
        String body = http("POST", "/api/triggers/" + job + "?decision=true&id=" + id, "")
                .body();
        return new JsonObject(body).getJsonObject("decision", new JsonObject());
    }

    List<JsonObject> streamedEvents(String lastId, int count) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/events"))
                .header("Last-Event-ID", lastId)
                .build();
        try (Stream<String> lines =
                CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.filter(line -> line.startsWith("data: "))
                    .limit(count)
                    .map(line -> new JsonObject(line.substring("data: ".length())))
                    .toList();
        }
    }

    void awaitStores() throws Exception {
        pollSlowly("all stores are up", () -> !get("/api/locks").encode().contains("\"answers\":false"));
    }

    void awaitDone(String job, String id) throws Exception {
        pollSlowly(
                "trigger " + id + " has had its run",
                () -> get("/api/indexers/" + job + "?triggerId=" + id).getBoolean("done", false));
    }

    /** Each open problem as its kind and subject, such as {@code failing feed}. */
    List<String> problems() throws IOException, InterruptedException {
        return get("/api/status").getJsonArray("problems", JsonArray.of()).stream()
                .map(JsonObject.class::cast)
                .map(problem -> problem.getString("kind") + " " + problem.getString("subject"))
                .toList();
    }

    void kill() {
        Objects.requireNonNull(process).destroyForcibly().onExit().join();
    }

    /** Where the current release looks for this node's runs on disk. */
    Path runDirectory() throws Exception {
        return DiskHistory.directory(
                folder.resolve("indexer-coordinator"), TestStores.configuration(Files.readString(file)));
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /**
     * The log without Vert.x's blocked-thread warnings from before each {@code started} line. A start keeps an event
     * loop busy for a fraction of a second, which an overloaded host stretches to several seconds.
     */
    Stream<String> logWithoutSlowStarts() throws IOException {
        return log().lines().filter(line -> !slowStartWarnings.contains(line));
    }

    void stop() {
        if (process != null) {
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, 1, TimeUnit.MINUTES)
                    .join()
                    .destroyForcibly();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
