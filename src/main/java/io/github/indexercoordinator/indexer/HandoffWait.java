package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Interruptions;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Delays this node's restart of a run that a stopping node has interrupted, so that the most recently started node gets
 * the run. During a rolling restart, the older nodes are stopped next, and would interrupt the run again. Used from the
 * job's context.
 */
final class HandoffWait {
    /** The length of the wait. Together with the poll that ends it, the delay stays below two seconds. */
    private static final Duration HEAD_START = Duration.ofMillis(1900);

    private final Supplier<Future<Boolean>> youngerNodeMayRun;
    private final Runnable wake;

    /** The fencing token of the interrupted run to which the current wait applies. */
    private long fence;

    private Duration endsAt = Duration.ZERO;
    private Future<Boolean> yields = Future.succeededFuture(false);

    /** @param wake called on any thread if the wait ends early */
    HandoffWait(Supplier<Future<Boolean>> youngerNodeMayRun, Runnable wake) {
        this.youngerNodeMayRun = youngerNodeMayRun;
        this.wake = wake;
    }

    /**
     * Whether the next run repeats a run that a different node has interrupted. False after a crash, which records no
     * outcome.
     */
    static boolean isHandoffTo(String node, Ledger ledger) {
        RunInfo last = ledger.last().info();
        return last.kind() == RunKind.JOB
                && last.outcome().equals(RunOutcome.INTERRUPTED)
                && !last.detail().equals(Interruptions.YIELDED)
                && !last.node().equals(node)
                && ledger.settledFence() < ledger.fence();
    }

    /** Starts the wait for the ledger's last run, unless it has started already. The time is by the boot clock. */
    void start(Ledger ledger, Duration now) {
        if (fence == ledger.fence()) {
            return;
        }
        fence = ledger.fence();
        endsAt = now.plus(HEAD_START);
        yields = youngerNodeMayRun.get().otherwise(false);
        if (!yields.isComplete()) {
            yields.onSuccess(youngerExists -> {
                if (!youngerExists) {
                    wake.run();
                }
            });
        }
    }

    /**
     * Returns how much longer this node waits. The wait ends early once it is known that no more recently started node
     * can run the job.
     */
    Duration left(Duration now) {
        if (yields.succeeded() && !yields.result()) {
            return Duration.ZERO;
        }
        return Collections.max(List.of(Duration.ZERO, endsAt.minus(now)));
    }
}
