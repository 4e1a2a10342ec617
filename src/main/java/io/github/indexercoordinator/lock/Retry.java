package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A planned retry. It is stored in the write that releases the failed run, so any node can start it. A failure is
 * <em>final</em> if no retry follows it.
 *
 * @param fence the failed run's fencing token
 * @param node where that run failed
 * @param triggerId that run's trigger id, which the retry keeps; may be empty
 * @param attempt that run's attempt number, which also counts restarts after interruptions
 * @param number which entry of the job's {@code retries} setting this is, starting at 1
 * @param dueAtMicros since 1970, by the stores' clock
 * @param failingSinceMillis identifies the series of consecutive failures
 * @param retriedFailures how many failures of that series were not final
 * @param onlyInvalid whether the failed run rebuilt only invalid Magento indexes
 */
public record Retry(
        long fence,
        String node,
        String triggerId,
        int attempt,
        int number,
        long dueAtMicros,
        long failingSinceMillis,
        int retriedFailures,
        boolean onlyInvalid) {
    private static final LedgerField<Retry> FIELD = new LedgerField<>("retry", Retry::toJson, Retry::fromJson);

    /**
     * Plans the retry of a run that has just failed. Empty if its retries are used up.
     *
     * @param ledger the ledger before the run is released
     * @param nowMicros µs since 1970, by the stores' clock
     */
    public static Optional<Retry> plan(Ledger ledger, LastRun failed, List<Duration> delays, long nowMicros) {
        int used = accepted(ledger).map(Retry::number).orElse(0);
        if (used >= delays.size()) {
            return Optional.empty();
        }
        // The previous failure becomes final if a new trigger has replaced its retry. Otherwise, a job that is
        // triggered more often than it is retried would never be reported as failing.
        boolean replaced = used == 0
                && outstanding(ledger).isPresent()
                && ofCurrentFailures(ledger).isPresent();
        RunInfo info = failed.info();
        return Optional.of(new Retry(
                failed.fence(),
                info.node(),
                info.triggerId(),
                info.attempt(),
                used + 1,
                nowMicros + delays.get(used).toMillis() * 1000,
                info.failures().sinceMillis(),
                countRetried(ledger) + (replaced ? 0 : 1),
                PartialRuns.rebuildsOnlyInvalid(ledger, info.origin())));
    }

    /** The retry of the last completed run, whether it is delayed, queued or running. Empty if the outcome is final. */
    public static Optional<Retry> outstanding(Ledger ledger) {
        return ledger.get(FIELD, ledger.settledFence());
    }

    /**
     * The number of consecutive failures, counting a run and its retries as one once they have all failed. A failure
     * whose retry was cancelled or lost is final too.
     */
    public static int finalFailures(Ledger ledger) {
        int failures = ledger.last().info().failures().times();
        int atLeast = failures > 0 && outstanding(ledger).isEmpty() ? 1 : 0;
        return Math.max(atLeast, failures - countRetried(ledger));
    }

    /** The retry that the pending or current run carries out. */
    static Optional<Retry> accepted(Ledger ledger) {
        return outstanding(ledger).filter(retry -> FollowUp.retryOf(retry.fence).acceptedIn(ledger));
    }

    /** The retry that was planned last, even if it has completed. */
    static Optional<Retry> newest(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    public Ledger storeIn(Ledger ledger) {
        return ledger.with(FIELD, fence, this);
    }

    private static int countRetried(Ledger ledger) {
        return ofCurrentFailures(ledger).map(Retry::retriedFailures).orElse(0);
    }

    private static Optional<Retry> ofCurrentFailures(Ledger ledger) {
        RunInfo.Failures failures = ledger.last().info().failures();
        return newest(ledger)
                .filter(retry -> failures.times() > 0 && retry.failingSinceMillis == failures.sinceMillis());
    }

    private JsonObject toJson() {
        JsonObject json = new JsonObject()
                .put("failed", fence)
                .put("node", node)
                .put("trigger", triggerId)
                .put("attempt", attempt)
                .put("number", number)
                .put("dueAt", dueAtMicros)
                .put("failingSince", failingSinceMillis)
                .put("retried", retriedFailures);
        return onlyInvalid ? json.put("onlyInvalid", true) : json;
    }

    private static Retry fromJson(JsonObject json) {
        return new Retry(
                json.getLong("failed"),
                json.getString("node", ""),
                json.getString("trigger", ""),
                json.getInteger("attempt"),
                json.getInteger("number"),
                json.getLong("dueAt"),
                json.getLong("failingSince"),
                json.getInteger("retried"),
                json.getBoolean("onlyInvalid", false));
    }
}
