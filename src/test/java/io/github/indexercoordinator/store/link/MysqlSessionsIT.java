package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.store.link.DatabaseSessions.Leftovers;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.SlowTable;
import io.github.indexercoordinator.testing.TestLinks;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which MySQL sessions a node finds, and which of them it kills. */
@Tag("gate")
final class MysqlSessionsIT {
    private static final String OWN_HOST = "SELECT HOST FROM information_schema.PROCESSLIST WHERE ID = CONNECTION_ID()";

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private MysqlSessions sessions(String uri, String clientsUser) {
        MysqlAddress address = new MysqlAddress(
                uri, () -> "", TlsSettings.STANDARD, Duration.ofSeconds(5), Duration.ofMinutes(5), "test");
        MysqlLink link =
                new MysqlLink(vertx, address, new Random(1), LinkListener.NONE, session -> Future.succeededFuture());
        return new MysqlSessions(vertx, TestLinks.closedWith(vertx, link, MysqlLink::close), clientsUser);
    }

    private String uriOfUserWith(String grant, MariadbProcess server) throws Exception {
        try (MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"))) {
            admin.query("DROP USER IF EXISTS poor@'127.0.0.1'; CREATE USER poor@'127.0.0.1'");
            admin.query("GRANT " + grant + " TO poor@'127.0.0.1'");
        }
        return server.uri("shop").replace("test@", "poor@");
    }

    private static Session sessionOf(MysqlProbe client) throws Exception {
        return new Session(Long.parseLong(client.query("SELECT CONNECTION_ID()")), client.query(OWN_HOST));
    }

