package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.Pause;
import java.time.Duration;
import java.util.List;

/** Injects random faults and operator actions into a simulated fleet. */
final class Faults {
    private static final int FLUSH = 10;
    private static final int STALL = 15;
    private static final int SPLIT = 16;

    private final World world;
    private final Fleet fleet;
    private final List<Server> servers;
    private final List<Node> nodes;
    private final Checker checker;

    Faults(World world, Fleet fleet, List<Server> servers, List<Node> nodes, Checker checker) {
        this.world = world;
        this.fleet = fleet;
        this.servers = servers;
        this.nodes = nodes;
        this.checker = checker;
        // Also excuses triggers of the next 100 ms, because nodes can backdate them to before the revocation.
        servers.forEach(server -> server.onRevocation = job -> world.after(100 * MS, () -> checker.excuse(job)));
    }

    void injectRandomFault() {
        checker.fault();
        Node node = nodes.get(world.random.nextInt(nodes.size()));
        Link link = node.links.get(world.random.nextInt(servers.size()));
        Server server = link.server();
        long time = world.upTo(world.chance(0.5) ? 1500 * MS : 2 * Fleet.TTL);
        int kind = kind();
        world.trace("FAULT %d: node %d, %s, for %d ms", kind, node.id(), server.name, time / MS);
        switch (kind) {
            case 0, 1 -> kill(node, time);
            case 2 -> node.freeze(time);
            case 3 -> node.freezeAtNextCommand(time);
            case 4, 5 -> cut(node, link, time);
            case 6 -> {
                link.losses = world.random.nextDouble() * 0.6;
                world.after(time, () -> link.losses = 0);
            }
            case 7 -> {
                link.slowUntil = world.now() + time;
                link.slowness = world.upTo(1500);
            }
            case 8 -> restart(server, time);
            case 9 -> {
                server.frozenUntil = world.now() + time;
                if (server.publishesEvents && world.chance(0.5)) {
                    nodes.forEach(each -> each.unsubscribed(server));
                }
            }
            case FLUSH -> {
                if (server.publishesEvents) {
                    server.flushedAt = world.now();
                    server.forget(world.chance(0.7));
                }
            }
            case 11 -> {
                server.readOnly = true;
                world.after(time, () -> server.readOnly = false);
            }
            case 12 -> node.links.forEach(each -> cut(node, each, time));
            case SPLIT -> split(time);
            case STALL -> node.freezeAtNextLockWrite(time);
            default -> {
                long by = 5000 * MS + world.upTo(25_000 * MS);
                server.setClock(world.chance(0.5) ? by : -by);
            }
        }
    }

    /** Picks the next fault. Some fleets have a single kind, because mixed faults rarely exercise certain rules. */
    private int kind() {
        if (fleet.stalls()) {
            return STALL;
        }
        if (fleet.splits()) {
            return SPLIT;
        }
        return fleet.flushes() ? FLUSH : world.random.nextInt(fleet.jumps() ? 15 : 13);
    }

    private void kill(Node node, long time) {
        if (fleet.drains()) {
            node.drain(time);
        } else if (!node.dead) {
            node.die();
            world.after(time, node::start);
        }
    }

    private void cut(Node node, Link link, long time) {
        link.cutUntil = world.now() + time;
        if (link.publishesEvents()) {
            node.unsubscribed(link.server());
        }
    }

    private void split(long time) {
        for (Node node : nodes) {
            Link kept = node.links.get(node.id() % servers.size());
            node.links.stream().filter(link -> link != kept).forEach(link -> cut(node, link, time));
        }
    }

    private void restart(Server server, long time) {
        if (server.downUntil <= world.now()) {
            nodes.forEach(node -> node.link(server).connectedBeforeRestart = true);
        }
        server.downUntil = world.now() + time;
        if (server.publishesEvents) {
            server.startedAt = server.downUntil;
            nodes.forEach(node -> node.unsubscribed(server));
            if (world.chance(0.5)) {
                server.forget(world.chance(0.7));
            }
        }
        // Simulates a reboot of a host that runs both Redis and a node, which random faults rarely produce.
        if (fleet.defaults() && world.chance(0.5)) {
            kill(nodes.get(0), time + world.upTo(500 * MS));
        }
    }

    void heal() {
        for (Server server : servers) {
            server.downUntil = Math.min(server.downUntil, world.now());
            server.startedAt = Math.min(server.startedAt, world.now());
            server.frozenUntil = Math.min(server.frozenUntil, world.now());
        }
    }

    /** Simulates an operator who pauses a job, revokes a lock or takes a lock from a shell script. */
    void operate() {
        String indexer = Schedule.INDEXERS.get(world.random.nextInt(Schedule.INDEXERS.size()));
        Node node = nodes.get(world.random.nextInt(nodes.size()));
        LockOperations operations = new LockOperations(node.stores());
        switch (world.random.nextInt(3)) {
            case 0 ->
                operations
                        .pause(indexer, new Pause.Order(Duration.ofSeconds(3), "test", ""))
                        .onSuccess(paused -> world.trace("PAUSED %s", indexer))
                        .onFailure(failure -> world.trace("not paused"));
            case 1 ->
                operations
                        .status(indexer)
                        .onSuccess(status -> status.holder()
                                .filter(holder -> holder.run().isPresent())
                                .ifPresent(holder -> revoke(operations, indexer, holder.ownerToken())))
                        .onFailure(failure -> world.trace("not revoked"));
            default -> {
                if (servers.get(0).publishesEvents) {
                    Schedule.script(servers.get(0), world.chance(0.5) ? indexer : "group.g", 1 + world.upTo(5000 * MS));
                }
            }
        }
    }

    private void revoke(LockOperations operations, String indexer, String owner) {
        LockEvent event = new LockEvent(owner, indexer, "lock-revoked", "{}", false);
        operations
                .revoke(new LockOperations.Revoke(List.of(indexer, "group.g"), owner, false, "test", event))
                .onSuccess(done ->
                        world.trace("REVOKED %s: %s", owner, done.getClass().getSimpleName()))
                .onSuccess(done -> {
                    if (done instanceof LockOperations.Revocation.Revoked) {
                        checker.revoked(owner);
                    }
                })
                .onFailure(failure -> world.trace("revocation of %s not confirmed", owner));
    }
}
