package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import java.util.List;
import java.util.Optional;

/** Checks how soon an interrupted run is repeated. Each seed has one scripted fault, so the expected time is known. */
final class Takeovers {
    /**
     * Time allowed for jitter, a reconnect, and the timeouts of a store that is down. Shorter than {@link
     * Fleet#RECOVERY}.
     */
    private static final long SLACK = 1300 * MS;

    private final World world;
    private final Dice dice;
    private final Fleet fleet;
    private final List<Server> servers;
    private final List<Node> nodes;
    private final Checker checker;
    private final Findings findings;

    Takeovers(World world, List<Server> servers, List<Node> nodes, Checker checker, Findings findings) {
        this.world = world;
        dice = world.dice("script");
        this.fleet = nodes.get(0).fleet;
        this.servers = servers;
        this.nodes = nodes;
        this.checker = checker;
        this.findings = findings;
    }

    void run() {
        Node holder = nodes.get(0);
        holder.runLength = Fleet.SPAN;
        world.at(Fleet.TTL, () -> holder.trigger(new SentTrigger("a", "t"), false));
        world.run(2 * Fleet.TTL + 500 * MS + dice.upTo(Fleet.TTL));
        switch (dice.below(5)) {
            case 0 -> crashWithStores(holder);
            case 1 -> crashWhileStoreFlaps(holder);
            case 2 -> crashAndLoseData(holder);
            case 3 -> crashAndRestart(holder);
            default -> restartAlone(holder);
        }
    }

    private void crashWithStores(Node holder) {
        holder.die();
        long back = world.now() + 1000 * MS + dice.upTo(2 * Fleet.TTL);
        servers.forEach(server -> takeDown(server, back));
        expectRepeat("an outage", back + Fleet.RECOVERY, Math.max(world.now() + Fleet.TTL, back + Fleet.RECOVERY));
    }

    private void crashWhileStoreFlaps(Node holder) {
        holder.die();
        for (long delay = 0; delay < Fleet.SPAN; delay += 1000 * MS) {
            world.after(delay, () -> takeDown(servers.get(0), world.now()));
        }
        long allowed = servers.size() == 1 ? 4 * Fleet.RECOVERY : 0;
        expectRepeat("reconnects", 0, world.now() + Fleet.TTL + allowed);
    }

    /** Crashes the holder while a majority of the Redis servers lose their data in a restart or a failover. */
    private void crashAndLoseData(Node holder) {
        holder.die();
        long back = world.now() + Fleet.TTL;
        boolean restart = dice.chance(0.5) && !fleet.mysql();
        servers.forEach(server -> takeDown(server, back));
        for (Server server : servers.subList(0, (fleet.redis() + 1) / 2)) {
            server.forget(true);
            server.startedAt = restart ? back : -1;
        }
        long due = back + (restart ? Fleet.TTL : Fleet.RECOVERY);
        expectRepeat("a data loss", due, due);
    }

    private void crashAndRestart(Node holder) {
        holder.die();
        holder.start();
        while (checker.commands().findFirst().orElseThrow().isRunning()) {
            world.run(world.now() + 500 * MS);
        }
        expectRepeat("a restart", 0, world.now());
    }

    private void restartAlone(Node holder) {
        nodes.subList(1, nodes.size()).forEach(Node::die);
        int life = holder.life();
        holder.drain(0);
        while (holder.life() == life) {
            world.run(world.now() + 500 * MS);
        }
        expectRepeat("a handoff", 0, world.now());
    }

    private void takeDown(Server server, long until) {
        server.downUntil = until;
        nodes.forEach(node -> node.reconnectAt(server, until));
    }

    private void expectRepeat(String after, long earliest, long latest) {
        world.run(latest + SLACK);
        Optional<Command> repeat = checker.commands().skip(1).findFirst();
        if (repeat.isEmpty()) {
            findings.fault("late takeover after " + after);
        } else if (repeat.get().startedAt < earliest - 20 * MS) {
            findings.fault("takeover within the recovery time after " + after);
        }
    }
}
