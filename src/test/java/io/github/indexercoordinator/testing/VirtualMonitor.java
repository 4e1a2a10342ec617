package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.notify.RecordingNotifier;
import io.github.indexercoordinator.monitor.poll.LocalNode;
import io.github.indexercoordinator.monitor.poll.PollerBridge;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.MissedRunRule;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One node's heartbeats, health rules and notifier in a {@link VirtualFleet}. */
public final class VirtualMonitor {
    private final VirtualFleet fleet;
    private final LiveConfiguration live;
    private final Duration interval;
    private final PollerBridge monitor;
    private final RecordingNotifier notifier;
    private boolean stopped;
    private boolean frozen;
    private String lastMail = "";

    /**
     * Starts polling immediately.
     *
     * @param target receives each notification as {@code opened KIND SUBJECT} or {@code RESOLUTION KIND SUBJECT}. A
     *     reminder is passed as {@code opened}.
     */
    public VirtualMonitor(
            VirtualFleet fleet,
            LiveConfiguration live,
            SharedRecords records,
            Duration interval,
            Consumer<String> target) {
        this.fleet = fleet;
        this.live = live;
        this.interval = interval;
        String name = live.current().node();
        monitor = poller(live, fleet.operations(), records, fleet.time(), fleet.wallClock());
        notifier = new RecordingNotifier(records, live, fleet.wallClock(), message -> {
            lastMail = message.mail();
            target.accept(
                    message.resolution().map(Resolution::label).orElse("opened") + " " + label(message.problem()));
        });
        fleet.onEvent(name, event -> {
            if (event instanceof Skipped skip && skip.reason() == SkipReason.UNAVAILABLE) {
                monitor.triggerDropped(skip);
            }
        });
        pollRegularly();
    }

    /** Creates the poller that runs the monitoring rounds of a node without a Redis connection. */
    public static PollerBridge poller(
            LiveConfiguration live,
            LockOperations locks,
            SharedRecords records,
            BootClock time,
            InstantSource wallClock) {
        FleetSources sources = new FleetSources(
                locks,
                new LedgerCache(locks, time),
                new StoreHealth(wallClock, StoreHealth.Listener.NONE),
                records,
                Map.of(),
                RedisConnections.eventNames(live.current()),
                Optional.empty());
        LocalNode node = new LocalNode(
                "test",
                live.current().node(),
                new LocalProblems(live.redactor()),
                job -> Future.succeededFuture(""),
                List::of,
                Set::of,
                () -> NodeState.READY);
        return new PollerBridge(live, sources, node, time);
    }

    private void pollRegularly() {
        if (!stopped) {
            if (!frozen) {
                notifier.update(report());
            }
            fleet.time().after(interval, this::pollRegularly);
        }
    }

    void freeze(Duration length) {
        frozen = true;
        fleet.time().advance(length);
        frozen = false;
    }

    void reload(Configuration next) {
        live.replace(next);
    }

    public String lastMail() {
        return lastMail;
    }

    HealthReport report() {
        return Eventually.answer(monitor.evaluate());
    }

    Future<Boolean> hasMissedRun(String job) {
        return monitor.refresh().map(snapshot -> MissedRunRule.hasMissedRunInOutage(job, snapshot));
    }

    static String label(Problem problem) {
        return problem.kind() + " " + problem.subject();
    }

    public void kill() {
        stopped = true;
    }
}
