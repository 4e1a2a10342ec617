package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.View;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the lock stores' replies about one job into the input of a decision. Used from the job's context. */
final class LedgerReader {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerReader.class);

    /**
     * How far the earliest store clock may lag behind the latest. A larger lag is capped, because it would make new
     * trigger ids look old.
     */
    private static final long MAX_CLOCK_LAG_MICROS = 60_000_000;

    private final String job;
    private final LedgerMemory memory;
    /** The fault last logged for each store, so that it is not logged at every poll. */
    private final Map<LockStore, LedgerFault> reportedFaults = new HashMap<>();

    /**
     * The state of a job in all stores that responded.
     *
     * @param copies each store's own ledger, which a conditional write to that store must expect
     * @param ledger the copies merged with each other and with this process's memory
     * @param clock the latest of the stores' clocks, in µs since 1970
     * @param earliestClock the earliest of the stores' clocks, but at most a minute before {@code clock}
     */
    record Reading(Map<LockStore, Copy> copies, Ledger ledger, Obstacles obstacles, long clock, long earliestClock) {}

    LedgerReader(String job, LedgerMemory memory) {
        this.job = job;
        this.memory = memory;
    }

    /** Parses each store's ledger, and logs those that are unreadable. */
    Map<LockStore, Copy> parse(Map<LockStore, View> views) {
        Map<LockStore, Copy> copies = new LinkedHashMap<>();
        views.forEach((store, view) -> {
            Copy copy = memory.read(store, view.ledgerText());
            LedgerFault fault = copy.fault().orElse(null);
            if (fault == null) {
                reportedFaults.remove(store);
            } else if (!fault.equals(reportedFaults.put(store, fault))) {
                LOG.atWarn()
                        .addKeyValue("indexer", job)
                        .addKeyValue("store", store.name())
                        .log(fault.message());
            }
            copies.put(store, copy);
        });
        return copies;
    }

    /**
     * Merges the stores' replies with this process's memory, and records the overlaps and abandoned runs that a
     * comparison of the stores reveals.
     *
     * @param token the caller's owner token, whose locks are no obstacle
     * @param complete whether all stores have responded, and holders have had the time to record their results
     */
    Reading merge(
            Map<LockStore, View> views, Map<LockStore, Copy> parsed, LockTerms terms, String token, boolean complete) {
        List<Copy> stored = List.copyOf(parsed.values());
        Ledger merged = memory.ledger();
        for (Copy copy : stored) {
            merged = merged.merge(copy.ledger());
        }
        Map<LockStore, Copy> copies = new LinkedHashMap<>(parsed);
        copies.replaceAll((store, copy) -> copy.withUnknownFieldsOfNewest(stored));
        LongSummaryStatistics clocks =
                views.values().stream().mapToLong(View::clockMicros).summaryStatistics();
        long clock = clocks.getMax();
        Obstacles obstacles = Obstacles.in(views, copies, terms, token);
        merged = AtMostOnce.requeueWithdrawn(TrackedRun.closeCancelled(merged));
        if (stored.size() > 1) {
            List<String> owners =
                    obstacles.holders().stream().map(Holder::ownerToken).toList();
            List<Ledger> ledgers = stored.stream().map(Copy::ledger).toList();
            merged = AbandonedRun.withdrawIfCompleted(Overlap.recordAmong(merged, ledgers, owners, clock), ledgers);
            if (complete) {
                Set<String> alive = Stream.concat(owners.stream(), Stream.of(token))
                        .map(OwnerToken::runId)
                        .collect(Collectors.toSet());
                merged = AbandonedRun.confirm(merged, alive);
            }
        }
        return new Reading(copies, merged, obstacles, clock, Math.max(clocks.getMin(), clock - MAX_CLOCK_LAG_MICROS));
    }
}
