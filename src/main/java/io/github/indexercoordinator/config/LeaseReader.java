package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.LockSettings;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Reads and validates the lease settings, both the global ones and each job's. The default heartbeat is capped at a
 * third of the TTL, so that shortening only the TTL does not make the heartbeat invalid.
 */
record LeaseReader(Values values, SlowestStore slowest) {
    LockSettings lock() {
        Duration ttl = values.get(Schema.LOCK_TTL);
        Duration heartbeat = values.get(Schema.LOCK_HEARTBEAT, withinThird(Schema.LOCK_HEARTBEAT.defaultValue(), ttl));
        Duration killGrace = values.get(Schema.LOCK_KILL_GRACE);
        check("lock.", ttl, heartbeat, killGrace);
        Duration minInterval = values.get(Schema.LOCK_MIN_INTERVAL);
        return new LockSettings(values.get(Schema.LOCK_KEY_PREFIX), ttl, heartbeat, minInterval, killGrace);
    }

    /** The lease settings of one job, with {@code lock} as their defaults. */
    LockSettings of(String indexer, LockSettings lock) {
        Duration ttl = values.of(indexer, Schema.TTL_OF_INDEXER, lock.ttl());
        Duration heartbeat = values.of(indexer, Schema.HEARTBEAT, withinThird(uncappedHeartbeat(lock), ttl));
        Duration killGrace = values.of(indexer, Schema.KILL_GRACE, lock.killGrace());
        String section = Schema.INDEXERS + "." + indexer + ".";
        if (values.has(section + "ttl") || values.has(section + "heartbeat") || values.has(section + "killGrace")) {
            check(section, ttl, heartbeat, killGrace);
        }
        Duration minInterval = values.of(indexer, Schema.MIN_INTERVAL, lock.minInterval());
        return new LockSettings(lock.keyPrefix(), ttl, heartbeat, minInterval, killGrace);
    }

    /**
     * The heartbeat that a job inherits, before it is capped by the job's TTL. If {@code lock.heartbeat} is not set,
     * this is the built-in default, even if a short global TTL has capped the global heartbeat.
     */
    private Duration uncappedHeartbeat(LockSettings lock) {
        return values.has(Schema.LOCK_HEARTBEAT.path()) ? lock.heartbeat() : Schema.LOCK_HEARTBEAT.defaultValue();
    }

    private void check(String section, Duration ttl, Duration heartbeat, Duration killGrace) {
        if (!values.areValid(section + "ttl", section + "heartbeat", section + "killGrace", slowest.key())) {
            return;
        }
        if (heartbeat.multipliedBy(3).compareTo(ttl) > 0) {
            values.fault(
                    section + "heartbeat",
                    show(heartbeat) + " is more than a third of the ttl " + show(ttl)
                            + "; write at most " + show(third(ttl)) + ", or a ttl of at least "
                            + show(heartbeat.multipliedBy(3)));
        }
        checkSum(section, ttl, heartbeat, killGrace);
    }

    private void checkSum(String section, Duration ttl, Duration heartbeat, Duration killGrace) {
        Duration needed = heartbeat.plus(slowest.commandTimeout()).plus(killGrace);
        if (!slowest.fits(ttl, heartbeat, killGrace)) {
            values.fault(
                    keyToReport(section),
                    "heartbeat " + show(heartbeat) + " + " + slowest.key() + " "
                            + show(slowest.commandTimeout()) + " + killGrace " + show(killGrace) + " = " + show(needed)
                            + " must be less than the ttl " + show(ttl)
                            + ", so that a job can be killed before its lease expires");
        }
    }

    /**
     * The key to name in the error: one that was set explicitly, because the defaults are consistent with each other.
     */
    private String keyToReport(String section) {
        return Stream.of(section + "ttl", section + "killGrace", section + "heartbeat", slowest.key())
                .filter(values::has)
                .findFirst()
                .orElse(section + "ttl");
    }

    private static Duration withinThird(Duration heartbeat, Duration ttl) {
        return heartbeat.compareTo(third(ttl)) < 0 ? heartbeat : third(ttl);
    }

    private static Duration third(Duration ttl) {
        return Duration.ofMillis(ttl.toMillis() / 3);
    }

    private static String show(Duration duration) {
        return Durations.show(duration);
    }
}
