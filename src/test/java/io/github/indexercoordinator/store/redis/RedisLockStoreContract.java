package io.github.indexercoordinator.store.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.testing.RedisProbe;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.Request;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lock store contract on Redis, and the behavior that is specific to Redis. */
abstract class RedisLockStoreContract extends LockStoreContract {
    /**
     * The first connection in a JVM also loads the Redis client's classes, which can take seconds on a busy machine.
     */
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

    private final RedisKeys keys = new RedisKeys(
            new LockKeys(namespace(), "indexer_lock:"),
            namespace() + "indexer:events",
            namespace() + "indexer:history",
            namespace() + "indexer:history:locks",
            1000,
            Duration.ofDays(1),
            new DatabaseTag(0));

    // Set before each test, because one instance may run many tests.
    private Vertx vertx = Vertx.vertx();
    private @Nullable LockStore store;
    private @Nullable RedisProbe probe;

    /** The URI of the server that stores the locks. */
    protected abstract String serverUri();

    /** The prefix of every key. */
    protected String namespace() {
        return "";
    }

    /** The address or topology through which a store locates the server. */
    protected RedisServer server() {
        return RedisAddress.of(serverUri(), COMMAND_TIMEOUT, "contract");
    }

    @BeforeEach
    void connect() throws Exception {
        vertx = Vertx.vertx();
        LockStore created = another();
        store = created;
        probe = new RedisProbe(vertx, serverUri());
        eventually("connected", () -> created.read(NAMES).await() != null);
        redisCommand("flushall");
    }

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @CanIgnoreReturnValue
    private String redisCommand(String command, Object... arguments) throws Exception {
        return requireNonNull(probe).command(command, arguments);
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
    void shellScriptLockAndTheStoreExcludeEachOther() throws Exception {
        assertEquals("OK", redisCommand("set", keys.lock("price"), "script-17", "NX", "PX", "60000"));
        View refused = hold(NAMES, "", "{}", "a", TTL);
        assertFalse(refused.applied());
        assertEquals("script-17", refused.locks().get(0).owner());
        redisCommand("del", keys.lock("price"));
        assertTrue(hold(NAMES, "", "{}", "a", TTL).applied());
        assertEquals("null", redisCommand("set", keys.lock("price"), "script-17", "NX", "PX", "60000"));
        assertEquals("a", redisCommand("get", keys.lock("price")));
    }

    @Test
    void batchShowsEachLedgerAndTheLocksThatScriptsHaveSet() throws Exception {
        redisCommand("hset", keys.ledger("price"), "ledger", "{}");
        redisCommand("hset", keys.lock("stock"), "not", "a string");

        List<View> views = readViews("feed", "price", "stock");

        assertThat(views).map(View::ledgerText).containsExactly("", "{}", "");
        assertThat(views.get(2).locks()).containsExactly(new LockStore.Lock("(not a string)", Optional.empty()));
    }

    @Test
    void lockKeyWithoutATtlCountsAsHeld() throws Exception {
        redisCommand("set", keys.lock("price"), "for ever");
        assertEquals(Optional.empty(), readView("price").locks().get(0).remainingTtl());
        assertFalse(hold(NAMES, "", "{}", "a", TTL).applied());
    }

    @Test
    void malformedOrHugeLockValueIsReadAsAHeldLock() throws Exception {
        redisCommand("lpush", keys.lock("price"), "x");
        assertEquals("(not a string)", readView("price").locks().get(0).owner());
        redisCommand("set", keys.lock("stock"), "");
        assertEquals("(empty)", readView("stock").locks().get(0).owner());
        // Pads the value to 20 MB. Lua would build it byte by byte, which can exceed the timeout on a busy host.
        redisCommand("set", keys.lock("big"), "x".repeat(2 * Limits.OWNER_CHARACTERS));
        redisCommand("setrange", keys.lock("big"), 20_000_000, "x");
        assertEquals(
                "x".repeat(Limits.OWNER_CHARACTERS),
                readView("big").locks().get(0).owner());
    }

    @Test
    void unusableLedgerIsShownAsCorruptAndCanBeReplaced() throws Exception {
        redisCommand("set", keys.ledger("price"), "of another type");
        redisCommand(
                "eval",
                "redis.call('HSET', KEYS[1], 'ledger', string.rep('x', ARGV[1]))",
                "1",
                keys.ledger("stock"),
                Limits.LEDGER_BYTES + 1);
        assertEquals("(not a ledger)", readView("price").ledgerText());
        assertEquals("(not a ledger)", readView("stock").ledgerText());
        assertTrue(hold(List.of("price"), "(not a ledger)", "{}", "a", TTL).applied());
        assertTrue(hold(List.of("stock"), "(not a ledger)", "{}", "a", TTL).applied());
        assertEquals("{}", readView("price").ledgerText());
        assertEquals("{}", readView("stock").ledgerText());
    }

    @Test
    void ledgerOfANamedSocketLockExpiresSoonerThanAJobsLedger() throws Exception {
        String report = LockKeys.chosen("report");
        hold(List.of(report), "", "{}", "a", Duration.ofSeconds(30));
        assertEquals("a", redisCommand("get", keys.lock(report)));
        assertTrue(secondsLeft(report) > 30);
        free(List.of(report), "{}", "{\"n\":1}", "a", "");
        assertTrue(secondsLeft(report) <= LockStore.SOCKET_LOCK_LEDGER_RETENTION.toSeconds());
        hold(NAMES, "", "{}", "a", TTL);
        assertTrue(secondsLeft("price") > 1_000_000);
    }

    private int secondsLeft(String name) throws Exception {
        return Integer.parseInt(redisCommand("ttl", keys.ledger(name)));
    }

    @Test
    void eventIsStoredOnceEvenIfItsWriteIsRepeated() throws Exception {
        LockEvent won = new LockEvent("a", "price", "lock-won", "{\"n\":1}", false);
        Write write = new Write(NAMES, "", "{}", "a", "a", TTL, Optional.of(won));
        assertTrue(answer(store().write(write)).applied());
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertEquals("1", redisCommand("xlen", keys.history()));
    }

    /** When a run leaves its locks to expire, the write that carries its event has no owner token. */
    @Test
    void eventsOfDifferentRunsAreStoredEvenIfTheirWritesHaveNoOwner() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        for (String run : List.of("a", "b")) {
            LockEvent released = new LockEvent(run, "price", "released", "{}", false);
            Write write = new Write(NAMES, "{}", "{}", "-", "", Duration.ZERO, Optional.of(released));
            assertThat(answer(store().write(write)).applied()).isTrue();
        }

        assertThat(redisCommand("xlen", keys.history())).isEqualTo("2");
    }

