package io.github.indexercoordinator.store.migration;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.StoredLedger;
import io.github.indexercoordinator.lock.Suspensions;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Redis key {@code {indexer_lock:JOB}:paused}. Format 1 stores a pause in it, and scripts can set it on releases up
 * to 1.2. It has no effect until {@link PauseKeyImport} has copied it into the ledger. The copy leaves the key in
 * place and notes its expiry, because a 1.2 node ends the pause if the key is gone, and repeats it without the note.
 *
 * @param clock the server's time, in microseconds since 1970
 * @param value the reason, or JSON with {@code by}, {@code reason} and {@code since}
 * @param expiry when the key expires, in milliseconds since 1970; 0 if the key is gone
 * @param notedExpiry the key's expiry when it was last copied
 */
public record PauseKey(String job, long clock, String ledger, String value, long expiry, long notedExpiry) {
    private static final RedisScript READ = RedisScript.ofResource("/lua/pause-key.lua");
    private static final RedisScript COPY = RedisScript.ofResource("/lua/copy-pause-key.lua");

    /** The expiry is calculated from two readings of the server's clock. */
    private static final long ROUNDING_MILLIS = 500;

    private static final String UNKNOWN = "unknown";

    /** The key's name. */
    public static String of(String job, RedisKeys keys) {
        return keys.companion(job, "paused");
    }

    /** Reads the keys of these jobs. The result omits a job that has never had one. */
    public static Future<List<PauseKey>> read(RedisLink link, RedisKeys keys, List<String> jobs) {
        List<String> scriptKeys = jobs.stream()
                .flatMap(job -> Stream.of(keys.ledger(job), of(job, keys)))
                .toList();
        return link.run(READ, scriptKeys, List.of())
                .map(found -> requireNonNull(found).stream()
                        .map(key -> new PauseKey(
                                jobs.get(key.get(0).toInteger()),
                                key.get(1).toLong(),
                                key.get(2).toString(),
                                key.get(3).toString(),
                                key.get(4).toLong(),
                                key.get(5).toLong()))
                        .toList());
    }

    public boolean exists() {
        return expiry > 0;
    }

    /** Whether the key exists and has not been copied into the ledger. */
    public boolean isNew() {
        return exists() && Math.abs(expiry - notedExpiry) > ROUNDING_MILLIS;
    }

    /** Whether the job's pause is the one that was copied from this key, and has not ended. */
    public boolean isInForce(Pause current) {
        return current.untilMicros() == notedExpiry * 1000 && current.untilMicros() > clock;
    }

    /** Whether a format 1 node has stored the key, and no later release has written the job's ledger. */
    boolean isOfFormat1() {
        return ledger.isEmpty()
                && json().filter(json -> json.containsKey("since")).isPresent();
    }

    /** Copies the key into the ledger. Yields false if the ledger has changed since it was read. */
    Future<Boolean> copy(RedisLink link, RedisKeys keys) {
        List<String> arguments = List.of(
                ledger,
                StoredLedger.update(ledger, this::applyTo),
                Long.toString(expiry),
                Long.toString(RedisLockStore.LEDGER_RETENTION.toSeconds()));
        return link.run(COPY, List.of(keys.ledger(job)), arguments)
                .map(copied -> requireNonNull(copied).toInteger() == 1);
    }

    /** Keeps a longer pause, which an operator may have ordered while the key had no effect. */
    private Ledger applyTo(Ledger stored) {
        if (stored.pause().untilMicros() > expiry * 1000) {
            return stored;
        }
        return Suspensions.replacePause(stored, toPause(stored.pause().nextNumber(clock)), clock);
    }

    private Pause toPause(long number) {
        JsonObject json = json().orElseGet(() -> JsonObject.of("reason", value));
        return new Pause(number, expiry * 1000, text(json, "by", UNKNOWN), text(json, "reason", ""), sinceMillis(json));
    }

    private Optional<JsonObject> json() {
        try {
            return Json.decodeValue(value) instanceof JsonObject json ? Optional.of(json) : Optional.empty();
        } catch (DecodeException plainText) {
            return Optional.empty();
        }
    }

    private long sinceMillis(JsonObject json) {
        try {
            return Instant.parse(text(json, "since", "")).toEpochMilli();
        } catch (DateTimeException | ArithmeticException noTime) {
            return clock / 1000;
        }
    }

    private static String text(JsonObject json, String field, String otherwise) {
        if (json.getValue(field) instanceof String text) {
            return text.substring(0, Math.min(text.length(), Pause.MAX_REASON_LENGTH));
        }
        return otherwise;
    }
}
