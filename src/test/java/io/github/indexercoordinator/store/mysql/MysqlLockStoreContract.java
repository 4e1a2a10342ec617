package io.github.indexercoordinator.store.mysql;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStoreContract;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock store contract on MySQL or MariaDB, and the behavior that is specific to those servers. */
abstract class MysqlLockStoreContract extends LockStoreContract {
    private static final String GET_LOCK = "'contract|indexer_lock:price'";
    private static final List<String> PRICE = List.of("price");
    private static final String LEDGER_OF_A = "{\"run\":\"a\"}";

    // Set before each test, because one instance may run many tests.
    private Vertx vertx = Vertx.vertx();
    private @Nullable LockStore store;
    private @Nullable MysqlProbe probe;

    /** The server's URI, with the database {@code contract}. */
    protected abstract String serverUri();

    @BeforeEach
    void connect() throws Exception {
        vertx = Vertx.vertx();
        probe = new MysqlProbe(vertx, serverUri());
        probe.query("DROP TABLE IF EXISTS indexer_lock");
        LockStore created = another();
        store = created;
        eventually("connected", () -> {
            created.write(new Write(List.of("warm"), "", "", "-", "", Duration.ZERO, Optional.empty()))
                    .await();
            return created.read(NAMES).await() != null;
        });
    }

    @AfterEach
    void close() {
        probe().close();
        answer(vertx.close());
    }

    protected MysqlProbe probe() {
        return requireNonNull(probe);
    }

    @Override
    protected LockStore store() {
        return requireNonNull(store);
    }

    @Override
    protected LockStore another() {
        return store(serverUri());
    }

    protected MysqlLockStore store(String uri) {
        return store(uri, /* grants= */ false);
    }

    private MysqlLockStore store(String uri, boolean grants) {
        MysqlAddress address =
                new MysqlAddress(uri, () -> "", TlsSettings.STANDARD, Duration.ofSeconds(5), TTL, "contract");
        return closedWith(
                vertx,
                new MysqlLockStore(
                        vertx, address, MysqlNames.standard("contract"), grants, new SecureRandom(), LinkListener.NONE),
                MysqlLockStore::close);
    }

