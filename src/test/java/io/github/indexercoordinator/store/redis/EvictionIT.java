package io.github.indexercoordinator.store.redis;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests locks on a real Redis that evicts keys, with the documented ACL. */
final class EvictionIT {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final List<String> PRICE = List.of("price", "group.catalog");
    private static final List<String> STOCK = List.of("stock", "group.catalog");
    private static final List<String> REPORT = List.of("app_lock:report");
    private static final RedisKeys KEYS = new RedisKeys(
            new LockKeys("", "indexer_lock:"),
            "indexer:events",
            "indexer:history",
            "indexer:history:locks",
            1000,
            Duration.ofDays(1),
            new DatabaseTag(0));

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess("--maxmemory-policy", "volatile-ttl").start();
    private final LockStore store;

    EvictionIT() throws Exception {
        redis.command(DocumentedRedisAcl.read());
        RedisAddress address =
                RedisAddress.of(redis.uri().replace("//", "//coordinator:pw@"), Duration.ofSeconds(30), "test");
        RedisLink link =
                closedWith(vertx, new RedisLink(vertx, address, new Random(1), LinkListener.NONE), RedisLink::close);
        store = new RedisLockStore(link, link, KEYS);
    }

    @AfterEach
    void close() {
        answer(vertx.close());
        redis.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"volatile-ttl", "volatile-lru", "volatile-lfu", "volatile-random"})
    void evictedLocksStayHeldUntilTheirRelease(String policy) throws Exception {
        redis.command("CONFIG", "SET", "maxmemory-policy", policy);
        write(PRICE, "a", "a", TTL);
        write(REPORT, "c", "c", TTL);

        evictAll();

        assertThat(write(PRICE, "b", "b", TTL).applied()).isFalse();
        assertThat(write(STOCK, "b", "b", TTL).applied()).isFalse();
        assertThat(write(REPORT, "b", "b", TTL).applied()).isFalse();
        Lock polled = answer(store.readEach(List.of("price")).get(0)).locks().get(0);
        assertThat(polled.owner()).isEqualTo("a");
        assertThat(polled.remainingTtl().orElseThrow()).isBetween(TTL.minusMinutes(1), TTL);

        write(PRICE, "a", "", Duration.ZERO);
        assertThat(owners(PRICE)).containsOnly("");
    }

    @Test
    void renewalRestoresEvictedKeys() throws Exception {
        write(PRICE, "a", "a", TTL);
        evictAll();

        assertThat(write(PRICE, "a", "a", TTL).applied()).isTrue();

        assertThat(redis.command("MGET", KEYS.lock("price"), KEYS.lock("group.catalog")))
                .isEqualTo("[a, a]");
    }

    @Test
    void evictedLockExpiresOnTime() throws Exception {
        write(PRICE, "a", "a", Duration.ofSeconds(1));
        evictAll();
        redis.command("SET", "clock", "x", "PX", "1000");

        eventually("the TTL has passed", () -> "0".equals(redis.command("EXISTS", "clock")));

        assertThat(write(PRICE, "b", "b", TTL).applied()).isTrue();
    }

    @Test
    void revokedLockKeepsItsEndAndSurvivesAnotherEviction() throws Exception {
        write(PRICE, "a", "a", TTL);
        evictAll();

        write(PRICE, "a", "revoked:a", Duration.ZERO);

        assertThat(Long.parseLong(redis.command("PTTL", KEYS.lock("price")))).isBetween(1L, TTL.toMillis());
        evictAll();
        assertThat(owners(PRICE)).containsOnly("revoked:a");
    }

    @Test
    void deletedLockIsFreeAndStaysFreeAfterALaterEviction() throws Exception {
        write(PRICE, "a", "a", TTL);
        evictAll();
        write(PRICE, "a", "a", TTL);

        redis.command("DEL", KEYS.lock("price"), KEYS.lock("group.catalog"));

        assertThat(owners(PRICE)).containsOnly("");
        evictAll();
        assertThat(owners(PRICE)).containsOnly("");
    }

    @Test
    void lockThatVersion120HasRevokedIsFreeAlthoughKeysWereEvicted() throws Exception {
        write(PRICE, "a", "a", TTL);
        evictAll();

        redis.command("HSET", KEYS.ledger("price"), "told", "lock-revoked a lock-won a ");

        assertThat(owners(STOCK)).containsOnly("");
    }

    @Test
    void scriptThatTookAnEvictedLockLeavesItFreeAfterTheHoldersRelease() throws Exception {
        write(PRICE, "a", "a", TTL);
        evictAll();
        redis.command("SET", KEYS.lock("price"), "script", "NX", "PX", "60000");

        assertThat(write(PRICE, "a", "a", TTL).applied()).isFalse();
        write(PRICE, "a", "", Duration.ZERO);

        assertThat(owners(PRICE)).containsExactly("script", "");
        redis.command("DEL", KEYS.lock("price"));
        assertThat(owners(PRICE)).containsOnly("");
    }

    @Test
    void socketLocksLeaveNoPermanentKey() throws Exception {
        write(REPORT, "a", "a", TTL);
        write(List.of("app_lock:crashed"), "b", "b", Duration.ofMillis(1));
        evictAll();

        eventually("only the held lock is recorded", () -> {
            answer(store.deleteExpiredSocketLocks().map(true));
            return redis.command("HKEYS", "indexer:history:leases").equals("[app_lock:report]");
        });
        write(REPORT, "a", "", Duration.ZERO);

        evictAll();
        assertThat(redis.command("KEYS", "*")).isEqualTo("[]");
    }

    /** Evicts every key that has an expiry. */
    private void evictAll() throws Exception {
        redis.command("SET", "cache", "x", "EX", "600");
        redis.command("CONFIG", "SET", "maxmemory", "1");
        eventually("no key has an expiry", this::hasNoVolatileKey);
        redis.command("CONFIG", "SET", "maxmemory", "0");
    }

    private boolean hasNoVolatileKey() throws IOException {
        return !redis.command("INFO", "keyspace").matches("(?s).*expires=[1-9].*");
    }

    @CanIgnoreReturnValue
    private View write(List<String> names, String token, String newOwner, Duration ttl) {
        return answer(store.write(new Write(names, "", "", token, newOwner, ttl, Optional.empty())));
    }

    private List<String> owners(List<String> names) {
        return answer(store.read(names)).locks().stream().map(Lock::owner).toList();
    }
}
