package io.github.indexercoordinator.node;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.rules.DatabaseMismatchRule;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Recognizes messages from a different Redis database, and reports them as a problem for an hour. Thread-safe. */
final class ForeignMessages {
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private final DatabaseTag own;

    /** The database of a message that arrived since the last call of {@link #problems}. */
    private Optional<Integer> received = Optional.empty();

    private Optional<Problem> problem = Optional.empty();
    private Instant expiry = Instant.EPOCH;

    ForeignMessages(DatabaseTag own) {
        this.own = own;
    }

    /** Returns whether a message names this database or none. Any other message is recorded for {@link #problems}. */
    boolean accept(Buffer message) {
        Optional<Integer> foreign = own.foreignIn(message);
        if (foreign.isPresent()) {
            synchronized (this) {
                received = foreign;
            }
        }
        return foreign.isEmpty();
    }

    /** @param now by the stores' clock, which also decides whether a problem has expired */
    synchronized List<Problem> problems(Instant now) {
        if (!now.isBefore(expiry)) {
            problem = Optional.empty();
        }
        if (received.isPresent()) {
            // Each change to a problem causes an extra heartbeat, so keep the text and extend the expiry in whole
            // minutes.
            expiry = now.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60).plus(REPORTED_FOR);
            problem = Optional.of(problem.orElse(DatabaseMismatchRule.ofRedis(own.database(), received.get())
                            .withSince(now))
                    .withExpiry(expiry));
            received = Optional.empty();
        }
        return problem.stream().toList();
    }
}
