package io.github.indexercoordinator.chaos;

import io.github.indexercoordinator.chaos.ChaosOptions.Stores;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.RedisCluster;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.Signal;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node and lock store processes of a chaos test, with a {@link FaultProxy} between each node and each store. Redis
 * Cluster is reached without proxies.
 */
final class Rig implements AutoCloseable {
    static final int MAX_RUNS = 2;
    static final String PASSWORD = "not-a-secret-either";
    private static final String DATABASE = "chaos";
    private static final String HELD_ROWS = """
            SELECT COUNT(*) FROM indexer_lock
            WHERE name LIKE '%%indexer_lock:%s' AND owner <> '' AND expires_at > UNIX_TIMESTAMP(NOW(6)) * 1000000""";

    private final ChaosOptions options;
    private final Path folder;
    private final Optional<RedisCluster> cluster;
    private final List<RedisProcess> redis;
    private final Optional<MariadbProcess> mariadb;
    private final Vertx vertx = Vertx.vertx();
    /**
     * The proxies, by names such as {@code web1-redis-0} and {@code web1-mysql}. Redis Cluster has none, because it
     * redirects clients to its own addresses.
     */
    private final Map<String, FaultProxy> proxies = new TreeMap<>();

    private final Map<String, NodeProcess> nodes = new LinkedHashMap<>();
    private int reloads;
    private boolean closed;

    Rig(ChaosOptions options) throws IOException {
        this.options = options;
        folder = Files.createTempDirectory("indexer-chaos-").toRealPath();
        cluster = options.stores() == Stores.CLUSTER ? Optional.of(new RedisCluster()) : Optional.empty();
        redis = cluster.map(RedisCluster::servers)
                .orElseGet(() -> Stream.generate(() -> new RedisProcess("--dir", folder.toString()))
                        .limit(
                                switch (options.stores()) {
                                    case MYSQL -> 0;
                                    case REDLOCK -> 3;
                                    default -> 1;
                                })
                        .toList());
        mariadb = options.stores().mysql() ? Optional.of(new MariadbProcess()) : Optional.empty();
    }

    void start() throws Exception {
        if (cluster.isPresent()) {
            cluster.get().start();
        }
        for (RedisProcess server : redis) {
            server.start();
        }
        if (mariadb.isPresent()) {
            mariadb.get().start();
            try (MysqlProbe probe = probe()) {
                probe.query("CREATE USER node@'127.0.0.1' IDENTIFIED BY '" + PASSWORD + "'");
                probe.query("GRANT ALL ON *.* TO node@'127.0.0.1'");
            }
        }
        try (InputStream work = Objects.requireNonNull(Rig.class.getResourceAsStream("/chaos/work.sh"))) {
            Files.copy(work, work());
        }
        for (String name : names()) {
            for (int i = 0; cluster.isEmpty() && i < redis.size(); i++) {
                proxies.put(name + "-redis-" + i, proxy(redis.get(i).port()));
            }
            if (mariadb.isPresent()) {
                proxies.put(name + "-mysql", proxy(mariadb.get().port()));
                setPassword(name, PASSWORD);
            }
            startNode(name);
        }
        for (String name : names()) {
            Objects.requireNonNull(nodes.get(name)).awaitReady();
        }
    }

    private static FaultProxy proxy(int port) throws IOException {
        return new FaultProxy("127.0.0.1", port);
    }

    List<String> names() {
        return IntStream.rangeClosed(1, options.nodes())
                .mapToObj(i -> "web" + i)
                .toList();
    }

    /** Opens a new MariaDB session that bypasses the proxies. */
    MysqlProbe probe() throws Exception {
        return new MysqlProbe(vertx, mariadb.orElseThrow().uri(DATABASE));
    }

    Stores stores() {
        return options.stores();
    }

