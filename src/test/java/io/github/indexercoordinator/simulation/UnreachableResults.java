package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** Checks how nodes treat a run whose lock is in a store that they cannot reach. Each seed has one scripted fault. */
final class UnreachableResults {
    /** Longer than an attempt to take the locks that has to wait for the timeouts of an unreachable store. */
    private static final long SLACK = 2000 * MS;

    private final World world;
    private final Dice dice;
    private final List<Server> servers;
    private final List<Node> nodes;
    private final Checker checker;
    private final Findings findings;
    private final Node holder;
    private final Node other;

    /** The store that always gets the holder's lock, and from which the other nodes are cut off. */
    private final Server kept;

    private int triggers;

    UnreachableResults(World world, List<Server> servers, List<Node> nodes, Checker checker, Findings findings) {
        this.world = world;
        dice = world.dice("script");
        this.servers = servers;
        this.nodes = nodes;
        this.checker = checker;
        this.findings = findings;
        holder = nodes.get(1);
        other = nodes.get(2);
        kept = servers.get(dice.below(servers.size()));
    }

    void run() {
        checker.fault();
        nodes.forEach(node -> node.runLength = node == holder ? Fleet.SPAN : 100 * MS);
        world.pass(Fleet.TTL + dice.upTo(Fleet.TTL));
        switch (dice.below(3)) {
            case 0 -> ordinaryFallback();
            case 1 -> runDies();
            default -> runSucceeds();
        }
    }

    private void ordinaryFallback() {
        holder.runLength = 2 * SLACK;
        trigger(holder, "a");
        world.pass(SLACK);
        nodes.forEach(node -> cut(node, kept));
        world.pass(SLACK + 2 * Fleet.TIMEOUT);
        trigger(other, dice.chance(0.5) ? "a" : "b");
        world.pass(SLACK);
        check(!othersCanRun() || checker.commands().count() > 1, "fallback delayed");
    }

    private void runDies() {
        cutOthers();
        cutHolder(holder.fleet.required() ? servers.size() : holder.fleet.quorum());
        trigger(holder, "a");
        world.pass(SLACK);
        holder.die();
        world.pass(Fleet.TTL);
        runAgain(other);
        heal();
        check(
                abandoned()
                        .filter(run -> first().token.endsWith(run.runId()) && !run.unknown())
                        .isPresent(),
                "interruption hidden");
    }

    private void runSucceeds() {
        holder.runLength = 2 * SLACK;
        trigger(holder, "a");
        world.pass(SLACK);
        cutOthers();
        cutHolder(1);
        world.pass(3 * Fleet.TTL + SLACK);
        check(!othersCanRun() || abandoned().filter(AbandonedRun::unknown).isPresent(), "result not called unknown");
        holder.runLength = 100 * MS;
        runAgain(holder);
        runAgain(other);
        holder.die();
        heal();
        check(abandoned().isEmpty(), "interruption invented");
    }

    private void runAgain(Node node) {
        for (int i = dice.below(4); i > 0; i--) {
            trigger(node, "a");
            world.pass(2 * SLACK);
        }
    }

    private boolean othersCanRun() {
        return servers.size() > 1 && (!holder.fleet.required() || kept.publishesEvents);
    }

    private void cutHolder(int storesLeft) {
        servers.stream().filter(server -> server != kept).skip(storesLeft - 1).forEach(server -> cut(holder, server));
    }

    private void cutOthers() {
        nodes.stream().filter(node -> node != holder).forEach(node -> cut(node, kept));
    }

    private void cut(Node node, Server server) {
        node.link(server).cutUntil = Long.MAX_VALUE;
        node.unsubscribed(server);
    }

    private void heal() {
        nodes.forEach(node -> node.links.forEach(link -> link.cutUntil = 0));
        world.pass(2 * Fleet.TTL);
    }

    /** The abandoned run, if any, that {@code other} would report now. */
    private Optional<AbandonedRun> abandoned() {
        Future<LockStatus> status = new LockOperations(other.stores()).status("a");
        world.pass(2 * Fleet.TIMEOUT);
        return Optional.ofNullable(status.result()).flatMap(lock -> AbandonedRun.newest(lock.ledger()));
    }

    private Command first() {
        return checker.commands().findFirst().orElseThrow();
    }

    private void trigger(Node node, String job) {
        node.trigger(new SentTrigger(job, "t" + triggers++), false);
    }

    private void check(boolean holds, String fault) {
        if (!holds) {
            findings.fault(fault);
        }
    }
}
