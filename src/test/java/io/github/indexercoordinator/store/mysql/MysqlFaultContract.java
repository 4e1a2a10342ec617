package io.github.indexercoordinator.store.mysql;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.store.link.PacedAccepts;
import io.github.indexercoordinator.store.records.MysqlRecordStore;
import io.github.indexercoordinator.store.records.RecordStore;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.SqlProxy;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the MySQL lock store under backups, rejected writes, proxies and lost connections, with the default timeouts.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
abstract class MysqlFaultContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final List<String> PRICE = List.of("price");
    private static final String GET_LOCK = "'faults|indexer_lock:price'";

    private MariadbProcess server;
    private Vertx vertx;
    private StoreHealth health;
    private MysqlProbe admin;

    /** A server that writes a binary log and is not started yet. */
    protected abstract MariadbProcess newServer();

    /** The prefix of the server's variables for semisynchronous replication. */
    protected abstract String semiSync();

    @BeforeAll
    void startServer() throws Exception {
        server = newServer();
        server.start();
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void connect() throws Exception {
        vertx = PacedAccepts.vertx(new VertxOptions(), null);
        admin = new MysqlProbe(vertx, server.uri("faults"));
        admin.killOthers();
        admin.query("DROP TABLE IF EXISTS indexer_lock; DROP USER IF EXISTS node");
        admin.query("CREATE USER node IDENTIFIED BY 'secret'");
        admin.query("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON faults.* TO node");
    }

    @AfterEach
    void disconnect() {
        answer(vertx.close());
    }

    @Test
    void globalReadLockTakesTheStoreDownAndLeaksNoSessions() throws Exception {
        assertSurvives("FLUSH TABLES WITH READ LOCK");
    }

    @Test
    void tableLockOfADumpTakesTheStoreDownAndLeaksNoSessions() throws Exception {
        assertSurvives("LOCK TABLES indexer_lock READ");
    }

    private void assertSurvives(String lock) throws Exception {
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            answer(store.write(hold("a")));
            admin.query(lock);
            eventually("two reconnects", () -> proxy.connections() >= 4 && isDown());
            eventually("only the read session is left between attempts", () -> sessions() == 1);
            assertThat(admin.query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")")).isEqualTo("1");
            assertThat(owner(store)).isEqualTo("a");
            admin.query("UNLOCK TABLES");
            eventually("up again", () -> !isDown());
            assertThat(answer(store.write(hold("a"))).applied()).isTrue();
        }
    }

    @Test
    void shopQueriesTimeOutOnTheServerAndKeepTheirSession() throws Exception {
        admin.query("CREATE TABLE IF NOT EXISTS state (n INT)");
        MysqlReads reads = closedWith(vertx, new MysqlReads(vertx, address(uri())), MysqlReads::close);
        long session = retryUntilSuccess(() -> sessionId(reads));
        admin.query("LOCK TABLES state WRITE");
        assertThatThrownBy(() -> answer(reads.change(Statement.of("UPDATE state SET n = 1"))))
                .hasMessageContaining("1205");
        assertThatThrownBy(() -> answer(reads.query(Statement.of("SELECT n FROM state"))))
                .hasMessageContaining("1205");
        assertThat(sessionId(reads)).isEqualTo(session);
    }

    private static long sessionId(MysqlReads reads) {
        return answer(reads.query(Statement.of("SELECT CONNECTION_ID()")))
                .iterator()
                .next()
                .getLong(0);
    }

    @Test
    void commitsThatWaitForAReplicaLeaveAtMostTwoAbandonedSessions() throws Exception {
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            answer(store.write(hold("a")));
            int connections = proxy.connections();
            admin.query("SET GLOBAL " + semiSync() + "_timeout = 600000, GLOBAL " + semiSync() + "_enabled = 1");
            try {
                eventually("five reconnects", () -> {
                    answer(store.write(hold("a")).otherwiseEmpty());
                    return proxy.connections() >= connections + 5;
                });
                eventually("one read session and at most two abandoned ones", () -> sessions() <= 3);
                assertThat(isDown()).isTrue();
            } finally {
                admin.query("SET GLOBAL " + semiSync() + "_enabled = 0");
            }
            eventually("up again", () -> !isDown());
        }
    }

    @Test
    void unknownErrorKeepsTheStoreDownUntilWritesSucceed() throws Exception {
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            admin.query("CREATE TRIGGER refuse BEFORE UPDATE ON indexer_lock FOR EACH ROW"
                    + " SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 31234");
            assertThatThrownBy(() -> answer(store.write(hold("a")))).hasMessageContaining("31234");
            eventually("down", this::isDown);
            Optional<StoreHealth.Status> down = health.status("mysql");
            int connections = proxy.connections();
            eventually("two reconnects", () -> proxy.connections() >= connections + 2);
            assertThat(health.status("mysql")).isEqualTo(down);
            admin.query("DROP TRIGGER refuse");
            eventually("up again", () -> !isDown());
            assertThat(admin.query("SELECT COUNT(*) FROM indexer_lock")).isEqualTo("1");
        }
    }

    @Test
    void safeUpdatesModeDoesNotAffectTheLocksOfAGroupOrAShopsUpdate() throws Exception {
        admin.query("CREATE TABLE IF NOT EXISTS state (n INT); SET GLOBAL sql_safe_updates = 1");
        try {
            MysqlReads shop = closedWith(vertx, new MysqlReads(vertx, address(uri())), MysqlReads::close);

            assertThat(answer(open(uri()).write(holdWithGroups(1))).applied()).isTrue();
            assertThat(answer(shop.change(Statement.of("UPDATE state SET n = 1 WHERE n = 2")))
                            .rowCount())
                    .isZero();
        } finally {
            admin.query("SET GLOBAL sql_safe_updates = 0");
        }
    }

    /** The session has prepared only the statements for fewer locks when the server reaches its limit. */
    @ParameterizedTest
    @ValueSource(strings = {"read", "write"})
    void refusedLockStatementKeepsTheStoreDownUntilTheServerAcceptsIt(String operation) throws Exception {
        MysqlLockStore store = open(uri());
        answer(store.write(hold("a")));
        answer(store.write(holdWithGroups(1)));
        Write write = holdWithGroups(2);
        Supplier<Future<View>> refused =
                () -> operation.equals("read") ? store.read(write.names()) : store.write(write);
        admin.query("SET GLOBAL max_prepared_stmt_count = 0");
        try {
            assertThatThrownBy(() -> answer(refused.get())).hasMessageContaining("1461");

            eventually("down", this::isDown);
            assertThat(health.error("mysql").orElseThrow()).contains("max_prepared_stmt_count");
        } finally {
            admin.query("SET GLOBAL max_prepared_stmt_count = DEFAULT");
        }
        eventually("up again", () -> !isDown() && store.link().isUp());
        assertThat(answer(refused.get()).locks()).hasSize(3);
        assertThat(admin.query("SELECT COUNT(*) FROM indexer_lock WHERE name LIKE '%probe%'"))
                .isEqualTo("0");
    }

    @Test
    void refusalOfOneLockIsLoggedOnceAndLeavesTheStoreUp() throws Exception {
        MysqlLockStore store = open(uri());
        admin.query("ALTER TABLE indexer_lock ADD CONSTRAINT picky CHECK (owner <> 'refused')");
        try (LogCapture log = new LogCapture("io.github.indexercoordinator.store.link.Link")) {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> answer(store.write(hold("refused")))).hasMessageContaining("picky");
                eventually("logged", () -> !log.messages(Level.WARN).isEmpty());
            }

            assertThat(answer(store.write(hold("a"))).applied()).isTrue();
            assertThat(isDown()).isFalse();
            assertThat(log.messages(Level.WARN)).singleElement().asString().contains("picky");
        }
    }

    private static Write holdWithGroups(int groups) {
        List<String> names = List.of("price", "group.a", "group.b").subList(0, 1 + groups);
        return new Write(names, "", "", "a", "a", TTL, Optional.empty());
    }

    @Test
    void bothSessionsLeaveADemotedPrimary() throws Exception {
        try (MariadbProcess successor = new MariadbProcess().start();
                MysqlProbe setup = new MysqlProbe(vertx, successor.uri("faults"));
                FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            setup.query("GRANT ALL ON faults.* TO node@'127.0.0.1' IDENTIFIED BY 'secret'");
            admin.query("GRANT ALL ON *.* TO node");
            MysqlLockStore store = open(uri(proxy.port()));
            proxy.redirectTo(successor.port());
            admin.query("SET GLOBAL read_only = 1");
            eventually("no session is left", () -> sessions() == 0);
            retryUntilSuccess(() -> answer(store.write(hold("a"))));
            assertThat(retryUntilSuccess(() -> owner(store))).isEqualTo("a");
        } finally {
            admin.query("SET GLOBAL read_only = 0");
        }
    }

    @Test
    void readOnlyServerGetsNoWriteFromAnExemptUser() throws Exception {
        admin.query("GRANT ALL ON *.* TO node; CREATE TABLE IF NOT EXISTS state (n INT); DELETE FROM state");
        MysqlLockStore store = open(uri());
        RecordStore records = new MysqlRecordStore(
                store.link(),
                Optional::empty,
                "indexer_lock",
                MysqlNames.standard("faults").keys());
        MysqlReads shop = closedWith(vertx, new MysqlReads(vertx, address(uri())), MysqlReads::close);
        retryUntilSuccess(() -> sessionId(shop));

        admin.query("SET GLOBAL read_only = 1");
        try {
            List<Future<?>> writes = List.of(
                    store.write(new Write(PRICE, "", "{}", "a", "a", TTL, Optional.empty())),
                    records.write("node", new RecordStore.Entry("web1", 1, "{}", TTL), 0),
                    shop.change(Statement.of("INSERT INTO state VALUES (1)")));
            assertThat(writes)
                    .allSatisfy(write -> assertThatThrownBy(() -> answer(write)).hasMessageContaining("read_only"));
            eventually("down", this::isDown);
            assertThat(admin.query("SELECT (SELECT COUNT(*) FROM indexer_lock) + (SELECT COUNT(*) FROM state)"))
                    .isEqualTo("0");
        } finally {
            admin.query("SET GLOBAL read_only = 0");
        }
        eventually("up again", () -> !isDown());
    }

    @Test
    void releaseTakesTwoStatementsAndStillChecksReadOnly() throws Exception {
        admin.query("GRANT ALL ON *.* TO node");
        String running = "{\"run\":\"a\"}";
        Write grant = new Write(PRICE, "", running, "a", "a", TTL, Optional.empty());
        Write release = new Write(PRICE, running, "", "a", "", Duration.ZERO, Optional.empty());
        try (SqlProxy proxy = new SqlProxy(server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            answer(store.write(grant));
            List<String> executed = new CopyOnWriteArrayList<>();
            proxy.beforeExecute(executed::add);

            assertThat(answer(store.write(release)).locks()).containsExactly(LockStore.Lock.FREE);
            assertThat(executed).filteredOn(values -> values.contains("price")).hasSize(2);
            assertThat(admin.query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")")).isEqualTo("1");

            assertThat(answer(store.write(grant)).applied()).isTrue();
            admin.query("SET GLOBAL read_only = 1");
            assertThatThrownBy(() -> answer(store.write(release))).hasMessageContaining("read_only");
            assertThat(admin.query("SELECT owner FROM indexer_lock")).isEqualTo("a");
        } finally {
            admin.query("SET GLOBAL read_only = 0");
        }
    }

    @Test
    void tableIsNotCreatedOnAReadOnlyServer() throws Exception {
        admin.query("GRANT ALL ON *.* TO node; SET GLOBAL read_only = 1");
        try {
            MysqlLockStore store = connect(uri());

            assertThatThrownBy(() -> answer(health.firstAttempt("mysql"))).hasMessageContaining("read_only");
            assertThatThrownBy(() -> owner(store)).hasMessageContaining("read_only");
            assertThat(admin.query("SHOW TABLES LIKE 'indexer_lock'")).isEqualTo("null");
        } finally {
            admin.query("SET GLOBAL read_only = 0");
        }
    }

    @Test
    void outageThatStartsWithALostSessionNamesReadOnly() throws Exception {
        admin.query("GRANT ALL ON *.* TO node");
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            open(uri(proxy.port()));
            proxy.cutOff(proxy.connections());
            eventually("down", this::isDown);
            Instant since = health.status("mysql").orElseThrow().since();

            admin.query("SET GLOBAL read_only = 1");
            proxy.refuse(false);

            eventually(
                    "the cause is current",
                    () -> health.error("mysql").orElse("").contains("read_only"));
            assertThat(health.status("mysql").orElseThrow().since()).isEqualTo(since);
        } finally {
            admin.query("SET GLOBAL read_only = 0");
        }
    }

    @Test
    void readOnlyCheckIsRoutedAsAWriteAndMayFail() throws Exception {
        try (SqlProxy proxy = new SqlProxy(server.port())) {
            Set<String> checks = ConcurrentHashMap.newKeySet();
            proxy.rewriteQueries(sql -> {
                if (sql.contains("read_only")) {
                    checks.add(sql.replaceFirst("/\\*.*\\*/ ", ""));
                }
                return sql.replace("read_only", "no_access");
            });

            assertThat(answer(open(uri(proxy.port())).write(hold("a"))).applied())
                    .isTrue();
            // The query rule that ProxySQL's documentation uses to route a SELECT to the primary.
            assertThat(checks).singleElement().asString().matches("^SELECT.*FOR UPDATE$");
        }
    }

    @Test
    void singleRejectedWriteDoesNotCloseTheSession() throws Exception {
        MysqlLockStore store = open(uri());
        answer(store.write(hold("a")));
        String session = admin.query("SELECT IS_USED_LOCK(" + GET_LOCK + ")");
        Write tooLong = new Write(PRICE, "", "x".repeat(20_000), "a", "a", TTL, Optional.empty());
        assertThatThrownBy(() -> answer(store.write(tooLong))).hasMessageContaining("1406");
        for (int i = 0; i < 5; i++) {
            answer(store.write(hold("a")));
        }
        assertThat(admin.query("SELECT IS_USED_LOCK(" + GET_LOCK + ")")).isEqualTo(session);
    }

    @Test
    void healthCheckAddsNothingToTheBinaryLog() throws Exception {
        open(uri());
        admin.query("FLUSH BINARY LOGS");
        open(uri());
        Path data = Path.of(admin.query("SELECT @@datadir"));
        List<String> logs = Files.readAllLines(Path.of(admin.query("SELECT @@log_bin_index")));
        assertThat(data.resolve(logs.get(logs.size() - 1)))
                .content(StandardCharsets.ISO_8859_1)
                .doesNotContain("UPDATE");
    }

    @Test
    void staleSessionBlocksNeitherNodesNorExternalPrograms() throws Exception {
        MysqlLockStore other = open(uri());
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            answer(store.write(hold("a")));
            admin.query("UPDATE indexer_lock SET expires_at = 1");
            assertThat(owner(other)).isEmpty();
            assertThat(answer(other.write(hold("b"))).applied()).isTrue();
            proxy.holdRequests();
            eventually(
                    "the new session kills the stale one",
                    () -> admin.query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")").equals("1"));
            answer(other.write(hold("b")));
            assertThat(admin.query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")")).isEqualTo("0");
        }
    }

    @Test
    void getLockTakenDuringALeaseBlocksTheRenewalButLeavesTheRow() throws Exception {
        MysqlLockStore store = open(uri());
        loseGetLockToAdmin(store);
        admin.query("UPDATE indexer_lock SET expires_at = 1");

        LockStore.View reply = retryUntilSuccess(() -> answer(store.write(hold("a"))));

        assertThat(reply.applied()).isFalse();
        assertThat(reply.locks()).containsExactly(new LockStore.Lock(GetLocks.OWNER, Optional.empty()));
        assertThat(owner(store)).isEqualTo("a");
    }

    @Test
    void getLockHeldByAnotherNodesSessionDoesNotBlockARenewal() throws Exception {
        MysqlLockStore store = open(uri());
        answer(open(uri()).write(hold("dead")));
        admin.query("UPDATE indexer_lock SET expires_at = 1");

        assertThat(answer(store.write(hold("a"))).applied()).isTrue();
        assertThat(answer(store.write(hold("a"))).applied()).isTrue();
    }

    @Test
    void getLockOfAClosingSessionDoesNotBlockARenewal() throws Exception {
        assertRenewedDespite(2, () -> admin.query("SELECT RELEASE_LOCK(" + GET_LOCK + ")"));
    }

    @Test
    void failedGetLockCheckDoesNotBlockARenewal() throws Exception {
        assertRenewedDespite(1, () -> {
            admin.killOthers();
            return true;
        });
    }

    /**
     * Asserts that a renewal succeeds while another session holds the GET_LOCK. The fault runs just before the store's
     * query number {@code check} for the holder, counted from 1.
     */
    private void assertRenewedDespite(int check, Callable<?> fault) throws Exception {
        try (SqlProxy proxy = new SqlProxy(server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            loseGetLockToAdmin(store);
            AtomicInteger checks = new AtomicInteger();
            proxy.beforeExecute(values -> {
                boolean isCheck = values.matches("(?s)(.*faults\\|){3}.*");
                if (isCheck && checks.incrementAndGet() == check) {
                    var unused = retryUntilSuccess(fault::call);
                }
            });

            assertThat(retryUntilSuccess(() -> answer(store.write(hold("a")))).applied())
                    .isTrue();
            assertThat(checks).hasValue(check);
        }
    }

    private void loseGetLockToAdmin(MysqlLockStore store) throws Exception {
        answer(store.write(hold("a")));
        admin.query("KILL " + admin.query("SELECT IS_USED_LOCK(" + GET_LOCK + ")"));
        assertThat(admin.query("SELECT GET_LOCK(" + GET_LOCK + ", 10)")).isEqualTo("1");
    }

    @Test
    void nodeThatWinsDuringAReadIsNotReportedAsExternal() throws Exception {
        MysqlLockStore winner = open(uri());
        assertThat(ownerWhenWonDuringRead(() -> answer(winner.write(hold("winner")))))
                .isIn("", "winner");
    }

    /**
     * Runs {@code win} after a read has found the row free, and before that read queries the holder of the GET_LOCK.
     * Returns the owner that the read reports.
     */
    private String ownerWhenWonDuringRead(Runnable win) throws Exception {
        try (SqlProxy proxy = new SqlProxy(server.port())) {
            MysqlLockStore loser = open(uri(proxy.port()));
            AtomicBoolean won = new AtomicBoolean();
            proxy.beforeExecute(values -> {
                if (values.contains("faults|") && !won.getAndSet(true)) {
                    win.run();
                }
            });
            String owner = owner(loser);
            assertThat(won).isTrue();
            return owner;
        }
    }

    @Test
    void concurrentOperationsAreNotPipelined() throws Exception {
        try (SqlProxy proxy = new SqlProxy(server.port())) {
            MysqlLockStore store = open(uri(proxy.port()));
            List<Future<View>> operations = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                operations.add(store.write(hold("a")));
                operations.add(store.read(PRICE));
            }
            answer(Future.all(operations));
            assertThat(proxy.pipelined()).isZero();
        }
    }

    @Test
    void firstLoginOverAUnixSocketWorks() throws Exception {
        admin.query("CREATE USER local@localhost IDENTIFIED BY 'secret'; GRANT ALL ON faults.* TO local@localhost");
        MysqlLockStore store = open("mysql://local@localhost:" + server.port() + "/faults?socket=" + server.socket());
        assertThat(answer(store.write(hold("a"))).applied()).isTrue();
    }

    private String uri() {
        return uri(server.port());
    }

    private static String uri(int port) {
        return "mysql://node@127.0.0.1:" + port + "/faults";
    }

    private static MysqlAddress address(String uri) {
        return new MysqlAddress(uri, () -> "secret", TlsSettings.STANDARD, TIMEOUT, TTL, "faults");
    }

    /** Opens a store and waits until it is up. From then on, {@link #isDown} refers to this store. */
    @CanIgnoreReturnValue
    private MysqlLockStore open(String uri) throws Exception {
        MysqlLockStore store = connect(uri);
        eventually(
                "connected",
                Duration.ofSeconds(20),
                () -> !isDown() && store.link().isUp());
        return store;
    }

    private MysqlLockStore connect(String uri) {
        health = new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE);
        return closedWith(
                vertx,
                new MysqlLockStore(
                        vertx,
                        address(uri),
                        MysqlNames.standard("faults"),
                        /* grants= */ false,
                        new Random(1),
                        health.listenerFor("mysql")),
                MysqlLockStore::close);
    }

    private boolean isDown() {
        return health.isDown("mysql");
    }

    private int sessions() throws Exception {
        return Integer.parseInt(admin.query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'node'"));
    }

    private static Write hold(String token) {
        return new Write(PRICE, "", "", token, token, TTL, Optional.empty());
    }

    private static String owner(MysqlLockStore store) {
        return answer(store.read(PRICE)).locks().get(0).owner();
    }
}
