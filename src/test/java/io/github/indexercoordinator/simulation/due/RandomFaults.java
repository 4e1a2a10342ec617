package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.Step;
import io.github.indexercoordinator.simulation.due.StoreFaults.Recovery;
import java.util.List;
import java.util.function.Consumer;

/** Chooses faults of the lock stores, and of the connections to them, for a {@link Scenario}. */
final class RandomFaults {
    private final Setup setup;
    private final Dice dice;
    private final Consumer<Step> steps;
    private final List<String> stores;

    RandomFaults(Setup setup, Dice dice, Consumer<Step> steps) {
        this.setup = setup;
        this.dice = dice;
        this.steps = steps;
        stores = setup.storeNames();
    }

    /** Causes an outage or a data loss in one store, which affects all machines. */
    void disruptStore(long at) {
        String store = dice.anyOf(stores);
        if (Store.isRedis(store) && dice.chance(stores.size() > 1 ? 0.2 : 0.5)) {
            loseData(at, store);
        } else {
            steps.accept(anyOutage(store).at(at, store, anyLength()));
        }
    }

    private DueAction anyOutage(String store) {
        if (stores.size() == 1) {
            return dice.chance(0.7) ? DueAction.READ_ONLY : DueAction.OUTAGE;
        }
        if (dice.chance(0.5)) {
            return DueAction.OUTAGE;
        }
        return Store.isRedis(store) ? DueAction.READ_ONLY : DueAction.BACKUP_LOCK;
    }

    private long anyLength() {
        return dice.upTo(dice.chance(0.6) ? 20 * SECOND : 2 * MINUTE);
    }

    /** Makes all stores unreachable at regular intervals, as a proxy or a backup of their host does. */
    void repeatOutage(long at, long period, long length, long downtime) {
        boolean restarts = dice.chance(0.3);
        for (String store : stores) {
            Recovery recovery = restarts && Store.isRedis(store) ? Recovery.RESTARTED : Recovery.UNCHANGED;
            steps.accept(DueAction.RECURRING_OUTAGE.at(at, period, length, store, downtime, recovery.words));
        }
    }

    /** Makes one store crash at regular intervals. With Redlock, two servers do, together or in turn. */
    void crashLoop(long at, long period, long length, long downtime) {
        int first = dice.below(stores.size());
        crashLoop(stores.get(first), at, period, length, downtime);
        if (setup.topology == Topology.REDLOCK) {
            long offset = dice.chance(0.5) ? 0 : dice.upTo(period);
            crashLoop(stores.get((first + 1) % stores.size()), at + offset, period, length, downtime);
        }
    }

    private void crashLoop(String store, long at, long period, long length, long downtime) {
        Recovery recovery = Store.isRedis(store) ? dice.anyOf(List.of(Recovery.values())) : Recovery.UNCHANGED;
        steps.accept(DueAction.RECURRING_OUTAGE.at(at, period, length, store, downtime, recovery.words));
    }

    void cutLink(long at) {
        steps.accept(DueAction.CUT.at(at, dice.anyOf(setup.machines), dice.anyOf(stores), anyLength()));
    }

    /** Leaves each machine with one of two stores, or lets both stores fail and return in a different order for each. */
    void partition(long at, long length) {
        boolean isSplit = dice.chance(0.6);
        int lost = dice.below(2);
        for (String machine : setup.machines) {
            if (isSplit) {
                steps.accept(DueAction.CUT.at(at, machine, stores.get(lost++ % 2), length));
            } else {
                stores.forEach(store -> steps.accept(DueAction.CUT.at(at, machine, store, dice.upTo(length))));
            }
        }
    }

    /** Denies one machine access to one store from the start until the faults end. */
    void wrongPassword() {
        steps.accept(DueAction.CUT.at(0, dice.anyOf(setup.machines), dice.anyOf(stores), StoreFaults.END));
    }

    /** Makes a random Redis server lose data. */
    void loseData(long at) {
        loseData(at, dice.anyOf(stores.stream().filter(Store::isRedis).toList()));
    }

    private void loseData(long at, String store) {
        long downtime = SECOND + dice.upTo(10 * SECOND);
        steps.accept(
                switch (dice.below(4)) {
                    case 0 -> DueAction.FLUSH.at(at, store);
                    case 1 -> DueAction.EMPTY_RESTART.at(at, store, downtime);
                    default -> DueAction.SNAPSHOT_RESTART.at(at, store, downtime);
                });
    }
}
