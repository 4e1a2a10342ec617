package io.github.indexercoordinator.lock;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings each lock store's copy of a job's ledger up to date, for example with a pause that it missed during an outage.
 */
final class LedgerRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerRepair.class);

    private LedgerRepair() {}

    /**
     * Starts the writes in the background, so that a store that refuses writes delays no trigger. After a failure, the
     * job's next poll tries again.
     *
     * @param held whether the job's lock is held by the last run in {@code known}
     */
    static void start(Race.Context race, Map<LockStore, Copy> copies, Ledger known, boolean held) {
        // If too few stores still have the last run, DataLossRecovery decides when it is written back.
        if (copies.size() < 2 || !race.stores().haveKeptData(copies.values(), known.fence())) {
            return;
        }
        // A run in progress is restored by its own heartbeats. Copied without its lock, it would look like a dead run.
        Ledger missed = held && known.last().info().endedAtMillis() == 0
                ? Ledger.NONE.paused(known.pause()).cancelledUpTo(known.settledFence())
                : known;
        String job = race.terms().names().get(0);
        copies.forEach((store, copy) -> {
            Ledger stored = copy.ledger();
            if (stored.isBehind(missed) || !stored.merge(missed).triggerIds().equals(stored.triggerIds())) {
                LockOperations.mergeInto(store, job, copy, missed)
                        .onFailure(cause -> LOG.debug("could not update {} in {}", job, store.name(), cause));
            }
        });
    }
}
