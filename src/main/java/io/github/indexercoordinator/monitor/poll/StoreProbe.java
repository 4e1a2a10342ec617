package io.github.indexercoordinator.monitor.poll;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Checks which lock stores are usable, and tracks their clock. Confined to one context. */
final class StoreProbe {
    /** The lock that a probe reads. No job can have this name, so there is no data to return and the read is cheap. */
    private static final String UNUSED_LOCK = "#probe";

    /** The error code of a Redis that is reading its data from disk. */
    private static final String REDIS_IS_LOADING = "LOADING";

    private final FleetSources sources;
    private final BootClock clock;
    private final Supplier<Configuration> configuration;
    private final StoppageTracker stoppages;
    private final Duration startedAt;
    private boolean hadQuorum;
    private List<StoreStatus> stores = List.of();
    private Instant storeTimeAtBoot;

    StoreProbe(FleetSources sources, BootClock clock, Supplier<Configuration> configuration) {
        this.sources = sources;
        this.clock = clock;
        this.configuration = configuration;
        stoppages = new StoppageTracker(sources.locks().stores(), clock);
        startedAt = clock.now();
        storeTimeAtBoot = Instant.now().minus(clock.now());
    }

    /**
     * The current time by the stores' clock, so that a node with a wrong clock reaches the same results as the others.
     */
    Instant now() {
        return storeTimeAtBoot.plus(clock.now()).truncatedTo(ChronoUnit.MILLIS);
    }

    /** The result of the last probe. */
    List<StoreStatus> stores() {
        return stores;
    }

    /** Probes every store, and updates {@link #stores()} and the clock. Never fails. */
    Future<?> probe() {
        Map<String, Future<?>> probes = new HashMap<>();
        List<Instant> bootTimes = new ArrayList<>();
        for (LockStores.Member member : sources.locks().stores().members()) {
            probes.put(member.name(), member.store().read(List.of(UNUSED_LOCK)).compose(view -> {
                bootTimes.add(Instant.ofEpochMilli(view.clockMicros() / 1000).minus(clock.now()));
                return probeWrite(member.name());
            }));
        }
        return Future.join(List.copyOf(probes.values())).transform(done -> {
            storeTimeAtBoot = bootTimes.stream().max(Comparator.naturalOrder()).orElse(storeTimeAtBoot);
            update(member -> error(member, requireNonNull(probes.get(member.name()))));
            return Future.succeededFuture();
        });
    }

    private void update(Function<LockStores.Member, Optional<String>> errors) {
        LockStores all = sources.locks().stores();
        List<LockStore> up = all.members().stream()
                .filter(member -> errors.apply(member).isEmpty())
                .map(LockStores.Member::store)
                .toList();
        hadQuorum |= up.size() >= all.quorum();
        stoppages.update(up, configuration.get());
        stores = all.members().stream()
                .map(member -> status(member, errors.apply(member)))
                .toList();
    }

    /**
     * Tests a write, because a full Redis serves reads but refuses every write. This write changes nothing, because its
     * key never exists.
     */
    private Future<Void> probeWrite(String store) {
        RedisLink redis = sources.redis().get(store);
        if (redis == null) {
            return Future.succeededFuture();
        }
        return redis.send(Request.cmd(Command.SET)
                        .arg(sources.names().stream() + ":never")
                        .arg("")
                        .arg("XX"))
                .<Void>mapEmpty()
                .recover(cause ->
                        cause instanceof LinkFailure failure && failure.code().equals("NOPERM")
                                ? Future.succeededFuture()
                                : Future.failedFuture(cause));
    }

    private Optional<String> error(LockStores.Member member, Future<?> probe) {
        return sources.health()
                .error(member.name())
                .or(() -> Optional.ofNullable(probe.cause()).map(cause -> String.valueOf(cause.getMessage())));
    }

    private StoreStatus status(LockStores.Member member, Optional<String> error) {
        // If a store is down at the first probe, the start of its outage is unknown.
        Optional<Instant> since = stores.stream()
                .filter(before -> error.isPresent() && before.name().equals(member.name()))
                .findFirst()
                .map(before -> before.since().orElseGet(this::now));
        Optional<String> remedy = sources.health()
                .status(member.name())
                .flatMap(StoreHealth.Status::advice)
                .map(advice -> Character.toUpperCase(advice.charAt(0)) + advice.substring(1));
        boolean starting = remedy.isEmpty() && error.filter(this::mayBeStarting).isPresent();
        return new StoreStatus(
                member.name(), member.required(), since, error, remedy, starting, stoppages.of(member.store(), now()));
    }

    /** Whether this process has just started, and either its host has just booted or Redis is loading its data. */
    private boolean mayBeStarting(String error) {
        if (hadQuorum || clock.now().minus(startedAt).compareTo(AlertDelays.STARTING_STORE) >= 0) {
            return false;
        }
        return startedAt.compareTo(AlertDelays.BOOT) < 0 || error.contains(REDIS_IS_LOADING);
    }
}
