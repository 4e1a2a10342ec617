package io.github.indexercoordinator.monitor.poll;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks which lock stores are usable, and tracks their clock. Confined to one context. */
final class StoreProbe {
    /** The lock that a probe reads. No job can have this name, so there is no data to return and the read is cheap. */
    private static final String UNUSED_LOCK = "#probe";

    private final FleetSources sources;
    private final BootClock clock;
    private List<StoreStatus> stores = List.of();
    private Instant storeTimeAtBoot;

    StoreProbe(FleetSources sources, BootClock clock) {
        this.sources = sources;
        this.clock = clock;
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
            stores = sources.locks().stores().members().stream()
                    .map(member -> status(member, requireNonNull(probes.get(member.name()))))
                    .toList();
            return Future.succeededFuture();
        });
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

    private StoreStatus status(LockStores.Member member, Future<?> probe) {
        Optional<String> error = sources.health()
                .error(member.name())
                .or(() -> Optional.ofNullable(probe.cause()).map(cause -> String.valueOf(cause.getMessage())));
        // If a store is down at the first probe, the start of its outage is unknown.
        Optional<Instant> since = stores.stream()
                .filter(before -> error.isPresent() && before.name().equals(member.name()))
                .findFirst()
                .map(before -> before.since().orElseGet(this::now));
        Optional<String> remedy = sources.health()
                .status(member.name())
                .flatMap(StoreHealth.Status::advice)
                .map(advice -> Character.toUpperCase(advice.charAt(0)) + advice.substring(1));
        return new StoreStatus(member.name(), member.required(), since, error, remedy);
    }
}
