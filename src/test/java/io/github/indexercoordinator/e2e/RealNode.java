package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A node in its own process, started by the {@code run} command, that runs real commands under the guard. */
record RealNode(String name, CoordinatorProcess process, int port) {
    // Long enough for a JVM that starts together with others on a busy machine.
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    /** Writes the node's configuration to the folder, and starts the node. */
    static RealNode start(String name, Path folder, String settings) throws IOException {
        int port = Ports.free();
        Path file = configure(name, port, folder, settings);
        return new RealNode(name, CoordinatorProcess.start(folder, "-c", file.toString(), "run"), port);
    }

    @CanIgnoreReturnValue
    private static Path configure(String name, int port, Path folder, String settings) throws IOException {
        String own = "node: %s%nhttp: { port: %d, token: not-a-secret }%n".formatted(name, port);
        return Files.writeString(folder.resolve(name + ".yaml"), own + settings);
    }

    /** Replaces the node's settings, and waits until the node has reloaded them. */
    void reload(Path folder, String settings) throws Exception {
        long before = reloads();
        configure(name, port, folder, settings);
        process.signal("HUP");
        eventually(name + " has reloaded", () -> reloads() > before);
    }

    private long reloads() {
        return printed()
                .lines()
                .filter(line -> line.contains("configuration reloaded"))
                .count();
    }

    void awaitReady() throws Exception {
        eventually(name + " is ready", LIMIT, () -> status("GET", "/health/ready") == 200);
    }

    /** Returns the response's status code, or 0 if the node does not respond. */
    int status(String method, String path) throws InterruptedException {
        try {
            return http(method, path).statusCode();
        } catch (IOException notYet) {
            return 0;
        }
    }

    HttpResponse<String> http(String method, String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(), method, path);
    }

    HttpResponse<String> httpWithToken(String method, String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder().header("Authorization", "Bearer not-a-secret"), method, path);
    }

    private HttpResponse<String> send(HttpRequest.Builder builder, String method, String path)
            throws IOException, InterruptedException {
        HttpRequest request = builder.uri(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(30))
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** The node's standard output and standard error so far. */
    String printed() {
        return process.out() + process.err();
    }
}
