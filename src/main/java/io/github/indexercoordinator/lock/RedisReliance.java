package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.function.Function;

/**
 * Decides whether a run's lease in Redis keeps it alive, where MySQL {@linkplain LockStores#grantor grants the locks}.
 * Each of the run's writes to MySQL carries a <em>statement</em> on that. A run that relies on Redis outlasts a MySQL
 * outage, but only Redis can show that it has died. A run that does not can be taken over without Redis.
 *
 * <p>The run stops relying on Redis before it says so, and relies on it again only after MySQL has stored the new
 * statement. Used from the job's context, with at most one write to MySQL in flight.
 */
final class RedisReliance {
    /**
     * Changes the ledger whenever a run goes back to Redis. MySQL then refuses an earlier statement that has timed out
     * and arrives late.
     */
    private static final LedgerField<JsonObject> RETURN =
            new LedgerField<>("backOnRedis", Function.identity(), Function.identity());

    private final LockStores stores;
    private final LockTerms terms;
    private boolean statement;
    private boolean relies;

    /** @param granted the statement that MySQL has stored with the grant */
    RedisReliance(LockStores stores, LockTerms terms, boolean granted) {
        this.stores = stores;
        this.terms = terms;
        statement = granted;
        relies = granted;
    }

    /**
     * The statement of a grant. A resumed run starts without Redis, because a statement of its previous process may
     * still be in flight.
     */
    static boolean atGrant(Race.Context race) {
        return !race.claim().inUse() && isPossible(race.stores(), race.terms());
    }

    private static boolean isPossible(LockStores stores, LockTerms terms) {
        return stores.grantor().filter(mysql -> !terms.requires(mysql)).isPresent()
                && !stores.keeper().orElseThrow().isConfirmedDown();
    }

    boolean statement() {
        return statement;
    }

    /** Whether the lease in this store keeps the run alive. */
    boolean counts(LockStore store) {
        return relies || stores.keeper().filter(store::equals).isEmpty();
    }

    /** Whether the run still says that it relies on a Redis that is down, so that MySQL should be renewed at once. */
    boolean isOutdated() {
        return statement && !isPossible(stores, terms);
    }

    /**
     * Records that MySQL has stored this statement. Only now does a run give up Redis, because it would not survive if
     * MySQL were down too.
     *
     * @return whether the statement has changed, and must be sent at once
     */
    boolean stored(boolean sent) {
        statement &= !isOutdated();
        relies = sent && statement;
        return sent != statement;
    }

    /**
     * Records that Redis has renewed the locks.
     *
     * @return whether the statement has changed. The next write to MySQL must then include {@link #markReturn}.
     */
    boolean renewedInRedis() {
        boolean returns = !statement && isPossible(stores, terms);
        statement |= returns;
        return returns;
    }

    static Ledger markReturn(Ledger ledger, long clockMicros) {
        return ledger.withNewest(RETURN, clockMicros, JsonObject.of());
    }
}
