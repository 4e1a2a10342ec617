package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.Digest;
import java.time.Duration;
import java.util.Optional;

/**
 * A trigger that waits for a {@link Decision}.
 *
 * @param id if present, all triggers with this id within the duplicate window lead to one run
 * @param source the sender, as free text
 * @param receivedAt by the boot clock, rounded up
 * @param followUp present if a node derived the trigger from stored state
 * @param slotAt the slot's time by the boot clock; present for a slot of the job's schedule, or a call of
 *     {@code trigger --slot}. The source cannot identify a slot, because any sender can choose its source.
 * @param isCall whether the slot comes from {@code trigger --slot}, whose caller repeats the request until it is
 *     decided
 * @param by the user who sent it; empty if unknown
 */
public record TriggerRequest(
        Optional<String> id,
        String source,
        Duration receivedAt,
        Optional<FollowUp> followUp,
        Optional<Duration> slotAt,
        boolean isCall,
        String by) {
    /** How long a trigger waits for the lock stores. A slot may wait longer, and then becomes a {@link LateSlot}. */
    public static final Duration STORE_WAIT = Duration.ofSeconds(2);

    private static final int KEY_DIGITS = 16;

    public TriggerRequest(Optional<String> id, String source, Duration receivedAt) {
        this(id, source, receivedAt, Optional.empty(), Optional.empty());
    }

    public TriggerRequest(
            Optional<String> id,
            String source,
            Duration receivedAt,
            Optional<FollowUp> followUp,
            Optional<Duration> slotAt) {
        this(id, source, receivedAt, followUp, slotAt, /* isCall= */ false, /* by= */ "");
    }

    /** The key of a trigger id in a ledger: the first 16 hex digits of its SHA-256. */
    public static String key(String id) {
        return Digest.hex("SHA-256", id).substring(0, KEY_DIGITS);
    }

    /** Whether this trigger is a {@link LateSlot} at this time of the boot clock. */
    boolean isLateSlot(Duration now) {
        return slotAt.isPresent() && now.minus(receivedAt).compareTo(STORE_WAIT) > 0;
    }

    boolean isCatchUp() {
        return followUp.filter(FollowUp::isCatchUp).isPresent();
    }

    Ledger.Request request(long clock) {
        return new Ledger.Request(id.orElse(""), source, clock / 1000, by);
    }
}
