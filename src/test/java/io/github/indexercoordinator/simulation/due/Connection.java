package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.store.records.RecordStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One process's connection to one {@link Store}. */
final class Connection implements LockStore, RecordStore {
    static final long TIMEOUT = 1000 * MS;

    /** A statement that has timed out can still be applied for this long. */
    private static final long LATEST_WRITE = 3 * TIMEOUT;

    /** The name that the monitor reads to check the store. */
    private static final String PROBE = "#probe";

    private final World world;
    private final Store store;
    private final Host host;
    private final Role role;
    private boolean probed;

    enum Role {
        /** Requests take a moment, so that those of several processes interleave. */
        LOCKS,
        /** Requests are answered at once, because polling would otherwise dominate the simulation's running time. */
        POLLS
    }

    Connection(World world, Store store, Host host, Role role) {
        this.world = world;
        this.store = store;
        this.host = host;
        this.role = role;
    }

    @Override
    public Duration timeSinceDataLoss() {
        return store.uptime();
    }

    @Override
    public Future<Duration> dataAge() {
        return send(store::dataAge);
    }

    @Override
    public boolean isConfirmedDown() {
        return !store.isReadableFrom(host.machine);
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return send(() -> store.clearLapse(name, seen));
    }

    @Override
    public String name() {
        return store.name;
    }

    @Override
    public boolean publishesEvents() {
        return store.redis;
    }

    @Override
    public Future<View> read(List<String> names) {
        return names.get(0).equals(PROBE) ? probe() : send(names.get(0), () -> store.readLocks(names));
    }

    /**
     * Fails if the store is not writable, because the real probe also tries a write. The first probe of Redis or of a single store always succeeds,
     * because the monitor would otherwise fall back to the machine's clock.
     */
    private Future<View> probe() {
        boolean fails = (probed || store.grants) && !store.isWritableFrom(host.machine);
        probed = true;
        return fails ? store.unavailable() : Future.succeededFuture(store.clockOnly());
    }

    @Override
    public Future<View> write(Write write) {
        boolean blocks = role == Role.LOCKS && store.state() == Store.State.BACKUP_LOCK;
        return blocks && store.isReachableFrom(host.machine)
                ? writeAfterBackupLock(write)
                : send(write.names().get(0), () -> store.write(write));
    }

    private Future<View> writeAfterBackupLock(Write write) {
        Promise<View> reply = Promise.promise();
        long sentAt = world.now();
        host.after(TIMEOUT, () -> reply.tryFail("timed out"));
        store.afterBackupLock(() -> {
            if (world.now() - sentAt < LATEST_WRITE) {
                store.write(write).onSuccess(view -> host.after(0, () -> reply.tryComplete(view)));
            }
        });
        return reply.future();
    }

    private <T> Future<T> ifReachable(Supplier<Future<T>> request) {
        return store.isReachableFrom(host.machine) ? request.get() : Future.failedFuture("access denied");
    }

    private Future<View> send(String name, Supplier<Future<View>> request) {
        return send(() -> request.get().onSuccess(view -> {
            if (role == Role.LOCKS) {
                host.noteRead(name, store.name);
            }
        }));
    }

    private <T> Future<T> send(Supplier<Future<T>> request) {
        if (role == Role.POLLS) {
            return ifReachable(request);
        }
        Promise<T> reply = Promise.promise();
        host.after(200 + world.upTo(2 * MS), () -> reply.handle(ifReachable(request)));
        return reply.future();
    }

    @Override
    public String locate(String kind, String name) {
        return kind + " " + name;
    }

    @Override
    public Future<Listing> read(String kind, Optional<String> name) {
        return ifReachable(() -> store.read(kind, name));
    }

    @Override
    public Future<Boolean> write(String kind, Entry entry, long seenVersion) {
        return ifReachable(() -> store.write(kind, entry, seenVersion));
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
