package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A planned switchover between two MySQL 8.4 servers behind one address. The nodes' MySQL user has a privilege that
 * exempts it from {@code read_only}.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before each test
final class MysqlSwitchoverIT {
    private static final String SETTINGS = """
            redis: { topology: none }
            mysql: { uri: "mysql://coordinator:secret@127.0.0.1:%d/shop" }
            lock: { ttl: 60s, heartbeat: 500ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp }
            indexers: { price: {}, stock: {} }
            """;

    private final Vertx vertx = Vertx.vertx();
    private final List<Node> nodes = new ArrayList<>();

    @AutoClose
    private final MariadbProcess oldServer = server(1);

    @AutoClose
    private final MariadbProcess newServer = server(2);

    @AutoClose
    private FaultProxy address;

    private MysqlProbe oldPrimary;
    private MysqlProbe newPrimary;

    private static MariadbProcess server(int id) {
        return MariadbProcess.mysql84("--server-id=" + id, "--gtid-mode=ON", "--enforce-gtid-consistency=ON");
    }

    @BeforeEach
    void startReplicatingPair() throws Exception {
        oldPrimary = new MysqlProbe(vertx, oldServer.start().uri("shop"));
        newPrimary = new MysqlProbe(vertx, newServer.start().uri("shop"));
        oldPrimary.query("RESET BINARY LOGS AND GTIDS");
        newPrimary.query("RESET BINARY LOGS AND GTIDS; SET GLOBAL read_only = 1");
        replicate(newPrimary, oldServer);
        oldPrimary.query("""
                CREATE USER coordinator IDENTIFIED BY 'secret';
                GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON shop.* TO coordinator;
                GRANT PROCESS, CONNECTION_ADMIN ON *.* TO coordinator""");
        address = new FaultProxy("127.0.0.1", oldServer.port());
    }

    @AfterEach
    void stopNodes() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        answer(vertx.close());
    }

    @Test
    void demotedMysqlPrimaryGrantsNoLocksAndReceivesNoWrites() throws Exception {
        Node connected = start("web1");
        connected.request("price", "before");
        Command running = connected.command("price");

        oldPrimary.query("SET GLOBAL read_only = 1");
        assertThat(connected.request("stock", "at-once").getString("event")).isNotEqualTo("lock-won");
        pollSlowly(
                "the problem names the cause",
                () -> connected.http("GET", "/api/status").body().contains("read_only"));
        String lastWrite = transactions(oldPrimary);

        awaitReplication(newPrimary, oldPrimary);
        newPrimary.query("STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0");
        replicate(oldPrimary, newServer);
        address.redirectTo(newServer.port());
        Node later = start("web2");
        connected.awaitReady();

        assertThat(later.request("price", "after").getString("reason")).isEqualTo("held");
        connected.request("stock", "after");
        later.request("stock", "after");
        pollSlowly("stock has started", () -> runsOfStock() > 0);
        assertThat(running.stopped().isComplete()).isFalse();
        running.exit(0);
        assertThat(connected.events().first("released", "price").getString("outcome"))
                .isEqualTo("succeeded");
        assertThat(runsOfStock()).isOne();

        awaitReplication(oldPrimary, newPrimary);
        String ownTransactions = oldPrimary.query("SELECT @@server_uuid");
        assertThat(Stream.of(transactions(oldPrimary).split(",\\s*")).filter(set -> set.startsWith(ownTransactions)))
                .containsExactly(lastWrite);
    }

    private int runsOfStock() {
        return nodes.stream()
                .mapToInt(node -> node.events().count("lock-won", "stock"))
                .sum();
    }

    private Node start(String name) throws Exception {
        Node node = new Node(Fleet.configuration(name, SETTINGS.formatted(address.port())));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    private static void replicate(MysqlProbe replica, MariadbProcess source) throws Exception {
        replica.query("""
                CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = '%s',
                  SOURCE_AUTO_POSITION = 1;
                START REPLICA""".formatted(source.port(), source.user()));
    }

    private static void awaitReplication(MysqlProbe replica, MysqlProbe source) throws Exception {
        assertThat(replica.query("SELECT WAIT_FOR_EXECUTED_GTID_SET('" + transactions(source) + "', 15)"))
                .as("replication has caught up")
                .isEqualTo("0");
    }

    private static String transactions(MysqlProbe server) throws Exception {
        return server.query("SELECT @@global.gtid_executed");
    }
}
