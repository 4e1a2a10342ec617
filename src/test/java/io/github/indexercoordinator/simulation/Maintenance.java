package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.MaintenanceWait;
import java.util.List;
import java.util.Optional;

/** Stops a run whose statement then lasts for several TTLs, and checks when the next run starts. */
final class Maintenance {
    /** Time allowed for polling, jitter and a node restart. */
    private static final long SLACK = Fleet.TTL + 1500 * MS;

    private final World world;
    private final Dice dice;
    private final List<Node> nodes;
    private final Checker checker;
    private final Findings findings;
    private final LockOperations operator;

    Maintenance(World world, List<Node> nodes, Checker checker, Findings findings) {
        this.world = world;
        dice = world.dice("script");
        this.nodes = nodes;
        this.checker = checker;
        this.findings = findings;
        operator = new LockOperations(nodes.get(1).stores());
    }

    void run() {
        Node holder = nodes.get(0);
        holder.runLength = Fleet.SPAN;
        holder.statementLength = 5 * Fleet.TTL;
        world.at(Fleet.TTL, () -> holder.trigger(new SentTrigger("a", "t"), false));
        world.run(2 * Fleet.TTL + dice.upTo(Fleet.TTL));
        Command first = checker.commands().findFirst().orElseThrow();

        if (dice.chance(0.5)) {
            holder.drain(0);
            world.run(world.now() + dice.upTo(Fleet.TTL));
        }
        if (!holder.draining || dice.chance(0.5)) {
            revoke(first, /* immediately= */ false);
        }
        world.run(world.now() + Fleet.TTL + Fleet.HEARTBEAT);
        nodes.get(1).trigger(new SentTrigger("a", "next"), false);
        expectReason();

        long free = first.statementEnd;
        if (dice.chance(0.3)) {
            free = world.now();
            revoke(first, /* immediately= */ true);
        }
        world.run(free + SLACK);
        expectNextRun(free);
        if (holder.life() == 1
                && !holder.indexer("a").status().getString("state", "").matches("idle|racing|running")) {
            findings.fault("the wait for table maintenance has not ended");
        }
    }

    private void revoke(Command run, boolean immediately) {
        var unused = operator.status("a").compose(status -> {
            String owner = status.holder().map(holder -> holder.ownerToken()).orElse(run.token);
            LockEvent event = new LockEvent(owner, "a", "lock-revoked", "{}", false);
            return operator.revoke(
                    new LockOperations.Revoke(List.of("a", "group.g"), owner, immediately, "test", event));
        });
    }

    private void expectReason() {
        var status = operator.status("a");
        world.run(world.now() + 500 * MS);
        if (MaintenanceWait.of(status.result()).isEmpty()) {
            findings.fault("status does not show the wait for table maintenance");
        }
    }

    private void expectNextRun(long earliest) {
        Optional<Command> next = checker.commands().skip(1).findFirst();
        if (next.isEmpty()) {
            findings.fault("no run after table maintenance");
        } else if (next.get().startedAt < earliest) {
            findings.fault("run during table maintenance");
        }
    }
}
