package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    long nextLockWriteLateness;
    long clearLateness;
    long lateClearsUntil;
    /** Whether the node's current process had connected to the server before the server last stopped. */
    boolean connectedBeforeRestart;
    /** Whether an attempt to reconnect has failed, and none has succeeded since. */
    boolean confirmedDown;

    private long lastFailureAt = -1;
    private final World world;
    private final Node node;
    private final Server server;
    private final Tenures tenures;
    /** By job, when the node's current process sent the last write of a race or a run that was applied. */
    private final Map<String, Long> lastAnswered = new HashMap<>();
    /** By job, when the node's current process last received a reply with the server's clock. */
    private final Map<String, Long> lastReply = new HashMap<>();
    /** The jobs whose last request failed. */
    private final Set<String> failing = new HashSet<>();

    Link(World world, Node node, Server server, Tenures tenures) {
        this.world = world;
        this.node = node;
        this.server = server;
        this.tenures = tenures;
    }

    void processStarted() {
        connectedBeforeRestart = false;
        confirmedDown = false;
        lastAnswered.clear();
        lastReply.clear();
    }

    /** Whether the node's current process has stored or read the record of this run since the server started. */
    boolean hasSeen(Command run) {
        return !run.exec && lastAnswered.getOrDefault(run.indexer, -1L) >= Math.max(run.startedAt, server.startedAt);
    }

    /**
     * Whether the node's current process has read this job since the server's clock was last set. A read that has
     * waited for a failing store does not count, because the node dates it by its end.
     */
    boolean knowsClock(String job) {
        long readAt = lastReply.getOrDefault(job, Long.MIN_VALUE);
        return readAt >= server.jumpedAt
                && node.links.stream().allMatch(other -> other == this || other.hasWorkedSince(readAt));
    }

    boolean isResponding(String job) {
        return !failing.contains(job);
    }

    private void completed(String job, boolean answered) {
        if (answered) {
            failing.remove(job);
            lastReply.put(job, world.now());
        } else {
            failing.add(job);
            lastFailureAt = world.now();
        }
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

    @Override
    public Future<Duration> dataAge() {
        return call(() -> Duration.ofMillis(server.dataAge() / MS));
    }

    @Override
    public boolean isConfirmedDown() {
        return confirmedDown;
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return call(world.now() < lateClearsUntil ? clearLateness : 0, () -> {
                    requireWritable();
                    server.clearLapse(name, seen);
                    return true;
                })
                .mapEmpty();
    }

    private void requireWritable() {
        if (server.readOnly) {
            throw new IllegalStateException("read-only");
        }
    }

    /** Whether every request that the node has completed since this time was answered. */
    boolean hasWorkedSince(long time) {
        return lastFailureAt < time;
    }

    /**
     * Whether the node knows of the server's last restart. It detects a restart from before its first connection only
     * with {@code redis.waitAfterStart}.
     */
    boolean knowsOfRestart() {
        return !node.fleet.ignoresEarlierRestarts() || connectedBeforeRestart;
    }

    @Override
    public Future<View> read(List<String> names) {
        return call(() -> server.read(names)).onComplete(seen -> completed(names.get(0), seen.succeeded()));
    }

    @Override
    public Future<View> write(Write write) {
        long sent = world.now();
        long lateness = 0;
        if (write.acquires()) {
            lateness = nextLockWriteLateness;
            nextLockWriteLateness = 0;
        }
        Future<View> reply = call(lateness, () -> {
            requireWritable();
            View view = server.write(write);
            if (view.applied() && write.acquires()) {
                tenures.set(write.ownerToken(), server, write.reliesOnRedis());
                // A node that wakes may renew before it learns that its command has exited.
                if (world.now() - sent > Fleet.TIMEOUT || node.frozenUntil >= sent) {
                    tenures.disturbed(write.ownerToken());
                }
            } else if (view.applied()) {
                tenures.freed(write.ownerToken(), server, write.newLedger());
            }
            return view;
        });
        if (write.acquires()) {
            node.sentLockWrite();
        }
        return reply.onComplete(written -> {
            completed(write.names().get(0), written.succeeded());
            if (written.succeeded()
                    && written.result().applied()
                    && !write.ownerToken().equals("-")) {
                lastAnswered.put(write.names().get(0), sent);
            }
            if (write.acquires()) {
                boolean held = written.succeeded() && written.result().applied();
                tenures.lockWriteCompleted(write.ownerToken(), server, sent, held);
            }
        });
    }

    /** Sends a command to the server. The result fails if the reply does not arrive within the timeout. */
    <T> Future<T> call(Supplier<T> command) {
        return call(0, command);
    }

    /** @param lateness is added to the time that the command takes to reach the server */
    private <T> Future<T> call(long lateness, Supplier<T> command) {
        Promise<T> answer = Promise.promise();
        // A node can freeze between two requests that it makes together.
        node.run(node.life(), () -> send(lateness, command, answer));
        return answer.future();
    }

    private <T> void send(long lateness, Supplier<T> command, Promise<T> answer) {
        node.after(Fleet.TIMEOUT, () -> answer.tryFail("no answer"));
        if (!cut() && server.downUntil <= world.now() && !world.chance(losses)) {
            int life = node.life();
            Consumer<T> back = result -> world.after(delay(), () -> node.run(life, () -> answer.tryComplete(result)));
            world.after(lateness + delay(), () -> arrive(command, back));
        }
        node.sent();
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
