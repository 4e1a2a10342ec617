package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.time.Timers;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The owner token with which a {@link Race} requests its next run, and the grant that may already be stored under that
 * token. A <em>grant</em> is the write that takes the locks and records a run.
 *
 * <p>If the reply to a grant is lost, the node cannot know whether the store has set the locks and published
 * {@code lock-won}. Unless enough other stores have confirmed the grant, the race ends undecided and keeps the token.
 * The next race then has one of two results:
 * <ul>
 *   <li>It grants the same run. The write is repeated and the run starts. Redis publishes one {@code lock-won} for each
 *       token.
 *   <li>It grants no run, or a different one. The {@link UnconfirmedGrant} is then <em>retracted</em>: a write frees
 *       the locks and publishes {@code released}. The next run gets a new token.
 * </ul>
 *
 * <p>If the node dies first, the locks of a stored grant expire, and its run is handled like any other whose node has
 * died. Used from the job's context.
 */
final class Claim {
    private final LockTerms terms;
    private final Supplier<String> tokens;
    private final Timers timers;
    private String token;
    private @Nullable UnconfirmedGrant unconfirmed;
    private boolean inUse;

    Claim(LockTerms terms, Supplier<String> tokens, Timers timers) {
        this.terms = terms;
        this.tokens = tokens;
        this.timers = timers;
        token = tokens.get();
    }

    String token() {
        return token;
    }

    /** Whether a command already runs under this token, so that its locks must be neither freed nor retracted. */
    boolean inUse() {
        return inUse;
    }

    void setInUse(boolean inUse) {
        this.inUse = inUse;
    }

    /** This token's grant, if a store may have recorded it although the run has not started. */
    Optional<UnconfirmedGrant> unconfirmed() {
        return Optional.ofNullable(unconfirmed);
    }

    /** Records that a store has applied a grant, or has not replied to it. */
    void grantSent(LockStore store, Write write, LastRun run, LastRun previous) {
        if (inUse) {
            return;
        }
        if (unconfirmed == null) {
            unconfirmed = new UnconfirmedGrant(terms, run, previous, timers);
        }
        unconfirmed.sentTo(store, write);
    }

    /**
     * Whether this token's unconfirmed grant describes a different run, or is already being retracted. The token must
     * then not be used for this run.
     */
    boolean contradicts(LastRun run) {
        return unconfirmed != null && !unconfirmed.describes(run);
    }

    /** Leaves the current token to the run that has started, and creates a new token for the next run. */
    void runStarted() {
        renewToken();
    }

    /**
     * Records that these stores have freed the token's locks and retracted its unconfirmed grant, if it has one. The
     * other stores receive the retraction later.
     */
    void freedIn(Set<LockStore> stores) {
        if (unconfirmed != null && !stores.isEmpty()) {
            unconfirmed.retractExceptIn(stores);
            renewToken();
        }
    }

    /** Keeps sending the retraction of an unconfirmed grant until every store has applied it. */
    void retractInBackground() {
        if (unconfirmed != null) {
            unconfirmed.retractExceptIn(Set.of());
        }
    }

    private void renewToken() {
        unconfirmed = null;
        token = tokens.get();
    }
}
