package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.Digest;
import java.time.Duration;
import java.util.Optional;

/**
 * A trigger that waits for its decision.
 *
 * @param id names the request, so that it leads to one run however often it comes; empty: none
 * @param source who asks, for people
 * @param heardAt by the boot clock; never earlier than it was
 * @param followUp present if a node derived the trigger from stored state
 */
public record Ask(Optional<String> id, String source, Duration heardAt, Optional<FollowUp> followUp) {
    private static final int KEY_DIGITS = 16;

    public Ask(Optional<String> id, String source, Duration heardAt) {
        this(id, source, heardAt, Optional.empty());
    }

    /** What a trigger id is called in ledgers: the first 16 hex digits of its SHA-256. */
    public static String key(String id) {
        return Digest.hex("SHA-256", id).substring(0, KEY_DIGITS);
    }

    Ledger.Request request(long clock) {
        return new Ledger.Request(id.orElse(""), source, clock / 1000);
    }
}
