package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.migration.PauseKey;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** Finds the jobs whose {@link PauseKey} does not do what the script that sets or deletes it expects. */
final class PauseKeyChecks {
    private PauseKeyChecks() {}

    static Future<List<Finding>> of(RedisLink redis, StoreConnections stores, List<String> jobs) {
        RedisKeys keys = stores.redis().keys();
        return PauseKey.read(redis, keys, jobs).compose(found -> {
            List<Future<Optional<Finding>>> checks = found.stream()
                    .map(key -> stores.operations()
                            .status(key.job())
                            .map(status -> check(key, PauseKey.of(key.job(), keys), status)))
                    .toList();
            return Future.all(checks)
                    .map(all -> checks.stream()
                            .flatMap(check -> check.result().stream())
                            .toList());
        });
    }

    private static Optional<Finding> check(PauseKey key, String name, LockStatus status) {
        String commands = "indexer-coordinator pause %1$s and indexer-coordinator resume %1$s".formatted(key.job());
        String replace = "delete the key, and make the script that sets it use " + commands;
        if (key.isNew()) {
            return Optional.of(Finding.problem(
                    RedisLockStore.NAME, "the key " + name + " is set, but it does not pause " + key.job(), replace));
        }
        if (key.exists() && status.remainingPause().isEmpty()) {
            return Optional.of(Finding.warning(
                    RedisLockStore.NAME, "the key " + name + " is set, but " + key.job() + " is not paused", replace));
        }
        if (!key.exists() && key.isInForce(status.ledger().pause())) {
            return Optional.of(Finding.warning(
                    RedisLockStore.NAME,
                    "the key " + name + " was deleted, but its pause of " + key.job() + " continues",
                    "to end the pause, run indexer-coordinator resume " + key.job()));
        }
        return Optional.empty();
    }
}
