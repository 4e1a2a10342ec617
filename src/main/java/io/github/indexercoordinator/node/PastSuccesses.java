package io.github.indexercoordinator.node;

import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.metrics.LastSuccesses;
import io.github.indexercoordinator.store.LedgerCache;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out when indexers have succeeded last: from what the stores remember of the last run, or where that run did not succeed, from the history. */
record PastSuccesses(LastSuccesses successes, History history, LedgerCache ledgers) {
    private static final Logger LOG = LoggerFactory.getLogger(PastSuccesses.class);
    /** As far back as is worth the reading. */
    private static final int MOST_EVENTS = 5_000;

    /** Returns at once; what cannot be found is not shown. */
    void read() {
        ledgers.refresh(successes.unknown()).onSuccess(entries -> {
            boolean needsHistory = false;
            for (LedgerCache.Entry entry : entries.values()) {
                if (entry.status().failed()) {
                    notFound(entry.status().cause());
                } else {
                    needsHistory |= !recordFromLedger(entry.status().result());
                }
            }
            if (needsHistory) {
                readHistory();
            }
        });
    }

    /** Returns whether the ledger settles the question, so that the history cannot add anything. */
    private boolean recordFromLedger(LockStatus status) {
        RunInfo last = status.ledger().last().info();
        boolean succeeded = RunOutcome.SUCCEEDED.label().equals(last.outcome())
                && last.kind().countsAsResult();
        if (succeeded) {
            successes.succeeded(status.name(), Instant.ofEpochMilli(last.endedAt()));
        }
        return succeeded || status.ledger().fence() == 0;
    }

    private void readHistory() {
        history.read(new History.Query(Optional.empty(), Instant.EPOCH, MOST_EVENTS, false))
                .onSuccess(page -> page.events().forEach(successes::heard))
                .onFailure(PastSuccesses::notFound);
    }

    private static void notFound(Throwable silent) {
        LOG.debug("could not read the times of the last successes: {}", silent.getMessage());
    }
}
