package io.github.indexercoordinator.store.records;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.store.records.RecordStore.Entry;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The stored form of a shared record: a JSON envelope with the value and {@code ttlMs}, the time for which it is
 * stored. If the record's own TTL is shorter, the envelope has that TTL in {@code lifeMs}, and counts as a tombstone
 * afterwards.
 */
final class RecordText {
    static final String TOMBSTONE = "{}";
    static final int MAX_NAME_BYTES = 300;
    private static final int ENVELOPE_BYTES = 40;

    private RecordText() {}

    /**
     * Reports a stored entry that cannot be decoded. The message is a predicate such as "is not valid JSON", and never
     * quotes the entry.
     */
    static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedException(String reason) {
            super(reason);
        }
    }

    static boolean isValidName(String name) {
        return !name.isEmpty() && bytes(name) <= MAX_NAME_BYTES;
    }

    static String encode(JsonObject value, Duration life, Duration stored) {
        JsonObject envelope = new JsonObject().put("ttlMs", stored.toMillis()).put("value", value);
        if (life.compareTo(stored) < 0) {
            envelope.put("lifeMs", life.toMillis());
        }
        String text = envelope.encode();
        if (bytes(value.encode()) > Limits.RECORD_BYTES || isOversized(text)) {
            throw new IllegalArgumentException("a record must not exceed " + Limits.RECORD_BYTES + " bytes");
        }
        return text;
    }

    /** Decodes an entry. Empty for a tombstone, and for a record whose {@code lifeMs} has passed. */
    static Optional<SharedRecord> decode(Entry entry, Predicate<JsonObject> isValid) throws MalformedException {
        if (entry.version() == RecordStore.INVALID_VERSION || !isValidName(entry.name())) {
            throw new MalformedException("has an invalid name, version or expiry");
        }
        if (isOversized(entry.text())) {
            throw new MalformedException("is larger than " + Limits.RECORD_BYTES + " bytes");
        }
        if (entry.text().equals(TOMBSTONE)) {
            return Optional.empty();
        }
        try {
            if (Json.decodeValue(entry.text()) instanceof JsonObject envelope
                    && envelope.getValue("value") instanceof JsonObject value
                    && envelope.getValue("ttlMs") instanceof Number ttl
                    && ttl.longValue() >= 0
                    && isValid.test(value)) {
                long age = Math.max(0, ttl.longValue() - entry.timeLeft().toMillis());
                if (envelope.getValue("lifeMs") instanceof Number life && age >= life.longValue()) {
                    return Optional.empty();
                }
                return Optional.of(new SharedRecord(entry.name(), value, entry.version(), Duration.ofMillis(age)));
            }
        } catch (DecodeException quotesTheText) {
            throw new MalformedException("is not valid JSON");
        }
        throw new MalformedException("has missing or invalid fields");
    }

    private static boolean isOversized(String text) {
        return bytes(text) > Limits.RECORD_BYTES + ENVELOPE_BYTES;
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
