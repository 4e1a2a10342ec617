package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** Two servers, each with an installed launcher, on which a test makes the calls that cron would make. */
final class SlotSite implements AutoCloseable {
    private static final String JOBS = """
            lock: { ttl: 30s, heartbeat: 1s, killGrace: 500ms }
            defaults: { command: [touch, "%s/configured-{indexer}"], ping: "http://127.0.0.1:%d/{indexer}" }
            indexers:
              once: { minInterval: 0s, successCodes: [3], retries: [1s] }
              report: { after: [once] }
              busy: { minInterval: 1h, whenBusy: queue, group: g }
              sibling: { group: g }
              paused: {}
              late: {}
              daily: { expectSchedule: "0 0 1 1 *" }
              prefixed: { command: [] }
              placeholder: { command: ["false"] }
            """;

    final List<String> pings = new CopyOnWriteArrayList<>();

    private final Path folder;
    private final HttpServer monitor;
    private final Map<String, CoordinatorProcess> nodes = new HashMap<>();
    private final List<Process> calls = new ArrayList<>();

    record Exit(int code, String out, String err) {
        static final Exit SILENT = new Exit(0, "", "");

        static Exit of(Process call) throws Exception {
            call.getOutputStream().close();
            String out = new String(call.getInputStream().readAllBytes(), UTF_8);
            String err = new String(call.getErrorStream().readAllBytes(), UTF_8);
            return new Exit(call.waitFor(), out, err);
        }
    }

    /**
     * Installs the launcher and a configuration on both servers. No node is started.
     *
     * @param stores the configuration of the lock stores
     */
    SlotSite(Path folder, String stores) throws IOException {
        this(folder, stores, "");
    }

    /** @param moreJobs further entries of {@code indexers}, indented by two spaces */
    SlotSite(Path folder, String stores, String moreJobs) throws IOException {
        this.folder = folder;
        monitor = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        monitor.createContext("/", request -> {
            pings.add(request.getRequestURI().getPath());
            request.sendResponseHeaders(200, -1);
            request.close();
        });
        monitor.start();
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String server : List.of("web1", "web2")) {
            Files.createDirectories(configuration(server).getParent());
            ClassArchive.installJar(folder.resolve(server), folder);
            Files.copy(
                    Path.of("scripts", "indexer-coordinator"),
                    folder.resolve(server).resolve("launcher"));
            Files.writeString(
                    configuration(server),
                    "node: %s\n%s\nhttp: { port: %d }\ndoor: { socket: %s }\n"
                                    .formatted(server, stores, Ports.free(), socket(server))
                            + JOBS.formatted(folder, monitor.getAddress().getPort())
                            + moreJobs);
            Files.setPosixFilePermissions(configuration(server), PosixFilePermissions.fromString("rw-------"));
        }
    }

    private Path configuration(String server) {
        return folder.resolve(server).resolve("conf/coordinator.yaml");
    }

    Path socket(String server) {
        return folder.resolve(server).resolve("door");
    }

    void startNode(String server) throws Exception {
        CoordinatorProcess node =
                CoordinatorProcess.start(folder, "-c", configuration(server).toString(), "run");
        nodes.put(server, node);
        eventually("it has started", () -> (node.out() + node.err()).contains("started"));
    }

    CoordinatorProcess node(String server) {
        return Objects.requireNonNull(nodes.get(server));
    }

    void killNode(String server) {
        Objects.requireNonNull(nodes.remove(server)).close();
    }

    /** Whether a node has run the job's configured command. */
    boolean ranConfiguredCommand(String job) {
        return Files.exists(folder.resolve("configured-" + job));
    }

    /** Runs a shell script under {@code exec}. If the server has a node, the call cannot fall back to a JVM. */
    Process exec(String server, String options, String script) throws IOException {
        return start(List.of(), server, !nodes.containsKey(server), "exec " + options + " -- sh -c", script);
    }

    /** Runs any command through this server's launcher, which may start a JVM. */
    Process commandOn(String server, String arguments) throws IOException {
        return start(List.of(), server, /* jvm= */ true, arguments);
    }

    /** Runs any command through web1's launcher. A fallback to a JVM exits with 78. */
    Process withoutJvm(String arguments) throws IOException {
        return start(List.of(), "web1", /* jvm= */ false, arguments);
    }

    /** Returns the log of the server's node. */
    String log(String server) throws IOException {
        CoordinatorProcess node = node(server);
        return node.out() + node.err();
    }

    /** Runs any command through web1's launcher, which may start a JVM. */
    Process command(String arguments, String... more) throws IOException {
        return start(List.of(), "web1", /* jvm= */ true, arguments, more);
    }

    /** Like {@link #command}, but with a shell redirection. */
    Process redirected(String redirection, String arguments, String... more) throws IOException {
        return start(List.of("sh", "-c", "exec \"$@\" " + redirection, "sh"), "web1", /* jvm= */ true, arguments, more);
    }

    /** Runs a command on web1 as a user with this group, who cannot read the configuration. Needs root. */
    Process asNobody(int group, String arguments, String... more) throws IOException {
        List<String> user = List.of("setpriv", "--reuid=65534", "--regid=" + group, "--clear-groups");
        return start(user, "web1", /* jvm= */ false, arguments, more);
    }

    private Process start(List<String> prefix, String server, boolean jvm, String arguments, String... more)
            throws IOException {
        List<String> words = new ArrayList<>(prefix);
        words.addAll(List.of("bash", folder.resolve(server).resolve("launcher").toString()));
        words.addAll(List.of(arguments.split(" ")));
        words.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile());
        builder.environment().put("JAVA_HOME", jvm ? System.getProperty("java.home") : "/none");
        builder.environment().put("XDG_CACHE_HOME", "/dev/null");
        builder.environment().put("INDEXER_DOOR", socket(server).toString());
        builder.environment().put("FROM_CRON", "variable");
        builder.environment().put("CRON_TOKEN", "from-variable");
        Process call = builder.start();
        calls.add(call);
        return call;
    }

    /**
     * Sleeps past the full hour if it is less than a minute away, so that the calls of the next minute share one hourly
     * slot.
     */
    static void avoidFullHour() throws InterruptedException {
        long left = 3600 - Instant.now().getEpochSecond() % 3600;
        Thread.sleep(left < 60 ? 1000 * left : 0);
    }

    /** Sleeps until the next one-second slot has begun. */
    static void nextSecond() throws InterruptedException {
        Thread.sleep(1050 - System.currentTimeMillis() % 1000);
    }

    @Override
    public void close() {
        calls.forEach(call -> call.destroyForcibly().onExit().join());
        nodes.values().forEach(CoordinatorProcess::close);
        monitor.stop(0);
    }
}
