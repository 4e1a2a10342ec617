package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.World;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** All lock stores of a history. */
final class Stores {
    final List<Store> all;
    final int quorum;

    private final World world;

    /**
     * Creates the stores of the setup's topology.
     *
     * @param subscribers receives each published event, and the store that published it
     */
    Stores(World world, Setup setup, BiConsumer<Store, JsonObject> subscribers) {
        this.world = world;
        List<String> names = setup.storeNames();
        Dice dice = world.dice("clocks");
        all = IntStream.range(0, names.size())
                .mapToObj(i -> new Store(
                        world,
                        names.get(i),
                        setup.topology == Topology.REDIS_AND_MYSQL && i == 1,
                        i == 0 ? 0 : clockOffset(dice),
                        subscribers))
                .toList();
        quorum = setup.topology == Topology.REDLOCK ? 2 : 1;
    }

    /** With a chance of 50%, a store shares the first store's clock. Otherwise its clock differs by up to 20 ms. */
    private static long clockOffset(Dice dice) {
        return dice.chance(0.5) ? 0 : dice.upTo(40 * MS) - 20 * MS;
    }

    boolean areSeveral() {
        return all.size() > 1;
    }

    List<Connection> connect(Host host, Connection.Role role) {
        return all.stream()
                .map(store -> new Connection(world, store, host, role))
                .toList();
    }

    LockStores lockStores(Host host, Connection.Role role) {
        return lockStores(connect(host, role));
    }

    LockStores lockStores(List<Connection> connections) {
        Duration timeout = Duration.ofMillis(Connection.TIMEOUT / MS);
        return new LockStores(
                connections.stream()
                        .map(connection -> new LockStores.Member(connection, false, timeout))
                        .toList(),
                quorum);
    }

    /** Publishes through the first Redis server that the host reaches. */
    void publish(Host host, JsonObject event) {
        all.stream()
                .filter(store -> store.redis && store.isReadableFrom(host.machine))
                .findFirst()
                .ifPresent(store -> store.publish(event));
    }

    boolean deliversEventsTo(Host host) {
        return all.stream().anyMatch(store -> store.redis && store.isReadableFrom(host.machine));
    }

    /** Whether enough stores are up, and have been for this TTL in µs since any restart, for a run to start. */
    boolean canGrant(long ttl) {
        long ready = grantor().map(List::of).orElse(all).stream()
                .filter(store -> store.state() == Store.State.UP)
                .filter(store -> store.uptime().compareTo(Duration.ofMillis(ttl / MS)) >= 0)
                .count();
        return ready >= quorum;
    }

    /** The data losses of all stores, oldest first. */
    List<Store.DataLoss> losses() {
        return all.stream()
                .flatMap(store -> store.losses().stream())
                .sorted(Comparator.comparingLong(Store.DataLoss::at))
                .toList();
    }

    /** When the last of the stores first recorded that runs of this job are expected. */
    long scheduleStoredAt(String job) {
        return all.stream()
                .mapToLong(store -> store.scheduleStoredAt(job))
                .max()
                .orElseThrow();
    }

    Optional<Store> grantor() {
        return all.stream().filter(store -> store.grants).findFirst();
    }

    /**
     * The first data loss that erased a write of this period, if too few stores are sure to have kept that write. A
     * store that was unusable for some machine may never have received it.
     */
    Optional<Store.DataLoss> lossOf(long from, long to) {
        long intact = all.stream()
                .filter(store -> store.losses().stream().noneMatch(loss -> loss.erased(from, to)))
                .filter(store -> !store.wasUnusable(from, to))
                .count();
        return losses().stream()
                .filter(loss -> loss.erased(from, to))
                .findFirst()
                .filter(loss -> intact < quorum);
    }

    /** A store that some machine could not write to during this period. */
    Optional<Store> unusable(long from, long to) {
        return all.stream().filter(store -> store.wasUnusable(from, to)).findFirst();
    }

    /** With Redis and MySQL, the store that the reader cannot reach, if the other one may have missed a write. */
    Optional<String> hiddenFrom(Host reader, long from, long to) {
        return grantor()
                .flatMap(mysql -> all.stream()
                        .filter(store -> !store.isReadableFrom(reader.machine))
                        .filter(store -> all.stream().anyMatch(other -> other != store && other.wasUnusable(from, to)))
                        .map(store -> "only " + store.name + " has it, which " + reader.name + " cannot reach")
                        .findFirst());
    }
}
