package io.github.indexercoordinator.store.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStoreContract;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.testing.RedisProbe;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract on a Redis, and what holds there beside it. */
abstract class RedisLockStoreContract extends LockStoreContract {
    private final RedisKeys keys = new RedisKeys(
            new LockKeys(namespace(), "indexer_lock:"),
            namespace() + "indexer:events",
            namespace() + "indexer:history",
            namespace() + "indexer:history:locks",
            1000,
            Duration.ofDays(1),
            new DatabaseTag(0));

    // Set before each test: one instance may serve many.
    private Vertx vertx = Vertx.vertx();
    private @Nullable LockStore store;
    private @Nullable RedisProbe probe;

    /** The server that has the locks. */
    protected abstract String serverUri();

    /** Stands before each key. */
    protected String namespace() {
        return "";
    }

    /** How a store finds the server. */
    protected RedisServer server() {
        return RedisAddress.of(serverUri(), Duration.ofSeconds(2), "contract");
    }

    @BeforeEach
    void connect() throws Exception {
        vertx = Vertx.vertx();
        LockStore made = another();
        store = made;
        probe = new RedisProbe(vertx, serverUri());
        eventually("connected", () -> made.read(NAMES).await() != null);
        tell("flushall");
    }

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @CanIgnoreReturnValue
    private String tell(String command, Object... arguments) throws Exception {
        return requireNonNull(probe).tell(command, arguments);
    }

    @Override
    protected LockStore store() {
        return requireNonNull(store);
    }

    @Override
    protected LockStore another() {
        RedisLink link = closedWith(
                vertx, new RedisLink(vertx, server(), new SecureRandom(), LinkListener.NONE), RedisLink::close);
        return new RedisLockStore(link, link, keys);
    }

    @Test
    void aShellScriptExcludesUsAndIsExcluded() throws Exception {
        assertEquals("OK", tell("set", keys.lock("price"), "script-17", "NX", "PX", "60000"));
        View refused = hold(NAMES, "", "{}", "a", TTL);
        assertFalse(refused.applied());
        assertEquals("script-17", refused.locks().get(0).owner());
        tell("del", keys.lock("price"));
        assertTrue(hold(NAMES, "", "{}", "a", TTL).applied());
        assertEquals("null", tell("set", keys.lock("price"), "script-17", "NX", "PX", "60000"));
        assertEquals("a", tell("get", keys.lock("price")));
    }

    @Test
    void batchShowsPausesAndLocksThatScriptsHaveSet() throws Exception {
        tell("set", keys.companion("price", "paused"), "deployment", "EX", "600");
        tell("hset", keys.lock("stock"), "not", "a string");

        List<View> views = lookEach("feed", "price", "stock");

        assertThat(views.get(0).ledgerText()).isEmpty();
        assertThat(views.get(1).ledgerText())
                .contains("deployment")
                .isEqualTo(look("price").ledgerText());
        assertThat(views.get(2).locks()).containsExactly(new LockStore.Lock("(not a string)", Optional.empty()));

        tell("del", keys.companion("price", "paused"));
        assertThat(lookEach("feed", "price").get(1).ledgerText()).doesNotContain("deployment");
    }

    @Test
    void aLockWithoutAnEndIsHeldUntilSomebodyDeletesIt() throws Exception {
        tell("set", keys.lock("price"), "for ever");
        assertEquals(Optional.empty(), look("price").locks().get(0).remainingTtl());
        assertFalse(hold(NAMES, "", "{}", "a", TTL).applied());
    }

    @Test
    void whateverElseStandsThereIsHeldAndBreaksNothing() throws Exception {
        tell("lpush", keys.lock("price"), "x");
        assertEquals("(not a string)", look("price").locks().get(0).owner());
        tell("set", keys.lock("stock"), "");
        assertEquals("(empty)", look("stock").locks().get(0).owner());
        tell("eval", "redis.call('SET', KEYS[1], string.rep('x', 20000000))", "1", keys.lock("big"));
        assertEquals(
                "x".repeat(Limits.OWNER_CHARACTERS), look("big").locks().get(0).owner());
    }

