package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which losses in a Sentinel group stop a run whose node still reaches the primary. */
@Tag("slow")
final class IsolatedPrimaryIT {
    private static final String SETTINGS = """
            redis: { topology: sentinel, sentinelMaster: shop, uris: %s }
            lock: { ttl: 6s, heartbeat: 500ms, killGrace: 200ms }
            defaults: { command: ["true"], directory: /tmp, onInterrupt: repeat }
            indexers: { price: {}, stock: {} }
            """;

    private final RedisGroup redis = new RedisGroup();
    private final List<FaultProxy> toSentinels = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    /** The number of connections from servers and sentinels to the primary. */
    private int others;

    IsolatedPrimaryIT() throws Exception {}

    @BeforeEach
    void start() throws Exception {
        redis.start();
        redis.first().backdate();
        others = redis.firstProxy().connections();
        for (int port : redis.sentinelPorts()) {
            toSentinels.add(new FaultProxy("127.0.0.1", port));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (FaultProxy proxy : toSentinels) {
            proxy.refuse(false);
        }
        for (Node node : nodes) {
            node.stop();
        }
        for (FaultProxy proxy : toSentinels) {
            proxy.close();
        }
        redis.close();
    }

    @Test
    void runOnTheIsolatedSideStopsBeforeTheOtherSideStartsIt() throws Exception {
        Node isolated = nodeBehindProxies();
        Command first = run(isolated, "price");

        toSentinels.forEach(IsolatedPrimaryIT::disconnect);
        redis.firstProxy().cutOff(others);

        assertOtherSideStartsOnlyAfter(first);
    }

    @Test
    void oneSentinelThatStillNamesTheIsolatedPrimaryKeepsNoRunAlive() throws Exception {
        toSentinels.get(0).redirectTo(redis.startCutOffSentinel());
        Node isolated = nodeBehindProxies();
        Command first = run(isolated, "price");

        toSentinels.subList(1, toSentinels.size()).forEach(IsolatedPrimaryIT::disconnect);
        redis.firstProxy().cutOff(others);

        assertOtherSideStartsOnlyAfter(first);
    }

    @Test
    void nodeThatStartsBesideASentinelWithoutReplicasGetsNoLock() throws Exception {
        int port = redis.startCutOffSentinel();
        toSentinels.get(0).redirectTo(port);
        toSentinels.subList(1, toSentinels.size()).forEach(proxy -> proxy.refuse(true));
        redis.second().kill();
        eventually(
                "the primary has no replica",
                () -> redis.first().command("INFO", "replication").contains("connected_slaves:0"));
        try (RespConnection sentinel = new RespConnection(port)) {
            assertThat(sentinel.command("SENTINEL", "RESET", "shop")).isEqualTo(1L);
        }
        Node isolated = new Node(Fleet.configuration("web1", SETTINGS.formatted(proxyUris())));
        nodes.add(isolated);

        isolated.deploy();

        assertThat(isolated.events().first("store-down", null).getString("error"))
                .contains("may have been replaced");
    }

    @Test
    void losingAllSentinelsStopsNoJob() throws Exception {
        Node node = nodeBehindProxies();
        Command command = run(node, "price");

        toSentinels.forEach(IsolatedPrimaryIT::disconnect);

        assertJobsContinue(node, command);
    }

    @Test
    void nodeReconnectsToThePrimaryWhileAllSentinelsAreDown() throws Exception {
        Node node = nodeBehindProxies();
        Command command = run(node, "price");
        toSentinels.forEach(IsolatedPrimaryIT::disconnect);

        redis.first().command("CLIENT", "KILL", "TYPE", "normal");

        assertJobsContinue(node, command);
    }

    @Test
    void losingTheReplicaStopsNoJob() throws Exception {
        Node node = nodeBehindProxies();
        Command command = run(node, "price");

        redis.second().kill();

        assertJobsContinue(node, command);
    }

    private void assertOtherSideStartsOnlyAfter(Command first) throws Exception {
        eventually("the replica is promoted", redis::isReplicaPromoted);
        Node other = start("web2", redis.uris());
        // The replica may lack the first run, which leaves nothing to take over.
        other.request("price", "second");

        Command second = other.command("price");

        assertThat(first.stopped().isComplete()).isTrue();
        second.exit(0);
    }

    private void assertJobsContinue(Node node, Command command) throws Exception {
        awaitRenewalsForTwoTtls(redis.first());
        assertThat(command.stopped().isComplete()).isFalse();
        run(node, "stock").exit(0);
        command.exit(0);
        assertThat(node.events().first("released", "price").getString("outcome"))
                .isEqualTo("succeeded");
    }

    private static void awaitRenewalsForTwoTtls(RedisProcess primary) throws Exception {
        Set<String> secondsWithLock = new HashSet<>();
        eventually("the lock has outlived two TTLs", () -> {
            assertThat(primary.command("EXISTS", "indexer_lock:price")).isEqualTo("1");
            secondsWithLock.add(primary.command("TIME").split(",", 2)[0]);
            return secondsWithLock.size() > 12;
        });
    }

    private static void disconnect(FaultProxy proxy) {
        proxy.refuse(true);
        proxy.dropRequests();
        proxy.dropReplies();
    }

    private static Command run(Node node, String job) throws Exception {
        node.request(job, "first");
        return node.command(job);
    }

    private Node nodeBehindProxies() throws Exception {
        return start("web1", proxyUris());
    }

    private String proxyUris() {
        return toSentinels.stream()
                .map(proxy -> "'redis://127.0.0.1:" + proxy.port() + "'")
                .toList()
                .toString();
    }

    private Node start(String name, String uris) throws Exception {
        Node node = new Node(Fleet.configuration(name, SETTINGS.formatted(uris)));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }
}
