package io.github.indexercoordinator.node;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry.LastRecord;
import io.github.indexercoordinator.monitor.history.InterruptedJobs;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a leftover {@link CrashMarker} means {@code node-crashed}, by comparing the marker with the node's
 * last heartbeat. Neither is enough alone: a clean stop leaves the marker behind if the disk is read-only, and leaves
 * the heartbeat behind if the store is down. Thread-safe.
 */
final class CrashReport {
    private static final Logger LOG = LoggerFactory.getLogger(CrashReport.class);
    private static final Duration SHOWN_FOR = Duration.ofHours(1);
    private static final int JOBS_NAMED = 20;

    private final String node;
    private final InstantSource clock;
    private final InterruptedJobs interrupted;
    private final CompletableFuture<Optional<Predecessor>> predecessor = new CompletableFuture<>();
    private volatile Optional<Problem> crash = Optional.empty();

    /** @param seenAt when the record was written, by this server's clock, which also supplied the marker's time */
    private record Predecessor(boolean stoppedCleanly, Instant seenAt) {}

    CrashReport(String node, InstantSource clock, InterruptedJobs interrupted) {
        this.node = node;
        this.clock = clock;
        this.interrupted = interrupted;
    }

    /** Receives the record that the stores held under this node's name at startup. */
    void observePredecessor(Optional<LastRecord> stored) {
        predecessor.complete(stored.map(last ->
                new Predecessor(last.heartbeat().isEmpty(), clock.instant().minus(last.age()))));
    }

    /** Compares the marker with the stores, once they respond. */
    @CanIgnoreReturnValue
    Future<?> examine(CrashMarker.Leftover marker, Context context) {
        return Future.fromCompletionStage(predecessor, context)
                .compose(stored ->
                        judge(marker, stored.filter(last -> last.seenAt().isAfter(marker.since()))))
                .onFailure(cause -> LOG.warn("could not check how this node last stopped", cause));
    }

    private Future<?> judge(CrashMarker.Leftover marker, Optional<Predecessor> stored) {
        if (stored.filter(Predecessor::stoppedCleanly).isPresent()) {
            LOG.info("this node had stopped cleanly, but could not record that in its state directory");
            return Future.succeededFuture();
        }
        if (stored.isEmpty() && !marker.replaced()) {
            LOG.warn("it is unknown how this node last stopped, because its state directory is not writable");
            return Future.succeededFuture();
        }
        boolean confirmed = stored.isPresent() && marker.replaced();
        return stored.map(last -> interrupted.inStores(marker.since(), last.seenAt()))
                .orElseGet(() -> interrupted.onDisk(marker.since()))
                .otherwise(List.of())
                .andThen(jobs -> report(jobs.result(), confirmed));
    }

    private void report(List<String> jobs, boolean confirmed) {
        String names = String.join(", ", jobs.subList(0, Math.min(jobs.size(), JOBS_NAMED)))
                + (jobs.size() > JOBS_NAMED ? " and " + (jobs.size() - JOBS_NAMED) + " more" : "");
        String summary = node + " has restarted after a crash" + (jobs.isEmpty() ? "" : ", which interrupted " + names)
                + (confirmed ? "" : " (unconfirmed: an unwritable state directory can also cause this)");
        String remedy = "Search the system log on " + node + " for the cause, such as a lack of memory or a power loss"
                + (jobs.isEmpty() ? "" : ". To see whether the jobs ran again: indexer-coordinator runs");
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        LOG.warn(summary);
        crash = Optional.of(Problem.warning(ProblemKind.NODE_CRASHED, node, summary, remedy)
                .withSince(now)
                .withExpiry(now.plus(SHOWN_FOR)));
    }

    /** Returns the problem that reports a crash before this start, until that problem expires. */
    List<Problem> problems() {
        return crash.stream()
                .filter(problem -> problem.notes()
                        .expiresAt()
                        .filter(clock.instant()::isBefore)
                        .isPresent())
                .toList();
    }
}
