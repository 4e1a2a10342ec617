package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.poll.HealthFeed;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds this node's health reports to the configured notification targets, and follows configuration reloads. */
public final class NotifyVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(NotifyVerticle.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);
    private static final Duration LAST_RESULTS_LIMIT = Duration.ofSeconds(3);

    private final LiveConfiguration configuration;
    private final HealthFeed health;
    private final LocalProblems localProblems;
    private final FailedRuns failedRuns;
    private final InstantSource clock;
    private final Map<NotifySettings.Target, TargetNotifier> notifiers = new ConcurrentHashMap<>();
    /** The channels by target. A channel is kept when other targets change, because it may have waiting mails. */
    private final Map<NotifySettings.Target, Channel> channels = new HashMap<>();

    private List<NotifySettings.Target> targets = List.of();
    private Instant faultyTargetRemovedAt = Instant.EPOCH;
    private Runnable unsubscribe = () -> {};
    private Optional<RepeatingTimer> updates = Optional.empty();
    private boolean stopped;

    public NotifyVerticle(
            LiveConfiguration configuration,
            HealthFeed health,
            LocalProblems localProblems,
            FailedRuns failedRuns,
            InstantSource clock) {
        this.configuration = configuration;
        this.health = health;
        this.localProblems = localProblems;
        this.failedRuns = failedRuns;
        this.clock = clock;
    }

    @Override
    public Future<?> start() {
        localProblems.register(ProblemKind.NOTIFY_FAILED, () -> Optional.of(deliveryProblems()));
        unsubscribe = health.subscribe(report -> context.runOnContext(now -> follow(report)));
        health.latest().ifPresent(this::follow);
        return Future.succeededFuture();
    }

    /** Updates the notifiers with this report now, and at intervals until the next report arrives. */
    private void follow(HealthReport report) {
        if (stopped) {
            return;
        }
        stopUpdates();
        RepeatingTimer timer = RepeatingTimer.of(
                new VertxTimers(vertx), "the update of notifications", () -> TICK, () -> update(report));
        updates = Optional.of(timer);
        timer.startNow();
    }

    private void stopUpdates() {
        updates.ifPresent(RepeatingTimer::cancel);
    }

    private void update(HealthReport report) {
        Configuration current = configuration.current();
        if (!current.notifications().targets().equals(targets)) {
            reconcile(current.notifications().targets());
        }
        if (notifiers.isEmpty()) {
            stopUpdates();
        } else {
            notifiers.forEach((target, notifier) -> notifier.update(
                    report.withResolutions(ended -> resolution(ended, report)),
                    new Routing(target.filter(), current),
                    current.notifications().remind()));
        }
    }

    /**
     * Why a problem has ended. A delivery fault also ends when its target is removed, which must not be reported as a
     * recovery.
     */
    private Resolution resolution(Problem ended, HealthReport report) {
        boolean removed = ended.is(ProblemKind.NOTIFY_FAILED)
                && ended.since().filter(faultyTargetRemovedAt::isAfter).isPresent();
        return removed ? Resolution.REMOVED : report.resolutions().apply(ended);
    }

    private void closeChannelsExcept(List<NotifySettings.Target> kept) {
        channels.forEach((target, channel) ->
                channel.mail().filter(mail -> !kept.contains(target)).ifPresent(MailDelivery::close));
        channels.keySet().retainAll(kept);
    }

    private void reconcile(List<NotifySettings.Target> changed) {
        targets = changed;
        if (notifiers.entrySet().stream()
                .anyMatch(old -> !changed.contains(old.getKey())
                        && !old.getValue().problems().isEmpty())) {
            faultyTargetRemovedAt = clock.instant();
        }
        notifiers
                .values()
                .forEach(notifier ->
                        notifier.close().onFailure(cause -> LOG.debug("a target was not handed over", cause)));
        notifiers.clear();
        closeChannelsExcept(changed);
        List<String> ids = new ArrayList<>();
        for (NotifySettings.Target target : changed.stream().distinct().toList()) {
            Channel channel = channels.computeIfAbsent(
                    target,
                    added -> Channel.to(
                            added,
                            vertx,
                            () -> MessageText.of(configuration.current()),
                            configuration.redactor()::redact));
            notifiers.put(
                    target,
                    new TargetNotifier(
                            channel.repeated(Collections.frequency(ids, channel.id())),
                            failedRuns.records(),
                            failedRuns::addTo,
                            configuration.current().node(),
                            clock));
            ids.add(channel.id());
        }
    }

    private List<Problem> deliveryProblems() {
        return DeliveryFaults.merge(notifiers.values().stream()
                .flatMap(notifier -> notifier.problems().stream())
                .toList());
    }

    @Override
    public Future<?> stop() {
        stopped = true;
        stopUpdates();
        unsubscribe.run();
        Optional<HealthReport> last =
                health.latest().filter(report -> !report.succession().ranHere().isEmpty());
        if (last.isEmpty()) {
            return sendLast((target, notifier) -> notifier.sendHeld()).compose(sent -> handOver(TargetNotifier::close));
        }
        return sendLast((target, notifier) -> notifier.sendLastResults(
                                last.get(), new Routing(target.filter(), configuration.current()))
                        .transform(sent -> notifier.sendHeld()))
                .compose(sent -> handOver(TargetNotifier::resign));
    }

    private Future<?> sendLast(BiFunction<NotifySettings.Target, TargetNotifier, Future<Void>> delivery) {
        List<Future<Void>> deliveries = new ArrayList<>();
        notifiers.forEach((target, notifier) -> deliveries.add(delivery.apply(target, notifier)));
        return Future.join(deliveries)
                .timeout(LAST_RESULTS_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }

    private Future<?> handOver(Function<TargetNotifier, Future<?>> action) {
        closeChannelsExcept(List.of());
        return Future.join(notifiers.values().stream().map(action).toList())
                .timeout(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }
}
