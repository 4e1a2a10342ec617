package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Tests the rules of {@link LockStore.Write}. This class is the first part of {@link LockStoreContract}.
 *
 * <p>A store may choose its statement by the number of locks, and by whether the ledger names the writer. Each case
 * therefore runs for all four combinations, and checks both the reply to the write and a fresh read.
 */
public abstract class LockWriteContract {
    protected static final Duration TTL = Duration.ofMinutes(5);

    private static final String WRITER = "web1:10:a";
    private static final String RIVAL = "web2:20:b";
    private static final String REVOKED = OwnerToken.REVOKED + WRITER;
    private static final String FREE = "";

    private static final Duration SHORTER_TTL = Duration.ofMinutes(2);
    private static final Duration EXPIRING_TTL = Duration.ofMillis(50);

    /** Allows for the difference between this JVM's clock and the server's. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    /** The store under test, empty at the start of each test. */
    protected abstract LockStore store();

    @CanIgnoreReturnValue
    protected View hold(List<String> names, String seen, String next, String token, Duration ttl) {
        return answer(store().write(new Write(names, seen, next, token, token, ttl, Optional.empty())));
    }

    @CanIgnoreReturnValue
    protected View free(List<String> names, String seen, String next, String token, String owner) {
        return answer(store().write(new Write(names, seen, next, token, owner, Duration.ZERO, Optional.empty())));
    }

    protected View readView(String... names) {
        return answer(store().read(List.of(names)));
    }

    protected List<View> readViews(String... names) {
        return store().readEach(List.of(names)).stream()
                .map(reply -> answer(reply))
                .toList();
    }

    protected static List<String> owners(View view) {
        return view.locks().stream().map(Lock::owner).toList();
    }

