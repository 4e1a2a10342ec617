package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads Magento's {@code cron_schedule} table once a minute while {@code magento.monitorCron} is set. It shares its
 * findings with the other nodes, and keeps a copy that restores them if a store loses its data.
 */
public final class CronMonitor extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(CronMonitor.class);
    private static final String ACTIVITY = "magento-cron";
    private static final String ACTIVITY_NAME = "activity";
    private static final String JOBS = "magento-cron-job";
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    /** Leaves time for the stores to connect. */
    private static final Duration FIRST_POLL = Duration.ofSeconds(3);
    /** MySQL's errors for a missing column, a denied table, a denied column and a missing table. */
    private static final Set<String> SETUP_ERRORS = Set.of("1054", "1142", "1143", "1146");

    private final Supplier<Configuration> configuration;
    private final Optional<ShopDatabase> database;
    private final SharedRecords records;
    private final Function<String, Future<LockStatus>> locks;
    private final UnaryOperator<String> mask;
    private CronHealth known = CronHealth.NONE;
    private volatile Optional<Findings> findings = Optional.empty();

    /** While the table is unreadable, earlier faults stay listed, because nothing shows that they have ended. */
    private record Findings(CronHealth health, Optional<Problem> unreadable) {}

    public CronMonitor(
            Supplier<Configuration> configuration,
            Optional<ShopDatabase> database,
            SharedRecords records,
            Function<String, Future<LockStatus>> locks,
            UnaryOperator<String> mask) {
        this.configuration = configuration;
        this.database = database;
        this.records = records;
        this.locks = locks;
        this.mask = mask;
        records.validate(ACTIVITY, value -> CronActivity.fromJson(value).isPresent());
        records.validate(JOBS, value -> CronStreak.fromJson(value).isPresent());
    }

    /**
     * The current faults; empty before the first poll, and while the database or the lock stores are unreachable.
     * Thread-safe.
     */
    public Optional<List<Problem>> faults() {
        Optional<MagentoSettings> settings = settings();
        if (settings.isEmpty()) {
            return Optional.of(List.of());
        }
        return findings.map(found -> {
            List<Problem> faults = new ArrayList<>(found.unreadable().stream().toList());
            faults.addAll(found.health().faults(settings.get()::ignoresCronJob));
            return faults;
        });
    }

    private Optional<MagentoSettings> settings() {
        return configuration.get().magento().filter(MagentoSettings::monitorCron);
    }

    @Override
    public Future<?> start() {
        Runnable tick = () -> poll().onFailure(cause -> LOG.debug("cannot check Magento's cron", cause));
        RepeatingTimer.of(new VertxTimers(vertx), "the check of Magento's cron", () -> INTERVAL, tick)
                .startAfter(FIRST_POLL);
        return Future.succeededFuture();
    }

    Future<?> poll() {
        Optional<MagentoSettings> settings = settings();
        if (settings.isEmpty()) {
            findings = Optional.empty();
            return Future.succeededFuture();
        }
        return load().compose(stored -> {
                    known = known.merge(stored);
                    return observe(settings.get()).compose(unreadable -> {
                        findings = Optional.of(new Findings(known, unreadable));
                        return unreadable.isPresent() ? Future.succeededFuture() : save(stored);
                    });
                })
                .onFailure(cause -> findings = Optional.empty());
    }

    /** Reads the table and adds the result to the known state. Returns a problem if the setup prevents the read. */
    private Future<Optional<Problem>> observe(MagentoSettings settings) {
        if (database.isEmpty()) {
            return Future.succeededFuture(Optional.of(CronHealth.unreadable("no database is configured")));
        }
        UnaryOperator<String> output = configuration.get().events().outputTail() == 0 ? message -> "" : mask;
        return CronSchedule.read(database.get(), output)
                .compose(table -> suspendedAt(settings, table.at()).map(suspendedAt -> {
                    known = known.after(table, suspendedAt);
                    return Optional.<Problem>empty();
                }))
                .recover(cause -> cause instanceof LinkFailure error && SETUP_ERRORS.contains(error.code())
                        ? Future.succeededFuture(Optional.of(CronHealth.unreadable(String.valueOf(error.getMessage()))))
                        : Future.failedFuture(cause));
    }

    private Future<Instant> suspendedAt(MagentoSettings settings, Instant now) {
        Path flag = settings.root().resolve("var/.maintenance.flag");
        return Future.fromCompletionStage(
                        FileAccess.to(flag).start(() -> Files.exists(flag)), vertx.getOrCreateContext())
                .compose(maintenance -> maintenance
                        ? Future.succeededFuture(now)
                        : locks.apply(Deployment.LOCK).map(lock -> deployedAt(lock, now)));
    }

    /** The end of the last deployment, converted from the lock store's clock to the database's. */
    private static Instant deployedAt(LockStatus lock, Instant now) {
        Instant storeNow = Instant.ofEpochMilli(lock.clockMicros() / 1000);
        return new Deployment(lock)
                .period()
                .map(period -> now.minus(Duration.between(period.end(), storeNow)))
                .orElse(Instant.EPOCH);
    }

    private Future<CronHealth> load() {
        Future<Optional<SharedRecord>> activity = records.read(ACTIVITY, ACTIVITY_NAME);
        Future<List<SharedRecord>> jobs = records.list(JOBS);
        return Future.all(activity, jobs).map(both -> {
            Map<String, CronStreak> streaks = new TreeMap<>();
            jobs.result().forEach(job -> CronStreak.fromJson(job.value()).ifPresent(it -> streaks.put(job.name(), it)));
            return new CronHealth(
                    activity.result()
                            .flatMap(record -> CronActivity.fromJson(record.value()))
                            .orElse(CronActivity.NONE),
                    streaks);
        });
    }

    /**
     * Writes the activity and the changed jobs, one record at a time so that lock renewals do not queue behind the
     * writes. The next poll repeats a write that failed or that another node overwrote.
     */
    private Future<Void> save(CronHealth stored) {
        Future<Void> written =
                records.put(ACTIVITY, ACTIVITY_NAME, known.activity().toJson(), CronStreak.REMEMBERED);
        for (Map.Entry<String, CronStreak> job : known.jobs().entrySet()) {
            if (!job.getValue().equals(stored.jobs().get(job.getKey()))) {
                written = written.compose(previous ->
                        records.put(JOBS, job.getKey(), job.getValue().toJson(), CronStreak.REMEMBERED));
            }
        }
        return written.onFailure(cause -> LOG.debug("cannot share the state of Magento's cron", cause))
                .otherwiseEmpty();
    }
}