    @Test
    void anUnusableLedgerIsShownAsCorruptAndIsReplaced() throws Exception {
        tell("set", keys.ledger("price"), "of another type");
        tell(
                "eval",
                "redis.call('HSET', KEYS[1], 'ledger', string.rep('x', ARGV[1]))",
                "1",
                keys.ledger("stock"),
                Limits.LEDGER_BYTES + 1);
        assertEquals("(not a ledger)", look("price").ledgerText());
        assertEquals("(not a ledger)", look("stock").ledgerText());
        assertTrue(hold(List.of("price"), "(not a ledger)", "{}", "a", TTL).applied());
        assertTrue(hold(List.of("stock"), "(not a ledger)", "{}", "a", TTL).applied());
        assertEquals("{}", look("price").ledgerText());
        assertEquals("{}", look("stock").ledgerText());
    }

    @Test
    void whatAProgramHasChosenIsSoonForgotten() throws Exception {
        String report = LockKeys.chosen("report");
        hold(List.of(report), "", "{}", "a", Duration.ofSeconds(30));
        assertEquals("a", tell("get", keys.lock(report)));
        assertTrue(secondsLeft(report) > 30);
        free(List.of(report), "{}", "{\"n\":1}", "a", "");
        assertTrue(secondsLeft(report) <= LockStore.APPLICATION_LEDGER_RETENTION.toSeconds());
        hold(NAMES, "", "{}", "a", TTL);
        assertTrue(secondsLeft("price") > 1_000_000);
    }

    private int secondsLeft(String name) throws Exception {
        return Integer.parseInt(tell("ttl", keys.ledger(name)));
    }

    @Test
    void anEventIsToldOnceHoweverOftenItsWriteIsMade() throws Exception {
        LockEvent won = new LockEvent("a", "price", "lock-won", "{\"n\":1}", false);
        Write write = new Write(NAMES, "", "{}", "a", "a", TTL, Optional.of(won));
        assertTrue(answer(store().write(write)).applied());
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertEquals("1", tell("xlen", keys.history()));
    }

    /** The write of a run whose locks are left to expire names no owner. */
    @Test
    void eventsOfDifferentRunsArePublishedWhateverOwnerTheirWritesName() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        for (String run : List.of("a", "b")) {
            LockEvent released = new LockEvent(run, "price", "released", "{}", false);
            Write write = new Write(NAMES, "{}", "{}", "-", "", Duration.ZERO, Optional.of(released));
            assertThat(answer(store().write(write)).applied()).isTrue();
        }

        assertThat(tell("xlen", keys.history())).isEqualTo("2");
    }

    @Test
    void whatProgramsDoPushesNoRunsOut() throws Exception {
        String report = LockKeys.chosen("report");
        LockEvent won = new LockEvent("a", report, "lock-won", "{}", false);
        hold(List.of(report), "", "{}", "a", TTL);
        assertTrue(answer(store().write(new Write(List.of(report), "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertEquals("0", tell("xlen", keys.history()));
        assertEquals("1", tell("xlen", keys.applicationLockHistory()));
    }

    @Test
    void whatMendsIsToldOnlyAfterWhatItMends() throws Exception {
        LockEvent over = new LockEvent("a", "price", "released", "{\"n\":2}", true);
        assertTrue(answer(store().write(new Write(NAMES, "", "{}", "a", "", TTL, Optional.of(over))))
                .applied());
        assertEquals("0", tell("xlen", keys.history()));
        LockEvent won = new LockEvent("a", "price", "lock-won", "{\"n\":1}", false);
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "", TTL, Optional.of(over))))
                .applied());
        assertEquals("2", tell("xlen", keys.history()));
    }

    @Test
    void aServerWithoutMemoryRefusesAsAWhole() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        tell("config", "set", "maxmemory", "1");
        try {
            io.vertx.core.Future<View> refused =
                    store().write(new Write(NAMES, "{}", "{\"n\":1}", "a", "", Duration.ZERO, Optional.empty()));
            eventually("refused", refused::isComplete);
            assertTrue(refused.failed());
            assertEquals("a", look("price").locks().get(0).owner());
        } finally {
            tell("config", "set", "maxmemory", "0");
        }
    }
}
