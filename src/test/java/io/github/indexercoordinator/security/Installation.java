package io.github.indexercoordinator.security;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.Main;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A configuration and a state directory from which a test starts commands, nodes and embedded nodes, each in its own
 * JVM.
 */
final class Installation implements AutoCloseable {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path folder;
    private final int port = Ports.free();
    private final Map<String, String> environment = new HashMap<>();
    private final List<CoordinatorProcess> processes = new ArrayList<>();

    enum Form {
        COMMAND,
        NODE,
        NODE_WITH_SOCKET,
        EMBEDDED
    }

    /** An application that embeds a node in a plain Vert.x instance. */
    public static final class Embedder {
        private Embedder() {}

        public static void main(String[] arguments) {
            answer(EmbeddedNode.start(Vertx.vertx(), Path.of(arguments[0])));
        }
    }

    Installation(Path folder) {
        this.folder = folder;
        environment.put("XDG_STATE_HOME", folder.resolve("state").toString());
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    Map<String, String> environment() {
        return environment;
    }

    /**
     * Starts the product in the given form. For a node, waits until the node serves HTTP.
     *
     * @param command the arguments for {@link Form#COMMAND}, which the other forms ignore
     */
    @CanIgnoreReturnValue
    CoordinatorProcess start(Form form, String settings, String... command) throws Exception {
        String socket = form == Form.NODE_WITH_SOCKET ? file("door").toString() : "";
        Files.writeString(file("coordinator.yaml"), settings + """
                node: web1
                http: { port: %d }
                door: { socket: '%s' }
                defaults: { directory: . }
                """.formatted(port, socket));
        if (form == Form.COMMAND) {
            return command(command);
        }
        CoordinatorProcess node = form == Form.EMBEDDED ? launch(Embedder.class, "coordinator.yaml") : command("run");
        try {
            pollSlowly("the node is live", this::isLive);
        } catch (AssertionError e) {
            throw new AssertionError(node.out() + node.err(), e);
        }
        return node;
    }

    private boolean isLive() throws InterruptedException {
        try {
            return http("GET", "/health/live", "").statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    CoordinatorProcess command(String... arguments) throws IOException {
        return launch(
                Main.class,
                Stream.concat(Stream.of("-c", "coordinator.yaml"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private CoordinatorProcess launch(Class<?> main, String... arguments) throws IOException {
        CoordinatorProcess process = CoordinatorProcess.start(
                folder,
                builder -> {
                    builder.environment().putAll(environment);
                    Collections.replaceAll(builder.command(), Main.class.getName(), main.getName());
                },
                arguments);
        processes.add(process);
        return process;
    }

    void trigger(String job) throws Exception {
        pollSlowly("the node is ready", () -> http("GET", "/health/ready", "").statusCode() == 200);
        assertThat(http("POST", "/api/triggers/" + job + "?decision=true", "").body())
                .contains("lock-won");
    }

    /** Sends a request without the token. */
    HttpResponse<String> http(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(30))
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        processes.forEach(CoordinatorProcess::close);
    }
}
