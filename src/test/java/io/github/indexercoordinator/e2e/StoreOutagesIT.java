package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests nodes with Redis and optional MySQL, while some or all of them cannot use one of the stores. A node that lacks
 * Redis delays its runs for up to 30 s, which gives the nodes with both stores a <em>head start</em>.
 */
@SuppressWarnings("NullAway.Init") // set before each test
@Tag("slow")
final class StoreOutagesIT {
    private static final MariadbProcess MARIADB = new MariadbProcess();
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final String HEAD_START = "leaves its runs to the nodes that reach both stores";

    /** So long that no routine poll falls within a test, so a poll cannot be what starts a run. */
    private static final String LONG_TTL = "5m";

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final String database = "outages" + DATABASES.incrementAndGet();
    private Fleet fleet;
    private MysqlProbe mysql;
    private FaultProxy mysqlLink;

    @BeforeAll
    static void startMariadb() throws Exception {
        MARIADB.start();
    }

    @AfterAll
    static void stopMariadb() {
        MARIADB.close();
    }

    @BeforeEach
    void start() throws Exception {
        fleet = new Fleet(redis.start(), Duration.ofSeconds(1));
        mysql = new MysqlProbe(vertx, MARIADB.uri(database));
        mysqlLink = new FaultProxy("127.0.0.1", MARIADB.port());
    }

    @AfterEach
    void stop() throws Exception {
        mysql.close();
        fleet.stop();
        mysqlLink.close();
        redis.close();
        answer(vertx.close());
    }

    @Test
    void staleLockInARecoveredRedisDoesNotStopTheCurrentRun() throws Exception {
        Node node = fleet.start("web1", throughProxy() + jobs("8s", "price: { group: g }, stock: { group: g }"));
        FaultProxy link = fleet.redisLink(node);
        awaitBothStores(node);
        assertThat(node.request("price", "first").getJsonArray("stores")).hasSize(2);
        disconnect(node, link);
        node.command("price").exit(0);
        node.events().first("released", "price");
        node.request("stock", "second");
        String owner = node.events().first("lock-won", "stock").getString("owner");

        link.refuse(false);

        pollSlowly(
                "the second run holds its group in both stores, or was stopped",
                () -> node.events().count("lock-lost", "stock") > 0 || holdsGroupInBothStores(owner));
        assertThat(node.events().of("lock-lost", "stock")).isEmpty();
        node.command("stock").exit(0);
        assertThat(node.events().first("released", "stock").getString("outcome"))
                .isEqualTo("succeeded");
    }

    private boolean holdsGroupInBothStores(String owner) throws Exception {
        return fleet.probe().command("get", "indexer_lock:group.g").equals(owner)
                && mysql.query("SELECT owner FROM indexer_lock WHERE name LIKE '%group.g'")
                        .contains(owner);
    }

    @Test
    void nodeWithAWrongMysqlPasswordLeavesEveryTriggerToTheOtherNode() throws Exception {
        fleet.working(command -> command.exit(0));
        String jobs = jobs(LONG_TTL, "price: { whenBusy: queue }");
        Node healthy = fleet.start("web1", direct("") + jobs);
        awaitBothStores(healthy);
        Node broken = fleet.start("web2", direct(", password: wrong") + jobs);
        awaitProblem(broken, "store-down", HEAD_START);
        awaitProblem(healthy, "store-down", "mysql is unreachable from web2, which " + HEAD_START);

        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            ids.add("published-" + i);
            fleet.trigger("price", "published-" + i);
            eventually("run " + i + " has ended", () -> fleet.count("released", "price") >= ids.size());
        }
        ids.add("requested");
        assertLeftToOthers(broken.request("price", "requested"));

