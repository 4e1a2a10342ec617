package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.World;
import java.util.List;

/** Injects faults into the lock stores, and into the connections between a store and a single machine. */
final class StoreFaults {
    /** With several stores, the time by which every fault has ended. */
    static final long END = Scenario.LENGTH + 10 * SECOND;

    private final History history;
    private final World world;
    private final Stores stores;

    StoreFaults(History history) {
        this.history = history;
        world = history.world;
        stores = history.stores;
    }

    /** Causes an outage or a data loss in one store, which affects all machines. */
    void disruptStore() {
        Store store = anyOf(stores.all);
        if (store.redis && world.chance(stores.areSeveral() ? 0.2 : 0.5)) {
            loseData(store);
        } else {
            outage(store, anyFault(store), anyLength(), () -> {});
        }
    }

    private Store.State anyFault(Store store) {
        if (!stores.areSeveral()) {
            return world.chance(0.7) ? Store.State.REFUSING_WRITES : Store.State.DOWN;
        }
        if (world.chance(0.5)) {
            return Store.State.DOWN;
        }
        return store.redis ? Store.State.REFUSING_WRITES : Store.State.BACKUP_LOCK;
    }

    private long anyLength() {
        return world.upTo(world.chance(0.6) ? 20 * SECOND : 2 * MINUTE);
    }

    /** Temporarily cuts the connection between one machine and one store. */
    void cutLink() {
        history.facts.count("links cut");
        cutLink(anyLength());
    }

    /** Denies one machine access to one store until the faults end. */
    void wrongPassword() {
        history.facts.count("wrong passwords");
        cutLink(END);
    }

    private void cutLink(long length) {
        Store store = anyOf(stores.all);
        String machine = history.anyMachine();
        if (store.cutOff(machine)) {
            world.trace("LINK from %s to %s is cut", machine, store.name);
            notifyNodes(store, List.of(machine));
            afterFault(length, () -> {
                world.trace("LINK from %s to %s is back", machine, store.name);
                store.reconnect(machine);
                notifyNodes(store, List.of(machine));
            });
        }
    }

    /** Makes a random Redis server lose data. */
    void loseData() {
        loseData(anyOf(stores.all.stream().filter(store -> store.redis).toList()));
    }

    private void loseData(Store store) {
        boolean empty = world.chance(0.5);
        Runnable loss = () -> {
            world.trace("STORE %s %s", store.name, empty ? "is empty" : "is back at its snapshot");
            history.facts.count(empty ? "stores emptied" : "snapshots loaded");
            if (empty) {
                store.erase();
            } else {
                store.loadSnapshot();
            }
        };
        if (empty && world.chance(0.5)) {
            loss.run();
            return;
        }
        List<Node> connected = history.liveNodes();
        outage(store, Store.State.DOWN, SECOND + world.upTo(10 * SECOND), () -> {
            loss.run();
            connected.forEach(node -> node.serverRestarted(store));
        });
    }

    private void outage(Store store, Store.State state, long length, Runnable beforeRecovery) {
        if (store.state() == Store.State.UP) {
            history.facts.count(state.counter);
            setState(store, state);
            afterFault(length, () -> {
                beforeRecovery.run();
                setState(store, Store.State.UP);
            });
        }
    }

    private void afterFault(long length, Runnable recovery) {
        world.after(stores.areSeveral() ? Math.min(length, END - world.now()) : length, recovery);
    }

    private void setState(Store store, Store.State state) {
        world.trace("STORE %s %s", store.name, state);
        store.setState(state);
        notifyNodes(store, history.machines());
    }

    private void notifyNodes(Store store, List<String> machines) {
        history.liveNodes().stream()
                .filter(node -> machines.contains(node.host.machine))
                .forEach(node -> node.host.after(world.upTo(500 * MS), () -> node.storeChanged(store)));
    }

    private Store anyOf(List<Store> choices) {
        return choices.get(choices.size() == 1 ? 0 : world.random.nextInt(choices.size()));
    }
}