    @Test
    void externalGetLockAndTheStoreExcludeEachOther() throws Exception {
        assertEquals("1", probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
        assertEquals(Optional.empty(), readView("price").locks().get(0).remainingTtl());
        View refused = hold(NAMES, "", "{}", "a", TTL);
        assertFalse(refused.applied());
        assertEquals(GetLocks.OWNER, refused.locks().get(0).owner());
        assertEquals("", refused.ledgerText());
        probe().query("SELECT RELEASE_LOCK(" + GET_LOCK + ")");
        assertTrue(hold(NAMES, "", "{}", "a", TTL).applied());
        assertEquals("0", probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
        free(NAMES, "{}", "{}", "a", "");
        assertEquals("1", probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
    }

    @Test
    void batchNoticesALedgerThatABackupHasReplacedOrRemoved() throws Exception {
        hold(List.of("price"), "", "{\"fence\":2}", "a", TTL);
        hold(List.of("stock"), "", "{\"fence\":1}", "a", TTL);
        assertThat(batchLedgers()).containsExactly("{\"fence\":2}", "{\"fence\":1}");
        assertThat(batchLedgers()).containsExactly("{\"fence\":2}", "{\"fence\":1}");

        // The write count and the length stay the same, and the new text equals another job's ledger.
        probe().query("UPDATE indexer_lock SET ledger = '{\"fence\":1}' WHERE name = 'indexer_lock:price'");
        probe().query("DELETE FROM indexer_lock WHERE name = 'indexer_lock:stock'");

        assertThat(batchLedgers()).containsExactly("{\"fence\":1}", "");
    }

    private List<String> batchLedgers() {
        return store().readEach(List.of("price", "stock")).stream()
                .map(view -> answer(view).ledgerText())
                .toList();
    }

    @Test
    void batchShowsAnExternalGetLockOnlyWhileItIsHeld() throws Exception {
        hold(List.of("stock"), "", "{}", "a", TTL);
        assertThat(batchOwners()).containsExactly("", "", "a");
        probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)");
        assertThat(batchOwners()).containsExactly("", GetLocks.OWNER, "a");
        probe().query("SELECT RELEASE_LOCK(" + GET_LOCK + ")");
        assertThat(batchOwners()).containsExactly("", "", "a");
    }

    private List<String> batchOwners() {
        return readViews("feed", "price", "stock").stream()
                .map(view -> view.locks().get(0).owner())
                .toList();
    }

    @Test
    void getLockIsFreedAfterARevocationOrASessionLockRelease() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        free(NAMES, "{}", "{}", "a", "revoked:ops@web1:1");
        free(NAMES, "{}", "{}", "a", "");
        assertEquals("1", probe().query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));

        probe().query("UPDATE indexer_lock SET owner = '', expires_at = 0");
        hold(NAMES, "{}", "{}", "b", TTL);
        assertEquals("0", probe().query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));
        answer(store().releaseSessionLocks(NAMES, "a"));
        assertEquals("0", probe().query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"), "an earlier run frees nothing");
        answer(store().releaseSessionLocks(NAMES, "b"));
        assertEquals("1", probe().query("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));
        assertEquals("b", readView("price").locks().get(0).owner());
    }

    @Test
    void sweepDeletesExpiredNamedSocketLocksButNoJobLocks() throws Exception {
        hold(List.of("price", "app_lock:report"), "", "{}", "a", TTL);
        hold(List.of("app_lock:import"), "", "{}", "b", TTL);
        probe().query("UPDATE indexer_lock SET expires_at = 1 WHERE name <> 'app_lock:import'");
        answer(store().deleteExpiredSocketLocks());
        assertEquals(
                "app_lock:import indexer_lock:price indexer_lock:warm",
                probe().query("SELECT GROUP_CONCAT(name ORDER BY name SEPARATOR ' ') FROM indexer_lock"));
    }

    /** Takes the locks for a moment, and waits until that has passed. */
    private void holdBriefly(LockStore grantor, List<String> names, boolean reliesOnRedis) throws Exception {
        Write write = new Write(names, "", "", "a", "a", Duration.ofMillis(20), Optional.empty());
        assertThat(answer(grantor.write(write.relyingOnRedis(reliesOnRedis))).applied())
                .isTrue();
        eventually(
                "the locks have expired",
                () -> answer(store().read(names)).locks().stream().allMatch(LockStore.Lock.FREE::equals));
    }

    private static boolean isGranted(LockStore grantor, List<String> names) {
        return answer(grantor.write(new Write(names, "", "", "b", "b", TTL, Optional.empty())))
                .applied();
    }

    @ParameterizedTest
    @CsvSource({"price", "price group.a"})
    void lockOfARunThatReliesOnRedisStaysHeldUntilItsLapseIsCleared(String locks) throws Exception {
        LockStore grantor = store(serverUri(), /* grants= */ true);
        List<String> names = List.of(locks.split(" ", -1));
        holdBriefly(grantor, names, /* reliesOnRedis= */ true);
        free(names, "", "", "a", "revoked:a");

        for (String name : names) {
            assertThat(isGranted(grantor, names)).isFalse();
            LockStore.Lock lock = answer(grantor.read(List.of(name))).locks().get(0);
            LockStore.Lapse lapse = lock.lapse().orElseThrow();
            assertThat(lock.owner()).isEqualTo("revoked:a");
            assertThat(lapse.ttl()).contains(Duration.ofSeconds(1));
            answer(grantor.clearLapse(name, new LockStore.Lapse(lapse.expiredAtMicros() - 1, lapse.ttl())));
            assertThat(isGranted(grantor, List.of(name))).isFalse();

            answer(grantor.clearLapse(name, lapse));
        }

        assertThat(isGranted(grantor, names)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"price", "price group.a"})
    void lockOfARunThatDoesNotRelyOnRedisExpires(String locks) throws Exception {
        LockStore grantor = store(serverUri(), /* grants= */ true);
        List<String> names = List.of(locks.split(" ", -1));
        holdBriefly(grantor, names, /* reliesOnRedis= */ false);
        probe().query("UPDATE indexer_lock SET writes = writes - writes MOD 1000 + 999");

        free(names, "", "", "a", "revoked:a");

        assertThat(isGranted(grantor, names)).isTrue();
    }

    @Test
    void lockThatAnEarlierReleaseHasTakenLapses() throws Exception {
        LockStore grantor = store(serverUri(), /* grants= */ true);
        holdBriefly(grantor, List.of("price"), /* reliesOnRedis= */ false);

        probe().query("UPDATE indexer_lock SET owner = 'old', expires_at = expires_at + 1, writes = writes + 1");

        assertThat(answer(grantor.read(List.of("price"))).locks().get(0).lapse())
                .hasValueSatisfying(lapse -> assertThat(lapse.ttl()).isEmpty());
        assertThat(isGranted(grantor, List.of("price"))).isFalse();
    }

    @Test
    void sweepKeepsALapsedSocketLockAndListsIt() throws Exception {
        LockStore grantor = store(serverUri(), /* grants= */ true);
        holdBriefly(grantor, List.of("app_lock:relies"), /* reliesOnRedis= */ true);
        holdBriefly(grantor, List.of("app_lock:alone"), /* reliesOnRedis= */ false);
        // Moves the expiry back by 1,000 s, which leaves its last nine digits.
        probe().query("UPDATE indexer_lock SET expires_at = expires_at - 1000000000");

        answer(grantor.deleteExpiredSocketLocks());

        assertThat(probe().query("SELECT GROUP_CONCAT(name) FROM indexer_lock WHERE name LIKE 'app%'"))
                .isEqualTo("app_lock:relies");
        assertThat(answer(grantor.lapsedSocketLocks())).containsExactly("app_lock:relies");
        assertThat(answer(grantor.namedSocketLocks())).containsExactly("app_lock:relies");
    }

    @Test
    void leaseOutlivesTheSessionThatHoldsItsGetLock() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().killOthers();
        eventually("renewed in another session", () -> {
            try {
                return hold(NAMES, "{}", "{}", "a", TTL).applied();
            } catch (Exception lost) {
                return false;
            }
        });
        assertEquals("0", probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
    }

    @Test
    void droppedLockTableIsRecreated() throws Exception {
        probe().query("DROP TABLE indexer_lock");
        eventually("made again", () -> {
            try {
                return hold(NAMES, "", "{}", "a", TTL).applied();
            } catch (Exception notYet) {
                return false;
            }
        });
        assertEquals("a", readView("price").locks().get(0).owner());
    }

    @Test
    void readOnlyServerServesReadsButFailsWrites() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().query("CREATE USER IF NOT EXISTS plain@'%'");
        probe().query("GRANT SELECT, INSERT, UPDATE, DELETE ON contract.* TO plain@'%'");
        LockStore plain = store(serverUri().replaceFirst("//[^@]*@", "//plain@"));
        eventually("connected", () -> plain.read(NAMES).await() != null);
        probe().query("SET GLOBAL read_only = 1");
        try {
            assertEquals("a", answer(plain.read(NAMES)).locks().get(0).owner());
            Write release = new Write(NAMES, "{}", "{}", "a", "", Duration.ZERO, Optional.empty());
            assertThrows(LinkFailure.class, () -> plain.write(release).await());
        } finally {
            probe().query("SET GLOBAL read_only = 0");
            answer(plain.close());
        }
        assertEquals("a", readView("price").locks().get(0).owner());
    }

    @Test
    void foreignLedgerIsReadUnchangedAndALongOwnerIsTruncated() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().query("UPDATE indexer_lock SET ledger = 'not JSON', owner = REPEAT('x', 250)");
        View seen = readView("price");
        assertEquals("not JSON", seen.ledgerText());
        assertEquals("x".repeat(Limits.OWNER_CHARACTERS), seen.locks().get(0).owner());
    }