        assertThat(healthy.events().await(ids.size(), "released", "price"))
                .map(run -> run.getString("triggerId"))
                .isEqualTo(ids);
        assertThat(broken.events().of("lock-won", "price")).isEmpty();
    }

    @Test
    void triggerOfANodeWithoutRedisStartsOnTheOtherNodeWithinTheHeadStart() throws Exception {
        fleet.working(command -> command.exit(0));
        List<Node> nodes = fleet.start(2, direct("") + jobs(LONG_TTL, "price: {}"));
        Node healthy = nodes.get(0);
        Node broken = nodes.get(1);
        awaitBothStores(healthy);
        healthy.request("price", "before");
        healthy.events().first("released", "price");
        disconnect(broken, fleet.redisLink(broken));
        awaitProblem(broken, "store-down", HEAD_START);
        awaitProblem(healthy, "store-down", HEAD_START);

        assertLeftToOthers(broken.request("price", "stored"));

        // A request for the status would make the healthy node read its ledgers, so only its events are watched.
        eventually("the other node has started it", Duration.ofSeconds(15), () -> fleet.count("lock-won", "price") > 1);
        assertThat(healthy.events().of("lock-won", "price"))
                .map(run -> run.getString("triggerId"))
                .containsExactly("before", "stored");
    }

    @Test
    void headStartEndsEarlyIfTheOtherNodeHasLostTheStoreToo() throws Exception {
        List<Node> nodes = fleet.start(2, throughProxy() + jobs(LONG_TTL, "price: {}"));
        Node node = nodes.get(0);
        for (Node each : nodes) {
            awaitBothStores(each);
        }
        pollSlowly(
                "it knows of its peer",
                () -> problems(node).stream()
                                .noneMatch(problem -> problem.kind().equals("store-down"))
                        && node.http("GET", "/api/status").body().contains("web2"));
        for (Node each : nodes) {
            fleet.redisLink(each).refuse(true);
            fleet.redisLink(each).reset();
        }

        node.request("price", "at-the-start");

        eventually(
                "a node has started it",
                Duration.ofSeconds(20),
                () -> nodes.stream().anyMatch(each -> each.events().count("lock-won", "price") == 1));
    }

    @Test
    void mysqlOutageDelaysAllRunsAndIsCriticalInAShop() throws Exception {
        fleet.working(command -> command.exit(0));
        Database shop = new Database("127.0.0.1:" + mysqlLink.port(), database, MARIADB.user(), new Secret(""));
        Node node = fleet.startInShop("web1", shop, jobs(LONG_TTL, "price: {}, feed: {}"));
        awaitBothStores(node);
        disconnect(node, mysqlLink);

        assertThat(node.request("price", "during").getString("event")).isEqualTo("queued");
        assertThat(node.request("feed", "during").getString("event")).isEqualTo("queued");
        assertThat(command(node.configuration(), "exec", "price", "--", "true").exitCode())
                .isEqualTo(69);
        awaitProblem(node, "store-down", "Magento's jobs wait");
        assertThat(problems(node)).singleElement().returns(Problem.Severity.CRITICAL, Problem::severity);
        assertThat(command(node.configuration(), "doctor").text()).contains("Magento's jobs wait");
        assertThat(node.events().of("lock-won", "price")).isEmpty();

        mysqlLink.refuse(false);

        JsonObject resumed = node.events().first("lock-won", "price");
        assertThat(resumed.getString("triggerId")).isEqualTo("during");
        assertThat(resumed.getJsonArray("stores")).containsExactly("redis", "mysql");
        node.events().first("lock-won", "feed");
        pollSlowly("no problem is left", () -> problems(node).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void splitStartsNoSecondRun(boolean holderKeepsRedis) throws Exception {
        String jobs = jobs("3s", "price: { whenBusy: queue }");
        Node onRedis = fleet.start("web1", throughProxy() + jobs);
        Node onMysql = fleet.start("web2", direct("") + jobs);
        awaitBothStores(onRedis);
        awaitBothStores(onMysql);
        Node holder = holderKeepsRedis ? onRedis : onMysql;
        Node other = holderKeepsRedis ? onMysql : onRedis;
        holder.request("price", "one");

        disconnect(onRedis, mysqlLink);
        disconnect(onMysql, fleet.redisLink(onMysql));
        assertThat(other.request("price", "two").getString("event")).isEqualTo("queued");
        // More than two TTLs.
        holder.events().await(holder.events().count("heartbeat", "price") + 25, "heartbeat", "price");

        assertThat(command(other.configuration(), "exec", "price", "--", "true").exitCode())
                .isEqualTo(holderKeepsRedis ? 75 : 69);
        assertThat(other.events().of("lock-won", "price"))
                .noneMatch(won -> won.getString("node").equals(other.name()));
        assertThat(holder.events().of("lock-lost", "price")).isEmpty();
    }

    @Test
    void pauseDuringABackupLockReachesMysql() throws Exception {
        String settings = direct("") + jobs("6s", "price: {}");
        Node node = fleet.start("web1", settings);
        awaitBothStores(node);
        Configuration mysqlAlone = Fleet.configuration("ops", "redis: { topology: none }\n" + settings);
        mysql.query("FLUSH TABLES WITH READ LOCK");
        awaitStore(node, "mysql", 0);
        node.httpWithToken("PUT", "/api/pauses/price");
        assertThat(node.request("price", "during").getString("reason")).isEqualTo("paused");

        mysql.query("UNLOCK TABLES");

        pollSlowly(
                "MySQL has the pause",
                () -> command(mysqlAlone, "status", "--json").text().matches("(?s).*\"state\" ?: ?\"paused\".*"));
    }

    private String direct(String more) {
        return "mysql: { uri: '%s', commandTimeout: 1s%s }%n".formatted(MARIADB.uri(database), more);
    }

    private String throughProxy() {
        return "mysql: { uri: '%s', commandTimeout: 1s }%n".formatted(MariadbProcess.uri(mysqlLink.port(), database));
    }

    private static String jobs(String ttl, String jobs) {
        return """
                lock: { ttl: %s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
                defaults: { command: ["true"], directory: /tmp }
                indexers: { %s }
                """.formatted(ttl, jobs);
    }

    private void disconnect(Node node, FaultProxy link) throws Exception {
        link.refuse(true);
        link.reset();
        awaitStore(node, link.equals(mysqlLink) ? "mysql" : "redis", 0);
    }

    private static void awaitBothStores(Node node) throws Exception {
        awaitStore(node, "redis", 1);
        awaitStore(node, "mysql", 1);
    }

    private static void awaitStore(Node node, String store, int up) throws Exception {
        String sample = "indexer_store_up{store=\"%s\"} %d".formatted(store, up);
        pollSlowly(sample, () -> node.http("GET", "/metrics").body().contains(sample));
    }

    private static void assertLeftToOthers(JsonObject decision) {
        assertThat(decision.getMap()).containsEntry("event", "queued").containsEntry("reason", "store");
    }

    private static void awaitProblem(Node node, String kind, String summaryPart) throws Exception {
        pollSlowly(
                node.name() + " reports " + kind + ": " + summaryPart,
                () -> problems(node).stream()
                        .anyMatch(problem ->
                                problem.kind().equals(kind) && problem.summary().contains(summaryPart)));
    }

    private static List<Problem> problems(Node node) throws Exception {
        return new JsonObject(node.http("GET", "/api/status").body())
                .getJsonArray("problems").stream()
                        .map(json -> Problem.fromJson((JsonObject) json).orElseThrow())
                        .toList();
    }

    /** Runs a command line. Any command that it launches succeeds at once. */
    private static MonitoredFleet.Result command(Configuration configuration, String... arguments) {
        ScriptedLauncher launcher = new ScriptedLauncher();
        launcher.onStart(command -> command.exit(0));
        CliEnvironment host = new CliEnvironment(
                () -> Duration.ofNanos(System.nanoTime()), Map.of("PATH", "/usr/bin:/bin"), () -> launcher);
        StringWriter text = new StringWriter();
        int exitCode = CommandLines.create(named -> configuration, started -> 0, host)
                .setOut(new PrintWriter(text, true))
                .setErr(new PrintWriter(text, true))
                .execute(arguments);
        return new MonitoredFleet.Result(exitCode, text.toString());
    }
}
