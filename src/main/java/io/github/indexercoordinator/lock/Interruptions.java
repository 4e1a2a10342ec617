package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;

/**
 * Counts how often a job's pending run has restarted after an interruption. The count is reset when the run completes,
 * or is cancelled or given up.
 */
public final class Interruptions {
    /**
     * The detail of an interrupted run that has saved its progress and made way for a deployment. It is not counted.
     */
    public static final String YIELDED = "yielded to a deployment";

    private static final LedgerField<Integer> FIELD = new LedgerField<>(
            "interruptions", count -> JsonObject.of("count", count), json -> json.getInteger("count"));

    private Interruptions() {}

    /** The consecutive interruptions of the pending run; 0 if there is none. */
    public static int of(Ledger ledger) {
        return ledger.get(FIELD)
                .filter(count -> count.fence() > ledger.settledFence())
                .map(LedgerField.Tagged::value)
                .orElse(0);
    }

    /** Increments the count in {@code granted} if its new run restarts an interrupted run whose command had started. */
    static Ledger count(Ledger before, Ledger granted) {
        RunInfo previous = before.last().info();
        boolean repeats =
                granted.last().info().previousRun().equals(before.last().id())
                        && previous.countsAsResult()
                        && !previous.detail().equals(YIELDED);
        return repeats && !before.last().ownerToken().isEmpty()
                ? granted.with(FIELD, granted.fence(), of(before) + 1)
                : granted;
    }
}
