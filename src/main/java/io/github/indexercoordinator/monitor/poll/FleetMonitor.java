package io.github.indexercoordinator.monitor.poll;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry.LastRecord;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates the fleet's health on a node in <em>rounds</em>: every few seconds, and soon after events that can change
 * it. Deploy it as a worker verticle with its own thread, so that it never delays a lease heartbeat. The public methods
 * are thread-safe.
 */
public final class FleetMonitor extends VerticleBase implements HealthFeed, EventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(FleetMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration MIN_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_WAIT_FOR_REFRESH = Duration.ofMillis(400);
    private static final Duration MAX_WAIT_FOR_STORES = Duration.ofSeconds(2);

    /** The maximum delay in noticing a change that publishes no event, such as a pause or an external lock. */
    private static final Duration MAX_AGE = Duration.ofSeconds(20);

    private final FleetSources sources;
    private final FleetPoller poller;
    private final BootClock clock;
    private final RepeatingTimer timer;
    private final List<Consumer<HealthReport>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicReference<@Nullable CompletableFuture<Evaluation>> requested = new AtomicReference<>();
    private volatile Optional<Evaluation> latest = Optional.empty();
    private volatile boolean running;

    private Future<?> round = Future.succeededFuture();
    private Duration earliestRound = Duration.ZERO;
    private boolean skipsPause;

    /** A snapshot and the problems found in it. */
    public record Evaluation(FleetSnapshot snapshot, HealthReport report) {}

    public FleetMonitor(LiveConfiguration configuration, FleetSources sources, LocalNode node, BootClock clock) {
        this.sources = sources;
        this.clock = clock;
        poller = new FleetPoller(configuration, sources, node, clock);
        // The Vert.x instance is not known before the deployment.
        Timers timers = (delay, action) -> new VertxTimers(vertx).after(delay, action);
        timer = new RepeatingTimer(timers, "the fleet poll", this::untilNextRound, this::runRound);
        configuration.onChange(next -> wake());
    }

    /** Completes when the node has joined the membership, or after a short timeout if the stores are slow. */
    @Override
    public Future<?> start() {
        running = true;
        woken.set(true);
        Future<?> connected = Future.join(sources.locks().stores().members().stream()
                .map(store -> sources.health().firstAttempt(store.name()))
                .toList());
        round = Future.fromCompletionStage(connected.toCompletionStage(), context)
                .transform(tried -> poller.heartbeat(MAX_AGE));
        round.onComplete(joined -> schedule());
        return bounded(round);
    }

    /** Leaves the membership, so that the node is not reported as gone. */
    @Override
    public Future<?> stop() {
        running = false;
        timer.cancel();
        return bounded(round.transform(polled -> poller.missedRunsStored()))
                .compose(finished -> poller.leave())
                .onFailure(cause -> LOG.warn(
                        "could not leave the fleet, so this node may be reported as gone: {}", cause.getMessage()))
                .otherwiseEmpty();
    }

    private static Future<?> bounded(Future<?> work) {
        return work.timeout(MAX_WAIT_FOR_STORES.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }

    @Override
    public Optional<HealthReport> latest() {
        return latest.map(Evaluation::report);
    }

    /**
     * The record that an earlier process left under this node's name, and that this node's first heartbeat replaces.
     * Completes once a store responds.
     */
    public CompletionStage<Optional<LastRecord>> predecessor() {
        return poller.predecessor();
    }

    /** The snapshot behind {@link #latest()}. */
    public Optional<FleetSnapshot> snapshot() {
        return latest.map(Evaluation::snapshot);
    }

    @Override
    @CanIgnoreReturnValue
    public Runnable subscribe(Consumer<HealthReport> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Evaluates again for a waiting client. Concurrent callers share one round, and get the previous result if it is
     * slow. Completes on the given context.
     */
    public Future<Evaluation> refresh(Context caller) {
        CompletableFuture<Evaluation> result = requestRound();
        wake();
        return Future.fromCompletionStage(
                latest.map(last -> Timeouts.complete(result, last, MAX_WAIT_FOR_REFRESH))
                        .orElse(result),
                caller);
    }

    /**
     * Completes on the given context after a new evaluation, or after a short timeout if the stores are slow. Never
     * fails.
     */
    public Future<?> evaluateNow(Context caller) {
        if (!running) {
            return Future.succeededFuture();
        }
        CompletableFuture<Evaluation> result = requestRound();
        wakeNow();
        return bounded(Future.fromCompletionStage(result, caller));
    }

    private CompletableFuture<Evaluation> requestRound() {
        return requireNonNull(requested.updateAndGet(shared -> shared == null ? new CompletableFuture<>() : shared))
                .copy();
    }

    /**
     * Starts the next round without the usual minimum pause. Use it only for rare changes, such as the start of a
     * drain.
     */
    public void wakeNow() {
        onContext(() -> {
            skipsPause = true;
            schedule();
        });
    }

    /** Receives this node's own events. */
    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof CoordinatorEvent.StoreDown || event instanceof CoordinatorEvent.StoreUp) {
            poller.storesChanged();
            wake();
        } else if (event instanceof CoordinatorEvent.Skipped skip && skip.reason() == SkipReason.UNAVAILABLE) {
            onContext(() -> poller.triggerDropped(skip));
        } else {
            observe(event);
        }
    }

    /**
     * Receives an event of any node. It only brings a round forward, so a lost or forged event cannot falsify the
     * result.
     */
    public void observe(CoordinatorEvent event) {
        if (event instanceof CoordinatorEvent.Released end && !end.succeeded()) {
            wake();
        }
    }

    private void wake() {
        if (!woken.getAndSet(true)) {
            onContext(this::schedule);
        }
    }

    private void onContext(Runnable action) {
        if (running) {
            context.runOnContext(ignored -> action.run());
        }
    }

    private void schedule() {
        if (running && round.isComplete()) {
            timer.start();
        }
    }

    private Duration untilNextRound() {
        if (skipsPause) {
            return Duration.ZERO;
        }
        return woken.get() ? earliestRound.minus(clock.now()) : INTERVAL;
    }

    private Future<?> runRound() {
        woken.set(false);
        skipsPause = false;
        Optional<CompletableFuture<Evaluation>> client = Optional.ofNullable(requested.getAndSet(null));
        Duration started = clock.now();
        round = Future.succeededFuture()
                .compose(begun -> poller.poll(client.isPresent() ? Duration.ZERO : MAX_AGE))
                .map(snapshot -> new Evaluation(snapshot, HealthRules.evaluate(snapshot)))
                .onSuccess(evaluation -> {
                    announce(evaluation);
                    client.ifPresent(waiting -> waiting.complete(evaluation));
                })
                .onFailure(cause -> {
                    LOG.error("could not evaluate the fleet's health", cause);
                    client.ifPresent(waiting -> waiting.completeExceptionally(cause));
                });
        return round.transform(finished -> {
            // The pause keeps the monitor idle most of the time, however many events and clients request rounds.
            Duration pause = MIN_PAUSE.plus(clock.now().minus(started).multipliedBy(4));
            earliestRound = clock.now().plus(Collections.min(List.of(pause, INTERVAL)));
            return Future.succeededFuture();
        });
    }

    private void announce(Evaluation evaluation) {
        latest = Optional.of(evaluation);
        for (Consumer<HealthReport> listener : listeners) {
            try {
                listener.accept(evaluation.report());
            } catch (RuntimeException e) {
                LOG.error("a health listener failed", e);
            }
        }
    }

    /**
     * Records a missed run because a call of {@code exec --slot} found the stores down, unless the job is known to have
     * started since the slot began.
     *
     * @param waited how long ago the call was made
     */
    public void slotMissed(String job, Instant slotStart, Duration waited) {
        onContext(() -> {
            boolean covered = snapshot().stream()
                    .flatMap(fleet -> fleet.jobs().stream())
                    .anyMatch(known ->
                            known.name().equals(job) && known.runs().startedAtMillis() >= slotStart.toEpochMilli());
            // The missed run is dated at the start of the call's minute, so that a run that another server started
            // earlier in that minute makes up for it.
            Instant minute = snapshot()
                    .map(fleet -> fleet.at().minus(waited).truncatedTo(ChronoUnit.MINUTES))
                    .orElse(slotStart);
            if (!covered) {
                poller.slotMissed(job, minute.isAfter(slotStart) ? minute : slotStart);
            }
        });
    }
}
