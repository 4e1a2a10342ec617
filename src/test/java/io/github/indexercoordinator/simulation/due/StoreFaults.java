package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.World;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Injects faults into the lock stores, and into the connections between a store and a single machine. */
final class StoreFaults {
    /** With several stores, the time by which every fault has ended, unless one recurs. */
    static final long END = Scenario.LENGTH + 10 * SECOND;

    private final History history;
    private final World world;
    private final Stores stores;

    /** How a store returns from a recurring outage. */
    enum Recovery {
        UNCHANGED("returns unchanged"),
        RESTARTED("restarts with its data"),
        EMPTY("restarts empty");

        final String words;

        Recovery(String words) {
            this.words = words;
        }

        static Recovery of(String words) {
            return Stream.of(values())
                    .filter(each -> each.words.equals(words))
                    .findFirst()
                    .orElseThrow();
        }
    }

    StoreFaults(History history) {
        this.history = history;
        world = history.world;
        stores = history.stores;
    }

    /** Temporarily cuts the connection between one machine and one store. */
    void cutLink(String machine, Store store, long length) {
        history.facts.count("links cut");
        if (store.cutOff(machine)) {
            notifyNodes(store, List.of(machine));
            afterFault(length, () -> {
                world.trace("LINK from %s to %s is back", machine, store.name);
                store.reconnect(machine);
                notifyNodes(store, List.of(machine));
            });
        }
    }

    void erase(Store store) {
        world.trace("STORE %s is empty", store.name);
        history.facts.count("stores emptied");
        store.erase();
    }

    void loadSnapshot(Store store) {
        world.trace("STORE %s is back at its snapshot", store.name);
        history.facts.count("snapshots loaded");
        store.loadSnapshot();
    }

    void restart(Store store, long downtime, Consumer<Store> loss) {
        outage(store, Store.State.DOWN, downtime, () -> {
            loss.accept(store);
            store.restarted();
        });
    }

    void outage(Store store, long length, Recovery recovery) {
        switch (recovery) {
            case UNCHANGED -> outage(store, Store.State.DOWN, length);
            case RESTARTED -> restart(store, length, kept -> {});
            case EMPTY -> restart(store, length, this::erase);
        }
    }

    void outage(Store store, Store.State state, long length) {
        outage(store, state, length, () -> {});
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
        world.after(stores.areSeveral() ? Math.min(length, history.faultsEnd - world.now()) : length, recovery);
    }

    private void setState(Store store, Store.State state) {
        world.trace("STORE %s %s", store.name, state);
        store.setState(state);
        notifyNodes(store, history.setup.machines);
    }

    private void notifyNodes(Store store, List<String> machines) {
        history.liveNodes().stream()
                .filter(node -> machines.contains(node.host.machine))
                .forEach(node -> node.host.after(world.upTo(500 * MS), () -> node.storeChanged(store)));
        history.execs.forEach((host, exec) -> {
            if (machines.contains(host.machine)) {
                host.after(world.upTo(500 * MS), exec::renewNow);
            }
        });
    }
}
