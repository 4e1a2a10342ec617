package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Schedule;
import io.github.indexercoordinator.event.RunDurations;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.contention.Contention;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.monitor.status.JobJson;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.LedgerCache.Entry;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /api/overview} returns each job's recent activity. {@code GET /api/locks} returns the current lock holders
 * in the fleet and the state of the stores. The dashboard loads both as its initial state, and then applies events.
 */
public final class OverviewRoutes implements HttpRoutes {
    private static final int HOURS = 24;
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final String node;
    private final Supplier<Map<String, IndexerSettings>> jobs;
    private final KnownJobs configured;
    private final Function<Instant, Future<Contention>> past;
    private final ResponseCache<Contention> contentionCache;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();
    private final LedgerCache ledgers;
    private final LockOperations operations;
    private final ResponseCache<List<LockStatus>> programs;
    private final LockStores stores;
    private final StoreHealth health;
    private final Supplier<JsonObject> fleet;
    private final InstantSource clock;

    private Future<Map<String, Entry>> reading = Future.succeededFuture(Map.of());
    private Instant refreshedAt = Instant.MIN;

    /** @param fleet supplies the list of nodes and the warnings about them */
    public OverviewRoutes(
            Vertx vertx,
            String node,
            Supplier<Map<String, IndexerSettings>> jobs,
            KnownJobs configured,
            Function<Instant, Future<Contention>> past,
            LockStores stores,
            LedgerCache ledgers,
            StoreHealth health,
            Supplier<JsonObject> fleet,
            InstantSource clock) {
        this.node = node;
        this.jobs = jobs;
        this.configured = configured;
        this.past = past;
        contentionCache = new ResponseCache<>(vertx);
        this.stores = stores;
        this.health = health;
        this.fleet = fleet;
        operations = new LockOperations(stores);
        programs = new ResponseCache<>(vertx);
        this.clock = clock;
        this.ledgers = ledgers;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/overview").handler(this::overview);
        router.get("/api/locks").handler(this::locks);
    }

    private void overview(RoutingContext request) {
        Instant firstHour = clock.instant().truncatedTo(ChronoUnit.HOURS).minus(HOURS - 1, ChronoUnit.HOURS);
        Optional<Instant> dueAfter = Parameters.time(request, "dueAfter", clock.instant());
        // The history from before a reload, or from during an outage, must not be served afterwards.
        List<Optional<Instant>> storeChanges = stores.members().stream()
                .map(store -> health.status(store.name()).map(StoreHealth.Status::since))
                .toList();
        contentionCache
                .get(
                        firstHour + " " + jobs.get().keySet().hashCode() + " " + storeChanges,
                        () -> limiter.submit(() -> past.apply(firstHour)))
                .map(known -> overview(known, dueAfter, request))
                .onSuccess(request::json)
                .onFailure(cause -> ErrorResponses.failHistoryRead(request, cause));
    }

    private JsonObject overview(Contention known, Optional<Instant> dueAfter, RoutingContext request) {
        JsonArray all = new JsonArray();
        JobJson jobJson = new JobJson(clock.instant());
        JobJson dueJson = dueAfter.map(JobJson::new).orElse(jobJson);
        jobs.get().values().stream().filter(job -> known.covers(job.id())).forEach(indexer -> {
            JsonObject past = known.past(indexer.id());
            List<JsonObject> events = past.getJsonArray("events").stream()
                    .map(JsonObject.class::cast)
                    .toList();
            RunDurations lengths = RunDurations.of(events, indexer);
            all.add(settings(indexer)
                    .mergeIn(jobJson.write(indexer))
                    .put("firstDueAt", dueJson.firstDue(indexer))
                    .put(
                            "tooLongMs",
                            lengths.hungAfter().map(Duration::toMillis).orElse(null))
                    .put("usualMs", lengths.median().map(Duration::toMillis).orElse(null))
                    .put("runs", RunSummaries.of(events))
                    .mergeIn(past)
                    .put("events", TokenRule.visible(request, events.stream())));
        });
        return head(clock.instant())
                .put("user", ProxyLogin.user(request).orElse(null))
                .put("complete", known.partial().isEmpty())
                .put("partial", new JsonArray(known.partial()))
                .put("hoursFrom", known.since().toString())
                .put("until", known.until().toString())
                .put("indexers", all);
    }

    private JsonObject head(Instant now) {
        return new JsonObject().put("node", node).put("at", now.toString());
    }

    private JsonObject settings(IndexerSettings indexer) {
        return (configured.contains(indexer.id()) ? new JsonObject() : JsonObject.of("removed", true))
                .put("indexer", indexer.id())
                .put("groups", new JsonArray(indexer.groups()))
                .put("whenBusy", indexer.whenBusy().name().toLowerCase(Locale.ROOT))
                .put("schedule", first(indexer.schedules()))
                .put("schedules", schedules(indexer.schedules()))
                .put("expectSchedule", first(indexer.policy().expectSchedules()))
                .put("expectSchedules", schedules(indexer.policy().expectSchedules()))
                .put(
                        "expectEveryMs",
                        indexer.policy().expectEvery().map(Duration::toMillis).orElse(null))
                .put("after", new JsonArray(indexer.policy().after()))
                .put("timeoutMs", indexer.timeout().toMillis())
                .put("ttlMs", indexer.ttl().toMillis())
                .put("heartbeatMs", indexer.heartbeat().toMillis())
                .put("minIntervalMs", indexer.minInterval().toMillis());
    }

