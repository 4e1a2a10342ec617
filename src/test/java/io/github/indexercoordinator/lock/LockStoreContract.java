package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The tests that every lock store must pass. This class adds reads, named socket locks and contention to the tests of
 * writes.
 */
public abstract class LockStoreContract extends LockWriteContract {
    protected static final List<String> NAMES = List.of("price", "group.catalog");

    private static final int CLIENTS = 8;
    private static final int ROUNDS = 25;
    private static final String LEDGER = "{\"fence\":1}";

    /** Returns another client of the same store. */
    protected abstract LockStore another();

    @Test
    void unknownJobHasAnEmptyLedgerAndFreeLocks() {
        View view = readView("price", "group.catalog");
        assertFalse(view.applied());
        assertEquals("", view.ledgerText());
        assertEquals(List.of(Lock.FREE, Lock.FREE), view.locks());
        assertTrue(view.clockMicros() > 0);
    }

    @Test
    void batchReadReturnsEachNameWithItsOwnLedgerAndLock() {
        hold(NAMES, "", LEDGER, "a", TTL);
        free(List.of("stock"), "", "{}", "b", "");

        List<View> views = readViews("stock", "unknown", "price", "group.catalog");

        assertThat(views).extracting(View::ledgerText).containsExactly("{}", "", LEDGER, "");
        assertThat(views)
                .map(LockWriteContract::owners)
                .containsExactly(List.of(""), List.of(""), List.of("a"), List.of("a"));
        assertThat(views.get(0).locks()).containsExactly(Lock.FREE);
        assertThat(views.get(2).locks().get(0).remainingTtl().orElseThrow()).isBetween(TTL.minusSeconds(30), TTL);
        assertThat(views).noneMatch(View::applied).allMatch(view -> view.clockMicros() > 0);
    }

    @Test
    void earlyExpiryFreesOnlyTheGivenOwnersLocksAndKeepsTheLedger() {
        hold(List.of("price"), "", LEDGER, "a", TTL);
        hold(List.of("stock", "group.catalog"), "", "{}", "b", TTL);
        LockStores stores = new LockStores(List.of(new LockStores.Member(store(), false, TTL)));

        assertThat(answer(new LockOperations(stores).expire(NAMES, "a"))).isTrue();

        assertThat(owners(readView("price", "group.catalog"))).containsExactly("", "b");
        assertThat(readView("price").ledgerText()).isEqualTo(LEDGER);
    }

    @Test
    void batchReadHandlesHundredsOfNames() {
        hold(List.of("job199"), "", LEDGER, "a", TTL);

        List<View> views =
                readViews(IntStream.range(0, 200).mapToObj(job -> "job" + job).toArray(String[]::new));

        assertThat(views.subList(0, 199)).allMatch(view -> view.ledgerText().isEmpty());
        assertThat(owners(views.get(199))).containsExactly("a");
    }

    @Test
    void namedSocketLocksAreListedWithoutJobLocks() {
        hold(List.of("price", "app_lock:report"), "", "{}", "a", TTL);
        hold(List.of("app_lock:import"), "", "{}", "b", TTL);
        assertEquals(Set.of("app_lock:report", "app_lock:import"), Set.copyOf(answer(store().namedSocketLocks())));
        free(List.of("price", "app_lock:report"), "{}", "{}", "a", "");
        assertEquals(List.of("app_lock:import"), answer(store().namedSocketLocks()));
    }

    @Test
    void namedSocketLockIsListedUntilItIsReleasedEvenIfRevoked() {
        List<String> names = List.of("app_lock:report", "app_lock:import");
        hold(names, "", "{}", "a", TTL);
        assertThat(answer(store().namedSocketLocks())).containsExactlyInAnyOrderElementsOf(names);

        free(names, "{}", "{}", "a", "revoked:a");
        assertThat(answer(store().namedSocketLocks())).containsExactlyInAnyOrderElementsOf(names);

        free(names, "{}", "{}", "revoked:a", "");
        assertThat(answer(store().namedSocketLocks())).isEmpty();
    }

    @Test
    void firstAcquisitionOfANewJobIsRefusedWhileItsGroupIsHeld() {
        hold(List.of("stock", "group.catalog"), "", "", "b", TTL);

        View reply = hold(NAMES, "", LEDGER, "a", TTL);

        assertThat(reply.applied()).isFalse();
        for (View view : List.of(reply, readView("price", "group.catalog"))) {
            assertThat(view.ledgerText()).isEmpty();
            assertThat(owners(view)).containsExactly("", "b");
        }
    }

