package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The random keys with which nodes sign their {@link TokenProof} challenges. They are shared through the lock stores,
 * so that a client may answer a challenge at any node.
 *
 * <p>A new node adopts the fleet's key, and a replacement key is stored some minutes before its first use. When the
 * stores go down, the nodes therefore accept each other's keys, and keep them until the outage ends. Used on the HTTP
 * verticle's context only.
 */
public final class ChallengeKeys {
    private static final Logger LOG = LoggerFactory.getLogger(ChallengeKeys.class);
    private static final String KIND = "challenge-key";
    private static final Pattern SECRET = Pattern.compile("[0-9a-f]{64}");
    private static final Duration ROTATION = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration LOOKUP_SPACING = Duration.ofSeconds(1);
    private static final int MAX_STORED_KEYS = 100;

    /** How long a key is accepted before its first use, and after its removal. Every node polls within this time. */
    private static final Duration OVERLAP = Duration.ofMinutes(3);

    private final SharedRecords records;
    private final Timers timers;
    private final BootClock clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<Secret, Key> known = new HashMap<>();
    private final Map<Secret, Duration> retiredAt = new HashMap<>();
    private Key current;
    private boolean shared;
    private boolean throttled;
    private Future<Void> lastLookup = Future.succeededFuture();
    private @Nullable Promise<Void> nextLookup;

    /**
     * A signing key. A challenge's timestamp is the age of its key. The store measures that age, so the nodes' clocks
     * need not agree.
     *
     * @param createdAt by this node's boot clock
     */
    record Key(Secret secret, Duration createdAt) {}

    public ChallengeKeys(SharedRecords records, Timers timers, BootClock clock) {
        this.records = records;
        this.timers = timers;
        this.clock = clock;
        records.validate(
                KIND,
                value -> value.getValue("key") instanceof String key
                        && SECRET.matcher(key).matches());
        current = new Key(new Secret(randomHex(32)), clock.now());
        known.put(current.secret(), current);
    }

    /** Reads the keys now and at intervals, until the calling verticle is undeployed. */
    void poll() {
        Runnable tick = () -> {
            var unused = lookUp();
        };
        RepeatingTimer.of(timers, "the poll of the challenge keys", () -> POLL_INTERVAL, tick)
                .startNow();
    }

    /** The key for new challenges. Until a store has responded, only this node knows it. */
    Key current() {
        return current;
    }

    Collection<Key> accepted() {
        return known.values();
    }

    Duration age(Key key) {
        return clock.now().minus(key.createdAt());
    }

    /** Tries to replace a key that only this node knows, if the rate limit allows that now. Never fails. */
    Future<Void> joinFleet() {
        if (shared) {
            return Future.succeededFuture();
        }
        return throttled ? lastLookup : lookUp();
    }

    /** Completes after a read that started after this call. Callers share one read per second. Never fails. */
    Future<Void> lookUp() {
        if (throttled) {
            if (nextLookup == null) {
                nextLookup = Promise.promise();
            }
            return nextLookup.future();
        }
        throttled = true;
        lastLookup = Future.succeededFuture()
                .compose(now -> read())
                .compose(this::rotateIfDue)
                .transform(ended -> {
                    if (ended.failed()) {
                        // A store's error may quote the statement, and with it a key.
                        LOG.debug("could not update the challenge keys; keeping the known ones");
                    }
                    timers.after(LOOKUP_SPACING, this::endThrottling);
                    return Future.succeededFuture();
                });
        return lastLookup;
    }

    private void endThrottling() {
        throttled = false;
        Promise<Void> waiting = nextLookup;
        nextLookup = null;
        if (waiting != null) {
            lookUp().onComplete(waiting);
        }
    }

    private Future<List<Key>> rotateIfDue(List<Key> stored) {
        if (stored.stream().anyMatch(key -> age(key).compareTo(ROTATION) < 0)) {
            return Future.succeededFuture(stored);
        }
        return records.put(KIND, randomHex(8), JsonObject.of("key", randomHex(32)), ROTATION.multipliedBy(2))
                .compose(written -> read());
    }

    private Future<List<Key>> read() {
        return records.list(KIND).map(stored -> {
            Duration now = clock.now();
            List<Key> newestFirst = stored.stream()
                    .sorted(Comparator.comparing(SharedRecord::age))
                    .limit(MAX_STORED_KEYS)
                    .map(record -> new Key(new Secret(record.value().getString("key")), now.minus(record.age())))
                    .toList();
            adopt(newestFirst);
            retireAllExcept(newestFirst);
            return newestFirst;
        });
    }

    private void adopt(List<Key> newestFirst) {
        if (newestFirst.isEmpty()) {
            return;
        }
        newestFirst.forEach(key -> known.put(key.secret(), key));
        current = newestFirst.stream()
                .filter(key -> age(key).compareTo(OVERLAP) >= 0)
                .findFirst()
                .orElse(newestFirst.get(newestFirst.size() - 1));
        shared = true;
    }

    private void retireAllExcept(List<Key> stored) {
        Duration now = clock.now();
        for (Key key : List.copyOf(known.values())) {
            if (key.equals(current) || stored.contains(key)) {
                retiredAt.remove(key.secret());
                continue;
            }
            Duration since = retiredAt.computeIfAbsent(key.secret(), secret -> now);
            if (now.minus(since).compareTo(OVERLAP) >= 0) {
                known.remove(key.secret());
                retiredAt.remove(key.secret());
            }
        }
    }

    private String randomHex(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
