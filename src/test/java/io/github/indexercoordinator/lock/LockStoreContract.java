package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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

/** What every lock store does: each row of the table in {@link LockStore.Write}, and what makes it safe to rely on. */
public abstract class LockStoreContract {
    protected static final Duration TTL = Duration.ofMinutes(5);
    protected static final List<String> NAMES = List.of("price", "group.catalog");

    private static final int CLIENTS = 8;
    private static final int ROUNDS = 25;
    private static final String LEDGER = "{\"fence\":1}";

    /** The store under test, empty at the start of each test. */
    protected abstract LockStore store();

    /** Another client of the same store. */
    protected abstract LockStore another();

    @CanIgnoreReturnValue
    protected View hold(List<String> names, String seen, String next, String token, Duration ttl) {
        return answer(store().write(new Write(names, seen, next, token, token, ttl, Optional.empty())));
    }

    @CanIgnoreReturnValue
    protected View free(List<String> names, String seen, String next, String token, String owner) {
        return answer(store().write(new Write(names, seen, next, token, owner, Duration.ZERO, Optional.empty())));
    }

    protected View look(String... names) {
        return answer(store().read(List.of(names)));
    }

    protected List<View> lookEach(String... names) {
        return store().readEach(List.of(names)).stream()
                .map(look -> answer(look))
                .toList();
    }

    private static List<String> owners(View view) {
        return view.locks().stream().map(Lock::owner).toList();
    }

    @Test
    void nothingIsKnownOfWhatWasNeverWritten() {
        View view = look("price", "group.catalog");
        assertFalse(view.applied());
        assertEquals("", view.ledgerText());
        assertEquals(List.of(Lock.FREE, Lock.FREE), view.locks());
        assertTrue(view.clockMicros() > 0);
    }

    @Test
    void freeLocksAreTakenAllAtOnce() {
        View taken = hold(NAMES, "", LEDGER, "a", TTL);
        assertTrue(taken.applied());
        assertEquals(List.of("a", "a"), owners(taken));
        View seen = look("price", "group.catalog");
        assertEquals(LEDGER, seen.ledgerText());
        assertEquals(List.of("a", "a"), owners(seen));
        Duration left = seen.locks().get(0).remainingTtl().orElseThrow();
        assertTrue(left.compareTo(TTL) <= 0 && left.compareTo(TTL.minusSeconds(30)) > 0, left::toString);
    }

    @Test
    void batchShowsEachNameWithItsOwnLedgerAndLock() {
        hold(NAMES, "", LEDGER, "a", TTL);
        free(List.of("stock"), "", "{}", "b", "");

        List<View> views = lookEach("stock", "unknown", "price", "group.catalog");

        assertThat(views).extracting(View::ledgerText).containsExactly("{}", "", LEDGER, "");
        assertThat(views)
                .map(LockStoreContract::owners)
                .containsExactly(List.of(""), List.of(""), List.of("a"), List.of("a"));
        assertThat(views.get(0).locks()).containsExactly(Lock.FREE);
        assertThat(views.get(2).locks().get(0).remainingTtl().orElseThrow()).isBetween(TTL.minusSeconds(30), TTL);
        assertThat(views).noneMatch(View::applied).allMatch(view -> view.clockMicros() > 0);
    }

    @Test
    void anEarlyExpiryFreesOnlyThatTokenAndKeepsTheLedger() {
        hold(List.of("price"), "", LEDGER, "a", TTL);
        hold(List.of("stock", "group.catalog"), "", "{}", "b", TTL);
        LockStores stores = new LockStores(List.of(new LockStores.Member(store(), false, TTL)));

        assertThat(answer(new LockOperations(stores).expire(NAMES, "a"))).isTrue();

        assertThat(owners(look("price", "group.catalog"))).containsExactly("", "b");
        assertThat(look("price").ledgerText()).isEqualTo(LEDGER);
    }

    @Test
    void batchHoldsHundredsOfNames() {
        hold(List.of("job199"), "", LEDGER, "a", TTL);

        List<View> views =
                lookEach(IntStream.range(0, 200).mapToObj(job -> "job" + job).toArray(String[]::new));

        assertThat(views.subList(0, 199)).allMatch(view -> view.ledgerText().isEmpty());
        assertThat(owners(views.get(199))).containsExactly("a");
    }

    @Test
    void whatProgramsHoldIsListed() {
        hold(List.of("price", "app_lock:report"), "", "{}", "a", TTL);
        hold(List.of("app_lock:import"), "", "{}", "b", TTL);
        assertEquals(Set.of("app_lock:report", "app_lock:import"), Set.copyOf(answer(store().applicationLocks())));
        free(List.of("price", "app_lock:report"), "{}", "{}", "a", "");
        assertEquals(List.of("app_lock:import"), answer(store().applicationLocks()));
    }

    @Test
    void oneLockOfSomebodyElseRefusesAll() {
        hold(List.of("stock", "group.catalog"), "", "", "b", TTL);
        View refused = hold(NAMES, "", LEDGER, "a", TTL);
        assertFalse(refused.applied());
        assertEquals(List.of("", "b"), owners(refused));
        assertEquals("", refused.ledgerText());
        assertEquals(List.of(""), owners(look("price")));
    }

    @Test
    void aLedgerThatHasChangedRefusesAndIsShown() {
        hold(NAMES, "", LEDGER, "a", TTL);
        View refused = hold(NAMES, "", "{}", "a", TTL);
        assertFalse(refused.applied());
        assertEquals(LEDGER, refused.ledgerText());
    }

