package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.fleet.LocalProblems;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.monitor.HealthFeed;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import io.github.indexercoordinator.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds this node's health reports to the configured notification targets, and follows configuration reloads. */
public final class NotifyVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(NotifyVerticle.class);
    private static final String DELIVERY_PROBLEM = "notify-failed";
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

    private final LiveConfiguration configuration;
    private final HealthFeed health;
    private final LocalProblems localProblems;
    private final SharedRecords records;
    private final InstantSource clock;
    private final Map<NotifySettings.Target, TargetNotifier> notifiers = new ConcurrentHashMap<>();
    private Runnable unsubscribe = () -> {};
    private long timer = -1;
    private boolean stopped;

    public NotifyVerticle(
            LiveConfiguration configuration,
            HealthFeed health,
            LocalProblems localProblems,
            SharedRecords records,
            InstantSource clock) {
        this.configuration = configuration;
        this.health = health;
        this.localProblems = localProblems;
        this.records = records;
        this.clock = clock;
    }

    @Override
    public Future<?> start() {
        localProblems.register(DELIVERY_PROBLEM, () -> Optional.of(deliveryProblems()));
        unsubscribe = health.subscribe(report -> context.runOnContext(now -> update(report)));
        health.latest().ifPresent(this::update);
        return Future.succeededFuture();
    }

    private void update(HealthReport report) {
        if (stopped) {
            return;
        }
        NotifySettings settings = configuration.current().notifications();
        reconcile(settings.targets());
        vertx.cancelTimer(timer);
        if (!notifiers.isEmpty()) {
            timer = vertx.setTimer(TICK.toMillis(), due -> update(report));
            notifiers.values().forEach(notifier -> notifier.update(report, settings));
        }
    }

    private void reconcile(List<NotifySettings.Target> targets) {
        notifiers.forEach((target, notifier) -> {
            if (!targets.contains(target)) {
                notifiers.remove(target);
                notifier.close().onFailure(cause -> LOG.debug("a removed target was not handed over", cause));
            }
        });
        String node = configuration.current().node();
        for (NotifySettings.Target target : targets) {
            notifiers.computeIfAbsent(
                    target, added -> new TargetNotifier(Channel.to(added, vertx), records, node, clock));
        }
    }

    /** Quiet, because a message about undeliverable messages would feed on itself. */
    private List<Problem> deliveryProblems() {
        String node = configuration.current().node();
        return notifiers.values().stream()
                .flatMap(notifier -> notifier.deliveryError().stream())
                .reduce((first, second) -> first + "; " + second)
                .map(errors -> Problem.warning(
                                DELIVERY_PROBLEM,
                                node,
                                "Node " + node + " could not deliver a notification (" + errors + ").",
                                "On " + node + ", run: indexer-coordinator notify test")
                        .withQuiet(true))
                .stream()
                .toList();
    }

    @Override
    public Future<?> stop() {
        stopped = true;
        unsubscribe.run();
        return Future.join(
                        notifiers.values().stream().map(TargetNotifier::close).toList())
                .timeout(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }
}