    @TestFactory
    Stream<DynamicTest> acquisitionTakesAllLocksAndStoresTheLedger() {
        return forEachJob(job -> {
            View reply = hold(job.names, "", job.ledger(1), WRITER, TTL);

            job.assertApplied(reply, job.ledger(1), job.all(WRITER));
            job.assertTtl(reply, TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> releasedLocksCanBeAcquiredAtOnce() {
        return forEachJob(job -> {
            job.acquire(RIVAL, TTL);
            free(job.names, job.ledger(1), job.ledger(1), RIVAL, FREE);

            View reply = hold(job.names, job.ledger(1), job.ledger(2), WRITER, SHORTER_TTL);

            job.assertApplied(reply, job.ledger(2), job.all(WRITER));
            job.assertTtl(reply, SHORTER_TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> anyLockOfAnotherOwnerRefusesTheWholeAcquisition() {
        return forEachJob(job -> {
            job.storeLedger();
            for (String taken : job.names) {
                job.acquireOnly(taken, RIVAL);

                View reply = hold(job.names, job.ledger(1), job.ledger(2), WRITER, TTL);

                job.assertRefused(reply, job.ledger(1), job.allExcept(FREE, taken, RIVAL));
                job.assertTtl(reply, SHORTER_TTL);
                job.releaseOnly(taken, RIVAL);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> renewalSetsTheTtlOfAllLocks() {
        return forEachJob(job -> {
            job.acquire(WRITER, SHORTER_TTL);
            for (Duration ttl : List.of(TTL, TTL, SHORTER_TTL)) {
                View reply = hold(job.names, job.ledger(1), job.ledger(1), WRITER, ttl);

                job.assertApplied(reply, job.ledger(1), job.all(WRITER));
                job.assertTtl(reply, ttl);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> renewalCanChangeTheLedger() {
        return forEachJob(job -> {
            job.acquire(WRITER, SHORTER_TTL);

            View reply = hold(job.names, job.ledger(1), job.ledger(2), WRITER, TTL);

            job.assertApplied(reply, job.ledger(2), job.all(WRITER));
            job.assertTtl(reply, TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> renewalIsRefusedIfAnyLockHasPassedToAnotherOwner() {
        return forEachJob(job -> {
            job.acquire(WRITER, SHORTER_TTL);
            for (String lost : job.names) {
                job.transfer(lost, WRITER, RIVAL);

                View reply = hold(job.names, job.ledger(1), job.ledger(1), WRITER, TTL);

                job.assertRefused(reply, job.ledger(1), job.allExcept(WRITER, lost, RIVAL));
                job.assertTtl(reply, SHORTER_TTL);
                job.transfer(lost, RIVAL, WRITER);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> releaseFreesAllLocksAndCanBeRepeated() {
        return forEachJob(job -> {
            job.acquire(WRITER, TTL);

            View reply = free(job.names, job.ledger(1), job.ledger(2), WRITER, FREE);
            job.assertApplied(reply, job.ledger(2), job.all(FREE));

            View repeated = free(job.names, job.ledger(2), job.ledger(2), WRITER, FREE);
            job.assertApplied(repeated, job.ledger(2), job.all(FREE));
        });
    }

    @TestFactory
    Stream<DynamicTest> releaseKeepsTheLockOfAnotherOwner() {
        return forEachJob(job -> {
            job.storeLedger();
            for (String lost : job.names) {
                hold(job.names, job.ledger(1), job.ledger(1), WRITER, SHORTER_TTL);
                job.transfer(lost, WRITER, RIVAL);

                View reply = free(job.names, job.ledger(1), job.ledger(1), WRITER, FREE);

                job.assertApplied(reply, job.ledger(1), job.allExcept(FREE, lost, RIVAL));
                job.assertTtl(reply, SHORTER_TTL);
                job.releaseOnly(lost, RIVAL);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> writerThatHoldsNoLockChangesOnlyTheLedger() {
        return forEachJob(job -> {
            job.acquire(RIVAL, SHORTER_TTL);

            View released = free(job.names, job.ledger(1), job.ledger(2), WRITER, FREE);
            job.assertApplied(released, job.ledger(2), job.all(RIVAL));
            job.assertTtl(released, SHORTER_TTL);

            View revoked = free(job.names, job.ledger(2), job.ledger(3), WRITER, REVOKED);
            job.assertApplied(revoked, job.ledger(3), job.all(RIVAL));
            job.assertTtl(revoked, SHORTER_TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> revocationTransfersTheLocksWithTheirRemainingTtl() {
        return forEachJob(job -> {
            job.acquire(WRITER, SHORTER_TTL);

            View reply = free(job.names, job.ledger(1), job.ledger(2), WRITER, REVOKED);

            job.assertApplied(reply, job.ledger(2), job.all(REVOKED));
            job.assertTtl(reply, SHORTER_TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> revokedLocksExcludeEveryRunUntilTheNewOwnerReleasesThem() {
        return forEachJob(job -> {
            String ledger = job.ledger(1);
            job.acquire(WRITER, TTL);
            free(job.names, ledger, ledger, WRITER, REVOKED);

            job.assertRefused(hold(job.names, ledger, ledger, WRITER, TTL), ledger, job.all(REVOKED));
            job.assertRefused(hold(job.names, ledger, ledger, RIVAL, TTL), ledger, job.all(REVOKED));
            job.assertApplied(free(job.names, ledger, ledger, WRITER, FREE), ledger, job.all(REVOKED));
            job.assertApplied(free(job.names, ledger, ledger, REVOKED, FREE), ledger, job.all(FREE));
        });
    }

    @TestFactory
    Stream<DynamicTest> revocationDoesNotTakeReleasedLocks() {
        return forEachJob(job -> {
            job.acquire(WRITER, TTL);
            free(job.names, job.ledger(1), job.ledger(1), WRITER, FREE);

            View reply = free(job.names, job.ledger(1), job.ledger(2), WRITER, REVOKED);

            job.assertApplied(reply, job.ledger(2), job.all(FREE));
        });
    }

    @TestFactory
    Stream<DynamicTest> expiredLocksPassToTheNextOwnerForGood() {
        return forEachJob(job -> {
            String ledger = job.ledger(1);
            job.acquireAndAwaitExpiry(WRITER);

            View takeover = hold(job.names, ledger, ledger, RIVAL, SHORTER_TTL);
            job.assertApplied(takeover, ledger, job.all(RIVAL));

            job.assertRefused(hold(job.names, ledger, ledger, WRITER, TTL), ledger, job.all(RIVAL));
            View lateRelease = free(job.names, ledger, ledger, WRITER, FREE);
            job.assertApplied(lateRelease, ledger, job.all(RIVAL));
            job.assertTtl(lateRelease, SHORTER_TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> expiredLocksAreNotRevivedByARevocationButCanBeAcquiredAgain() {
        return forEachJob(job -> {
            job.acquireAndAwaitExpiry(WRITER);

            View revoked = free(job.names, job.ledger(1), job.ledger(2), WRITER, REVOKED);
            job.assertApplied(revoked, job.ledger(2), job.all(FREE));

            View acquired = hold(job.names, job.ledger(2), job.ledger(2), WRITER, TTL);
            job.assertApplied(acquired, job.ledger(2), job.all(WRITER));
            job.assertTtl(acquired, TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> locksCannotBeTakenOverBeforeTheyExpire() {
        return forEachJob(job -> {
            job.storeLedger();
            long start = job.read().clockMicros();
            job.renew(RIVAL, EXPIRING_TTL);

            eventually("the takeover", () -> job.renew(WRITER, TTL).applied());

            job.assertExpiringTtlHasPassedSince(start);
        });
    }

    @TestFactory
    Stream<DynamicTest> staleLedgerRefusesEveryWriteOfTheHolder() {
        return forEachJob(job -> {
            job.acquire(WRITER, SHORTER_TTL);

            job.assertStaleWritesAreRefused(job.ledger(1), job.all(WRITER));

            job.assertTtl(job.read(), SHORTER_TTL);
        });
    }

    @TestFactory
    Stream<DynamicTest> staleLedgerRefusesEveryWriteWhileTheLocksAreFree() {
        return forEachJob(job -> {
            job.storeLedger();

            job.assertStaleWritesAreRefused(job.ledger(1), job.all(FREE));
        });
    }

    /** A store that has lost its data must refuse a write that is based on the lost data. */
    @TestFactory
    Stream<DynamicTest> missingLedgerRefusesAWriteThatExpectsOne() {
        return forEachJob(job -> {
            job.assertRefused(hold(job.names, job.ledger(1), job.ledger(2), WRITER, TTL), "", job.all(FREE));

            hold(job.names, "", "", WRITER, TTL);
            job.assertRefused(free(job.names, job.ledger(1), job.ledger(2), WRITER, FREE), "", job.all(WRITER));
        });
    }

    /** A job's first acquisition is undone in this way. */
    @TestFactory
    Stream<DynamicTest> releaseCanRestoreTheEmptyLedger() {
        return forEachJob(job -> {
            job.acquire(WRITER, TTL);

            job.assertApplied(free(job.names, job.ledger(1), "", WRITER, FREE), "", job.all(FREE));
        });
    }

    @TestFactory
    Stream<DynamicTest> similarTokenIsAnotherOwner() {
        return forEachJob(job -> {
            String ledger = job.ledger(1);
            job.acquire(WRITER, TTL);
            for (String similar : List.of(WRITER.toUpperCase(Locale.ROOT), WRITER + " ", WRITER + "1", "web1:10:")) {
                free(job.names, ledger, ledger, WRITER, similar);

                job.assertRefused(hold(job.names, ledger, ledger, WRITER, TTL), ledger, job.all(similar));
                job.assertApplied(free(job.names, ledger, ledger, WRITER, FREE), ledger, job.all(similar));
                free(job.names, ledger, ledger, similar, WRITER);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> ledgerIsStoredByteForByte() {
        return forEachJob(job -> {
            String unusual = job.ledger(2) + " jürgen 😀 ' \\\" % ? ";
            job.acquire(WRITER, TTL);

            job.assertApplied(hold(job.names, job.ledger(1), unusual, WRITER, TTL), unusual, job.all(WRITER));
            job.assertApplied(free(job.names, unusual, unusual + "é", WRITER, FREE), unusual + "é", job.all(FREE));
        });
    }

    /** Runs a case for each kind of job. The jobs have different names, so that they can share one store. */
    private Stream<DynamicTest> forEachJob(ThrowingConsumer<Job> test) {
        String named = "{\"fence\":%d,\"run\":\"" + WRITER + "\"}";
        String anonymous = "{\"fence\":%d}";
        return Stream.of(
                testOf("one lock, writer in the ledger", List.of("job_1"), named, test),
                testOf("one lock, writer not in the ledger", List.of("job_2"), anonymous, test),
                testOf("three locks, writer in the ledger", List.of("job_3", "group.3", "store.3"), named, test),
                testOf(
                        "three locks, writer not in the ledger",
                        List.of("job_4", "group.4", "store.4"),
                        anonymous,
                        test));
    }

    /** Also checks that the case does not affect another job that has a similar name and the same owner and ledger. */
    private DynamicTest testOf(String title, List<String> names, String ledgerFormat, ThrowingConsumer<Job> test) {
        return dynamicTest(title, () -> {
            Job bystander = new Job(List.of(names.get(0).replace('_', '-')), ledgerFormat);
            bystander.acquire(WRITER, Duration.ofHours(1));

            test.accept(new Job(names, ledgerFormat));

            View after = bystander.read();
            assertThat(after.ledgerText()).as("another job's ledger").isEqualTo(bystander.ledger(1));
            assertThat(owners(after)).as("another job's owner").containsExactly(WRITER);
            bystander.assertLocksHaveTtl(after, Duration.ofHours(1));
        });
    }

    /** The locks and the ledger that one case works on. */
    private final class Job {
        private final List<String> names;
        private final String ledgerFormat;
        private final long createdAt = System.nanoTime();

        Job(List<String> names, String ledgerFormat) {
            this.names = names;
            this.ledgerFormat = ledgerFormat;
        }

        String ledger(int version) {
            return ledgerFormat.replace("%d", Integer.toString(version));
        }

        View read() {
            return answer(store().read(names));
        }

        List<String> all(String owner) {
            return Collections.nCopies(names.size(), owner);
        }

        List<String> allExcept(String owner, String lock, String ownerOfLock) {
            return names.stream()
                    .map(name -> name.equals(lock) ? ownerOfLock : owner)
                    .toList();
        }

        /** Stores version 1 of the ledger, and takes no lock. */
        void storeLedger() {
            assertThat(free(names, "", ledger(1), "-", FREE).applied()).isTrue();
        }

        /** Stores version 1 of the ledger, and takes all locks. */
        void acquire(String token, Duration ttl) {
            assertThat(hold(names, "", ledger(1), token, ttl).applied()).isTrue();
        }

        @CanIgnoreReturnValue
        View renew(String token, Duration ttl) {
            return hold(names, ledger(1), ledger(1), token, ttl);
        }

        void acquireAndAwaitExpiry(String token) throws Exception {
            long start = read().clockMicros();
            acquire(token, EXPIRING_TTL);
            eventually("the expiry", () -> {
                View view = read();
                for (Lock lock : view.locks()) {
                    assertThat(lock.remainingTtl().orElse(Duration.ZERO)).isBetween(Duration.ZERO, EXPIRING_TTL);
                }
                return owners(view).equals(all(FREE));
            });
            assertExpiringTtlHasPassedSince(start);
        }

        /**
         * Takes one lock. A lock other than the job's gets its own ledger, which the store must not compare with the
         * job's.
         */
        void acquireOnly(String lock, String token) {
            String seen = readView(lock).ledgerText();
            String next = lock.equals(names.get(0)) ? seen : "{}";
            assertThat(hold(List.of(lock), seen, next, token, SHORTER_TTL).applied())
                    .isTrue();
        }

        void releaseOnly(String lock, String token) {
            transfer(lock, token, FREE);
        }

        void transfer(String lock, String token, String newOwner) {
            String ledger = readView(lock).ledgerText();
            assertThat(owners(free(List.of(lock), ledger, ledger, token, newOwner)))
                    .containsExactly(newOwner);
        }

        void assertApplied(View reply, String ledger, List<String> owners) {
            assertThat(reply.applied()).as("applied").isTrue();
            assertState(reply, ledger, owners);
        }

        void assertRefused(View reply, String ledger, List<String> owners) {
            assertThat(reply.applied()).as("applied").isFalse();
            assertState(reply, ledger, owners);
        }

        private void assertState(View reply, String ledger, List<String> owners) {
            assertThat(reply.ledgerText()).as("ledger in the reply").isEqualTo(ledger);
            assertThat(owners(reply)).as("owners in the reply").isEqualTo(owners);
            View stored = read();
            assertThat(stored.applied()).as("a read counts as applied").isFalse();
            assertThat(stored.ledgerText()).as("stored ledger").isEqualTo(ledger);
            assertThat(owners(stored)).as("stored owners").isEqualTo(owners);
        }

        /** Tries to acquire, release and revoke, each with several ledgers that differ from the stored one. */
        void assertStaleWritesAreRefused(String stored, List<String> owners) {
            for (String stale : List.of("", ledger(0), stored + " ", stored.replace("fence", "FENCE"))) {
                assertRefused(hold(names, stale, ledger(2), WRITER, TTL), stored, owners);
                assertRefused(free(names, stale, ledger(2), WRITER, FREE), stored, owners);
            }
            assertRefused(free(names, ledger(0), ledger(2), WRITER, REVOKED), stored, owners);
            // The check also applies if the write leaves the ledger unchanged, or if its new ledger is already stored.
            for (String next : List.of(ledger(0), stored)) {
                assertRefused(hold(names, ledger(0), next, WRITER, TTL), stored, owners);
                assertRefused(free(names, ledger(0), next, WRITER, FREE), stored, owners);
            }
        }

        /** Checks the reply and a fresh read. Held locks have this TTL, minus the time that the case has taken. */
        void assertTtl(View reply, Duration ttl) {
            assertLocksHaveTtl(reply, ttl);
            assertLocksHaveTtl(read(), ttl);
        }

        void assertLocksHaveTtl(View view, Duration ttl) {
            Duration least = ttl.minusNanos(System.nanoTime() - createdAt).minus(CLOCK_TOLERANCE);
            for (Lock lock : view.locks()) {
                if (lock.owner().isEmpty()) {
                    assertThat(lock).isEqualTo(Lock.FREE);
                } else {
                    assertThat(lock.remainingTtl().orElseThrow()).isBetween(least, ttl);
                }
            }
        }

        /** Uses the store's clock, so a slow machine cannot fail the check. Redis rounds an expiry to milliseconds. */
        void assertExpiringTtlHasPassedSince(long startMicros) {
            Duration passed = Duration.ofNanos(1000 * (read().clockMicros() - startMicros));
            assertThat(passed).isGreaterThanOrEqualTo(EXPIRING_TTL.minusMillis(2));
        }
    }
}
