package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunOutcome;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of {@code exec --all}. A deployment holds a lock of its own besides those of the jobs, and is recorded in
 * that lock's ledger. It therefore changes no job's result, and it also holds back jobs that a reload adds meanwhile.
 *
 * @param lock the status of {@link #LOCK}
 */
public record Deployment(LockStatus lock) {
    /** The name of the deployment's own lock. No job or group can have this name. */
    public static final String LOCK = "#deployment";

    /** The newest failure among the deployments before the last one. */
    private static final LedgerField<Failure> EARLIER_FAILURE =
            new LedgerField<>("failure", Failure::toJson, Failure::fromJson);

    /**
     * A deployment that did not succeed.
     *
     * @param at when it ended, or when it started if it died
     * @param outcome {@link RunOutcome#NONE} if it died without recording an outcome
     * @param reason a text such as {@code exit code 1}; empty if there is no exit code, or if an older version recorded
     *     the failure
     * @param duration how long the command ran; zero if the reason is empty
     * @param superseded whether a later deployment has succeeded
     */
    public record Failure(
            String node, Instant at, RunOutcome outcome, String reason, Duration duration, boolean superseded) {
        private JsonObject toJson() {
            JsonObject json = JsonObject.of(
                    "node", node, "at", at.toEpochMilli(), "outcome", outcome.label(), "superseded", superseded);
            return reason.isEmpty() ? json : json.put("reason", reason).put("durationMs", duration.toMillis());
        }

        private static Failure fromJson(JsonObject json) {
            return new Failure(
                    json.getString("node", ""),
                    Instant.ofEpochMilli(json.getLong("at")),
                    RunOutcome.of(json.getString("outcome", "")),
                    json.getString("reason", ""),
                    Duration.ofMillis(json.getLong("durationMs", 0L)),
                    json.getBoolean("superseded"));
        }
    }

    /** The newest deployment that did not succeed, however long ago. */
    public Optional<Failure> newestFailure() {
        return isRunning() ? earlierFailure(lock.ledger()) : failureOfEnded(lock.ledger());
    }

    /**
     * The period in which the last deployment held the locks. Empty if it died, because the time of its death is not
     * recorded.
     */
    public Optional<Suspensions.Period> period() {
        RunInfo run = lock.ledger().last().info();
        long end = isRunning() ? lock.clockMicros() / 1000 : run.endedAtMillis();
        return end == 0 ? Optional.empty() : Optional.of(Suspensions.Period.ofMillis(run.startedAtMillis(), end));
    }

    /**
     * Combines this state with the one that was read before, in case a store has lost data. The loss of a failure
     * record must not look like a successful deployment, and the loss of a running deployment's lock must not look like
     * its death.
     */
    public Deployment after(Deployment previous) {
        Ledger known = previous.lock.ledger();
        if (previous.isRunning() && lock.holder().isEmpty() && lock.clockMicros() < previous.leaseEnd()) {
            LastRun last = lock.ledger().merge(known).last();
            if (last.fence() == known.fence() && last.info().endedAtMillis() == 0) {
                return previous; // The deployment's next heartbeat restores the lock.
            }
        }
        boolean replaced = lock.ledger().fence() > known.fence() && !previous.isRunning();
        return new Deployment(lock.withLedger(lock.ledger().merge(replaced ? archiveLast(known) : known)));
    }

    /** When the lock expires unless it is renewed, in µs since 1970. */
    private long leaseEnd() {
        return lock.clockMicros()
                + lock.holder()
                                .flatMap(Holder::remainingTtl)
                                .orElse(Duration.ZERO)
                                .toMillis()
                        * 1000;
    }

    private boolean isRunning() {
        // With several stores, the next deployment holds the lock just before it replaces the last one in the ledger.
        LastRun last = lock.ledger().last();
        return last.info().endedAtMillis() == 0
                && lock.holders().values().stream()
                        .flatMap(Optional::stream)
                        .anyMatch(holder -> holder.ownerToken().equals(last.ownerToken()));
    }

    /** Keeps the newest failure, before the next deployment replaces the last one in the ledger. */
    static Ledger archiveLast(Ledger ledger) {
        return failureOfEnded(ledger)
                .map(failure -> ledger.with(EARLIER_FAILURE, ledger.fence(), failure))
                .orElse(ledger);
    }

    private static Optional<Failure> failureOfEnded(Ledger ledger) {
        RunInfo run = ledger.last().info();
        if (run.startedAtMillis() == 0 || run.neverStarted()) {
            return earlierFailure(ledger);
        }
        Instant at = Instant.ofEpochMilli(Math.max(run.startedAtMillis(), run.endedAtMillis()));
        if (run.outcome().succeeded()) {
            return earlierFailure(ledger)
                    .map(old -> new Failure(
                            old.node, old.at, old.outcome, old.reason, old.duration, /* superseded= */ true));
        }
        String reason = run.outcome().equals(RunOutcome.FAILED) ? run.detail() : "";
        Duration duration = Duration.ofMillis(reason.isEmpty() ? 0 : at.toEpochMilli() - run.startedAtMillis());
        return Optional.of(new Failure(run.node(), at, run.outcome(), reason, duration, /* superseded= */ false));
    }

    private static Optional<Failure> earlierFailure(Ledger ledger) {
        return ledger.get(EARLIER_FAILURE).map(LedgerField.Tagged::value);
    }
}
