package io.github.indexercoordinator.lock;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Remembers locks and ledgers, compares, and decides nothing. Never waits for a lock. Both calls are one round trip and happen as a
 * whole or not at all; both show what is there afterwards. A failed future says that the store <em>did not respond</em>: a write may
 * have been made, or may be made yet. Futures complete on the caller's context.
 *
 * <p>The first name of a call is the indexer's, whose ledger is meant; the others are locks that are held with it. A lock is a plain
 * value that any program may set and share.
 */
public interface LockStore {
    /** The age of a store that never forgets. */
    Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    /**
     * For how long a store remembers a name that a program has chosen, at least, once nobody holds it. Longer than any answer is waited for, so
     * that a write that is repeated finds what it has written.
     */
    Duration KEPT_OF_CHOSEN = Duration.ofSeconds(20);

    /** The store's name in events and metrics, {@code redis}. */
    String name();

    /** What is there. */
    Future<View> look(List<String> names);

    /**
     * Reads each name as {@code look(List.of(name))} does, in as few requests as the store allows. The caller bounds
     * the number of names, and passes each only once.
     *
     * @return one result for each name, in the same order. One can fail while the others succeed.
     */
    default List<Future<View>> lookEach(List<String> names) {
        return names.stream().map(name -> look(List.of(name))).toList();
    }

    /** Compares, and changes if nothing else has changed. */
    Future<View> write(Write write);

    /** Whether events that go with a write reach subscribers and the history. */
    default boolean announces() {
        return false;
    }

    /** How long it has remembered everything at least: a server that began anew may have forgotten. */
    default Duration age() {
        return FOREVER;
    }

    /** Names that programs have chosen and hold, as locks are called; some may be free already. */
    default Future<List<String>> chosen() {
        return Future.succeededFuture(List.of());
    }

    /** Removes what is left of names that programs have chosen and nobody holds, where that does not end by itself. */
    default Future<Void> sweep() {
        return Future.succeededFuture();
    }

    /** Lets another process go on with these locks, where they depend on a session of ours too. */
    default Future<Void> handOver(List<String> names) {
        return Future.succeededFuture();
    }

    /** Ends the connections; locks stay as they are. Never fails. */
    Future<Void> close();

    /**
     * The one write. It is applied if the ledger is still {@code seen} and, where the owner is the token itself, every lock is free or
     * the token's. Then the ledger is {@code next}, and so are the locks: with the token as owner, all are the token's for the whole
     * ttl; with another owner, those that are the token's get it and keep their time; with none, those that are the token's are free.
     *
     * @param seen the ledger's text as the store has shown it, to the letter; empty: there was none
     * @param next what it is to be
     * @param token whose locks are meant
     * @param owner whose they are to be; empty: nobody's
     * @param event told in the same step, once however often the write is made
     */
    record Write(
            List<String> names,
            String seen,
            String next,
            String token,
            String owner,
            Duration ttl,
            Optional<Announcement> event) {
        public Write {
            names = List.copyOf(names);
        }

        /** Takes the locks, or keeps them. */
        static Write hold(
                List<String> names, Copy copy, Ledger next, String token, Duration ttl, Optional<Announcement> event) {
            return new Write(names, copy.text(), copy.textOf(next), token, token, ttl, event);
        }

        /** Frees what is the token's, and writes down. */
        static Write free(List<String> names, Copy copy, Ledger next, String token, Optional<Announcement> event) {
            return new Write(names, copy.text(), copy.textOf(next), token, "", Duration.ZERO, event);
        }

        /** Whether it takes or keeps locks. */
        public boolean holds() {
            return owner.equals(token);
        }
    }

    /**
     * What a store shows.
     *
     * @param applied whether a write was made
     * @param clock the store's, µs since 1970
     * @param ledger its text; empty: there is none
     * @param locks in the order of the names
     */
    record View(boolean applied, long clock, String ledger, List<Lock> locks) {
        public View {
            locks = List.copyOf(locks);
        }
    }

    /**
     * A lock.
     *
     * @param owner at most the first 200 characters of it; empty: it is free
     * @param left how long it stands if nobody renews it; empty: it is free, or has no end
     */
    record Lock(String owner, Optional<Duration> left) {
        /** Nobody has it. */
        public static final Lock FREE = new Lock("", Optional.empty());

        /** Whether anybody but this token has it. */
        boolean heldByOther(String token) {
            return !owner.isEmpty() && !owner.equals(token);
        }
    }

    /**
     * An event of a run that a store tells in the step that makes it true.
     *
     * @param token the run's
     * @param name {@code lock-won} or {@code released}
     * @param json the event as subscribers read it
     * @param mends whether it is told only if the store has told the run's {@code lock-won}
     */
    record Announcement(String token, String indexer, String name, String json, boolean mends) {}
}