    @Test
    void aWriteWhoseAnswerWasLostIsAppliedAgain() {
        hold(NAMES, "", LEDGER, "a", TTL);
        assertTrue(hold(NAMES, LEDGER, LEDGER, "a", TTL).applied());
        free(NAMES, LEDGER, LEDGER, "a", "");
        assertTrue(free(NAMES, LEDGER, LEDGER, "a", "").applied());
    }

    @Test
    void aRenewalGivesTheWholeTimeAgain() {
        hold(NAMES, "", LEDGER, "a", Duration.ofSeconds(20));
        hold(NAMES, LEDGER, LEDGER, "a", TTL);
        assertTrue(look("price").locks().get(0).remainingTtl().orElseThrow().compareTo(Duration.ofMinutes(4)) > 0);
    }

    @Test
    void whatIsTheTokensIsFreedAndTheRestStays() {
        hold(List.of("group.catalog"), "", "", "b", TTL);
        hold(List.of("price"), "", LEDGER, "a", TTL);
        View freed = free(NAMES, LEDGER, "{}", "a", "");
        assertTrue(freed.applied());
        assertEquals("{}", freed.ledgerText());
        assertEquals(List.of("", "b"), owners(look("price", "group.catalog")));
    }

    @Test
    void anotherOwnerKeepsTheTimeThatIsLeft() {
        hold(NAMES, "", LEDGER, "a", TTL);
        assertTrue(free(NAMES, LEDGER, LEDGER, "a", "revoked:a").applied());
        View seen = look("price", "group.catalog");
        assertEquals(List.of("revoked:a", "revoked:a"), owners(seen));
        assertTrue(seen.locks().get(0).remainingTtl().orElseThrow().compareTo(Duration.ofMinutes(4)) > 0);
        assertFalse(hold(NAMES, LEDGER, LEDGER, "b", TTL).applied());
    }

    @Test
    void nobodyHoldsALockWhoseTimeIsOver() throws Exception {
        hold(NAMES, "", LEDGER, "a", Duration.ofMillis(200));
        eventually("the lock has run out", () -> owners(look("price")).equals(List.of("")));
        assertTrue(hold(NAMES, LEDGER, LEDGER, "b", TTL).applied());
        assertFalse(hold(NAMES, LEDGER, LEDGER, "a", TTL).applied());
    }

    @Test
    void everyByteCounts() {
        hold(NAMES, "", "{\"run\":\"a\"}", "a", TTL);
        assertFalse(hold(NAMES, "{\"run\":\"A\"}", "{}", "a", TTL).applied());
        assertFalse(hold(NAMES, "{\"run\":\"a\"} ", "{}", "a", TTL).applied());
        assertFalse(hold(NAMES, "{\"run\":\"a\"}", "{}", "A", TTL).applied());
        assertFalse(hold(NAMES, "{\"run\":\"a\"}", "{}", "a ", TTL).applied());
        String strange = "{\"who\":\"jürgen 😀 ' \\\" % ?\"}";
        assertTrue(hold(NAMES, "{\"run\":\"a\"}", strange, "a", TTL).applied());
        assertEquals(strange, look("price").ledgerText());
    }

    @Test
    void ofManyClientsAtOnceOneTakesTheLock() throws Exception {
        List<LockStore> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(another());
        }
        for (LockStore client : clients) {
            eventually("connected", () -> client.read(NAMES).await() != null);
        }
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        AtomicInteger holders = new AtomicInteger();
        List<Future<Integer>> all = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            LockStore client = clients.get(i);
            String token = "t" + i;
            all.add(threads.submit(() -> compete(client, token, holders)));
        }
        int rounds = 0;
        for (Future<Integer> each : all) {
            rounds += each.get();
        }
        threads.shutdown();
        assertEquals(CLIENTS * ROUNDS, rounds);
        assertEquals(Integer.toString(rounds), look("price").ledgerText());
    }

    /** Counts in the ledger, under the lock: a count that is lost or made by two would show. */
    private static int compete(LockStore client, String token, AtomicInteger holders) {
        int won = 0;
        View seen = answer(client.read(NAMES));
        while (won < ROUNDS) {
            int count = seen.ledgerText().isEmpty() ? 0 : Integer.parseInt(seen.ledgerText());
            String next = Integer.toString(count + 1);
            View taken = answer(
                    client.write(new Write(NAMES, seen.ledgerText(), next, token, token, TTL, Optional.empty())));
            seen = taken;
            if (taken.applied()) {
                assertEquals(1, holders.incrementAndGet());
                holders.decrementAndGet();
                seen = answer(client.write(new Write(NAMES, next, next, token, "", Duration.ZERO, Optional.empty())));
                assertTrue(seen.applied());
                won++;
            }
        }
        return won;
    }

    /** A lock without an expiry counts as an external program's, which stops a run. */
    @Test
    void aLockHasAnExpiryUpToItsLastMillisecond() {
        for (int i = 0; i < 10; i++) {
            String name = "expiring" + i;
            LockStore.Lock lock = hold(List.of(name), "", "{}", "web1:1:a", Duration.ofMillis(20))
                    .locks()
                    .get(0);
            while (!lock.owner().isEmpty()) {
                assertThat(lock.remainingTtl()).isPresent();
                lock = look(name).locks().get(0);
            }
        }
    }
}
