package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LedgerField.Tagged;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A record of a run that must not be restarted ({@code onInterrupt: fail} or {@code exec --slot}). If such a run is
 * abandoned while a store is down, its result may be in that store. A ledger keeps only its newest run, so this record
 * is what withdraws the report once a later run has started. Runs that were granted without a store have a field for
 * that store, so that they do not replace the record of the abandoned run.
 *
 * @param closed whether the run needs no report, because it has completed, was cancelled or never started
 * @param reported whether the run has been recorded as an {@link AbandonedRun}
 */
record TrackedRun(String node, String runId, boolean byExec, boolean closed, boolean reported) {
    /** Field 0 is for grants in all stores. For any other grant, the first missing store selects the field. */
    private static final List<LedgerField<TrackedRun>> FIELDS = Stream.of(0, 1, 2, 3)
            .map(side -> new LedgerField<>("tracked:" + side, TrackedRun::toJson, TrackedRun::fromJson))
            .toList();

    /**
     * Tracks the run that has just been granted, if there are several stores and it has {@code onInterrupt: fail} or is
     * an {@code exec --slot}.
     */
    static Ledger track(Ledger granted, LockStores stores, List<String> missingStores) {
        LastRun run = granted.last();
        boolean byExec = SlotRun.is(granted, run.fence());
        if (stores.members().size() == 1 || !(byExec || AtMostOnce.isMarked(granted))) {
            return granted;
        }
        List<String> names =
                stores.members().stream().map(LockStores.Member::name).toList();
        int side = missingStores.isEmpty() ? 0 : 1 + names.indexOf(missingStores.get(0)) % (FIELDS.size() - 1);
        return granted.with(
                FIELDS.get(side),
                run.fence(),
                new TrackedRun(run.info().node(), run.id(), byExec, /* closed= */ false, /* reported= */ false));
    }

    /**
     * Closes the record of a run that has ended. An abandoned run stays open, because its real result may still arrive.
     */
    static Ledger ended(Ledger ledger, LastRun run) {
        RunInfo.Failures failures = run.info().failures();
        return failures.error().abandoned() && failures.runId().equals(run.id())
                ? markReported(closeCancelled(ledger), run.id())
                : close(ledger, tracked -> tracked.value().runId.equals(run.id()));
    }

    /** Closes the runs that an operator has revoked or cancelled before they were abandoned. */
    static Ledger closeCancelled(Ledger ledger) {
        return close(ledger, run -> {
            boolean revoked = ledger.last().ownerToken().isEmpty() && ledger.fence() == run.fence() + 1;
            boolean cancelled =
                    !run.value().byExec && Cancellation.by(ledger, run.fence()).isPresent();
            return (revoked || cancelled) && !AbandonedRun.covers(ledger, run.fence());
        });
    }

    private static Ledger close(Ledger ledger, Predicate<Tagged<TrackedRun>> which) {
        return update(
                ledger,
                which,
                run -> new TrackedRun(run.node, run.runId, run.byExec, /* closed= */ true, run.reported));
    }

    /**
     * Marks a run as reported. If another copy has closed the run meanwhile, that copy wins the merge, because its JSON
     * sorts later.
     */
    private static Ledger markReported(Ledger ledger, String runId) {
        return update(
                ledger,
                run -> run.value().runId.equals(runId),
                run -> new TrackedRun(run.node, run.runId, run.byExec, run.closed, /* reported= */ true));
    }

    private static Ledger update(Ledger ledger, Predicate<Tagged<TrackedRun>> which, UnaryOperator<TrackedRun> change) {
        Ledger result = ledger;
        for (LedgerField<TrackedRun> field : FIELDS) {
            Optional<Tagged<TrackedRun>> open = open(ledger, field).filter(which);
            if (open.isPresent()) {
                result = result.with(
                        field, open.get().fence(), change.apply(open.get().value()));
            }
        }
        return result;
    }

    static boolean isClosed(Ledger ledger, String runId) {
        return FIELDS.stream()
                .flatMap(field -> ledger.get(field).stream())
                .anyMatch(run -> run.value().closed && run.value().runId.equals(runId));
    }

    private static Optional<Tagged<TrackedRun>> open(Ledger ledger, LedgerField<TrackedRun> field) {
        return ledger.get(field).filter(run -> !run.value().closed);
    }

    private JsonObject toJson() {
        return JsonObject.of("node", node, "run", runId, "exec", byExec, "closed", closed, "reported", reported);
    }

    private static TrackedRun fromJson(JsonObject json) {
        return new TrackedRun(
                json.getString("node", ""),
                json.getString("run", ""),
                json.getBoolean("exec"),
                json.getBoolean("closed"),
                json.getBoolean("reported"));
    }
}