    private static InetSocketAddress addressOf(Session session) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(session.client().replaceFirst(".*:", "")));
    }

    /** Returns a TCP connection that has this session's local address but is not open. */
    private static Set<TcpConnection> closed(Session session) {
        return Set.of(
                new TcpConnection(addressOf(session), new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));
    }

    @Test
    void withoutTheProcessPrivilegeOnlySessionsOfTheSameUserAreFound() throws Exception {
        String uri = uriOfUserWith("SELECT, CREATE ON shop.*", MariadbProcess.shared());
        Session command = sessionOf(new MysqlProbe(vertx, uri));
        MysqlSessions sameUser = sessions(uri, "poor");

        assertThatThrownBy(() -> answer(sessions(uri, "magento").identifyClosed(closed(command))))
                .hasMessageContaining("PROCESS");
        assertThat(answer(sameUser.identifyClosed(closed(command)))).contains(Set.of(command));
        eventually(
                "it is killed",
                () -> answer(sameUser.kill(Set.of(command))).sessions().isEmpty());
    }

    @Test
    void sessionWithAReusedPortOrIdIsNotKilled() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlProbe other = new MysqlProbe(vertx, server.uri("shop"));
        Session session = sessionOf(other);
        MysqlSessions sessions = sessions(server.uri("shop"), "");
        TcpConnection open = new TcpConnection(
                addressOf(session), new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));

        assertThat(answer(sessions.identifyClosed(Set.of(open)))).contains(Set.of());
        assertThat(answer(sessions.kill(Set.of(new Session(session.id(), "127.0.0.1:1"))))
                        .sessions())
                .isEmpty();
        assertThat(other.query("SELECT 1")).isEqualTo("1");
    }

    /** After a server restart, a later run can get the same session id and port as the stopped run. */
    @Test
    void sessionWhoseClientIsConnectedIsNotAnOrphan() throws Exception {
        String uri = MariadbProcess.shared().uri("shop");
        Session takeover = sessionOf(new MysqlProbe(vertx, uri));
        Leftovers run = new Leftovers("work", "1", Set.of(takeover), closed(takeover));

        assertThat(answer(sessions(uri, "").findOrphans(run, Duration.ZERO))).contains(Set.of());
    }

    @Test
    void orphanIsIdentifiedByItsIdOrByAStatementOlderThanTheExit() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlSessions sessions = sessions(server.uri("shop"), "");
        Session orphan = leaveRunning("DO BENCHMARK(1000000000000, 1)", server);
        Leftovers byId = new Leftovers("work", "1", Set.of(orphan), Set.of());
        Leftovers byPort = new Leftovers("work", "1", Set.of(), closed(orphan));
        Leftovers reusedId = new Leftovers("work", "1", Set.of(new Session(orphan.id(), "127.0.0.1:1")), Set.of());
        try {
            assertThat(answer(sessions.findOrphans(byId, Duration.ofHours(1)))).contains(Set.of(orphan));
            assertThat(answer(sessions.findOrphans(byPort, Duration.ZERO))).contains(Set.of(orphan));
            assertThat(answer(sessions.findOrphans(byPort, Duration.ofHours(1))))
                    .contains(Set.of());
            assertThat(answer(sessions.findOrphans(reusedId, Duration.ZERO))).contains(Set.of());
        } finally {
            answer(sessions.kill(Set.of(orphan)));
        }
    }

    /** Calls a procedure of the administrator as the user {@code poor}, until the returned session is killed. */
    private Session callAdministratorsProcedure(String uri, MysqlProbe admin) throws Exception {
        admin.query("CREATE USER IF NOT EXISTS definer@'%'; GRANT ALL ON shop.* TO definer@'%'");
        admin.query("CREATE DEFINER = definer@'%' PROCEDURE endless() DO SLEEP(601)");
        MysqlProbe client = new MysqlProbe(vertx, uri);
        Session session = sessionOf(client);
        var unused = vertx.executeBlocking(() -> client.query("CALL endless()"), false);
        eventually("the procedure runs", () -> admin.runs("SLEEP(601)"));
        return session;
    }

    @Test
    void portIdentifiesASessionInAnotherAccountsRoutineOnlyWhileItsConnectionIsOpen() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
        Session session = callAdministratorsProcedure(uriOfUserWith("ALL ON shop.*", server), admin);
        MysqlSessions sessions = sessions(server.uri("shop"), "");
        try {
            assertThat(answer(sessions.identify(Set.of(addressOf(session))))).contains(Set.of(session));
            assertThat(answer(sessions.identifyClosed(closed(session)))).isEmpty();

            // A client on another address has no connection with this port, so the session is not its own.
            InetSocketAddress other = new InetSocketAddress(
                    InetAddress.getByName("127.0.0.2"), addressOf(session).getPort());
            assertThat(answer(sessions.identify(Set.of(other)))).contains(Set.of());

            assertThat(answer(sessions.kill(Set.of(session))).sessions()).containsExactly(session);
            eventually("it is killed", () -> !admin.runs("SLEEP(601)"));
        } finally {
            admin.query("DROP PROCEDURE endless");
        }
    }

    @Test
    void withoutTheProcessPrivilegeASessionInAnotherAccountsRoutineRemainsUntilItHasEnded() throws Exception {
        assertHiddenSessionRemainsUntilItHasEnded(MariadbProcess.shared());
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"MariaDB 10.2", "MySQL 8.0", "MySQL 8.4"})
    void hiddenSessionIsFoundOnEveryServer(String product) throws Exception {
        try (MariadbProcess server = server(product).start()) {
            assertHiddenSessionRemainsUntilItHasEnded(server);
        }
    }

    private void assertHiddenSessionRemainsUntilItHasEnded(MariadbProcess server) throws Exception {
        MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
        String uri = uriOfUserWith("ALL ON shop.*", server);
        Session session = callAdministratorsProcedure(uri, admin);
        MysqlSessions sameUser = sessions(uri, "poor");
        try {
            assertThatThrownBy(() -> answer(sameUser.identifyClosed(closed(session))))
                    .hasMessageContaining("PROCESS");
            assertThat(answer(sameUser.seesOwnUser())).isFalse();
            assertThat(answer(sameUser.kill(Set.of(session))).sessions()).containsExactly(session);

            admin.query("KILL " + session.id());

            eventually(
                    "it has ended",
                    () -> answer(sameUser.kill(Set.of(session))).sessions().isEmpty());
        } finally {
            admin.query("DROP PROCEDURE endless");
        }
    }

    @Test
    void triggerWhoseDefinerIsNotShownMayHideASession() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
        MysqlSessions sessions = sessions(uriOfUserWith("SELECT, UPDATE ON shop.*", server), "poor");
        admin.query("CREATE TABLE audited (n INT); CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW DO 0");
        try {
            assertThat(answer(sessions.seesOwnUser())).isFalse();
        } finally {
            admin.query("DROP TABLE audited");
        }
        assertThat(answer(sessions.seesOwnUser())).isTrue();
    }

    /** Starts a statement and kills its client. */
    private Session leaveRunning(String statement, MariadbProcess server) throws Exception {
        MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
        Process client = new ProcessBuilder(
                        server.client().toString(),
                        "--no-defaults",
                        "-utest",
                        "-h127.0.0.1",
                        "-P" + server.port(),
                        "-e",
                        statement)
                .start();
        try {
            eventually("the statement runs", () -> admin.runs(statement));
        } finally {
            client.destroyForcibly().waitFor();
        }
        String row = " FROM information_schema.PROCESSLIST WHERE INFO = '" + statement + "'";
        return new Session(Long.parseLong(admin.query("SELECT ID" + row)), admin.query("SELECT HOST" + row));
    }

    @Test
    void matchingPortIdentifiesNoSessionBehindAProxy() throws Exception {
        try (FaultProxy proxy =
                new FaultProxy("127.0.0.1", MariadbProcess.shared().port())) {
            String uri = MariadbProcess.uri(proxy.port(), "shop");
            Session other = sessionOf(new MysqlProbe(vertx, uri));
            MysqlSessions sessions = sessions(uri, "");

            assertThat(answer(sessions.identify(Set.of(addressOf(other))))).isEmpty();
            assertThat(answer(sessions.identifyClosed(closed(other)))).isEmpty();
            Leftovers run = new Leftovers("work", "1", Set.of(other), closed(other));
            assertThat(answer(sessions.findOrphans(run, Duration.ZERO))).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void clientListedByHostNameIsFoundOverTcpAndASocketFile() throws Exception {
        try (MariadbProcess server = new MariadbProcess("--skip-name-resolve=0").start()) {
            Session command = sessionOf(new MysqlProbe(vertx, server.uri("shop").replace("test@", "root@")));
            String root = "mysql://root@127.0.0.1:" + server.port() + "/shop";
            assertThat(command.client()).startsWith("localhost:");

            for (String uri : List.of(root, root + "?socket=" + server.socket())) {
                assertThat(answer(sessions(uri, "").identify(Set.of(addressOf(command)))))
                        .as(uri)
                        .contains(Set.of(command));
            }
        }
    }

    @Tag("slow")
    @Test
    void warningNamesThePrivilegeNeededToKillAnAdministratorsSession() throws Exception {
        try (MariadbProcess server = MariadbProcess.mysql84().start();
                LogCapture log = new LogCapture(MysqlSessions.class)) {
            MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
            MysqlSessions sessions = sessions(uriOfUserWith("SELECT, PROCESS, CONNECTION_ADMIN ON *.*", server), "");
            Set<Session> command = Set.of(sessionOf(new MysqlProbe(vertx, server.uri("shop"))));

            assertThat(answer(sessions.kill(command)).sessions()).isEqualTo(command);
            assertThat(log.messages(Level.WARN)).anyMatch(line -> line.contains("SYSTEM_USER"));

            admin.query("GRANT SYSTEM_USER ON *.* TO poor@'127.0.0.1'");
            MysqlSessions granted = sessions(server.uri("shop").replace("test@", "poor@"), "");
            eventually(
                    "it is killed",
                    () -> answer(granted.kill(command)).sessions().isEmpty());
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MariaDB 10.2", "MySQL 8.0", "MySQL 8.4"})
    void sessionInTableMaintenanceIsKilledOnlyAfterTheMaintenanceEnds(String product) throws Exception {
        try (MariadbProcess server = server(product).start()) {
            MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"));
            SlowTable table = new SlowTable(admin, 8_000);
            admin.query("CREATE PROCEDURE tidy() BEGIN PREPARE s FROM 'repair local table big'; EXECUTE s; END");
            MysqlSessions sessions = sessions(server.uri("shop"), "");

            for (String statement : List.of(
                    "/* nightly */ optimize NO_WRITE_TO_BINLOG table big",
                    "CALL tidy()",
                    "ALTER TABLE big DISABLE KEYS; ALTER TABLE big ENABLE KEYS")) {
                MysqlProbe client = new MysqlProbe(vertx, server.uri("shop"));
                Session session = sessionOf(client);
                var unused = vertx.executeBlocking(() -> client.query(statement), false);
                table.awaitRebuild();

                Optional<Session> spared =
                        answer(sessions.kill(Set.of(session))).inMaintenance();

                table.assertIntact();
                assertThat(spared).as(statement).contains(session);
                eventually(
                        "it is killed afterwards",
                        () -> answer(sessions.kill(Set.of(session))).sessions().isEmpty());
            }
        }
    }

    /**
     * Only MySQL 9 fails to list its sessions while a statement contains an emoji. To reproduce the error, point
     * {@code MYSQL_84_HOME} at that version.
     */
    @Tag("slow")
    @Test
    void emojiInAnotherClientsStatementPreventsNoKill() throws Exception {
        try (MariadbProcess server = MariadbProcess.mysql84().start()) {
            MysqlProbe other = new MysqlProbe(vertx, server.uri("shop"));
            Session busy = sessionOf(other);
            Session command = sessionOf(new MysqlProbe(vertx, server.uri("shop")));
            MysqlSessions sessions = sessions(server.uri("shop"), "");
            other.query("CREATE TABLE reviews (id INT); BEGIN; INSERT INTO reviews VALUES (1)");
            var unused = vertx.executeBlocking(() -> other.query("DO SLEEP(600), '😀'"), false);
            eventually("the statement runs", () -> answer(sessions.list()).getOrDefault(busy, false));

            assertThat(answer(sessions.list())).containsEntry(command, false);
            assertThat(answer(sessions.seesAllUsers())).isTrue();
            assertThat(answer(sessions.identifyClosed(closed(command)))).contains(Set.of(command));
            eventually(
                    "it is killed",
                    () -> answer(sessions.kill(Set.of(command))).sessions().isEmpty());
            assertThat(answer(sessions.list())).containsKey(busy).doesNotContainKey(command);
        }
    }

    private static MariadbProcess server(String product) {
        return switch (product) {
            case "MariaDB 10.2" -> MariadbProcess.old();
            case "MySQL 8.0" -> MariadbProcess.mysql80();
            case "MySQL 8.4" -> MariadbProcess.mysql84();
            default -> new MariadbProcess();
        };
    }
}
