package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that a failover does not repeat a finished run.
 *
 * <p>One node is cut off from the store while a slot is due. The store then fails over to a replica that lacks the
 * newest writes, and the cut-off node reaches that replica first. Neither the node's waiting slot nor its catch-up may
 * repeat the run, because the other nodes reconnect within one recovery time.
 */
final class Failover {
    /** The default heartbeat, and the time for its reply. */
    static final long RECOVERY_TIME = 10 * SECOND + Connection.TIMEOUT;
    /** The maximum delay between the reconnect of the write connection and that of the read connection. */
    private static final long READ_DELAY = 2 * SECOND;

    private final History history;
    private final World world;
    private final Store store;
    private long failoverAt = Work.NEVER;

    Failover(History history) {
        this.history = history;
        world = history.world;
        store = history.stores.all.get(0);
    }

    /** Cuts the first node off now. The other nodes reconnect {@code othersDelay} after the failover. */
    void start(long failsAfter, long othersDelay) {
        List<String> machines = history.setup.machines;
        List<String> others = machines.subList(1, machines.size());
        cut(machines.get(0));
        world.after(failsAfter, () -> {
            others.forEach(this::cut);
            world.trace("STORE %s fails over, and loses its newest writes", store.name);
            history.facts.count("failovers");
            store.loadSnapshot();
            failoverAt = world.now();
            reconnect(machines.get(0));
            world.after(othersDelay, () -> others.forEach(this::reconnect));
        });
    }

    private void cut(String machine) {
        if (store.cutOff(machine)) {
            world.trace("LINK from %s to %s is cut", machine, store.name);
            onNode(machine, node -> node.storeChanged(store));
        }
    }

    /**
     * Reconnects the write connection first and the read connection later. Job workers are notified only of the former.
     */
    private void reconnect(String machine) {
        onNode(machine, node -> node.writesReconnected(store));
        world.after(world.upTo(READ_DELAY), () -> {
            world.trace("LINK from %s to %s is back", machine, store.name);
            store.reconnect(machine);
            onNode(machine, Node::storesChanged);
            onNode(machine, Node::checkFollowUps);
        });
    }

    private void onNode(String machine, Consumer<Node> action) {
        history.liveNodes().stream()
                .filter(node -> node.host.machine.equals(machine))
                .forEach(action);
    }

    /**
     * Checks the {@code lock-won} event of a run that is starting. A retry keeps the id of its slot, but has a
     * different source.
     */
    void started(JsonObject lockWon) {
        if (failoverAt == Work.NEVER) {
            return;
        }
        String source = lockWon.getString("source");
        boolean isOfSlot = "schedule".equals(source) || "catch-up".equals(source);
        String job = lockWon.getString("indexer");
        // A queued run keeps the id of its first trigger, although a later slot may be the one that needs it.
        boolean isDue = history.dueRuns.uncovered(world.now()).stream()
                .anyMatch(due -> due.job.equals(job) && due.cause == DueRunCheck.Cause.SLOT);
        if (isOfSlot && !isDue && hasLostRun(job, lockWon.getString("triggerId"))) {
            history.facts.fault(source + " repeated a run whose node had reconnected in time", lockWon);
        }
    }

    /**
     * Counts requests for a run whose record the failover has lost, so that a test can require this situation to occur.
     */
    void decided(Trigger trigger) {
        if (hasLostRun(trigger.job(), trigger.id().orElse(""))) {
            history.facts.count("lost run requested again by " + trigger.source());
        }
    }

    private boolean hasLostRun(String job, String triggerId) {
        return failoverAt != Work.NEVER && history.facts.any(work -> hadFinished(work, job, triggerId));
    }

    private boolean hadFinished(Work work, String job, String triggerId) {
        return work.isRunOf(job)
                && work.triggerId.equals(triggerId)
                && work.completed()
                && work.releasedAt < failoverAt - 100 * MS;
    }
}
