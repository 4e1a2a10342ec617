package io.github.indexercoordinator.node;

import io.github.indexercoordinator.store.link.NameWatch;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Regularly runs the checks that make a node follow the host names of its lock stores. */
final class MovedStores extends VerticleBase {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Map<String, NameWatch> watches;
    private final Runnable onMysqlMoved;
    private final List<RepeatingTimer> timers = new ArrayList<>();

    /**
     * @param watches by the name of the lock store
     * @param onMysqlMoved moves the sessions that do not belong to the lock store
     */
    MovedStores(Map<String, NameWatch> watches, Runnable onMysqlMoved) {
        this.watches = watches;
        this.onMysqlMoved = onMysqlMoved;
    }

    @Override
    public Future<?> start() {
        watches.forEach((store, watch) -> timers.add(new RepeatingTimer(
                new VertxTimers(vertx),
                "the check of the host name of " + store,
                () -> CHECK_INTERVAL,
                () -> check(store, watch))));
        timers.forEach(RepeatingTimer::start);
        return Future.succeededFuture();
    }

    private Future<?> check(String store, NameWatch watch) {
        return watch.check().map(followed -> {
            if (followed && store.equals(MysqlLockStore.NAME)) {
                onMysqlMoved.run();
            }
            return followed;
        });
    }

    @Override
    public Future<?> stop() {
        timers.forEach(RepeatingTimer::cancel);
        return Future.succeededFuture();
    }
}
