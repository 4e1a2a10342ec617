package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus.Stoppage;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Joins the outages that keep jobs from starting, and the waits after restarts, into one {@link Stoppage}. It covers
 * all stores together, because Redlock's servers can take turns in denying the majority. Confined to one context.
 */
final class StoppageTracker {
    /** Two readings of the time of one restart differ by less than this. */
    private static final Duration RESTART_TOLERANCE = Duration.ofSeconds(5);

    /** A store can have been down for this long when a probe finds it so. */
    private static final Duration DETECTION_TIME = Duration.ofSeconds(3);

    private final LockStores stores;
    private final BootClock clock;

    /** The stores that have had a part in the current stoppage. Empty if there is none. */
    private final Set<LockStore> involved = new HashSet<>();

    /** When each store first restarted in the current stoppage. All times are by the boot clock. */
    private final Map<LockStore, Duration> firstRestarts = new HashMap<>();

    private List<LockStore> blocking = List.of();
    private List<LockStore> lastUp = List.of();
    private Duration reconnectedAt = Duration.ZERO;
    private Duration startedAt = Duration.ZERO;
    private boolean repeated;

    StoppageTracker(LockStores stores, BootClock clock) {
        this.stores = stores;
        this.clock = clock;
    }

    /** Takes the result of a probe into account. */
    void update(List<LockStore> up, Configuration configuration) {
        Duration ttl = longest(configuration, IndexerSettings::ttl);
        if (!blocking.isEmpty() && !lastUp.containsAll(up)) {
            reconnectedAt = clock.now();
        }
        if (isOver(ttl, configuration)) {
            blocking = List.of();
            involved.clear();
            firstRestarts.clear();
            repeated = false;
        }
        setBlocking(blockingStores(up, ttl, configuration));
        blocking.stream().filter(up::contains).forEach(this::noteRestart);
        lastUp = up;
    }

    /**
     * Whether jobs could start before this probe, which includes a wait that has ended since the last one. A waiting
     * slot needs a connection that has lasted for a heartbeat.
     */
    private boolean isOver(Duration ttl, Configuration configuration) {
        Duration steady = longest(configuration, IndexerSettings::heartbeat).plus(AlertDelays.STOPPAGE_GAP);
        if (clock.now().minus(reconnectedAt).compareTo(steady) < 0) {
            return false;
        }
        return blocking.isEmpty()
                || blockingStores(lastUp, ttl.plus(DETECTION_TIME), configuration)
                        .isEmpty();
    }

    private static Duration longest(Configuration configuration, Function<IndexerSettings, Duration> setting) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().enabled())
                .map(setting)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private List<LockStore> blockingStores(List<LockStore> up, Duration ttl, Configuration configuration) {
        List<LockStore> forAllJobs = stores.withholdingGrants(up, ttl);
        if (!forAllJobs.isEmpty() || !configuration.hasJobsThatRequireMysql()) {
            return forAllJobs;
        }
        return stores.members().stream()
                .map(LockStores.Member::store)
                .filter(store -> store.name().equals(MysqlLockStore.NAME) && !up.contains(store))
                .toList();
    }

    private void setBlocking(List<LockStore> next) {
        if (involved.isEmpty()) {
            startedAt = clock.now();
        } else if (blocking.isEmpty() && !next.isEmpty()) {
            repeated = true;
        }
        blocking = next;
        involved.addAll(next);
    }

    private void noteRestart(LockStore waiting) {
        Duration restartedAt = clock.now().minus(waiting.timeSinceDataLoss());
        Duration first = firstRestarts.computeIfAbsent(waiting, store -> restartedAt);
        repeated |= restartedAt.minus(first).compareTo(RESTART_TOLERANCE) > 0;
    }

    /**
     * The stoppage in which this store has a part. A single one ends as soon as jobs can start.
     *
     * @param now by the stores' clock
     */
    Optional<Stoppage> of(LockStore store, Instant now) {
        if (blocking.contains(store) || (repeated && involved.contains(store))) {
            return Optional.of(new Stoppage(now.minus(clock.now().minus(startedAt)), repeated));
        }
        return Optional.empty();
    }
}
