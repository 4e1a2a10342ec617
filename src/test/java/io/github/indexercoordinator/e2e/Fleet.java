package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.Installations;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * {@link Node}s in the test's JVM that share one Redis. Each reaches it through its own proxy, which tests use to
 * inject faults.
 */
public final class Fleet {
    static final String TRIGGERS = "indexer:trigger";

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Vertx vertx = Vertx.vertx();
    private RedisProcess redis;
    private RedisProbe probe;
    private final Map<Node, FaultProxy> nodes = new LinkedHashMap<>();
    private final Duration commandTimeout;
    private Consumer<Command> work = command -> {};

    Fleet(RedisProcess redis) {
        this(redis, Duration.ofMillis(500));
    }

    Fleet(RedisProcess redis, Duration commandTimeout) {
        this.redis = redis;
        this.commandTimeout = commandTimeout;
        probe = new RedisProbe(vertx, redis.uri());
    }

    /**
     * Creates a fleet with a long command timeout, so that its nodes do not mistake a busy machine for an outage of
     * Redis. It needs a TTL of 10 s or more.
     */
    static Fleet withLongTimeout(RedisProcess redis) {
        return new Fleet(redis, Duration.ofSeconds(5));
    }

    /**
     * Returns settings with a short heartbeat and kill grace, and with the given jobs. Their command is {@code true},
     * and they are repeated after an interruption.
     */
    static String settings(String ttl, String... indexers) {
        return """
                lock: { ttl: %s, heartbeat: 300ms, killGrace: 200ms }
                defaults: { command: ["true"], onInterrupt: repeat, directory: /tmp }
                indexers: { %s }
                """.formatted(
                ttl,
                String.join(", ", Stream.of(indexers).map(id -> id + ": {}").toList()));
    }

    /**
     * Sets what the scripted commands of nodes started from now on do. By default they wait for the test to end them.
     */
    void working(Consumer<Command> what) {
        work = what;
    }

