package io.github.indexercoordinator.lock;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.lock.LedgerField.Tagged;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What store outages have cost a job. Nodes add these ledger fields once a store has returned. Only the health rules
 * read them, so they affect no lock and no trigger. A later run makes them obsolete without a write.
 */
public final class OutageMarks {
    private static final LedgerField<Miss> MISS = new LedgerField<>("outageMiss", Miss::toJson, Miss::fromJson);
    private static final LedgerField<Excuse> EXCUSE =
            new LedgerField<>("outageExcuse", Excuse::toJson, Excuse::fromJson);

    private OutageMarks() {}

    /**
     * The triggers that outages have dropped since the job's last run.
     *
     * @param at the time of the newest one
     * @param resumedAt when runs could start again after the first one; empty until the stores accept triggers
     */
    public record Miss(Instant at, Optional<Instant> resumedAt) {
        private JsonObject toJson() {
            JsonObject json = JsonObject.of("at", at.toEpochMilli());
            resumedAt.ifPresent(time -> json.put("resumedAt", time.toEpochMilli()));
            return json;
        }

        private static Miss fromJson(JsonObject json) {
            return new Miss(
                    Instant.ofEpochMilli(json.getLong("at")),
                    Optional.ofNullable(json.getLong("resumedAt")).map(Instant::ofEpochMilli));
        }
    }

    /**
     * The outage that excuses a late job.
     *
     * @param restartWait how long the stores granted no lock after {@code recoveredAt}
     */
    public record Excuse(Instant recoveredAt, Duration restartWait) {
        /** When runs could start again. */
        public Instant resumedAt() {
            return recoveredAt.plus(restartWait);
        }

        private JsonObject toJson() {
            return JsonObject.of("at", recoveredAt.toEpochMilli(), "waitMs", restartWait.toMillis());
        }

        private static Excuse fromJson(JsonObject json) {
            return new Excuse(Instant.ofEpochMilli(json.getLong("at")), Duration.ofMillis(json.getLong("waitMs")));
        }
    }

    /** The newest miss, even if a run has made up for it. */
    public static Optional<Miss> missIn(Ledger ledger) {
        return ledger.get(MISS).map(Tagged::value);
    }

    /** The excuse for a run that was due at this time. */
    public static Optional<Excuse> excuseIn(Ledger ledger, Instant dueAt) {
        return ledger.get(EXCUSE)
                .map(Tagged::value)
                .filter(excuse -> excuse.resumedAt().isAfter(dueAt));
    }

    /** Returns a ledger with nothing but this miss, to be merged into {@code current}. */
    public static Ledger mark(Ledger current, Miss miss) {
        return only(MISS, current.with(MISS, miss.at().toEpochMilli() * 1000, miss));
    }

    /** Returns a ledger with nothing but this excuse, to be merged into {@code current}. */
    public static Ledger mark(Ledger current, Excuse excuse) {
        return only(EXCUSE, current.with(EXCUSE, excuse.recoveredAt().toEpochMilli() * 1000, excuse));
    }

    private static Ledger only(LedgerField<?> field, Ledger ledger) {
        Map<String, LedgerField.Stored> fields =
                Map.of(field.name(), requireNonNull(ledger.fields().get(field.name())));
        return new Ledger(LastRun.NONE, 0, 0, Ledger.Request.NONE, Pause.NONE, Map.of(), fields);
    }

    /** How much longer the stores grant no lock with this TTL, because of a restart. Zero if they do. */
    public static Duration restartWait(LockStores stores, Duration ttl) {
        List<LockStore> all =
                stores.members().stream().map(LockStores.Member::store).toList();
        return stores.restartWaitLeft(ttl)
                .filter(left -> !stores.mayGrant(all, ttl))
                .orElse(Duration.ZERO);
    }

    /** Whether a store that responded lacks one of these marks. */
    public static boolean areUnstored(LockStatus status, Ledger marks) {
        return status.copies().values().stream().anyMatch(copy -> needs(copy, marks));
    }

    /**
     * Writes the marks to the stores that responded without them. Nothing else is copied, because a run without its
     * lock would look like a dead run.
     */
    public static Future<?> store(LockStores stores, LockStatus status, Ledger marks) {
        List<Future<?>> writes = new ArrayList<>();
        for (LockStores.Member member : stores.members()) {
            Copy copy = status.copies().get(member.name());
            if (copy != null && needs(copy, marks) && !member.store().isConfirmedDown()) {
                writes.add(LockOperations.mergeInto(member.store(), status.name(), copy, marks));
            }
        }
        return Future.join(writes);
    }

    /** A copy that cannot be read is left alone, because a write would replace it. */
    private static boolean needs(Copy copy, Ledger marks) {
        return copy.fault().isEmpty()
                && marks.fields().entrySet().stream()
                        .anyMatch(mark -> mark.getValue()
                                .supersedes(copy.ledger().fields().get(mark.getKey())));
    }
}
