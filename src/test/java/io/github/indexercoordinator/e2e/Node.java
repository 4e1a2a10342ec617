package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.magento.watch.ShopMonitor;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.Reloader;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A complete node in the test's JVM, with its own Vert.x instance. Unless it is created by {@link #withProcesses}, its
 * commands are scripted: the test decides what they print and when they exit.
 */
final class Node {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final ScriptedLauncher commands;
    private final List<ScriptedLauncher.Command> passedOver = new ArrayList<>();
    private final EventLog events = new EventLog();
    private final Configuration configuration;
    private final Vertx vertx;
    private final NodeVerticle verticle;
    private @Nullable String deployment;

    Node(Configuration configuration) {
        this(configuration, Clock.systemUTC());
    }

    /** Creates a node with the given wall clock. */
    Node(Configuration configuration, Clock wallClock) {
        this(configuration, wallClock, new ScriptedLauncher());
    }

    private Node(Configuration configuration, Clock wallClock, ScriptedLauncher commands) {
        this(configuration, commands, new HostResources(SystemBootClock.ofThisHost(), wallClock, commands));
    }

    private Node(Configuration configuration, ScriptedLauncher commands, HostResources host) {
        this.configuration = configuration;
        this.commands = commands;
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1));
        vertx.eventBus().<JsonObject>localConsumer("indexer.events", event -> events.add(event.body()));
        verticle = new NodeVerticle(configuration, host, configuration.http().token());
    }

    /** Creates a node whose commands run as real processes. */
    static Node withProcesses(Configuration configuration) throws CommandStartException {
        CommandLauncher launcher = new GuardLauncher(GuardTools.find(), SystemBootClock.ofThisHost());
        return new Node(
                configuration,
                new ScriptedLauncher(),
                new HostResources(SystemBootClock.ofThisHost(), Clock.systemUTC(), launcher));
    }

    /** Deploys the node's verticle. The node may not be ready yet when this returns. */
    void deploy() {
        deployment = answer(vertx.deployVerticle(verticle));
    }

    void storeRunsIn(Path stateDirectory) {
        verticle.storeRunsIn(stateDirectory);
    }

    Reloader reloader() {
        return new Reloader(verticle, Clock.systemUTC());
    }

    String name() {
        return configuration.node();
    }

    /** The events that the node has published on its event bus. */
    EventLog events() {
        return events;
    }

    /** Sets what each scripted command does when it starts. By default it waits for the test to end it. */
    void working(Consumer<ScriptedLauncher.Command> work) {
        commands.onStart(work);
    }

    /** Waits for the next scripted command that the node starts for the job. */
    ScriptedLauncher.Command command(String indexer) throws InterruptedException {
        for (ScriptedLauncher.Command command : List.copyOf(passedOver)) {
            if (isOf(indexer, command)) {
                passedOver.remove(command);
                return command;
            }
        }
        ScriptedLauncher.Command next = commands.next();
        while (!isOf(indexer, next)) {
            passedOver.add(next);
            next = commands.next();
        }
        return next;
    }

    private static boolean isOf(String indexer, ScriptedLauncher.Command command) {
        return indexer.equals(command.command().environment().get("INDEXER_ID"));
    }

    /** Sends a trigger over the event bus, as an embedding program would, and returns the decision. */
    @CanIgnoreReturnValue
    JsonObject request(String payload) {
        return answer(vertx.eventBus().<JsonObject>request("indexer.trigger", payload))
                .body();
    }

    /** Sends a trigger with the given id over the event bus, and returns the decision. */
    @CanIgnoreReturnValue
    JsonObject request(String indexer, String id) {
        return request(new JsonObject().put("indexer", indexer).put("id", id).encode());
    }

    /** Publishes a trigger on the event bus without waiting for the decision. */
    void publish(String payload) {
        vertx.eventBus().publish("indexer.trigger", payload);
    }

    /** Makes the node check Magento's indexers now, as it does after a scheduled run of {@code index_cron}. */
    void pollShop() {
        vertx.eventBus().publish(ShopMonitor.REPORTED, "");
    }

    /** Sends an HTTP request to the node without the token. */
    HttpResponse<String> http(String method, String path) throws IOException, InterruptedException {
        return CLIENT.send(message(method, path).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The base URL of the node's HTTP server. */
    String url() {
        return "http://127.0.0.1:" + verticle.httpPort();
    }

    private HttpRequest.Builder message(String method, String path) {
        return HttpRequest.newBuilder(URI.create(url() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(30));
    }

    /** Sends an HTTP request with the token, and returns the response body. */
    @CanIgnoreReturnValue
    String httpWithToken(String method, String path) throws IOException, InterruptedException {
        String authorization = "Bearer " + configuration.http().token().value();
        return CLIENT.send(
                        message(method, path)
                                .header("Authorization", authorization)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    Configuration configuration() {
        return configuration;
    }

    void awaitReady() throws Exception {
        eventually(
                name() + " is ready",
                Duration.ofSeconds(30),
                () -> http("GET", "/health/ready").statusCode() == 200);
    }

    /**
     * Waits until the node knows that no other node has both stores either. Until then, it would delay its runs in
     * favor of such a node.
     */
    void awaitOutageOfAllNodes() throws Exception {
        pollSlowly(
                name() + " knows that no node has both stores",
                () -> http("GET", "/api/status").body().contains("jobs run without it"));
    }

    /** Starts a graceful stop, as SIGTERM would. The test must still end the node's scripted commands. */
    Future<Void> undeploy() {
        String deployed = deployment;
        deployment = null;
        return deployed == null ? Future.succeededFuture() : vertx.undeploy(deployed);
    }

    /** Stops the node, and ends its remaining scripted commands, including any that start during the stop. */
    void stop() throws Exception {
        Future<Void> stopped = undeploy();
        eventually(name() + " has stopped", Duration.ofSeconds(30), () -> {
            commands.endAll();
            return stopped.isComplete();
        });
        answer(vertx.close());
    }

    /** Stops the periodic health reads, for tests that count the commands of the lock protocol. */
    void stopMonitor() {
        ((VertxInternal) vertx)
                .deploymentManager().deployments().stream()
                        .flatMap(deployed -> deployed.deployment().instances().stream())
                        .filter(FleetMonitor.class::isInstance)
                        .forEach(monitor -> answer(((FleetMonitor) monitor).stop()));
    }

    /** Sends a trigger over the event bus, and returns the future decision. */
    Future<JsonObject> send(String job, String id) {
        return vertx.eventBus()
                .<JsonObject>request(
                        "indexer.trigger",
                        JsonObject.of("indexer", job, "id", id).encode())
                .map(reply -> reply.body());
    }
}
