package io.github.indexercoordinator.node;

import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.history.ExecLossRecord;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.redis.LossReporter;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's {@link LossReporter} for each Redis server, and passes it what the node observes. Thread-safe. */
final class LossReporters {
    private static final Logger LOG = LoggerFactory.getLogger(LossReporters.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final Map<String, RedisLink> links;
    private final Map<RedisLink, LossReporter> reporters = new HashMap<>();
    private final List<RepeatingTimer> timers = new ArrayList<>();
    private boolean left;

    /** @param links the connection to each Redis server, by store name */
    LossReporters(Vertx vertx, Map<String, RedisLink> links, Function<RedisLink, LossReporter> reporter) {
        this.vertx = vertx;
        this.links = links;
        links.values().forEach(link -> reporters.put(link, reporter.apply(link)));
    }

    /** Starts the periodic reports, which continue until {@link #leave}. */
    void start() {
        reporters.values().forEach(reporter -> repeat(reporter::renew, CHECK_INTERVAL));
    }

    /** Starts to poll for the record with which an {@code exec} that has its own connections reports lost events. */
    void watch(ExecLossRecord ofCommands) {
        repeat(() -> ofCommands.collect(this::observeLoss), Membership.HEARTBEAT);
    }

    /** Records that a Redis server has missed an event of an {@code exec}. */
    void observeLoss() {
        reporters.values().forEach(LossReporter::observeLoss);
    }

    private synchronized void repeat(Supplier<Future<?>> step, Duration interval) {
        if (left) {
            return;
        }
        RepeatingTimer timer = new RepeatingTimer(
                new VertxTimers(vertx),
                "the report of lost events",
                () -> interval,
                () -> step.get()
                        .onFailure(cause -> LOG.debug("could not report on lost events: {}", cause.getMessage()))
                        .otherwiseEmpty());
        timers.add(timer);
        timer.startNow();
    }

    /**
     * Reports the newest run on disk that precedes the node's start, so that a Redis server that has lost its data is
     * not mistaken for a new one. Runs in the background.
     */
    void reportEarlierRun(History disk, Instant nodeStart) {
        if (reporters.isEmpty()) {
            return;
        }
        History.Query newest = new History.Query(Optional.empty(), Instant.EPOCH, 1, /* skips= */ false)
                .olderThan(new EventId(nodeStart.toEpochMilli(), 0));
        disk.read(newest)
                .compose(page -> Future.join(page.events().stream()
                        .map(event -> Instant.ofEpochMilli(event.id().epochMillis()))
                        .flatMap(at -> reporters.values().stream().map(reporter -> reporter.reportEarlierRun(at)))
                        .toList()))
                .onFailure(cause -> LOG.debug("could not report the last run on disk: {}", cause.getMessage()));
    }

    LossReporter of(RedisLink link) {
        return Objects.requireNonNull(reporters.get(link));
    }

    /** Empty if the lock store is not a Redis server. */
    Optional<LossReporter> ofStore(String store) {
        return Optional.ofNullable(links.get(store)).map(this::of);
    }

    /** Records Redis outages from the fleet's heartbeats. This covers outages that affect only other nodes. */
    void observeFleet(Membership nodes) {
        links.forEach((store, link) -> of(link).observeFleet(nodes.anyLacks(store)));
    }

    /** Reports that this node has no more events to publish. Never fails. */
    Future<?> leave() {
        stopRepeating();
        return Future.join(reporters.values().stream().map(LossReporter::leave).toList())
                .otherwiseEmpty();
    }

    private synchronized void stopRepeating() {
        left = true;
        timers.forEach(RepeatingTimer::cancel);
    }
}
