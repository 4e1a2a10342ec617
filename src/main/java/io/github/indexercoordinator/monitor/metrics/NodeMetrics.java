package io.github.indexercoordinator.monitor.metrics;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.indexer.KilledWork;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Derives counters and timers from the events of this node's runs. Label values are bounded: jobs are the configured
 * ones, and reasons, causes and outcomes are enumerated. Thread-safe.
 */
public final class NodeMetrics implements EventPublisher, TriggerRouter.Observer {
    private static final String INDEXER = "indexer";
    private static final String DISABLED = "indexer.disabled";
    private static final double NANOS = 1e9;
    private static final List<RunOutcome> PUBLISHED_OUTCOMES = List.of(
            RunOutcome.SUCCEEDED,
            RunOutcome.FAILED,
            RunOutcome.TIMED_OUT,
            RunOutcome.LOCK_LOST,
            RunOutcome.INTERRUPTED);

    private final MeterRegistry registry;
    private final LongSupplier nanos;
    private final LastSuccesses successes;
    private final Map<String, LastRun> runs = new ConcurrentHashMap<>();
    private volatile Map<String, Duration> heartbeatIntervals = Map.of();
    private volatile Set<String> disabled = Set.of();
    /** The lease renewal timers, by store name. */
    private final Map<String, Timer> heartbeats = new ConcurrentHashMap<>();

    /**
     * Creates the meters in a registry.
     *
     * @param heartbeats each job's heartbeat interval
     * @param clock used to reject successes that are dated in the future
     * @param nanos a monotonic clock with an arbitrary origin
     */
    public NodeMetrics(
            MeterRegistry registry, Map<String, Duration> heartbeats, InstantSource clock, LongSupplier nanos) {
        this.registry = registry;
        this.nanos = nanos;
        successes = new LastSuccesses(registry, heartbeats.keySet(), clock);
        setJobs(heartbeats);
        Gauge.builder(
                        "indexer.runs.active",
                        runs,
                        all -> all.values().stream().filter(LastRun::holds).count())
                .description("Runs that hold their locks on this node")
                .register(registry);
    }

    /** Sets the current jobs and their heartbeat intervals. A removed job keeps its meters until its run ends. */
    public synchronized void setJobs(Map<String, Duration> intervals) {
        heartbeatIntervals = Map.copyOf(intervals);
        successes.setJobs(intervals.keySet());
        intervals.forEach((job, interval) -> {
            if (!runs.containsKey(job)) {
                runs.put(job, new LastRun(job, interval));
                registerAtZero(job);
            }
        });
        dropRemoved(runs.keySet());
    }

