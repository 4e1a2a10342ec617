package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.RestoredLedger;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Tags each ledger with the database's name, and hides the state of a ledger that is tagged with a different name. A
 * dump that is restored on staging therefore does not start production's pending runs. A ledger without a tag is
 * treated as this database's. Thread-safe.
 */
public final class DatabaseTaggingStore implements LockStore {
    private static final String TAG = "database";

    private final LockStore store;
    private final String database;
    /**
     * Caches the result of {@link #withoutTag} for the ledgers of batch reads, by stored text. The keys are weak, so an
     * entry lasts while {@link KnownLedgers}, whose size is limited, holds the text. A value must not refer to its own
     * key, or the entry would never be removed.
     */
    private final Map<String, Optional<String>> converted = Collections.synchronizedMap(new WeakHashMap<>());

    public DatabaseTaggingStore(LockStore store, String database) {
        this.store = store;
        this.database = database;
    }

    @Override
    public Future<View> read(List<String> names) {
        return store.read(names).map(this::shown);
    }

    @Override
    public List<Future<View>> readEach(List<String> names) {
        return store.readEach(names).stream()
                .map(read -> read.map(this::rememberAndShow))
                .toList();
    }

    private View rememberAndShow(View stored) {
        String text = stored.ledgerText();
        // Parsed outside the map's lock, which heartbeats need too.
        if (!converted.containsKey(text)) {
            converted.put(text, withoutTag(text));
        }
        return shown(stored);
    }

    /**
     * Tags the expected and the new ledger, because the caller sees ledgers without tags. If the stored ledger has no
     * tag or a different one, the first write is refused and returns the stored text. The write is then repeated
     * against that text.
     */
    @Override
    public Future<View> write(Write write) {
        String expected = tagged(write.expectedLedger());
        return writeOver(expected, write)
                .compose(view ->
                        !view.applied() && !view.ledgerText().equals(expected) && isSeen(view.ledgerText(), write)
                                ? writeOver(view.ledgerText(), write)
                                : Future.succeededFuture(view))
                .map(this::shown);
    }

    private boolean isSeen(String stored, Write write) {
        return untagged(stored).equals(write.expectedLedger());
    }

    private Future<View> writeOver(String stored, Write write) {
        String next = write.newLedger().equals(write.expectedLedger()) ? stored : tagged(write.newLedger());
        return store.write(new Write(
                write.names(),
                stored,
                next,
                write.ownerToken(),
                write.newOwner(),
                write.ttl(),
                write.event(),
                write.reliesOnRedis()));
    }

    private View shown(View stored) {
        return new View(stored.applied(), stored.clockMicros(), untagged(stored.ledgerText()), stored.locks());
    }

    private String tagged(String text) {
        return parse(text).map(json -> json.put(TAG, database).encode()).orElse(text);
    }

    private String untagged(String text) {
        return Objects.requireNonNullElseGet(converted.get(text), () -> withoutTag(text))
                .orElse(text);
    }

    /** The ledger as callers see it. Empty if that equals the stored text. */
    private Optional<String> withoutTag(String text) {
        JsonObject json = parse(text).orElseGet(JsonObject::new);
        if (!(json.remove(TAG) instanceof String origin)) {
            return Optional.empty();
        }
        if (origin.equals(database)) {
            return Optional.of(json.encode());
        }
        return Optional.of(RestoredLedger.neutralize(text, origin)).filter(neutral -> !neutral.equals(text));
    }

    private static Optional<JsonObject> parse(String text) {
        try {
            return text.startsWith("{") ? Optional.of(new JsonObject(text)) : Optional.empty();
        } catch (DecodeException corrupt) {
            return Optional.empty();
        }
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public Duration timeSinceDataLoss() {
        return store.timeSinceDataLoss();
    }

    @Override
    public Future<List<String>> namedSocketLocks() {
        return store.namedSocketLocks();
    }

    @Override
    public boolean isConfirmedDown() {
        return store.isConfirmedDown();
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return store.clearLapse(name, seen);
    }

    @Override
    public Future<List<String>> lapsedSocketLocks() {
        return store.lapsedSocketLocks();
    }

    @Override
    public Future<Void> deleteExpiredSocketLocks() {
        return store.deleteExpiredSocketLocks();
    }

    @Override
    public Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        return store.releaseSessionLocks(names, ownerToken);
    }

    @Override
    public Future<Duration> dataAge() {
        return store.dataAge();
    }

    @Override
    public Future<Void> close() {
        return store.close();
    }
}
