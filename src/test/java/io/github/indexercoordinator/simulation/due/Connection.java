package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.simulation.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** One process's connection to the {@link Store}. */
final class Connection implements LockStore {
    /** The name that the monitor reads to check the store. */
    private static final String PROBE = "#probe";

    private final World world;
    private final Store store;
    private final Host host;
    private final Role role;
    private long restartSeenAt = -1;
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

    LockStores asStores() {
        return new LockStores(List.of(new LockStores.Member(this, false, Duration.ofSeconds(1))));
    }

    /** Without {@code redis.waitAfterStart}, only a process that was connected before a restart knows of it. */
    void serverRestarted() {
        restartSeenAt = world.now();
    }

    @Override
    public Duration age() {
        return restartSeenAt < 0 ? FOREVER : Duration.ofMillis((world.now() - restartSeenAt) / MS);
    }

    @Override
    public String name() {
        return store.redis ? "redis" : "mysql";
    }

    @Override
    public boolean announces() {
        return store.redis;
    }

    @Override
    public Future<View> look(List<String> names) {
        return names.get(0).equals(PROBE) ? probe() : send(names.get(0), () -> store.look(names));
    }

    /**
     * The real probe also tries a write. The first one always succeeds here, because the monitor would otherwise fall
     * back to the machine's clock.
     */
    private Future<View> probe() {
        boolean fails = probed && store.state() != Store.State.UP;
        probed = true;
        return fails ? store.unavailable() : Future.succeededFuture(store.clockOnly());
    }

    @Override
    public Future<View> write(Write write) {
        return send(write.names().get(0), () -> store.write(write));
    }

    private Future<View> send(String name, Supplier<Future<View>> request) {
        if (role == Role.POLLS) {
            return request.get();
        }
        Promise<View> reply = Promise.promise();
        host.after(200 + world.upTo(2 * MS), () -> {
            Future<View> result = request.get();
            if (result.succeeded()) {
                host.noteRead(name);
            }
            reply.handle(result);
        });
        return reply.future();
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
