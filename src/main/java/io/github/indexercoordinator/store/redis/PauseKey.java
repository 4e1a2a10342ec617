package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.StoredLedger;
import io.github.indexercoordinator.lock.Suspensions;
import io.github.indexercoordinator.store.link.RedisScript;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Response;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change to the key {@code {indexer_lock:JOB}:paused}, which scripts set to pause a job and delete to resume it. Each
 * change is copied into the ledger once, so that it acts like any other pause and {@code resume} can end it.
 *
 * @param clock the server's time, in microseconds since 1970
 * @param value the reason, or JSON with {@code by}, {@code reason} and {@code since}
 * @param expiry when the key expires, in milliseconds since 1970; 0 if the key is gone
 * @param previousExpiry the key's expiry when it was last copied
 */
record PauseKey(long clock, String ledger, String value, long expiry, long previousExpiry) {
    static final RedisScript COPY = RedisScript.ofResource("/lua/copy-pause-key.lua");

    private static final int CHANGED = -1;

    private static final String UNKNOWN = "unknown";

    /** Whether a script's reply reports a change instead of the lock and ledger. */
    static boolean changed(Response reply) {
        return reply.get(0).toInteger() == CHANGED;
    }

    /** The change that store.lua reported instead of performing the read or write. Empty for a normal reply. */
    static Optional<PauseKey> changeIn(@Nullable Response reply) {
        if (reply == null || !changed(reply)) {
            return Optional.empty();
        }
        return Optional.of(new PauseKey(
                reply.get(1).toLong(),
                reply.get(2).toString(),
                reply.get(3).toString(),
                reply.get(4).toLong(),
                reply.get(5).toLong()));
    }

    List<String> copyArguments(Duration keep) {
        return List.of(
                ledger,
                StoredLedger.update(ledger, this::applyTo),
                Long.toString(expiry),
                Long.toString(keep.toSeconds()));
    }

    private Ledger applyTo(Ledger stored) {
        long number = stored.pause().nextNumber(clock);
        if (expiry > 0) {
            return Suspensions.replacePause(stored, toPause(number), clock);
        }
        boolean deletedEarly = stored.pause().untilMicros() == previousExpiry * 1000
                && stored.pause().untilMicros() > clock;
        return deletedEarly ? Suspensions.replacePause(stored, new Pause(number, 0, "", "", 0), clock) : stored;
    }

    private Pause toPause(long number) {
        Pause plain = new Pause(number, expiry * 1000, UNKNOWN, shortened(value), clock / 1000);
        try {
            if (!(Json.decodeValue(value) instanceof JsonObject json)) {
                return plain;
            }
            return new Pause(
                    number,
                    plain.untilMicros(),
                    json.getValue("by") instanceof String by ? shortened(by) : UNKNOWN,
                    json.getValue("reason") instanceof String reason ? shortened(reason) : "",
                    json.getValue("since") instanceof String since
                            ? Instant.parse(since).toEpochMilli()
                            : plain.sinceMillis());
        } catch (DecodeException | DateTimeException | ArithmeticException plainText) {
            return plain;
        }
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), Pause.MAX_REASON_LENGTH));
    }
}
