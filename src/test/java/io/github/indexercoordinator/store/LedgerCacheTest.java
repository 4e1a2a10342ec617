package io.github.indexercoordinator.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.LedgerCache.Entry;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LedgerCacheTest {
    private static final Duration MAX_AGE = Duration.ofSeconds(20);
    private static final List<String> PRICE = List.of("price");

    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis = store("redis");
    private final LedgerCache cache = cacheOf(redis);

    /** A store that reads immediately, but replies only when the test completes the request's promise. */
    private record DelayedReplies(LockStore store, List<Promise<Void>> replies) implements LockStore {
        @Override
        public String name() {
            return store.name();
        }

        @Override
        public Future<View> read(List<String> names) {
            Future<View> view = store.read(names);
            Promise<Void> reply = Promise.promise();
            replies.add(reply);
            return reply.future().compose(sent -> view);
        }

        @Override
        public Future<View> write(Write write) {
            return store.write(write);
        }

        @Override
        public Future<Void> close() {
            return store.close();
        }
    }

    private SilenceableStore store(String name) {
        return new SilenceableStore(name, () -> time.now().toNanos() / 1000);
    }

    private LedgerCache cacheOf(LockStore... stores) {
        List<LockStores.Member> members = Stream.of(stores)
                .map(store -> new LockStores.Member(store, false, Duration.ofSeconds(1)))
                .toList();
        return new LedgerCache(new LockOperations(new LockStores(members)), time);
    }

    private static Entry price(Future<Map<String, Entry>> read) {
        return requireNonNull(read.result().get("price"));
    }

    @CanIgnoreReturnValue
    private static Entry readPrice(LedgerCache from) {
        return price(from.read(PRICE, status -> MAX_AGE));
    }

    private static LockStatus.State state(Entry entry) {
        return entry.status().result().state();
    }

    private void lockPrice() {
        redis.setLock("price", "a-script", Duration.ofMinutes(5));
    }

    @Test
    void cacheEntryIsReusedUntilItReachesTheCallersMaximumAge() {
        readPrice(cache);
        lockPrice();
        time.advance(MAX_AGE.minusSeconds(1));

        Entry cached = readPrice(cache);
        assertThat(state(cached)).isEqualTo(LockStatus.State.IDLE);
        assertThat(cache.age(cached)).isEqualTo(MAX_AGE.minusSeconds(1));
        assertThat(redis.requests).hasValue(1);

        time.advance(Duration.ofSeconds(1));
        assertThat(state(readPrice(cache))).isEqualTo(LockStatus.State.RUNNING);
    }

    @Test
    void refreshBypassesAFreshCacheEntryAndCachesTheResult() {
        readPrice(cache);
        lockPrice();

        assertThat(state(price(cache.refresh(PRICE)))).isEqualTo(LockStatus.State.RUNNING);
        assertThat(state(readPrice(cache))).isEqualTo(LockStatus.State.RUNNING);
        assertThat(redis.requests).hasValue(2);
    }

    @Test
    void manyJobsAreReadInBoundedBatchesWithOtherWorkInBetween() {
        List<String> jobs = IntStream.rangeClosed(0, 2 * LedgerCache.BATCH_SIZE)
                .mapToObj(job -> "job" + job)
                .toList();
        List<Integer> requestsBeforeBatch = new ArrayList<>();

        Future<Map<String, Entry>> read = cache.read(jobs, status -> MAX_AGE, () -> {
            requestsBeforeBatch.add(redis.requests.get());
            return Future.failedFuture("must not end the read");
        });

        assertThat(read.result()).containsOnlyKeys(jobs);
        read.result()
                .forEach((job, entry) ->
                        assertThat(entry.status().result().name()).isEqualTo(job));
        assertThat(requestsBeforeBatch).containsExactly(0, 1, 2);
    }

    @Test
    void failedReadReplacesTheEntryAndIsNotReused() {
        readPrice(cache);
        redis.unreachable = true;

        assertThat(price(cache.refresh(PRICE)).status().cause()).hasMessage("no answer");
        assertThat(readPrice(cache).status().failed()).isTrue();

        redis.unreachable = false;
        assertThat(state(readPrice(cache))).isEqualTo(LockStatus.State.IDLE);
    }

    @Test
    void unreachableStoreIsReportedAndTheOtherStoreIsUsed() {
        SilenceableStore mysql = store("mysql");
        mysql.unreachable = true;
        lockPrice();

        LockStatus status = readPrice(cacheOf(redis, mysql)).status().result();

        assertThat(status.state()).isEqualTo(LockStatus.State.RUNNING);
        assertThat(status.storeErrors()).containsOnlyKeys("mysql");
    }

    @Test
    void replyThatWasInFlightDuringAnInvalidationIsNotCached() {
        List<Promise<Void>> replies = new ArrayList<>();
        LedgerCache slow = cacheOf(new DelayedReplies(redis, replies));
        Future<Map<String, Entry>> before = slow.refresh(PRICE);
        lockPrice();
        slow.invalidate("price");
        replies.get(0).complete();

        Future<Map<String, Entry>> after = slow.read(PRICE, status -> MAX_AGE);
        replies.forEach(Promise::tryComplete);

        assertThat(state(price(before))).isEqualTo(LockStatus.State.IDLE);
        assertThat(state(price(after))).isEqualTo(LockStatus.State.RUNNING);
    }

    @Test
    void lateReplyDoesNotReplaceANewerCacheEntry() {
        List<Promise<Void>> replies = new ArrayList<>();
        LedgerCache slow = cacheOf(new DelayedReplies(redis, replies));
        Future<Map<String, Entry>> older = slow.refresh(PRICE);
        lockPrice();
        Future<Map<String, Entry>> newer = slow.refresh(PRICE);
        replies.get(1).complete();
        replies.get(0).complete();

        assertThat(state(price(older))).isEqualTo(LockStatus.State.IDLE);
        assertThat(readPrice(slow)).isSameAs(price(newer));
    }

    private static LockStatus refreshPrice(LedgerCache from) {
        return price(from.refresh(PRICE)).status().result();
    }

    /** Compares by identity, because each parse or merge would produce a new object. */
    @Test
    void unchangedLedgerIsParsedOnceWhileItsLockStaysCurrent() {
        redis.setLedger("price", JsonObject.of("fence", 7));
        LockStatus first = refreshPrice(cache);
        lockPrice();
        time.advance(MAX_AGE);

        LockStatus second = refreshPrice(cache);

        assertThat(second.ledger()).isSameAs(first.ledger());
        assertThat(second.state()).isEqualTo(LockStatus.State.RUNNING);
        assertThat(second.clockMicros()).isGreaterThan(first.clockMicros());
    }

    @Test
    void onlyTheChangedCopyOfALedgerIsParsedAgain() {
        SilenceableStore mysql = store("mysql");
        LedgerCache both = cacheOf(redis, mysql);
        redis.setLedger("price", JsonObject.of("fence", 5));
        mysql.setLedger("price", JsonObject.of("fence", 7));
        LockStatus first = refreshPrice(both);
        mysql.setLedger("price", JsonObject.of("fence", 6));

        LockStatus restored = refreshPrice(both);

        assertThat(restored.ledger().fence()).isEqualTo(6);
        assertThat(restored.seenBy("redis").ledger())
                .isSameAs(first.seenBy("redis").ledger());
    }

    @Test
    void ledgerCopyCountsOnlyWhileItsStoreResponds() {
        SilenceableStore mysql = store("mysql");
        LedgerCache both = cacheOf(redis, mysql);
        mysql.setLedger("price", JsonObject.of("fence", 7));
        assertThat(refreshPrice(both).ledger().fence()).isEqualTo(7);

        mysql.unreachable = true;
        assertThat(refreshPrice(both).ledger().fence()).isZero();

        mysql.unreachable = false;
        assertThat(refreshPrice(both).ledger().fence()).isEqualTo(7);
    }
}