    /** Starts nodes {@code web1}, {@code web2}, …, and returns once each has all its connections. */
    @CanIgnoreReturnValue
    List<Node> start(int count, String settings) throws Exception {
        List<Node> started = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            started.add(deploy("web" + i, settings));
        }
        awaitListening();
        return started;
    }

    /** Starts one more node. */
    @CanIgnoreReturnValue
    Node start(String name, String settings) throws Exception {
        Node node = deploy(name, settings);
        awaitListening();
        return node;
    }

    /** Starts one more node, on the given Redis database. */
    Node start(String name, int database, String settings) throws Exception {
        Node node = deploy(name, database, settings);
        awaitListening();
        return node;
    }

    /** Starts a node without waiting for Redis, which may be down. */
    Node deploy(String name, String settings) throws Exception {
        return deploy(name, 0, settings);
    }

    /** Starts a node with the given wall clock, without waiting for Redis. */
    @CanIgnoreReturnValue
    Node deploy(String name, Clock wallClock, String settings) throws Exception {
        return deploy(name, 0, wallClock, settings);
    }

    private Node deploy(String name, int database, String settings) throws Exception {
        return deploy(name, database, Clock.systemUTC(), settings);
    }

    private Node deploy(String name, int database, Clock wallClock, String settings) throws Exception {
        return deploy(database, wallClock, redisPart -> configuration(name, redisPart + settings));
    }

    /** Starts a node with a {@link #shopConfiguration}. */
    Node startInShop(String name, Installation.Database database, String settings) throws Exception {
        Node node = deploy(0, Clock.systemUTC(), redisPart -> shopConfiguration(name, database, redisPart + settings));
        awaitListening();
        return node;
    }

    private interface Configurator {
        Configuration with(String redisPart) throws Exception;
    }

    private Node deploy(int database, Clock wallClock, Configurator configurator) throws Exception {
        FaultProxy proxy = new FaultProxy("127.0.0.1", redis.port());
        String redisPart =
                "redis: { waitAfterStart: false, uris: [\"redis://127.0.0.1:%d/%d\"], commandTimeout: %dms }%n"
                        .formatted(proxy.port(), database, commandTimeout.toMillis());
        Node node = new Node(configurator.with(redisPart), wallClock);
        nodes.put(node, proxy);
        node.working(work);
        node.deploy();
        return node;
    }

    public static Configuration configuration(String name, String settings) throws Exception {
        return load(
                name,
                settings,
                new ConfigurationLoader(
                        UnusedRedis.unlessSetIn(settings, Map.of()), Path.of(""), List.of(), () -> name));
    }

    /** The configuration of a node whose shop has the indexer {@code price}, and whose env.php names this database. */
    public static Configuration shopConfiguration(String name, Installation.Database database, String settings)
            throws Exception {
        return loadWithShop(name, Optional.of(database), "magento: { root: shop, indexCron: false }\n" + settings);
    }

    /**
     * The configuration of a node whose shop has no database, with {@code indexCron} and the given keys under
     * {@code magento}.
     */
    public static Configuration indexCronConfiguration(String keys) throws Exception {
        return loadWithShop("web1", Optional.empty(), "magento: { root: shop, indexCron: true, " + keys + " }");
    }

    private static Configuration loadWithShop(String name, Optional<Installation.Database> database, String settings)
            throws Exception {
        Installations shop = (root, discover) -> new Installation(
                root.resolve("app/etc/env.php"),
                database,
                "",
                List.of(),
                List.of("bin/magento"),
                Map.of(),
                Map.of("price", List.of("price")),
                Map.of(),
                ApplicationLock.ON,
                List.of(),
                List.of());
        return load(
                name,
                settings,
                new ConfigurationLoader(
                        UnusedRedis.unlessSetIn(settings, Map.of()), Path.of(""), List.of(), () -> name, shop));
    }

    private static Configuration load(String name, String settings, ConfigurationLoader loader) throws Exception {
        Path file = Files.createTempFile(name, ".yaml");
        try {
            Files.writeString(file, "node: %s%nhttp: { port: 0, token: not-a-secret }%n".formatted(name) + settings);
            return loader.load(file);
        } finally {
            Files.delete(file);
        }
    }

    /** Waits until every node is ready and has subscribed to triggers and to the other nodes' events. */
    void awaitListening() throws Exception {
        for (Node node : nodes.keySet()) {
            node.awaitReady();
        }
        eventually("all hear each other", LIMIT, () -> listeners() == nodes.size());
    }

    private long listeners() throws Exception {
        return probe.command("client", "list")
                .lines()
                .filter(line -> line.contains("/triggers ") && line.contains("psub=1 "))
                .count();
    }

    /** Sends all nodes' new Redis connections to another server. Existing connections stay open. */
    void moveTo(RedisProcess other) {
        redis = other;
        probe = new RedisProbe(vertx, other.uri());
        nodes.keySet().forEach(node -> moveTo(other, node));
    }

    /** Sends one node's new Redis connections to another server. Existing connections stay open. */
    void moveTo(RedisProcess other, Node node) {
        Objects.requireNonNull(nodes.get(node)).redirectTo(other.port());
    }

    /** Cuts the node off from Redis for good, by closing its proxy. */
    void cut(Node node) throws IOException {
        FaultProxy proxy = nodes.get(node);
        if (proxy != null) {
            proxy.close();
        }
    }

    /** The proxy through which the node reaches Redis. */
    FaultProxy redisLink(Node node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    /** Stops one node gracefully, as SIGTERM would, and removes it from the fleet. */
    void stop(Node node) throws Exception {
        answer(node.undeploy());
        node.stop();
        FaultProxy proxy = nodes.remove(node);
        if (proxy != null) {
            proxy.close();
        }
    }

    RedisProbe probe() {
        return probe;
    }

    /** Publishes a trigger to all nodes. */
    void trigger(String payload) throws Exception {
        probe.command("publish", TRIGGERS, payload);
    }

    /** Publishes a trigger with the given id to all nodes. */
    void trigger(String indexer, String id) throws Exception {
        trigger(new JsonObject().put("indexer", indexer).put("id", id).encode());
    }

    /** Waits until a node holds the job's lock, and returns that node. */
    @CanIgnoreReturnValue
    Node holder(String indexer) throws Exception {
        return holderOtherThan(indexer, "");
    }

    /** Waits until the job's lock has an owner token other than {@code owner}, and returns the node that holds it. */
    Node holderOtherThan(String indexer, String owner) throws Exception {
        String[] found = {owner};
        eventually(indexer + " is locked by another than " + owner, LIMIT, () -> {
            found[0] = probe.command("get", "indexer_lock:" + indexer);
            return !found[0].equals("null") && !found[0].equals(owner);
        });
        return node(found[0].substring(0, found[0].indexOf(':')));
    }

    /** Returns the node with the given name. */
    Node node(String name) {
        return nodes.keySet().stream()
                .filter(node -> node.name().equals(name))
                .findAny()
                .orElseThrow(() -> new AssertionError("no node " + name));
    }

    /** Returns the events of one kind that all nodes have published for the job so far. */
    List<JsonObject> events(String kind, String indexer) {
        return nodes.keySet().stream()
                .flatMap(node -> node.events().of(kind, indexer).stream())
                .toList();
    }

    /** Counts the events of one kind that all nodes have published for the job so far. */
    int count(String kind, String indexer) {
        return events(kind, indexer).size();
    }

    /**
     * Stops all nodes.
     *
     * @throws AssertionError if one of their Redis connections stays open
     */
    void stop() throws Exception {
        for (Map.Entry<Node, FaultProxy> entry : nodes.entrySet()) {
            entry.getKey().stop();
        }
        eventually("no connection is left", () -> probe.connections("indexer-coordinator") == 0);
        for (FaultProxy proxy : nodes.values()) {
            proxy.close();
        }
        answer(vertx.close());
    }
}