    /**
     * Creates a job's series at zero, because Prometheus's {@code increase()} misses the first event of a series that
     * appears with the value 1. Only two skip reasons are included, because each series is multiplied by the number of
     * jobs and nodes.
     */
    private void registerAtZero(String job) {
        for (RunOutcome outcome : PUBLISHED_OUTCOMES) {
            var unused = runTimer(job, outcome);
        }
        for (RunInfo.Reason reason : RunInfo.Reason.values()) {
            var unused = started(job, label(reason));
        }
        for (Lease.Loss cause : Lease.Loss.values()) {
            var unused = lost(job, label(cause));
        }
        for (SkipReason reason : List.of(SkipReason.HELD, SkipReason.UNAVAILABLE)) {
            var unused = skipped(job, reason);
        }
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Drops the meters of those jobs that are neither configured nor running, in one pass over the registry. */
    private synchronized void dropRemoved(Set<String> jobs) {
        Set<String> removed = jobs.stream()
                .filter(job -> {
                    LastRun run = runs.get(job);
                    return run != null && !heartbeatIntervals.containsKey(job) && !run.holds();
                })
                .collect(Collectors.toCollection(HashSet::new));
        if (!removed.isEmpty()) {
            runs.keySet().removeAll(removed);
            registry.getMeters().stream()
                    .filter(meter -> removed.contains(meter.getId().getTag(INDEXER)))
                    .forEach(registry::remove);
        }
    }

    /** Exports which jobs are disabled. A job gets its series when it is first disabled. */
    public void setDisabled(Collection<IndexerSettings> jobs) {
        disabled = jobs.stream()
                .filter(job -> !job.policy().enabled())
                .map(IndexerSettings::id)
                .collect(Collectors.toUnmodifiableSet());
        for (String job : disabled) {
            if (registry.find(DISABLED).tag(INDEXER, job).gauge() == null) {
                Gauge.builder(DISABLED, () -> disabled.contains(job) ? 1 : 0)
                        .description("Whether the job has enabled: false")
                        .tag(INDEXER, job)
                        .register(registry);
            }
        }
    }

    /** The time of each job's last success. */
    public LastSuccesses successes() {
        return successes;
    }

    /**
     * Exports the backlog of a Magento indexer's view.
     *
     * @param changes called at each scrape, on another thread; must return immediately
     */
    public void registerBacklog(String indexer, Supplier<Number> changes) {
        Gauge.builder("indexer.backlog", changes)
                .description("Pending changes of the Magento view")
                .tag(INDEXER, indexer)
                .register(registry);
    }

    /**
     * Exports a lock store's availability and lease renewal time.
     *
     * @param responds called at each scrape, on another thread; must return immediately
     */
    public void registerStore(String store, BooleanSupplier responds) {
        Gauge.builder("indexer.store.up", () -> responds.getAsBoolean() ? 1 : 0)
                .description("Whether this node can reach the lock store")
                .tag("store", store)
                .register(registry);
        heartbeats.put(
                store,
                Timer.builder("indexer.lock.heartbeat")
                        .description("Lease renewal time")
                        .tag("store", store)
                        .publishPercentileHistogram()
                        .minimumExpectedValue(Duration.ofMillis(1))
                        .maximumExpectedValue(Duration.ofSeconds(5))
                        .register(registry));
    }

    /**
     * Starts timing a lease renewal in a store that was passed to {@link #registerStore}. Run the result when the
     * renewal has succeeded or failed.
     */
    public Runnable heartbeat(String store) {
        Timer.Sample sample = Timer.start(registry);
        return () -> sample.stop(Objects.requireNonNull(heartbeats.get(store)));
    }

    @Override
    public Consumer<JsonObject> onTrigger(Trigger trigger) {
        Timer.Sample begun = Timer.start(registry);
        return decision -> {
            if (EventReader.read(decision, LockWon.class).isPresent()) {
                begun.stop(Timer.builder("indexer.trigger.to.won")
                        .description("Time from a trigger to acquiring the lock")
                        .tag(INDEXER, trigger.job())
                        .register(registry));
            }
        };
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        event.indexer().map(runs::get).ifPresent(run -> run.onEvent(event));
        if (event instanceof LockWon won) {
            started(won.indexerId(), won.reason()).increment();
        } else if (event instanceof Skipped skipped) {
            skipped(skipped.indexerId(), skipped.reason()).increment();
        } else if (event instanceof LockLost lost) {
            lost(lost.indexerId(), lost.cause()).increment();
        } else if (event instanceof Released released) {
            released(released);
            dropRemoved(Set.of(released.indexerId()));
        }
    }

    private void released(Released released) {
        runTimer(released.indexerId(), released.outcome()).record(released.duration());
        released.detail()
                .filter(detail -> !released.outcome().deferred())
                // The names of the killed programs would make the number of series unlimited.
                .map(detail -> KilledWork.isMentionedIn(detail) ? "killed-children" : detail)
                .ifPresent(detail -> counter(
                                "indexer.run.failed",
                                "Failed runs with a known cause",
                                released.indexerId(),
                                "detail",
                                detail)
                        .increment());
        if (released.succeeded()) {
            successes.succeeded(released.indexerId(), released.at());
        }
    }

    private Timer runTimer(String job, RunOutcome outcome) {
        return Timer.builder("indexer.run")
                .description("Run duration")
                .tag(INDEXER, job)
                .tag("outcome", outcome.label())
                .register(registry);
    }

    private Counter started(String job, String reason) {
        return counter("indexer.lock.won", "Runs started", job, "reason", reason);
    }

    private Counter skipped(String job, SkipReason reason) {
        return counter("indexer.lock.skipped", "Triggers skipped on this node", job, "reason", reason.label());
    }

    private Counter lost(String job, String cause) {
        return counter("indexer.lock.lost", "Leases lost during a run", job, "cause", cause);
    }

    private Counter counter(String name, String description, String indexer, String tag, String value) {
        return Counter.builder(name)
                .description(description)
                .tag(INDEXER, indexer)
                .tag(tag, value)
                .register(registry);
    }

    /** Tracks one job's last run on this node: whether it holds its lock, and whether its lease is renewed in time. */
    private final class LastRun {
        private final String indexer;
        private Duration heartbeat;
        private final Counter late;
        private boolean present;
        private long since;
        private long renewed;
        private Duration ttl = Duration.ZERO;
        private double startedAt;

        LastRun(String indexer, Duration heartbeat) {
            this.indexer = indexer;
            this.heartbeat = heartbeat;
            late = Counter.builder("indexer.lock.heartbeat.late")
                    .description("Leases that were not renewed within one and a half heartbeats")
                    .tag(INDEXER, indexer)
                    .register(registry);
            show("indexer.lock.held", "Time that the current run has held its lock, or 0", this::heldFor);
        }

        private void show(String name, String description, Supplier<Number> seconds) {
            Gauge.builder(name, seconds)
                    .description(description)
                    .baseUnit("seconds")
                    .tag(INDEXER, indexer)
                    .register(registry);
        }

        synchronized void onEvent(CoordinatorEvent event) {
            if (event instanceof LockWon won) {
                if (startedAt == 0) {
                    show("indexer.run.started.timestamp", "Start time of the last run on this node", this::startedAt);
                }
                present = true;
                since = nanos.getAsLong();
                renewed = since;
                ttl = won.ttl();
                heartbeat = heartbeatIntervals.getOrDefault(indexer, heartbeat);
                startedAt = won.at().toEpochMilli() / 1000.0;
            } else if (event instanceof Heartbeat) {
                countIfLate();
                renewed = nanos.getAsLong();
            } else if (event instanceof LockLost) {
                countIfLate();
            } else if (event instanceof Released) {
                present = false;
            }
        }

        private void countIfLate() {
            if (present && (nanos.getAsLong() - renewed) * 2 > heartbeat.toNanos() * 3) {
                late.increment();
            }
        }

        private synchronized double heldFor() {
            return holds() ? (nanos.getAsLong() - since) / NANOS : 0;
        }

        private synchronized double startedAt() {
            return startedAt;
        }

        /**
         * Whether the run still holds its lock. Also checks the TTL, because a lock that is left to expire produces no
         * {@code released} event.
         */
        synchronized boolean holds() {
            return present && nanos.getAsLong() - renewed < ttl.toNanos();
        }
    }
}
