package io.github.indexercoordinator.store.mysql;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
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
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract on a MySQL or MariaDB, and what holds there beside it. */
abstract class MysqlLockStoreContract extends LockStoreContract {
    private static final String GET_LOCK = "'contract|indexer_lock:price'";

    // Set before each test: one instance may serve many.
    private Vertx vertx = Vertx.vertx();
    private @Nullable LockStore store;
    private @Nullable MysqlProbe probe;

    /** With the database {@code contract}. */
    protected abstract String serverUri();

    @BeforeEach
    void connect() throws Exception {
        vertx = Vertx.vertx();
        probe = new MysqlProbe(vertx, serverUri());
        probe.tell("DROP TABLE IF EXISTS indexer_lock");
        LockStore made = another();
        store = made;
        eventually("connected", () -> {
            made.write(new Write(List.of("warm"), "", "", "-", "", Duration.ZERO, Optional.empty()))
                    .await();
            return made.read(NAMES).await() != null;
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
        MysqlAddress address =
                new MysqlAddress(uri, () -> "", TlsSettings.STANDARD, Duration.ofSeconds(5), TTL, "contract");
        return closedWith(
                vertx,
                new MysqlLockStore(
                        vertx, address, MysqlNames.standard("contract"), new SecureRandom(), LinkListener.NONE),
                MysqlLockStore::close);
    }

    @Test
    void aProgramWithGetLockExcludesUsAndIsExcluded() throws Exception {
        assertEquals("1", probe().tell("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
        assertEquals(Optional.empty(), look("price").locks().get(0).remainingTtl());
        View refused = hold(NAMES, "", "{}", "a", TTL);
        assertFalse(refused.applied());
        assertEquals(GetLocks.OWNER, refused.locks().get(0).owner());
        assertEquals("", refused.ledgerText());
        probe().tell("SELECT RELEASE_LOCK(" + GET_LOCK + ")");
        assertTrue(hold(NAMES, "", "{}", "a", TTL).applied());
        assertEquals("0", probe().tell("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
        free(NAMES, "{}", "{}", "a", "");
        assertEquals("1", probe().tell("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
    }

    @Test
    void batchNoticesALedgerThatABackupHasReplacedOrRemoved() throws Exception {
        hold(List.of("price"), "", "{\"fence\":2}", "a", TTL);
        hold(List.of("stock"), "", "{\"fence\":1}", "a", TTL);
        assertThat(batchLedgers()).containsExactly("{\"fence\":2}", "{\"fence\":1}");
        assertThat(batchLedgers()).containsExactly("{\"fence\":2}", "{\"fence\":1}");

        // The write count and the length stay the same, and the text is that of another job.
        probe().tell("UPDATE indexer_lock SET ledger = '{\"fence\":1}' WHERE name = 'indexer_lock:price'");
        probe().tell("DELETE FROM indexer_lock WHERE name = 'indexer_lock:stock'");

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
        probe().tell("SELECT GET_LOCK(" + GET_LOCK + ", 0)");
        assertThat(batchOwners()).containsExactly("", GetLocks.OWNER, "a");
        probe().tell("SELECT RELEASE_LOCK(" + GET_LOCK + ")");
        assertThat(batchOwners()).containsExactly("", "", "a");
    }

    private List<String> batchOwners() {
        return lookEach("feed", "price", "stock").stream()
                .map(view -> view.locks().get(0).owner())
                .toList();
    }

    @Test
    void whatWasTakenAwayOrHandedOverIsFreeForOtherSessions() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        free(NAMES, "{}", "{}", "a", "revoked:ops@web1:1");
        free(NAMES, "{}", "{}", "a", "");
        assertEquals("1", probe().tell("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));

        probe().tell("UPDATE indexer_lock SET owner = '', expires_at = 0");
        hold(NAMES, "{}", "{}", "b", TTL);
        assertEquals("0", probe().tell("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));
        answer(store().releaseSessionLocks(NAMES, "a"));
        assertEquals("0", probe().tell("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"), "an earlier run frees nothing");
        answer(store().releaseSessionLocks(NAMES, "b"));
        assertEquals("1", probe().tell("SELECT IS_FREE_LOCK(" + GET_LOCK + ")"));
        assertEquals("b", look("price").locks().get(0).owner());
    }

    @Test
    void whatAProgramHasChosenIsRemovedOnceNobodyHoldsIt() throws Exception {
        hold(List.of("price", "app_lock:report"), "", "{}", "a", TTL);
        hold(List.of("app_lock:import"), "", "{}", "b", TTL);
        probe().tell("UPDATE indexer_lock SET expires_at = 1 WHERE name <> 'app_lock:import'");
        answer(store().deleteExpiredApplicationLocks());
        assertEquals(
                "app_lock:import indexer_lock:price indexer_lock:warm",
                probe().tell("SELECT GROUP_CONCAT(name ORDER BY name SEPARATOR ' ') FROM indexer_lock"));
    }

    @Test
    void aLeaseOutlivesTheSessionThatHasItsGetLock() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().killOthers();
        eventually("renewed in another session", () -> {
            try {
                return hold(NAMES, "{}", "{}", "a", TTL).applied();
            } catch (Exception lost) {
                return false;
            }
        });
        assertEquals("0", probe().tell("SELECT GET_LOCK(" + GET_LOCK + ", 0)"));
    }

    @Test
    void aTableThatSomebodyHasDroppedIsMadeAgain() throws Exception {
        probe().tell("DROP TABLE indexer_lock");
        eventually("made again", () -> {
            try {
                return hold(NAMES, "", "{}", "a", TTL).applied();
            } catch (Exception notYet) {
                return false;
            }
        });
        assertEquals("a", look("price").locks().get(0).owner());
    }

    @Test
    void aServerThatRefusesWritesShowsWhatIsThereAndIsNoAnswer() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().tell("CREATE USER IF NOT EXISTS plain@'%'");
        probe().tell("GRANT SELECT, INSERT, UPDATE, DELETE ON contract.* TO plain@'%'");
        LockStore plain = store(serverUri().replaceFirst("//[^@]*@", "//plain@"));
        eventually("connected", () -> plain.read(NAMES).await() != null);
        probe().tell("SET GLOBAL read_only = 1");
        try {
            assertEquals("a", answer(plain.read(NAMES)).locks().get(0).owner());
            Write release = new Write(NAMES, "{}", "{}", "a", "", Duration.ZERO, Optional.empty());
            assertThrows(LinkFailure.class, () -> plain.write(release).await());
        } finally {
            probe().tell("SET GLOBAL read_only = 0");
            answer(plain.close());
        }
        assertEquals("a", look("price").locks().get(0).owner());
    }

    @Test
    void whatSomebodyElseHasWrittenIsShownAsItIs() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        probe().tell("UPDATE indexer_lock SET ledger = 'not JSON', owner = REPEAT('x', 250)");
        View seen = look("price");
        assertEquals("not JSON", seen.ledgerText());
        assertEquals("x".repeat(Limits.OWNER_CHARACTERS), seen.locks().get(0).owner());
    }

    @Test
    void aDatabaseHasOneIdentityForAllWhoReachIt() throws Exception {
        String identity = identity(serverUri());
        assertTrue(identity.matches("[0-9a-f]{8}"), identity);
        assertEquals(identity, identity(serverUri()));
        probe().tell("CREATE DATABASE IF NOT EXISTS copy");
        assertNotEquals(identity, identity(serverUri().replace("/contract", "/copy")));
    }

    private String identity(String uri) throws Exception {
        MysqlLockStore reached = store(uri);
        eventually("connected", () -> reached.link().isUp());
        String identity = answer(reached.identity());
        answer(reached.close());
        return identity;
    }
}
