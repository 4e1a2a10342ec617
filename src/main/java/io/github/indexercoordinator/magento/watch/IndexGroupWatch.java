package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Detects that Magento's cron still runs the {@code index} group although {@code indexCron} is on. Used from one
 * context.
 */
public final class IndexGroupWatch {
    /** Long enough for two rounds of Magento's cron on a slow server. */
    public static final Duration RECENT = Duration.ofMinutes(5);

    private final Function<Instant, Future<Boolean>> hasCronIndexedSince;
    /** When this node started, or found that a reload had turned {@code indexCron} on. */
    private Instant switchedAt;

    private boolean wasOff;

    IndexGroupWatch(Function<Instant, Future<Boolean>> hasCronIndexedSince, Instant startedAt) {
        this.hasCronIndexedSince = hasCronIndexedSince;
        switchedAt = startedAt;
    }

    /**
     * Checks for recent runs of the group. Never fails. The result is unknown (empty) if the database is unreachable,
     * or if all recent runs precede this node's start or the reload that turned {@code indexCron} on. After a restart,
     * those runs may belong to a problem that is still open.
     *
     * @param indexCron the job's id; empty if {@code indexCron} is off
     */
    Future<Optional<List<Problem>>> poll(Optional<String> indexCron, Instant now) {
        if (wasOff) {
            switchedAt = now;
        }
        wasOff = indexCron.isEmpty();
        Optional<List<Problem>> none = Optional.of(List.of());
        if (indexCron.isEmpty()) {
            return Future.succeededFuture(none);
        }
        return hasCronIndexedSince
                .apply(now.minus(RECENT))
                .compose(recent -> recent ? reportIfAfterSwitch(indexCron.get()) : Future.succeededFuture(none))
                .otherwise(cause -> ShopHealth.isSetupError(cause) ? none : Optional.empty());
    }

    private Future<Optional<List<Problem>>> reportIfAfterSwitch(String indexCron) {
        Problem problem = Problem.warning(
                ProblemKind.MAGENTO_SETUP,
                indexCron,
                "Magento's cron runs the index group on some server, without the coordinator's locks, so changes can be lost.",
                "On every server, replace Magento's cron:run line with the lines from: indexer-coordinator doctor");
        // Adds a second, because the table stores only whole seconds.
        return hasCronIndexedSince
                .apply(switchedAt.plusSeconds(1))
                .map(afterSwitch -> afterSwitch ? Optional.of(List.of(problem)) : Optional.empty());
    }
}
