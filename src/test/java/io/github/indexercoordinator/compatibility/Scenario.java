package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Drives a node into a known state, and describes what programs can observe there. Each observation is
 * one line, such as {@code GET /api/locks .locks[].fence number}, so compatibility means that no line disappears.
 */
final class Scenario {
    /** The jobs {@code queued} and {@code interrupted} run until the file {@code finish} exists. */
    static final String JOBS = """
            stop: { wait: 0s }
            defaults: { directory: ., onInterrupt: repeat }
            events: { outputTail: 1000 }
            indexers:
              succeeded: { command: [sh, -c, 'env | grep ^INDEXER_ > environment'] }
              failed: { command: [sh, -c, 'echo broken; exit 3'] }
              paused: { command: ['true'] }
              queued: { command: [sh, -c, 'until test -e finish; do sleep 0.5; done'], whenBusy: queue }
              interrupted: { command: [sh, -c, 'until test -e finish; do sleep 0.5; done'], group: catalog, whenBusy: skip }
            """;

    /** Fields whose values are recorded too, because client programs compare them. */
    private static final Set<String> ENUMS = Set.of("state", "status", "outcome", "reason", "whenBusy");

    private final SortedSet<String> observations = new TreeSet<>();
    private final JarNode node;
    private final Path folder;

    Scenario(JarNode node, Path folder) {
        this.node = node;
        this.folder = folder;
    }

    static String door(Path socket) {
        return "door: { socket: '" + socket + "' }\n";
    }

    SortedSet<String> observations() {
        return observations;
    }

    /** Drives the jobs so that, after the node has stopped, each is in the state that it is named after. */
    void play() throws Exception {
        node.awaitStores();
        for (String id : List.of("first", "second")) {
            request("POST", "/api/triggers/succeeded?decision=true&id=" + id, "");
            node.awaitDone("succeeded", id);
            node.trigger("failed", id);
            node.awaitDone("failed", id);
            node.trigger("queued", id);
            node.trigger("interrupted", id);
        }
        node.trigger("succeeded", "first");
        request("PUT", "/api/pauses/paused", "{\"for\": \"1d\", \"reason\": \"deploy\"}");
        node.trigger("paused", "first");
    }

    void observeProblems() throws Exception {
        pollSlowly("the failure is a problem", () -> node.problems().contains("failing failed"));
        // A busy node responds with its previous report, which may be older than the pause.
        pollSlowly("the pause is shown", () -> node.get("/api/status").encode().contains("\"reason\":\"deploy\""));
        request("GET", "/api/status", "");
    }

    void observeInterfaces() throws Exception {
        describe("status --json ", Json.decodeValue(node.command("status", "--json")));
        request("POST", "/api/triggers/unknown", "");
        request("DELETE", "/api/pauses/succeeded", "");
        request("DELETE", "/api/locks/succeeded", "");
        for (String path : List.of(
                "/health/live",
                "/health/ready",
                "/api/indexers/queued?triggerId=second",
                "/api/locks",
                "/api/overview",
                "/api/contention",
                "/api/history?skips=true")) {
            request("GET", path, "");
        }
        observeWorkers();
        node.http("GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("indexer_"))
                .forEach(line -> observations.add("metric " + line.replaceAll("=\"[^\"]*\"| \\S+$", "")));
        Files.readAllLines(folder.resolve("environment"))
                .forEach(line -> observations.add("variable " + line.substring(0, line.indexOf('='))));
    }

    /** Waits for the settled states, because a job is briefly {@code racing}, or {@code unknown} on a busy host. */
    private void observeWorkers() throws Exception {
        pollSlowly("each job is idle or running", () -> {
            HttpResponse<String> response = node.http("GET", "/api/indexers", "");
            if (response.body().matches("(?s).*\"state\":\"(racing|unknown)\".*")) {
                return false;
            }
            observe("GET /api/indexers ", response);
            return true;
        });
    }

    void observeSocket(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            BufferedReader replies = new BufferedReader(Channels.newReader(channel, UTF_8));
            for (String line : List.of(
                    "process PID",
                    "held",
                    "unlock",
                    "lock 0 queued",
                    "lock 10 report",
                    "held",
                    "unlock",
                    "trigger 600 interrupted",
                    "status failed",
                    "page plain failed",
                    "nonsense")) {
                channel.write(UTF_8.encode(line.replace(
                                "PID", Long.toString(ProcessHandle.current().pid())) + "\n"));
                String[] reply = replies.readLine().split(" ", 2);
                String exchange = "socket " + line + " -> " + reply[0];
                observations.add(exchange);
                if (reply.length > 1 && reply[1].matches("[\\[{].*")) {
                    describe(exchange + " ", Json.decodeValue(reply[1]));
                } else if (reply.length > 1 && reply[1].matches("[0-9. ]+")) {
                    observations.add(exchange + " " + reply[1].replaceAll("\\d+", "N"));
                }
            }
        }
    }

    private void request(String method, String path, String body) throws Exception {
        observe(method + " " + path.replaceAll("\\?.*", "") + " ", node.http(method, path, body));
    }

    private void observe(String route, HttpResponse<String> response) {
        observations.add(route + response.statusCode());
        describe(route, Json.decodeValue(response.body()));
    }

    private void describe(String path, Object value) {
        if (value instanceof JsonObject object) {
            describeFields(path, object);
        } else if (value instanceof JsonArray array) {
            array.forEach(element -> describe(path + "[]", element));
        } else if (value instanceof String text) {
            boolean compared = ENUMS.contains(path.substring(path.lastIndexOf('.') + 1));
            observations.add(path + (compared ? " = " + text : " string"));
        } else if (value != null) {
            observations.add(path + (value instanceof Number ? " number" : " boolean"));
        }
    }

    /** Lists the fields of an event only once, because events have the same fields wherever they appear. */
    private void describeFields(String path, JsonObject object) {
        boolean isEvent = object.containsKey("v") && object.containsKey("event");
        if (isEvent) {
            observations.add(path + " event");
        }
        String prefix = isEvent ? "event " + object.getString("event") + " ." : path + ".";
        for (String name : object.fieldNames()) {
            observations.add(prefix + name);
            describe(prefix + name, object.getValue(name));
        }
    }
}
