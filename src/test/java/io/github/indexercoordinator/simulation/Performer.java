package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.Pause;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the steps of a plan to the nodes and stores of the lock simulation. */
final class Performer {
    private static final Set<LockAction> FAULTS = EnumSet.range(LockAction.KILL, LockAction.SET_CLOCK);

    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final List<Node> nodes;
    private final Checker checker;
    private final Map<String, SentTrigger> triggersById = new HashMap<>();

    Performer(World world, Fleet fleet, List<Server> servers, List<Node> nodes, Checker checker) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.nodes = nodes;
        this.checker = checker;
    }

    void perform(Step step) {
        LockAction action = (LockAction) step.action();
        if (FAULTS.contains(action)) {
            checker.fault();
        }
        switch (action) {
            case TRIGGER -> trigger(step.text(0), step.text(1), step.text(2));
            case EXEC -> node(step).exec(step.text(1));
            case EXEC_AND_RESTART -> node(step).execAndRestart(step.text(1), step.time(2), step.time(3));
            case PAUSE -> pause(node(step), step.text(1));
            case REVOKE -> revoke(node(step), step.text(1));
            case SCRIPT -> Schedule.script(servers.get(0), step.text(0), step.time(1));
            case LONG_RUNS -> node(step).runLength = step.time(1);
            case SNAPSHOT -> servers.forEach(Server::keepSnapshot);
            case KILL -> node(step).dieFor(step.time(1));
            case DRAIN -> node(step).drain(step.time(1));
            case FREEZE -> node(step).freeze(step.time(1));
            case FREEZE_AT_REQUEST -> node(step).freezeAtNextCommand(step.time(1));
            case FREEZE_AT_LOCK_WRITE -> node(step).freezeAtNextLockWrite(step.time(1));
            case CUT -> cut(node(step), server(step.text(1)), step.time(2));
            case ISOLATE -> servers.forEach(server -> cut(node(step), server, step.time(1)));
            case LOSSES -> {
                Link link = node(step).link(server(step.text(2)));
                link.losses = step.number(1) / 100.0;
                world.after(step.time(3), () -> link.losses = 0);
            }
            case DELAYS -> {
                Link link = node(step).link(server(step.text(2)));
                link.slowness = step.time(1);
                link.slowUntil = world.now() + step.time(3);
            }
            case LATE_LOCK_WRITE -> node(step).link(server(step.text(1))).nextLockWriteLateness = step.time(2);
            case LATE_CLEARS -> {
                Link link = node(step).link(server("mysql"));
                link.clearLateness = step.time(1);
                link.lateClearsUntil = world.now() + step.time(2);
            }
            case OUTAGE -> restart(server(step), step.time(1));
            case HANG -> server(step).frozenUntil = end(step.time(1));
            case DISCONNECT -> nodes.forEach(node -> node.unsubscribed(server(step)));
            case READ_ONLY -> {
                server(step).readOnly = true;
                world.after(step.time(1), () -> server(step).readOnly = false);
            }
            case LOSSY_RESTART -> {
                restart(server(step), step.time(1));
                server(step).forget(step.text(2).equals(LockAction.EVERYTHING));
            }
            case FLUSH -> {
                Server server = server(step);
                boolean all = step.text(1).equals(LockAction.EVERYTHING);
                checker.beforeFlush(server, all ? -Fleet.TTL : server.snapshotAt, nodes);
                server.flushedAt = world.now();
                server.forget(all);
            }
            case SET_CLOCK -> server(step).setClock(step.time(1));
        }
    }

    private Node node(Step step) {
        return node(step.text(0));
    }

    private Node node(String name) {
        return nodes.get(fleet.nodeNames().indexOf(name));
    }

    private Server server(Step step) {
        return server(step.text(0));
    }

    private Server server(String name) {
        return servers.get(fleet.storeNames().indexOf(name));
    }

    /** When a store's fault of this length ends. No such fault lasts into the period of recovery. */
    private long end(long length) {
        return Math.min(world.now() + length, Fleet.SPAN);
    }

    private void trigger(String job, String id, String receiver) {
        SentTrigger trigger = id.equals(LockAction.NO_ID)
                ? checker.triggers.sent(new SentTrigger(job, null))
                : triggersById.computeIfAbsent(id, first -> checker.triggers.sent(new SentTrigger(job, id)));
        if (receiver.equals(LockAction.ALL_NODES)) {
            servers.stream()
                    .filter(server -> server.publishesEvents && server.isResponding())
                    .forEach(redis -> nodes.forEach(node -> node.published(redis, trigger)));
        } else {
            Node node = node(receiver);
            node.run(node.life(), () -> node.trigger(trigger, false));
        }
    }

    private void cut(Node node, Server server, long time) {
        node.link(server).cutUntil = world.now() + time;
        node.unsubscribed(server);
    }

    private void restart(Server server, long time) {
        if (server.downUntil <= world.now()) {
            nodes.forEach(node -> node.link(server).connectedBeforeRestart = true);
        }
        server.downUntil = end(time);
        if (server.publishesEvents) {
            server.startedAt = server.downUntil;
        }
        nodes.forEach(node -> node.unsubscribed(server));
    }

    private void pause(Node node, String job) {
        new LockOperations(node.stores())
                .pause(job, new Pause.Order(Duration.ofSeconds(3), "test", ""))
                .onFailure(cause -> world.commandFailed("pause " + job, LockOperations.explain(cause)));
    }

    private void revoke(Node node, String job) {
        LockOperations operations = new LockOperations(node.stores());
        operations
                .status(job)
                .onSuccess(status -> status.holder()
                        .filter(holder -> holder.run().isPresent())
                        .ifPresent(holder -> revoke(operations, job, holder.ownerToken())))
                .onFailure(cause -> world.commandFailed("release " + job, LockOperations.explain(cause)));
    }

    private void revoke(LockOperations operations, String job, String owner) {
        LockEvent event = new LockEvent(owner, job, "lock-revoked", "{}", false);
        operations
                .revoke(new LockOperations.Revoke(List.of(job, "group.g"), owner, false, "test", event))
                .onSuccess(revocation -> {
                    if (revocation instanceof Revocation.Revoked) {
                        world.trace("REVOKED %s", owner);
                    } else if (revocation instanceof Revocation.Unconfirmed unconfirmed) {
                        world.commandFailed("release " + job, unconfirmed.explanation());
                    }
                })
                .onFailure(cause -> world.commandFailed("release " + job, LockOperations.explain(cause)));
    }
}
