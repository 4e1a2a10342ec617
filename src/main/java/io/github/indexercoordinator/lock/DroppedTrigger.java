package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.CoordinatorEvent.PausedBy;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Records that a pause has dropped a trigger. The record is outstanding until the job's next run or {@code cancel}. */
public final class DroppedTrigger {
    private static final LedgerField<Drops> FIELD = new LedgerField<>(
            "dropped",
            drops -> JsonObject.of(
                    "at", drops.first.toEpochMilli(), "by", drops.pause.operator(), "reason", drops.pause.reason()),
            json -> new Drops(
                    Instant.ofEpochMilli(json.getLong("at")),
                    new PausedBy(json.getString("by", ""), json.getString("reason", ""))));

    private static final PausedBy UNKNOWN = new PausedBy("an unknown operator", "");

    /** @param pause the pause of the newest drop. A resume erases it from the rest of the ledger. */
    private record Drops(Instant first, PausedBy pause) {}

    private DroppedTrigger() {}

    /** When a pause first dropped a trigger since the start of the job's last run and the last {@code cancel}. */
    public static Optional<Instant> outstanding(Ledger ledger) {
        // The field's fence is the time of the newest drop, in µs.
        return ledger.get(FIELD).stream()
                .flatMap(drops -> Stream.of(drops.value().first, Instant.ofEpochMilli(drops.fence() / 1000)))
                .filter(at -> at.isAfter(settledUntil(ledger)))
                .findFirst();
    }

    /**
     * Whether a trigger that has just met a pause was dropped. It was not if a run in progress covers it, or if its id
     * is already queued.
     */
    public static boolean includes(Ledger ledger, Optional<String> id) {
        return outstanding(ledger).isPresent()
                && id.flatMap(ledger::wantOf)
                        .filter(want -> want > ledger.settledFence())
                        .isEmpty();
    }

    /** Who paused the job when it last dropped a trigger. */
    public static PausedBy cause(Ledger ledger) {
        return ledger.get(FIELD)
                .map(drops -> drops.value().pause)
                .filter(pause -> !pause.operator().isEmpty())
                .orElse(UNKNOWN);
    }

    /**
     * Records a drop at a time in µs, even if an earlier drop looks outstanding. The store may have lost a run that
     * followed the earlier drop, and the nodes that know of that run would ignore the earlier drop.
     */
    static Ledger record(Ledger ledger, long clock) {
        long at = Math.max(clock / 1000, settledUntil(ledger).toEpochMilli() + 1);
        // A slot that has waited through an outage may have fallen into an earlier pause.
        Pause latest = ledger.pause();
        boolean applies = latest.sinceMillis() <= clock / 1000 && clock < latest.untilMicros();
        PausedBy pause = applies ? new PausedBy(latest.by(), latest.reason()) : new PausedBy("", "");
        return ledger.withNewest(
                FIELD, at * 1000, new Drops(outstanding(ledger).orElse(Instant.ofEpochMilli(at)), pause));
    }

    /**
     * The start of the last run or the last {@code cancel}, whichever is later. Nothing that was due until then is
     * still expected.
     */
    static Instant settledUntil(Ledger ledger) {
        Instant lastStart = Instant.ofEpochMilli(RunStats.of(ledger).startedAtMillis());
        return Collections.max(List.of(lastStart, Cancellation.lastTime(ledger)));
    }
}
