package io.github.indexercoordinator.lock;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * Marks a job that a running job waits for with {@code trigger --wait}. A waiting deployment must not hold back the
 * marked job, because the deployment itself waits for the running job. The mark ends when the marked job's next run and
 * its retries have ended.
 */
public final class AwaitedByRun {
    /**
     * The value is unused. The field is stored with the time at which the mark was set, in µs, which is comparable with
     * fencing tokens.
     */
    private static final LedgerField<Boolean> FIELD =
            new LedgerField<>("awaited", set -> new JsonObject(), json -> true);

    private AwaitedByRun() {}

    /** Marks the job. Call this before sending the trigger. */
    public static Future<?> mark(LockOperations locks, String job) {
        return locks.set(job, FIELD, true);
    }

    public static boolean isMarked(Ledger ledger) {
        return ledger.get(FIELD)
                .filter(mark -> ledger.settledFence() <= mark.fence()
                        || Retry.outstanding(ledger).isPresent())
                .isPresent();
    }
}
