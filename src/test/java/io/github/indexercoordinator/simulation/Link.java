package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node's simulated connection to a server. It can be slow, lossy or cut, and a request may arrive long after it has
 * timed out.
 */
final class Link implements LockStore {
    long cutUntil;
    long slowUntil;
    long slowness;
    double losses;
    /** Whether the node's current process had connected to the server before the server last stopped. */
    boolean connectedBeforeRestart;

    private final World world;
    private final Node node;
    private final Server server;
    private final Tenures tenures;

    Link(World world, Node node, Server server, Tenures tenures) {
        this.world = world;
        this.node = node;
        this.server = server;
        this.tenures = tenures;
    }

    Server server() {
        return server;
    }

    @Override
    public String name() {
        return server.name;
    }

    @Override
    public boolean publishesEvents() {
        return server.publishesEvents;
    }

    @Override
    public Duration timeSinceDataLoss() {
        return knowsOfRestart() ? Duration.ofMillis(server.age() / MS) : FOREVER;
    }

    /**
     * Whether the node knows of the server's last restart. It detects a restart from before its first connection only
     * with {@code redis.waitAfterStart}.
     */
    boolean knowsOfRestart() {
        return !node.fleet.defaults() || connectedBeforeRestart;
    }

    @Override
    public Future<View> read(List<String> names) {
        return call(() -> server.read(names))
                .onComplete(seen -> tenures.reached(node, names.get(0), server, seen.succeeded()));
    }

    @Override
    public Future<View> write(Write write) {
        long sent = world.now();
        if (write.acquires()) {
            node.sentLockWrite();
        }
        return call(() -> {
                    if (server.readOnly) {
                        throw new IllegalStateException("read-only");
                    }
                    View view = server.write(write);
                    if (view.applied() && write.acquires()) {
                        tenures.set(write.ownerToken(), server);
                        if (world.now() - sent > Fleet.TIMEOUT) {
                            tenures.disturbed(write.ownerToken());
                        }
                    } else if (view.applied()) {
                        tenures.freed(write.ownerToken(), server);
                    }
                    return view;
                })
                .onComplete(written -> {
                    tenures.reached(node, write.names().get(0), server, written.succeeded());
                    if (write.acquires()) {
                        boolean held = written.succeeded() && written.result().applied();
                        tenures.lockWriteCompleted(write.ownerToken(), server, sent, held);
                    }
                });
    }

    /** Sends a command to the server. The result fails if the reply does not arrive within the timeout. */
    <T> Future<T> call(Supplier<T> command) {
        Promise<T> answer = Promise.promise();
        node.after(Fleet.TIMEOUT, () -> answer.tryFail("no answer"));
        if (!cut() && !world.chance(losses)) {
            int life = node.life();
            world.after(
                    delay(),
                    () -> arrive(
                            command,
                            result -> world.after(
                                    delay(),
                                    () -> node.run(life, () -> {
                                        answer.tryComplete(result);
                                    }))));
        }
        node.sent();
        return answer.future();
    }

    private <T> void arrive(Supplier<T> command, Consumer<T> back) {
        if (server.downUntil > world.now()) {
            return;
        }
        if (server.frozenUntil > world.now()) {
            world.at(server.frozenUntil, () -> arrive(command, back));
            return;
        }
        try {
            T result = command.get();
            if (!cut() && !world.chance(losses)) {
                back.accept(result);
            }
        } catch (IllegalStateException refused) {
            // Treated like a lost reply. Nothing was changed, but the caller does not know that.
        }
    }

    boolean cut() {
        return world.now() < cutUntil;
    }

    long delay() {
        if (node.fleet.instant() && world.chance(0.15)) {
            return world.upTo(40 * MS); // A busy host delays a decision past the clock's next step.
        }
        return 100 + world.upTo(900) + (world.now() < slowUntil ? world.upTo(slowness) : 0);
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }
}
