package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.LockEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locks that a run needs, and how they are held.
 *
 * @param names the job's own lock, which has the ledger, followed by the locks of its groups
 * @param yieldsTo locks that the run does not take, but that keep it from starting while another owner has them, such
 *     as a deployment's lock or a reservation
 * @param stopTime the longest time that killing the command takes. A lease with less time left counts as lost.
 * @param waitsForExternalLocks whether a trigger is queued, instead of skipped, while another program holds the lock
 * @param requiredStore the name of an otherwise optional store without which a run neither starts nor continues
 */
public record LockTerms(
        List<String> names,
        List<String> yieldsTo,
        Duration ttl,
        Duration heartbeat,
        Duration stopTime,
        boolean waitsForExternalLocks,
        Optional<String> requiredStore,
        EventFactory events) {
    public LockTerms {
        names = List.copyOf(names);
        yieldsTo = List.copyOf(yieldsTo);
    }

    boolean requires(LockStore store) {
        return requiredStore.filter(store.name()::equals).isPresent();
    }

    /** The locks that a race reads. */
    List<String> observed() {
        return Stream.concat(names.stream(), yieldsTo.stream()).toList();
    }

    /** Creates the events that Redis publishes atomically with a lock write. */
    public interface EventFactory {
        /** The {@code lock-won} event of a run whose locks are in the named stores. */
        LockEvent lockWon(LastRun run, List<String> stores);

        /** The {@code released} event of a run that will not start, although its {@code lock-won} may be published. */
        LockEvent neverStarted(LastRun run);
    }

    /** How long the holder may rely on a lock after sending the write. The margin allows for clock drift. */
    Duration lease() {
        return ttl.multipliedBy(99).dividedBy(100).minusMillis(2);
    }
}
