package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.awaitLogged;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.CurrentStatus;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Real nodes, their lock stores and a webhook, with the launcher script installed as on {@code web1}.
 *
 * <p>Jobs and the command {@code sh deploy.sh NAME} write to one journal. A job keeps running while the file {@code
 * JOB.hold} exists, and fails if {@code JOB.fail} exists. A deployment runs until {@link #finishDeployment}.
 */
final class InstalledFleet {
    private static final String JOB = """
            exec 7>>shop
            flock --nonblock --shared 7 || echo "$INDEXER_ID" >> overlaps
            echo "$INDEXER_ID" >> journal
            while [ -e "$INDEXER_ID.hold" ]; do sleep 0.1; done
            [ ! -e "$INDEXER_ID.fail" ]
            """;
    private static final String DEPLOY = """
            exec 7>>shop
            flock --nonblock 7 || echo "$1" >> overlaps
            echo "$1 started" >> journal
            until [ -s "$1.exit" ]; do sleep 0.1; done
            echo "$1 ended" >> journal
            exit "$(cat "$1.exit")"
            """;

    final TestStores stores = new TestStores();
    private final NotificationSink webhook;
    private final Path folder;
    private final List<RealNode> nodes = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private final Map<String, String> jobs = new LinkedHashMap<>();
    private String storeSettings = "";
    private String extraSettings = "";

    /** A command that was started in the background. Both of its output streams go to one file. */
    record Call(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        void awaitOutput(String text) throws Exception {
            awaitLogged(process, log, text);
        }

        /** Waits for the command to exit with this code, and returns its output. */
        @CanIgnoreReturnValue
        String awaitExit(int exitCode) throws Exception {
            assertThat(process.waitFor(1, TimeUnit.MINUTES))
                    .as("still running: %s", output())
                    .isTrue();
            assertThat(process.exitValue()).as("exit code after: %s", output()).isEqualTo(exitCode);
            return output();
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    InstalledFleet(Path folder) throws IOException {
        this.folder = folder;
        webhook = new NotificationSink();
        Files.writeString(file("job.sh"), JOB);
        Files.writeString(file("deploy.sh"), DEPLOY);
        Files.createFile(file("journal"));
        ClassArchive.installJar(folder, folder);
        Files.copy(Path.of("scripts", "indexer-coordinator"), file("indexer-coordinator"), COPY_ATTRIBUTES);
        Files.createSymbolicLink(Files.createDirectory(file("conf")).resolve("coordinator.yaml"), file("web1.yaml"));
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    void remove(String job) {
        jobs.remove(job);
    }

    /**
     * Adds or replaces a job, with effect from the next start or reload. {@code {node}} stands for each node's name.
     */
    void define(String job, String settings) {
        jobs.put(job, "  %s: { %s }\n".formatted(job, settings));
    }

    /** Sets additional top-level configuration keys, with effect from the next start or reload. */
    void configure(String settings) {
        extraSettings = settings + "\n";
    }

    /** Restarts a node that has exited. */
    void restart(int number) throws Exception {
        String name = node(number).name();
        nodes.set(number - 1, RealNode.start(name, folder, settings(name)));
        eventually(name + " has started", () -> node(number).printed().contains("started"));
    }

    /** Starts the nodes {@code web1}, {@code web2} and so on. */
    void start(Setup setup, int nodeCount) throws Exception {
        start(stores.yaml(setup), nodeCount);
    }

    void start(String storeYaml, int nodeCount) throws Exception {
        storeSettings = storeYaml;
        for (int number = 1; number <= nodeCount; number++) {
            String name = "web" + number;
            nodes.add(RealNode.start(name, folder, settings(name)));
        }
        for (RealNode node : nodes) {
            node.awaitReady();
            eventually(node.name() + " has started", () -> node.printed().contains("started"));
        }
    }

    /** Starts one more node, and waits until it is ready. */
    RealNode addNode() throws Exception {
        String name = "web" + (nodes.size() + 1);
        RealNode node = RealNode.start(name, folder, settings(name));
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    void reload() throws Exception {
        for (RealNode node : nodes) {
            node.reload(folder, settings(node.name()));
        }
    }

    private String settings(String node) {
        return storeSettings
                + extraSettings
                + """
                lock: { ttl: 8s, heartbeat: 500ms, killGrace: 500ms, minInterval: 0s }
                door: { socket: '%s' }
                notify: { targets: [{ webhook: '%s' }] }
                defaults: { directory: '%s', command: [sh, job.sh] }
                indexers:
                """.formatted(file(node + ".socket"), webhook.url("/hook"), folder)
                + String.join("", jobs.values()).replace("{node}", node);
    }

    RealNode node(int number) {
        return nodes.get(number - 1);
    }

    /** Starts a Bash command line, with {@code indexer-coordinator} on its path. */
    Call shell(String commandLine) throws IOException {
        Path log = Files.createTempFile(folder, "call", ".log");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", commandLine)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(variable -> variable.startsWith("COORDINATOR_"));
        environment.merge("PATH", folder.toString(), (path, own) -> own + ":" + path);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("XDG_STATE_HOME", folder.toString());
        environment.put("XDG_CACHE_HOME", "/dev/null"); // Otherwise each copy of the jar gets a class archive.
        Call call = new Call(builder.start(), log);
        calls.add(call);
        return call;
    }

    Call command(String arguments) throws IOException {
        return shell("exec indexer-coordinator " + arguments);
    }

    /** Runs a short command in this JVM, which saves the start of another. Returns its output; it must exit with 0. */
    @CanIgnoreReturnValue
    String operate(String... arguments) {
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1");
        CliEnvironment host =
                new CliEnvironment(() -> Duration.ofNanos(System.nanoTime()), Map.of(), ScriptedLauncher::new);
        StringWriter output = new StringWriter();
        int exitCode = CommandLines.create(named -> loader.load(file("web1.yaml")), configuration -> 0, host)
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(output, true))
                .execute(arguments);
        assertThat(exitCode).as("exit code after: %s", output).isZero();
        return output.toString();
    }

    /** Starts a command without Java, so that it fails unless the local socket serves it. */
    Call socketCommand(String arguments) throws IOException {
        return shell("JAVA_HOME=/none exec indexer-coordinator " + arguments);
    }

    /** Triggers a job on {@code web1}, and returns the event that answers the trigger. */
    @CanIgnoreReturnValue
    JsonObject trigger(String job, String id) throws Exception {
        HttpResponse<String> response = node(1).http("POST", "/api/triggers/" + job + "?decision=true&id=" + id);
        assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(202);
        return new JsonObject(response.body()).getJsonObject("decision");
    }

    JsonObject get(String path) throws Exception {
        return new JsonObject(node(1).http("GET", path).body());
    }

    /** The state of the job's lock and ledger. */
    JsonObject lock(String job) throws Exception {
        return get("/api/indexers/" + job);
    }

    void awaitDone(String job, String id) throws Exception {
        pollSlowly(
                "trigger " + id + " of " + job + " has had its run",
                () -> get("/api/indexers/" + job + "?triggerId=" + id).getBoolean("done", false));
    }

    void run(String job, String id) throws Exception {
        trigger(job, id);
        awaitDone(job, id);
    }

    /** Starts a run that lasts until {@link #finishRun}. */
    void startLongRun(String job, String id) throws Exception {
        Files.createFile(file(job + ".hold"));
        trigger(job, id);
        awaitJournal(job);
    }

    void finishRun(String job) throws IOException {
        Files.delete(file(job + ".hold"));
    }

    void finishDeployment(String name, int exitCode) throws IOException {
        Files.writeString(file(name + ".exit"), Integer.toString(exitCode));
    }

    /**
     * The journal's lines: a job's name for each of its runs, and {@code NAME started} and {@code NAME ended} for each
     * deployment.
     */
    List<String> journal() throws IOException {
        return Files.readAllLines(file("journal"));
    }

    void awaitJournal(String... lines) throws Exception {
        pollSlowly("the journal has " + List.of(lines), () -> journal().containsAll(List.of(lines)));
    }

    /** Each open problem as its kind and subject, such as {@code failing feed}, from a report newer than this call. */
    List<String> problems() throws Exception {
        return CurrentStatus.read(() -> node(1).http("GET", "/api/status").body()).getJsonArray("problems").stream()
                .map(JsonObject.class::cast)
                .map(problem -> problem.getString("kind") + " " + problem.getString("subject"))
                .toList();
    }

    /** Each notified problem, such as {@code opened failing feed: feed failed on web1}. */
    List<String> notifications() {
        return payloads().stream()
                .flatMap(message -> message.getJsonArray("problems").stream()
                        .map(JsonObject.class::cast)
                        .map(problem -> "%s %s %s: %s"
                                .formatted(
                                        message.getString("status"),
                                        problem.getString("kind"),
                                        problem.getString("subject"),
                                        problem.getString("summary"))))
                .toList();
    }

    List<JsonObject> payloads() {
        return webhook.requests("/hook").stream()
                .map(NotificationSink.Request::body)
                .toList();
    }

    List<String> notifications(String prefix) {
        return notifications().stream().filter(line -> line.startsWith(prefix)).toList();
    }

    void awaitNotifications(int count, String prefix) throws Exception {
        pollSlowly(
                count + " notifications " + prefix, () -> notifications(prefix).size() >= count);
    }

    /** Prints the output of the nodes and commands, the journal and the notifications. */
    void printLogs() throws IOException {
        nodes.forEach(node -> System.out.println(node.printed()));
        for (Call call : calls) {
            System.out.println(call.output());
        }
        System.out.println(journal() + "\n" + notifications());
    }

    /** Stops all processes, and checks that no job has run during a deployment. */
    void stop() throws Exception {
        try (stores;
                webhook) {
            for (Call call : calls) {
                List<ProcessHandle> children = call.process().children().toList();
                call.kill();
                children.forEach(ProcessHandle::destroy);
            }
            nodes.forEach(node -> node.process().close());
            eventually(
                    "no process is left",
                    () -> ProcessFinder.of(folder.toString()).isEmpty());
        }
        assertThat(file("overlaps")).doesNotExist();
    }
}
