package io.github.indexercoordinator.node;

import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.metrics.LastSuccesses;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out when indexers have succeeded last: from what the stores remember of the last run, or where that run did not succeed, from the history. */
record PastSuccesses(LastSuccesses successes, History history, LockOperations locks) {
    private static final Logger LOG = LoggerFactory.getLogger(PastSuccesses.class);
    /** As far back as is worth the reading. */
    private static final int MOST_EVENTS = 5_000;

    /** Returns at once; what cannot be found is not shown. */
    void read() {
        List<Future<Boolean>> all =
                successes.unknown().stream().map(this::inRecord).toList();
        Future.all(all)
                .onSuccess(known -> {
                    if (known.<Boolean>list().contains(false)) {
                        readHistory();
                    }
                })
                .onFailure(PastSuccesses::notFound);
    }

    /** Whether nothing more can be known than the record says. */
    private Future<Boolean> inRecord(String indexer) {
        return locks.status(indexer).map(status -> {
            RunInfo last = status.ledger().last().info();
            boolean succeeded = RunOutcome.SUCCEEDED.label().equals(last.outcome())
                    && last.kind().countsAsResult();
            if (succeeded) {
                successes.succeeded(indexer, Instant.ofEpochMilli(last.endedAt()));
            }
            return succeeded || status.ledger().fence() == 0;
        });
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