    @Test
    void writesNeitherCompareNorChangeTheLedgersOfTheOtherLocks() {
        free(List.of("group.catalog"), "", "{}", "-", "");

        assertThat(hold(NAMES, "{}", LEDGER, "a", TTL).applied()).isFalse();
        assertThat(hold(NAMES, "", LEDGER, "a", TTL).applied()).isTrue();
        assertThat(readView("group.catalog").ledgerText()).isEqualTo("{}");

        assertThat(free(NAMES, "{}", "", "a", "").applied()).isFalse();
        assertThat(free(NAMES, LEDGER, "", "a", "").applied()).isTrue();
        assertThat(readView("group.catalog").ledgerText()).isEqualTo("{}");
    }

    @Test
    void eachLockIsReadWithItsOwnTtl() {
        hold(List.of("price"), "", LEDGER, "a", TTL);
        hold(List.of("stock"), "", LEDGER, "b", Duration.ofHours(1));

        List<Lock> locks = readView("price", "stock").locks();

        assertThat(locks.get(0).remainingTtl().orElseThrow()).isLessThanOrEqualTo(TTL);
        assertThat(locks.get(1).remainingTtl().orElseThrow()).isGreaterThan(TTL);
    }

    @Test
    void longestLedgerAndTokenAreReadInFull() {
        String ledger = "x".repeat(Limits.LEDGER_BYTES);
        String token = "T".repeat(Limits.OWNER_CHARACTERS);
        hold(List.of("price"), "", ledger, token, TTL);

        for (View view : List.of(readView("price"), readViews("price").get(0))) {
            assertThat(view.ledgerText()).isEqualTo(ledger);
            assertThat(owners(view)).containsExactly(token);
        }
    }

    @Test
    void competingClientsHoldASetOfLocksOneAtATime() throws Exception {
        assertOneHolderAtATime(NAMES);
    }

    @Test
    void competingClientsHoldASingleLockOneAtATime() throws Exception {
        assertOneHolderAtATime(List.of("price"));
    }

    private void assertOneHolderAtATime(List<String> names) throws Exception {
        List<LockStore> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(another());
        }
        for (LockStore client : clients) {
            eventually("connected", () -> client.read(names).await() != null);
        }
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        AtomicInteger holders = new AtomicInteger();
        List<Future<Integer>> all = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            LockStore client = clients.get(i);
            String token = "t" + i;
            all.add(threads.submit(() -> compete(client, names, token, holders)));
        }
        int rounds = 0;
        for (Future<Integer> each : all) {
            rounds += each.get();
        }
        threads.shutdown();
        assertEquals(CLIENTS * ROUNDS, rounds);
        assertEquals(Integer.toString(rounds), readView("price").ledgerText());
    }

    /**
     * Increments a counter in the ledger with each acquisition, so that a lost or duplicated update changes the total.
     */
    private static int compete(LockStore client, List<String> names, String token, AtomicInteger holders) {
        int won = 0;
        View seen = answer(client.read(names));
        while (won < ROUNDS) {
            int count = seen.ledgerText().isEmpty() ? 0 : Integer.parseInt(seen.ledgerText());
            String next = Integer.toString(count + 1);
            View taken = answer(
                    client.write(new Write(names, seen.ledgerText(), next, token, token, TTL, Optional.empty())));
            seen = taken;
            if (taken.applied()) {
                assertEquals(1, holders.incrementAndGet());
                holders.decrementAndGet();
                seen = answer(client.write(new Write(names, next, next, token, "", Duration.ZERO, Optional.empty())));
                assertTrue(seen.applied());
                won++;
            }
        }
        return won;
    }

    /** A lock without an expiry is treated as the lock of an external program, and such a lock stops a run. */
    @Test
    void aLockHasAnExpiryUpToItsLastMillisecond() {
        for (int i = 0; i < 10; i++) {
            String name = "expiring" + i;
            LockStore.Lock lock = hold(List.of(name), "", "{}", "web1:1:a", Duration.ofMillis(20))
                    .locks()
                    .get(0);
            while (!lock.owner().isEmpty()) {
                assertThat(lock.remainingTtl()).isPresent();
                lock = readView(name).locks().get(0);
            }
        }
    }
}
