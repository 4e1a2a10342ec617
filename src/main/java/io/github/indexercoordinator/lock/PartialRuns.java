package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.TriggerOrigin;
import java.util.Optional;

/**
 * The rules for triggers that request only a part of a Magento job's work: its views, or its invalid indexes. The
 * source of one trigger determines which work a run does, but the run serves all pending triggers. If any of them
 * requests the full work, the run must therefore take its source from that trigger.
 */
public final class PartialRuns {
    private PartialRuns() {}

    /** Whether the granted run rebuilds only invalid indexes. The retry of such a run does so too. */
    public static boolean rebuildsOnlyInvalid(Grant grant) {
        TriggerOrigin origin = grant.run().info().origin();
        return origin == TriggerOrigin.REINDEX_REQUIRED
                || grant.copies().values().stream().anyMatch(copy -> rebuildsOnlyInvalid(copy.ledger(), origin));
    }

    public static boolean rebuildsOnlyInvalid(Ledger ledger, TriggerOrigin origin) {
        return origin == TriggerOrigin.REINDEX_REQUIRED
                || (origin == TriggerOrigin.RETRY
                        && Retry.outstanding(ledger).filter(Retry::onlyInvalid).isPresent());
    }

    static boolean isWhole(Ledger ledger, Ledger.Request request) {
        TriggerOrigin origin = TriggerOrigin.of(request.source());
        return origin != TriggerOrigin.CHANGELOG && !rebuildsOnlyInvalid(ledger, origin);
    }

    /** A retry is no longer outstanding once it has completed, but its plan still says which work it did. */
    static boolean isLastRunWhole(Ledger ledger) {
        RunInfo last = ledger.last().info();
        return last.origin() == TriggerOrigin.RETRY
                ? Retry.newest(ledger).filter(Retry::onlyInvalid).isEmpty()
                : isWhole(ledger, last.request());
    }

    /** Whether the job's last run does all of the work that this trigger requests. */
    static boolean lastRunSuffices(Ledger ledger, Ledger.Request request) {
        return isLastRunWhole(ledger) || !isWhole(ledger, request);
    }

    /** Returns {@code whole} if it is present and {@code request} is partial; otherwise returns {@code request}. */
    static Ledger.Request orWhole(Ledger ledger, Ledger.Request request, Optional<Ledger.Request> whole) {
        return isWhole(ledger, request) ? request : whole.orElse(request);
    }
}