    /** Changes the MySQL password that a node uses for its next connections. */
    void setPassword(String node, String password) throws IOException {
        Path next = Files.writeString(folder.resolve("password.next"), password);
        Files.move(next, passwordFile(node), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path passwordFile(String node) {
        return folder.resolve(node + ".password");
    }

    /** Deletes a Redis server's snapshot, so that it next starts empty. */
    void deleteSnapshot(RedisProcess server) throws IOException {
        Files.deleteIfExists(folder.resolve(server.port() + ".rdb"));
    }

    List<RedisProcess> redis() {
        return redis;
    }

    Optional<MariadbProcess> mariadb() {
        return mariadb;
    }

    Map<String, FaultProxy> proxies() {
        return proxies;
    }

    NodeProcess node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    /** Starts a node. Any earlier process with this name must have exited. */
    synchronized void startNode(String name) throws IOException {
        if (!closed) {
            Path log = folder.resolve(name + ".log");
            if (Files.exists(log)) {
                Files.move(log, folder.resolve(name + "." + System.nanoTime() + ".log"));
            }
            nodes.put(name, NodeProcess.start(name, folder, settings(name)));
        }
    }

    /**
     * Changes a setting of every job and sends SIGHUP. Fails if the node is still starting, as the signal would kill
     * it.
     */
    void reload(String name) throws IOException {
        new Socket(InetAddress.getLoopbackAddress(), node(name).port()).close();
        reloads++;
        Path file = folder.resolve(name + ".yaml");
        Files.writeString(
                file, Files.readString(file).replaceFirst("timeout: \\d+s", "timeout: " + (60 + reloads) + "s"));
        Signal.send("HUP", node(name).process().pid());
    }

    private String settings(String node) {
        String indexers = Job.ALL.stream().map(Job::yaml).collect(Collectors.joining());
        return """
                maxRuns: %d
                redis: { topology: %s,%s commandTimeout: 500ms }
                %s
                lock: { ttl: %ds, heartbeat: 1s, killGrace: 500ms, minInterval: 0s, earlyTakeover: true }
                defaults: { command: [bash, "%s", "%s"], directory: /tmp, timeout: 60s, onInterrupt: repeat }
                indexers:
                %s""".formatted(
                        MAX_RUNS,
                        topology(),
                        redis.isEmpty() ? "" : " uris: " + redisUris(node) + ",",
                        mysql(node),
                        options.stores().ttl().toSeconds(),
                        work(),
                        folder,
                        indexers);
    }

    private String topology() {
        return switch (options.stores()) {
            case FALLBACK, REQUIRED -> "standalone";
            case MYSQL -> "none";
            case REDLOCK -> "redlock";
            case CLUSTER -> "cluster";
        };
    }

    private String redisUris(String node) {
        return cluster.map(RedisCluster::uris)
                .orElseGet(() -> proxies.entrySet().stream()
                        .filter(line -> line.getKey().startsWith(node + "-redis"))
                        .map(line -> "\"redis://127.0.0.1:" + line.getValue().port() + "\"")
                        .collect(Collectors.joining(", ", "[", "]")));
    }

    private String mysql(String node) {
        @Nullable FaultProxy line = proxies.get(node + "-mysql");
        return line == null
                ? ""
                : "mysql: { uri: 'mysql://node@127.0.0.1:%d/%s', passwordFile: '%s', commandTimeout: 500ms, required: %s }"
                        .formatted(
                                line.port(),
                                DATABASE,
                                passwordFile(node),
                                !options.stores().optionalMysql());
    }

    private Path work() {
        return folder.resolve("work.sh");
    }

    /** A checker for everything that has been recorded so far. */
    Checker checker() throws IOException {
        return new Checker(runs(), logged().stream().sorted().toList());
    }

    /** The runs so far, in order of their starts. */
    List<RecordedRun> runs() throws IOException {
        List<RecordedRun> runs = new ArrayList<>();
        for (Job job : Job.ALL) {
            Path file = folder.resolve("work." + job.id());
            if (Files.exists(file)) {
                String text = Files.readString(file);
                String completeLines = text.substring(0, text.lastIndexOf('\n') + 1);
                runs.addAll(RecordedRun.read(job, completeLines.lines().toList()));
            }
        }
        runs.sort(Comparator.comparingLong(RecordedRun::start));
        return runs;
    }

    /** The job and group locks in every store, and the job processes, that exist now. */
    List<String> leftovers() throws Exception {
        List<String> found = new ArrayList<>();
        List<String> locks = Stream.concat(Job.ALL.stream().map(Job::id), Stream.of("group.catalog"))
                .toList();
        for (RedisProcess server : redis) {
            for (String lock : locks) {
                if (!server.command("KEYS", "*indexer_lock:" + lock).equals("[]")) {
                    found.add("lock left in Redis: " + lock);
                }
            }
        }
        if (mariadb.isPresent()) {
            try (MysqlProbe probe = probe()) {
                for (String lock : locks) {
                    if (!probe.query(HELD_ROWS.formatted(lock)).equals("0")) {
                        found.add("lock left in MySQL: " + lock);
                    }
                }
            }
        }
        ProcessFinder.of(work().toString()).forEach(process -> found.add("process left: " + process.pid()));
        return found;
    }

    private List<String> logged() throws IOException {
        List<String> logged = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                logged.addAll(Files.readAllLines(log));
            }
        }
        return logged;
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        nodes.values().forEach(node -> node.process().destroyForcibly().onExit().join());
        redis.forEach(RedisProcess::close);
        mariadb.ifPresent(MariadbProcess::close);
        ProcessFinder.of(folder.toString()).forEach(ProcessHandle::destroyForcibly);
        vertx.close().await();
        delete();
    }

    private void delete() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            Chaos.log("could not delete " + folder + ": " + e.getMessage());
        }
    }
}
