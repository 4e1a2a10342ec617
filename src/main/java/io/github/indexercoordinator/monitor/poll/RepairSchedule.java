package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Decides when a node repairs the shared records, by copying them to stores that lack them, and when it purges the
 * expired ones. Confined to the monitor's context.
 */
final class RepairSchedule {
    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);
    private static final Duration PURGE_INTERVAL = Duration.ofMinutes(30);

    private final SharedRecords records;
    private final BootClock clock;
    private Future<?> repair = Future.succeededFuture();
    private boolean storesChanged = true;
    private Duration startedAt = Duration.ZERO;
    private Duration purgeAt = Duration.ZERO;
    private volatile Duration frequentUntil = Duration.ZERO;

    RepairSchedule(SharedRecords records, BootClock clock) {
        this.records = records;
        this.clock = clock;
    }

    void storesChanged() {
        storesChanged = true;
    }

    /** Starts a repair if one is due. It runs in the background, so that it delays no heartbeat. */
    void startIfDue(Configuration configuration) {
        Duration now = clock.now();
        Duration interval = now.compareTo(frequentUntil) < 0 ? Membership.HEARTBEAT : interval(configuration);
        boolean due = storesChanged || now.compareTo(startedAt.plus(interval)) >= 0;
        if (!due || !repair.isComplete()) {
            return;
        }
        storesChanged = false;
        startedAt = now;
        repair = records.repair().onSuccess(copied -> {
            if (copied) {
                // Repair more often for a while, because some node may be unable to write to one store. If its
                // heartbeat were copied there only rarely, the node would alternate between live and gone in that
                // store.
                frequentUntil = clock.now().plus(Membership.GONE_AFTER);
            }
        });
        if (now.compareTo(purgeAt) >= 0) {
            purgeAt = now.plus(PURGE_INTERVAL);
            repair = repair.compose(repaired -> records.purgeExpired());
        }
    }

    /** The repair interval: the shortest lock TTL, but at least one node heartbeat and at most one minute. */
    private static Duration interval(Configuration configuration) {
        Duration ttl = configuration.indexers().values().stream()
                .map(IndexerSettings::ttl)
                .filter(own -> own.compareTo(LONGEST_INTERVAL) < 0)
                .min(Comparator.naturalOrder())
                .orElse(LONGEST_INTERVAL);
        return Collections.max(List.of(ttl, Membership.HEARTBEAT));
    }
}
