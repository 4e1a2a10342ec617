package io.github.indexercoordinator.node;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.rules.DatabaseMismatchRule;
import io.github.indexercoordinator.store.link.NameWatch;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks regularly whether the name of a lock store has moved to a different server, and reports that as a problem. */
final class MovedStores extends VerticleBase {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

    private final Map<String, NameWatch> watches;
    private final List<RepeatingTimer> timers = new ArrayList<>();

    /** @param watches by the name of the lock store */
    MovedStores(Map<String, NameWatch> watches) {
        this.watches = watches;
    }

    @Override
    public Future<?> start() {
        watches.forEach((store, watch) -> timers.add(new RepeatingTimer(
                new VertxTimers(vertx), "the check of the host name of " + store, () -> CHECK_INTERVAL, watch::check)));
        timers.forEach(RepeatingTimer::start);
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        timers.forEach(RepeatingTimer::cancel);
        return Future.succeededFuture();
    }

    /** May be called from any thread. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        watches.forEach((store, watch) -> watch.move()
                .map(move -> DatabaseMismatchRule.ofMovedName(store, move.host(), move.previous()))
                .ifPresent(problems::add));
        return problems;
    }
}