    private static JsonArray schedules(List<Schedule> schedules) {
        return new JsonArray(schedules.stream().map(OverviewRoutes::schedule).toList());
    }

    private static @Nullable JsonObject first(List<Schedule> schedules) {
        return schedules.isEmpty() ? null : schedule(schedules.get(0));
    }

    private static JsonObject schedule(Schedule schedule) {
        return JsonObject.of(
                "cron",
                schedule.expression().toString(),
                "zone",
                schedule.zone().getId());
    }

    private void locks(RoutingContext request) {
        readLocks()
                .map(entries -> locks(entries, request))
                .compose(answer -> programs.get("", operations::namedSocketLocks)
                        .map(held -> answer.put("programs", LockJson.programs(held))))
                .onSuccess(request::json)
                .onFailure(request::fail);
    }

    /**
     * Reads the locks from the stores. Pauses and external locks publish no event, so the entries that were cached for
     * health checks or follow-ups may be stale. Requests within {@link #MAX_AGE} share one read, except for the locks
     * that events have invalidated.
     */
    private Future<Map<String, Entry>> readLocks() {
        if (reading.isComplete()) {
            Set<String> names = jobs.get().values().stream()
                    .flatMap(job -> job.lockNames().stream())
                    .collect(Collectors.toSet());
            Instant now = clock.instant();
            if (now.isBefore(refreshedAt.plus(MAX_AGE))) {
                reading = ledgers.read(names, status -> MAX_AGE);
            } else {
                refreshedAt = now;
                reading = ledgers.refresh(names);
            }
        }
        return reading;
    }

    private JsonObject lockJson(Entry entry, Function<LockStatus, JsonObject> writer) {
        AsyncResult<LockStatus> status = entry.status();
        JsonObject lock = status.succeeded() ? writer.apply(status.result()) : LockJson.unreachable(status.cause());
        return lock.put("ageMs", ledgers.age(entry).toMillis());
    }

    private JsonObject locks(Map<String, Entry> entries, RoutingContext request) {
        Map<String, JsonObject> known = new HashMap<>();
        Map<String, JsonObject> held = new HashMap<>();
        String groupPrefix = IndexerSettings.lockName("");
        entries.forEach((name, entry) -> {
            if (name.startsWith(groupPrefix)) {
                held.put(
                        name.substring(groupPrefix.length()),
                        lockJson(entry, status -> LockJson.held(status.holder())));
            } else {
                known.put(name, lockJson(entry, LockJson::write).put("restartWaitMs", restartWaitMs(name)));
            }
        });
        known.values().forEach(lock -> TokenRule.hideOutput(request, lock));
        JsonArray seen = new JsonArray();
        stores.members().forEach(store -> seen.add(json(store)));
        return head(clock.instant())
                .put("stores", seen)
                .mergeIn(fleet.get())
                .put("locks", named("indexer", known))
                .put("groups", groups(held, known.values()));
    }

    private @Nullable Long restartWaitMs(String job) {
        return Optional.ofNullable(jobs.get().get(job))
                .flatMap(settings -> stores.restartWaitLeft(settings.ttl()))
                .map(Duration::toMillis)
                .orElse(null);
    }

    /** A group has the fields of a job's lock. It has no ledger, so the run's details come from the job holding it. */
    private static JsonArray groups(Map<String, JsonObject> groups, Collection<JsonObject> jobs) {
        JsonArray all = named("group", groups);
        for (int i = 0; i < all.size(); i++) {
            JsonObject group = all.getJsonObject(i);
            List.of("fence", "lastRun", "lastDetail", "waiting", "paused").forEach(group::putNull);
            String owner = group.getString("holderOwner");
            jobs.stream()
                    .filter(job -> owner != null && owner.equals(job.getString("holderOwner")))
                    .findFirst()
                    .ifPresent(job ->
                            group.put("fence", job.getValue("fence")).put("intoRunMs", job.getValue("intoRunMs")));
        }
        return all;
    }

    private static JsonArray named(String as, Map<String, JsonObject> locks) {
        JsonArray all = new JsonArray();
        locks.forEach((name, lock) -> all.add(new JsonObject().put(as, name).mergeIn(lock)));
        return all;
    }

    private JsonObject json(LockStores.Member store) {
        Optional<StoreHealth.Status> seen = health.status(store.name());
        return new JsonObject()
                .put("store", store.name())
                .put("required", store.required())
                .put("answers", seen.map(StoreHealth.Status::isUp).orElse(false))
                .put("since", seen.map(known -> known.since().toString()).orElse(null))
                .put("error", health.error(store.name()).orElse(null));
    }
}