    @Test
    void namedSocketLockEventsUseASeparateHistoryStream() throws Exception {
        String report = LockKeys.chosen("report");
        LockEvent won = new LockEvent("a", report, "lock-won", "{}", false);
        hold(List.of(report), "", "{}", "a", TTL);
        assertTrue(answer(store().write(new Write(List.of(report), "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertEquals("0", redisCommand("xlen", keys.history()));
        assertEquals("1", redisCommand("xlen", keys.socketLockHistory()));
    }

    @Test
    void eventThatRequiresALockWonEventIsStoredOnlyAfterThatEvent() throws Exception {
        LockEvent over = new LockEvent("a", "price", "released", "{\"n\":2}", true);
        assertTrue(answer(store().write(new Write(NAMES, "", "{}", "a", "", TTL, Optional.of(over))))
                .applied());
        assertEquals("0", redisCommand("xlen", keys.history()));
        LockEvent won = new LockEvent("a", "price", "lock-won", "{\"n\":1}", false);
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "a", TTL, Optional.of(won))))
                .applied());
        assertTrue(answer(store().write(new Write(NAMES, "{}", "{}", "a", "", TTL, Optional.of(over))))
                .applied());
        assertEquals("2", redisCommand("xlen", keys.history()));
    }

    @Test
    void outOfMemoryServerRejectsTheWholeWrite() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        redisCommand("config", "set", "maxmemory", "1");
        try {
            io.vertx.core.Future<View> refused =
                    store().write(new Write(NAMES, "{}", "{\"n\":1}", "a", "", Duration.ZERO, Optional.empty()));
            eventually("refused", refused::isComplete);
            assertTrue(refused.failed());
            assertEquals("a", readView("price").locks().get(0).owner());
        } finally {
            redisCommand("config", "set", "maxmemory", "0");
        }
    }

    @Test
    void clockIsTheServersTimeInMicroseconds() throws Exception {
        assertShowsServerTime(() -> readView("price"));
        assertShowsServerTime(() -> readViews("price").get(0));
    }

    /**
     * Redis reports microseconds without leading zeros, so the check repeats until a read falls in the first tenth of a
     * second.
     */
    private void assertShowsServerTime(Supplier<View> read) throws Exception {
        eventually("a read early in a second", () -> {
            long before = serverMicros();
            long clock = read.get().clockMicros();
            assertThat(clock).isBetween(before, serverMicros());
            return clock % 1_000_000 < 100_000;
        });
    }

    private long serverMicros() throws Exception {
        List<String> time = requireNonNull(probe).list("time");
        return Long.parseLong(time.get(0)) * 1_000_000 + Long.parseLong(time.get(1));
    }

    @Test
    void outOfMemoryServerAcceptsAReleaseThatKeepsTheLedger() throws Exception {
        hold(NAMES, "", "{}", "a", TTL);
        redisCommand("config", "set", "maxmemory", "1");
        try {
            assertThat(free(NAMES, "{}", "{}", "a", "").applied()).isTrue();
        } finally {
            redisCommand("config", "set", "maxmemory", "0");
        }

        assertThat(owners(readView("price", "group.catalog"))).containsOnly("");
    }

    @Test
    void outOfMemoryServerPublishesAnEventThatItCannotStore() throws Exception {
        LockEvent released = new LockEvent("a", "price", "released", "{}", false);
        int published = requireNonNull(probe).calls("publish");
        redisCommand("config", "set", "maxmemory", "1");
        try {
            assertThatThrownBy(() -> publish(released)).isInstanceOf(LinkFailure.class);
        } finally {
            redisCommand("config", "set", "maxmemory", "0");
        }

        assertThat(requireNonNull(probe).calls("publish")).isEqualTo(published + 1);
    }

    @Test
    void validUtf8InALedgerIsReadUnchanged() {
        // The first and last code point of each form in RFC 3629.
        int[] boundaries = {
            0x80, 0x7FF, 0x800, 0xFFF, 0x1000, 0xCFFF, 0xD000, 0xD7FF, 0xE000, 0xFFFF, 0x10000, 0x3FFFF, 0x40000,
            0xFFFFF, 0x100000, 0x10FFFF
        };
        String ledger = new String(boundaries, 0, boundaries.length);

        hold(NAMES, "", ledger, "a", TTL);

        assertThat(readView("price").ledgerText()).isEqualTo(ledger);
        assertThat(readViews("price").get(0).ledgerText()).isEqualTo(ledger);
    }

    @Test
    void ledgerWithInvalidUtf8CanBeReplaced() throws Exception {
        // Stray and missing continuation bytes, overlong forms, a surrogate, and code points above U+10FFFF.
        for (String hex : List.of("80", "c3", "c3c3", "c1bf", "e09fbf", "f08fbfbf", "eda080", "f4908080", "f5808080")) {
            redisCommand(
                    "hset",
                    keys.ledger("price"),
                    "ledger",
                    Buffer.buffer(HexFormat.of().parseHex(hex)));
            String seen = readView("price").ledgerText();
            assertThat(readViews("price").get(0).ledgerText()).as(hex).isEqualTo(seen);

            assertThat(hold(NAMES, seen, "{}", "a", TTL).applied()).as(hex).isTrue();

            assertThat(readView("price").ledgerText()).as(hex).isEqualTo("{}");
        }
    }

    @Test
    void listOfNamedSocketLocksDropsExpiredEntriesAndExpiresItself() throws Exception {
        redisCommand("zadd", keys.held(), "1", keys.lock("app_lock:expired"));
        long before = serverMicros() / 1_000_000;

        hold(List.of("app_lock:report"), "", "{}", "a", TTL);

        assertThat(answer(store().namedSocketLocks())).containsExactly("app_lock:report");
        long expiry = (long) Double.parseDouble(redisCommand("zscore", keys.held(), keys.lock("app_lock:report")));
        assertThat(expiry - TTL.toSeconds()).isBetween(before, serverMicros() / 1_000_000);
        assertThat(Long.parseLong(redisCommand("ttl", keys.held()))).isPositive();
    }

    @Test
    void subscribersReceiveOnlyTheEventsOfAppliedWritesToJobs() throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        RedisConnection subscriber =
                answer(Redis.createClient(vertx, serverUri()).connect());
        var unused = subscriber.handler(message -> {
            if (message.get(0).toString().equals("pmessage")) {
                received.add(message.get(2) + " " + message.get(3));
            }
        });
        answer(subscriber.send(Request.cmd(Command.PSUBSCRIBE).arg("*")));
        eventually("subscribed", () -> redisCommand("pubsub", "numpat").equals("1"));

        LockEvent refused = new LockEvent("a", "price", "lock-won", "{\"n\":1}", false);
        answer(store().write(new Write(NAMES, "stale", "{}", "a", "a", TTL, Optional.of(refused))));
        publish(new LockEvent("b", "app_lock:report", "lock-won", "{\"n\":2}", false));
        publish(new LockEvent("c", "price", "released", "{\"n\":3}", false));

        eventually("the last event", () -> !received.isEmpty());
        assertThat(received)
                .containsExactly(
                        keys.channels() + ":released:price " + keys.tag().addTo("{\"n\":3}"));
        answer(subscriber.close());
    }

    /** The tokens contain characters that are special in a Lua pattern, and one token is a prefix of the other. */
    @Test
    void eachEventOfEachRunIsStoredOnceEvenIfRepeatedLater() throws Exception {
        for (int attempt = 0; attempt < 2; attempt++) {
            for (String run : List.of("web-1:10:ab", "web-1:10:a")) {
                publish(new LockEvent(run, "price", "lock-won", "{}", false));
                publish(new LockEvent(run, "price", "released", "{}", true));
            }
        }

        assertThat(redisCommand("xlen", keys.history())).isEqualTo("4");
    }

    @Test
    void lockWonEventOfAnotherRunDoesNotAdmitAReleasedEvent() throws Exception {
        publish(new LockEvent("ab", "price", "lock-won", "{}", false));

        publish(new LockEvent("a", "price", "released", "{}", true));

        assertThat(redisCommand("xlen", keys.history())).isEqualTo("1");
    }

    @Test
    void recordOfPublishedEventsIsBoundedAndKeepsTheNewest() throws Exception {
        for (int run = 0; run < 20; run++) {
            LockEvent won = new LockEvent("x".repeat(100) + run, "price", "lock-won", "{}", false);
            publish(won);
            publish(won);
        }

        assertThat(redisCommand("xlen", keys.history())).isEqualTo("20");
        assertThat(redisCommand("hget", keys.ledger("price"), "told")).hasSizeLessThanOrEqualTo(1500);
    }

    @Test
    void eventTrimsAHistoryThatIsTooLong() throws Exception {
        fillHistory(2 * keys.maxEntries(), Duration.ofHours(1));

        publish(new LockEvent("a", "price", "lock-won", "{}", false));

        assertThat(Integer.parseInt(redisCommand("xlen", keys.history())))
                .isBetween(keys.maxEntries(), keys.maxEntries() * 3 / 2);
    }

    @Test
    void eventTrimsAHistoryThatIsTooOld() throws Exception {
        fillHistory(500, keys.keep().multipliedBy(2));

        publish(new LockEvent("a", "price", "lock-won", "{}", false));

        assertThat(Integer.parseInt(redisCommand("xlen", keys.history()))).isLessThan(250);
    }

    private void fillHistory(int entries, Duration age) throws Exception {
        String fill = "for i = 1, tonumber(ARGV[1]) do"
                + " redis.call('XADD', KEYS[1], string.format('%.0f-0', ARGV[2] + i), 'event', '{}') end";
        redisCommand("eval", fill, "1", keys.history(), entries, serverMicros() / 1000 - age.toMillis());
    }

    /** Publishes an event with a write that changes neither lock nor ledger. */
    private void publish(LockEvent event) {
        Write write = new Write(List.of(event.job()), "", "", "-", "", Duration.ZERO, Optional.of(event));
        assertThat(answer(store().write(write)).applied()).isTrue();
    }
}
