package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code magento.watch}: polls the changelogs and triggers a view update when they have pending rows. */
public final class ChangelogWatch extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(ChangelogWatch.class);
    /** Applies after an error or a refused trigger, and while the watch is off, since a reload may turn it on. */
    private static final Duration SLOW_POLL = Duration.ofSeconds(3);

    private static final long MINUTE_MILLIS = 60_000;
    /** The scheduled run has usually taken its lock by this time in each minute. */
    private static final long SCHEDULED_START_MILLIS = 2_000;

    private final Supplier<ShopJobs> jobs;
    private final ShopDatabase database;
    private final Function<Trigger, Future<JsonObject>> triggers;
    private final Changelogs changelogs;
    private final WatchPacing pacing = new WatchPacing();
    private String lastTrigger = "";
    private @Nullable RepeatingTimer timer;
    private Duration nextDelay = SLOW_POLL;
    private boolean failing;
    private boolean stopped;

    public ChangelogWatch(
            Supplier<ShopJobs> jobs,
            ShopDatabase database,
            Function<Trigger, Future<JsonObject>> triggers,
            InstantSource clock) {
        this.jobs = jobs;
        this.database = database;
        this.triggers = triggers;
        changelogs = new Changelogs(clock);
    }

    @Override
    public Future<?> start() {
        timer = new RepeatingTimer(new VertxTimers(vertx), "the changelog poll", () -> nextDelay, this::tick);
        timer.startAfter(Duration.ofSeconds(1));
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
        return Future.succeededFuture();
    }

    private Future<?> tick() {
        nextDelay = SLOW_POLL;
        // The poll can complete on a store's context.
        Promise<Duration> polled = Promise.promise();
        poll().onComplete(result -> context.runOnContext(back -> polled.handle(result)));
        return polled.future().andThen(this::polled).otherwiseEmpty();
    }

    private void polled(AsyncResult<Duration> result) {
        if (result.succeeded()) {
            nextDelay = result.result();
        } else if (!failing && !stopped) {
            LOG.warn(
                    "magento.watch cannot poll; changes wait for the scheduled run: {}",
                    result.cause().getMessage());
        }
        failing = result.failed();
    }

    /** Returns the time until the next poll. */
    private Future<Duration> poll() {
        ShopJobs current = jobs.get();
        Duration interval =
                current.configuration().magento().map(MagentoSettings::watch).orElse(Duration.ZERO);
        Optional<IndexerSettings> job = current.indexCron()
                .filter(cron -> cron.policy().enabled())
                .filter(NodeProfile.withoutHandlers(current.configuration().node())::mayRun);
        if (interval.isZero() || job.isEmpty()) {
            return Future.succeededFuture(SLOW_POLL);
        }
        return changelogs
                .pending(database.withViews(current.views()))
                .compose(pending -> pending.isEmpty()
                        ? Future.succeededFuture(interval)
                        : current.locks().apply(job.get().id()).compose(lock -> triggerIfDue(pending, lock, interval)));
    }

    /** Triggers a view update if one is due, and returns the time until the next poll. */
    Future<Duration> triggerIfDue(Map<String, Long> pending, LockStatus lock, Duration interval) {
        Duration spacing = jobs.get().configuration().magentoWatchSpacing();
        Optional<Duration> untilDue = pacing.delay(pending, lock, spacing);
        Duration delay = untilDue.orElse(interval);
        if (!delay.isZero()) {
            Duration usual = Collections.min(List.of(delay, interval));
            Duration unpolled = Collections.min(List.of(timeWithoutPolls(lock, spacing), untilDue.orElse(spacing)));
            return Future.succeededFuture(Collections.max(List.of(usual, unpolled)));
        }
        // Every node derives the same id, so the fleet gets one run after each previous run.
        String id = "changelog-" + lock.ledger().fence();
        Duration next = id.equals(lastTrigger) ? interval.plus(SLOW_POLL) : interval;
        lastTrigger = id;
        return triggers.apply(Trigger.from(TriggerOrigin.CHANGELOG, lock.name(), id))
                .map(next);
    }

    /**
     * The time for which polling can pause: the rest of the spacing after a watch run. New changes cannot shorten the
     * spacing, but the next scheduled run ends it.
     */
    static Duration timeWithoutPolls(LockStatus lock, Duration spacing) {
        RunInfo last = lock.ledger().last().info();
        if (lock.holder().isPresent() || last.origin() != TriggerOrigin.CHANGELOG) {
            return Duration.ZERO;
        }
        long now = lock.clockMicros() / 1000;
        long elapsed = now - last.startedAtMillis();
        // A start in the future was recorded by the clock of a different lock store, so it does not show when the
        // spacing ends.
        if (elapsed < 0 || elapsed >= spacing.toMillis()) {
            return Duration.ZERO;
        }
        long untilScheduledRun = MINUTE_MILLIS - Math.floorMod(now - SCHEDULED_START_MILLIS, MINUTE_MILLIS);
        return Duration.ofMillis(Math.min(spacing.toMillis() - elapsed, untilScheduledRun));
    }
}