    @Test
    void databaseIdentityIsSharedByClientsAndDiffersBetweenDatabases() throws Exception {
        String identity = identity(serverUri());
        assertTrue(identity.matches("[0-9a-f]{8}"), identity);
        assertEquals(identity, identity(serverUri()));
        probe().query("CREATE DATABASE IF NOT EXISTS copy");
        assertNotEquals(identity, identity(serverUri().replace("/contract", "/copy")));
    }

    private String identity(String uri) throws Exception {
        MysqlLockStore reached = store(uri);
        eventually("connected", () -> reached.link().isUp());
        String identity = answer(reached.identity());
        answer(reached.close());
        return identity;
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ-COMMITTED", "REPEATABLE-READ"})
    void acquisitionThatWaitsForARowSeesItsNewOwner(String isolation) throws Exception {
        LockStore waiting = storeWithGlobal(isolationVariable(), isolation);
        free(NAMES, "", LEDGER_OF_A, "-", "");
        for (List<String> names : List.of(PRICE, NAMES)) {
            String taken = names.get(names.size() - 1);
            probe().query("UPDATE indexer_lock SET owner = '', expires_at = 0");

            View reply = writeDuring(
                    update(taken, "owner = 'b', expires_at = 9e15"),
                    waiting,
                    new Write(names, LEDGER_OF_A, "{}", "a", "a", TTL, Optional.empty()));

            assertThat(reply.applied()).as("applied to %s", names).isFalse();
            assertThat(owners(readView(taken))).containsExactly("b");
            assertThat(readView("price").ledgerText()).isEqualTo(LEDGER_OF_A);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ-COMMITTED", "REPEATABLE-READ"})
    void renewalThatWaitsForARowSeesItsNewLedger(String isolation) throws Exception {
        assertWaitingWriteSeesTheNewLedger(isolation, "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ-COMMITTED", "REPEATABLE-READ"})
    void releaseThatWaitsForARowSeesItsNewLedger(String isolation) throws Exception {
        assertWaitingWriteSeesTheNewLedger(isolation, "");
    }

    /** A write that overwrote the new ledger would lose the trigger that another node has just stored. */
    private void assertWaitingWriteSeesTheNewLedger(String isolation, String newOwner) throws Exception {
        LockStore waiting = storeWithGlobal(isolationVariable(), isolation);
        String triggered = "{\"run\":\"a\",\"wanted\":1}";
        for (List<String> names : List.of(PRICE, NAMES)) {
            hold(names, readView("price").ledgerText(), LEDGER_OF_A, "a", TTL);

            View reply = writeDuring(
                    update("price", "ledger = '" + triggered + "'"),
                    waiting,
                    new Write(names, LEDGER_OF_A, "{}", "a", newOwner, TTL, Optional.empty()));

            assertThat(reply.applied()).as("applied to %s", names).isFalse();
            View stored = answer(store().read(names));
            assertThat(stored.ledgerText()).isEqualTo(triggered);
            assertThat(owners(stored)).containsOnly("a");
        }
    }

    /** The jobs' rows sort before the group's row, so each writer has already locked its own row when it waits. */
    @Test
    void jobsThatWaitForTheSameGroupDoNotDeadlock() throws Exception {
        List<String> catalog = List.of("catalog", "group.catalog");
        List<String> feed = List.of("feed", "group.catalog");
        free(List.of("catalog", "feed", "group.catalog"), "", "", "-", "");

        assertOneAppliesWithoutDeadlock(
                "group.catalog",
                new Write(catalog, "", "{}", "a", "a", TTL, Optional.empty()),
                new Write(feed, "", "{}", "b", "b", TTL, Optional.empty()));
    }

    @Test
    void releaseAndRevocationThatWaitForTheSameRowDoNotDeadlock() throws Exception {
        hold(NAMES, "", LEDGER_OF_A, "a", TTL);

        assertOneAppliesWithoutDeadlock(
                "price",
                new Write(NAMES, LEDGER_OF_A, "{}", "a", "", Duration.ZERO, Optional.empty()),
                new Write(NAMES, LEDGER_OF_A, "{}", "a", "revoked:a", Duration.ZERO, Optional.empty()));
    }

    /**
     * Without FOR UPDATE, both writers would get a shared lock on the row, and deadlock when they upgrade it. The store
     * retries the write that loses, so only the server's deadlock counter reveals a deadlock.
     */
    private void assertOneAppliesWithoutDeadlock(String lock, Write first, Write second) throws Exception {
        String countDeadlocks = "SELECT count FROM information_schema.innodb_metrics WHERE name = 'lock_deadlocks'";
        String deadlocks = probe().query(countDeadlocks);

        List<View> replies =
                writeDuring(update(lock, "writes = writes + 1"), Map.of(store(), first, connectedStore(), second));

        assertThat(replies).extracting(View::applied).containsExactlyInAnyOrder(true, false);
        assertThat(probe().query(countDeadlocks)).as("deadlocks").isEqualTo(deadlocks);
    }

    private View writeDuring(String update, LockStore writer, Write write) throws Exception {
        return writeDuring(update, Map.of(writer, write)).get(0);
    }

    /** Starts the writes while another session's update is uncommitted, and commits once they all wait for a row. */
    private List<View> writeDuring(String update, Map<LockStore, Write> writes) throws Exception {
        // InnoDB refreshes {@code innodb_trx} only after 100 ms without a read. The table is current if it lists the
        // new session.
        String allWait = "SELECT SUM(trx_mysql_thread_id = CONNECTION_ID()) > 0 AND SUM(trx_state = 'LOCK WAIT') >= "
                + writes.size() + " FROM information_schema.innodb_trx";
        try (MysqlProbe rival = new MysqlProbe(vertx, serverUri())) {
            rival.query("BEGIN");
            rival.query(update);
            List<Future<View>> replies = writes.entrySet().stream()
                    .map(write -> write.getKey().write(write.getValue()))
                    .toList();
            pollSlowly(
                    "the writes wait for the row",
                    () -> replies.stream().anyMatch(Future::isComplete)
                            || rival.query(allWait).equals("1"));
            rival.query("COMMIT");
            return replies.stream().map(reply -> answer(reply)).toList();
        }
    }

    private static String update(String lock, String assignments) {
        return "UPDATE indexer_lock SET " + assignments + " WHERE name = 'indexer_lock:" + lock + "'";
    }

    /** MariaDB before 11.1 has only the older name, and MySQL 8 only the newer. */
    private String isolationVariable() throws Exception {
        return probe().query("SHOW GLOBAL VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')");
    }

    /** A store whose sessions have started with this server setting, which the store does not override. */
    private LockStore storeWithGlobal(String variable, String value) throws Exception {
        String original = probe().query("SELECT @@GLOBAL." + variable);
        probe().query("SET GLOBAL " + variable + " = '" + value + "'");
        try {
            return connectedStore();
        } finally {
            probe().query("SET GLOBAL " + variable + " = '" + original + "'");
        }
    }

    private LockStore connectedStore() throws Exception {
        MysqlLockStore opened = store(serverUri());
        eventually("connected", () -> opened.links().stream().allMatch(MysqlLink::isUp));
        return opened;
    }

    @Test
    void clockIsUtcInMicrosecondsInAnyTimeZone() throws Exception {
        LockStore eastern = storeWithGlobal("time_zone", "+05:00");

        long before = serverMicros();
        long clock = answer(eastern.read(PRICE)).clockMicros();

        assertThat(clock).isBetween(before, serverMicros());
    }

    private long serverMicros() throws Exception {
        return Long.parseLong(probe().query("SELECT CAST(UNIX_TIMESTAMP(NOW(6)) * 1000000 AS SIGNED)"));
    }

    @Test
    void ledgerWithInvalidUtf8CanBeReplaced() throws Exception {
        free(PRICE, "", "{}", "-", "");
        probe().query(update("price", "ledger = X'7BFF7D'"));

        assertThat(hold(PRICE, readView("price").ledgerText(), "{}", "a", TTL).applied())
                .isTrue();

        assertThat(readView("price").ledgerText()).isEqualTo("{}");
    }

    @Test
    void repairOfInvalidUtf8KeepsALedgerThatWasStoredMeanwhile() throws Exception {
        free(PRICE, "", "{}", "-", "");
        probe().query(update("price", "ledger = X'7BFF7D'"));
        Write acquisition = new Write(PRICE, readView("price").ledgerText(), "{}", "a", "a", TTL, Optional.empty());

        View reply = writeDuring(update("price", "ledger = '{\"wanted\":1}'"), store(), acquisition);

        assertThat(reply.applied()).isFalse();
        assertThat(readView("price").ledgerText()).isEqualTo("{\"wanted\":1}");
    }

    @Test
    void renewalIsRefusedIfAProgramTookTheGetLockDuringTheLease() throws Exception {
        loseGetLockToProbe();
        probe().query(update("price", "expires_at = 1"));

        View reply = retryUntilSuccess(() -> hold(PRICE, "{}", "{}", "a", TTL));

        assertThat(reply.applied()).isFalse();
        assertThat(owners(reply)).containsExactly(GetLocks.OWNER);
    }

    private void loseGetLockToProbe() throws Exception {
        hold(PRICE, "", "{}", "a", TTL);
        probe().query("KILL " + probe().query("SELECT IS_USED_LOCK(" + GET_LOCK + ")"));
        assertThat(probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 10)")).isEqualTo("1");
    }

    @Test
    void sweepDeletesOnlyNamedSocketLocksWhoseRetentionIsOver() throws Exception {
        long now = serverMicros();
        long retention = LockStore.SOCKET_LOCK_LEDGER_RETENTION.toNanos() / 1000;
        insertRow("app_lock:held", "a", now + retention / 2);
        insertRow("app_lock:recent", "", now - retention / 4);
        insertRow("app_lock:old", "a", now - retention - 1);
        insertRow("another_fleet:price", "", 1);
        insertRow("indexer_lock:price", "", 1);

        answer(store().deleteExpiredSocketLocks());

        assertThat(probe().query("SELECT GROUP_CONCAT(name) FROM indexer_lock").split(",", -1))
                .containsExactlyInAnyOrder(
                        "app_lock:held",
                        "app_lock:recent",
                        "another_fleet:price",
                        "indexer_lock:price",
                        "indexer_lock:warm");
    }

    @Test
    void readOfSeveralLocksAttributesAnExternalGetLockCorrectly() throws Exception {
        probe().query("SELECT GET_LOCK(" + GET_LOCK + ", 0)");

        assertThat(owners(readView("feed", "price", "stock"))).containsExactly("", GetLocks.OWNER, "");
    }

    @Test
    void expiredNamedSocketLockIsNotListed() throws Exception {
        insertRow("app_lock:expired", "a", 1);

        assertThat(answer(store().namedSocketLocks())).isEmpty();
    }

    private void insertRow(String name, String owner, long expiresAt) throws Exception {
        probe().query("INSERT INTO indexer_lock (name, owner, expires_at) VALUES ('%s', '%s', %s)"
                .formatted(name, owner, expiresAt));
    }
}
