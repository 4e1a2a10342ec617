package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.TriggerOrigin;
import java.util.Optional;

/**
 * Some triggers ask for only a part of a Magento job's work: its views, or its invalid indexes. A run takes its source
 * from one trigger, but settles all that are pending. So if any of them asks for the whole work, it must be that one.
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

    /** The request itself, unless it is partial and a pending one is not. */
    static Ledger.Request orWhole(Ledger ledger, Ledger.Request request, Optional<Ledger.Request> whole) {
        return isWhole(ledger, request) ? request : whole.orElse(request);
    }
}
