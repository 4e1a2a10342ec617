package io.github.indexercoordinator.cli.exec;

import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Extends a deployment to the jobs that its caller's configuration lacks: those that a reload has removed while they
 * were running, and those that only some nodes have. Single use, on the command's event loop.
 */
final class DeploymentScope {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final FleetReader fleet;
    private final Vertx vertx;
    private final BootClock clock;
    private final BooleanSupplier cancelled;
    private final Consumer<String> hints;
    private final Promise<List<String>> jobs = Promise.promise();
    private boolean waiting;
    private boolean incomplete;

    DeploymentScope(
            FleetReader fleet, Vertx vertx, BootClock clock, BooleanSupplier cancelled, Consumer<String> hints) {
        this.fleet = fleet;
        this.vertx = vertx;
        this.clock = clock;
        this.cancelled = cancelled;
        this.hints = hints;
    }

    /**
     * Adds the missing jobs to the order, and waits for the lock stores if they are down. The returned order has the
     * remaining wait time.
     */
    Future<Exec.Order> extend(Exec.Order order) {
        Duration deadline = clock.now().plus(order.waitTimeout());
        RepeatingTimer reads = new RepeatingTimer(
                new VertxTimers(vertx), "the read of the nodes", () -> POLL_INTERVAL, () -> read(deadline));
        reads.startNow();
        return jobs.future().andThen(ended -> reads.cancel()).map(names -> {
            Duration left = Collections.max(List.of(Duration.ZERO, deadline.minus(clock.now())));
            return new Exec.Order(order.target().withJobs(names), left, left, order.info(), order.resumes());
        });
    }

    /** Whether the nodes could not be read, so that the order has only the configured jobs. */
    boolean isIncomplete() {
        return incomplete;
    }

    private Future<?> read(Duration deadline) {
        return fleet.read(List.of())
                .onFailure(jobs::fail)
                .onSuccess(snapshot -> {
                    boolean timeIsUp = clock.now().compareTo(deadline) >= 0;
                    if (snapshot.nodes().isPresent()) {
                        jobs.complete(fleet.unconfiguredJobs(snapshot.nodes().get()));
                    } else if (snapshot.canLock() || timeIsUp || cancelled.getAsBoolean()) {
                        // A user who may lock, but may not read the nodes' heartbeats, must still be able to deploy.
                        incomplete = true;
                        jobs.complete(List.of());
                    } else {
                        if (!waiting) {
                            hints.accept("waiting for the lock stores");
                        }
                        waiting = true;
                    }
                })
                .otherwiseEmpty();
    }
}
