package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import java.util.ArrayList;
import java.util.List;

/** Chooses the triggers, operator actions and faults for one seed of the lock simulation. */
final class RandomSteps {
    private final Fleet fleet;
    private final Dice dice;
    private final List<Step> steps = new ArrayList<>();

    private RandomSteps(Fleet fleet, long seed) {
        this.fleet = fleet;
        dice = new Dice(seed, "steps");
    }

    static List<Step> of(Fleet fleet, long seed) {
        return fleet.isScripted() ? List.of() : new RandomSteps(fleet, seed).choose();
    }

    private List<Step> choose() {
        if (fleet.flaps()) {
            flap();
            return steps;
        }
        for (int i = dice.below(12); i >= 0; i--) {
            triggers(i);
        }
        sometimes(fleet.faults(), this::fault);
        sometimes(fleet.operated() ? 5 : 0, this::operate);
        sometimes(fleet.execs() ? 5 : 0, this::exec);
        if (dice.chance(0.3)) {
            add(LockAction.SNAPSHOT, Fleet.SPAN / 3);
        }
        return steps;
    }

    /**
     * Keeps one run going while its node mostly reaches only one store, and while the other nodes wait for the lock
     * with slow connections. The rules for a lapsed lock depend on the order of messages in these moments.
     */
    private void flap() {
        String holder = fleet.nodeNames().get(0);
        add(LockAction.LONG_RUNS, 0, holder, Fleet.SPAN / 2);
        add(LockAction.TRIGGER, Fleet.TTL / 2, "a", "t0", holder);
        add(LockAction.TRIGGER, Fleet.TTL, "b", "t1", LockAction.ALL_NODES);
        for (long at = Fleet.TTL; at < Fleet.SPAN * 2 / 3; at += dice.upTo(Fleet.TTL / 2)) {
            String store = dice.anyOf(fleet.storeNames());
            long time = dice.upTo(dice.chance(0.5) ? Fleet.HEARTBEAT : 2 * Fleet.TTL);
            switch (dice.below(10)) {
                case 0, 1, 2 -> add(LockAction.CUT, at, holder, store, time);
                case 3 -> add(LockAction.CUT, at, anyNode(), store, time);
                case 4 -> add(LockAction.DELAYS, at, holder, dice.upTo(2 * Fleet.TTL), store, time / 4);
                case 5 -> add(LockAction.DELAYS, at, anyNode(), dice.upTo(Fleet.TIMEOUT), store, time);
                case 6 -> add(LockAction.FREEZE_AT_REQUEST, at, anyNode(), time);
                case 7 -> add(LockAction.LATE_LOCK_WRITE, at, holder, store, time);
                case 8 -> add(LockAction.LATE_CLEARS, at, anyNode(), time, Fleet.TTL);
                default -> flush(at, store);
            }
        }
    }

    private void sometimes(int most, Runnable choice) {
        for (int i = dice.below(most + 1); i > 0; i--) {
            choice.run();
        }
    }

    private void add(LockAction action, long at, Object... values) {
        steps.add(action.at(at, values));
    }

    private String anyNode() {
        return dice.anyOf(fleet.nodeNames());
    }

    private void triggers(int number) {
        String job = dice.anyOf(Schedule.INDEXERS);
        boolean hasId = dice.chance(0.5) || fleet.atMostOnce() || fleet.instant();
        boolean broadcast = fleet.redis() > 0 && dice.chance(fleet.instant() ? 0.3 : 0.8);
        long at = dice.upTo(Fleet.SPAN);
        trigger(at, job, hasId ? "t" + number : LockAction.NO_ID, broadcast);
        if (hasId && dice.chance(0.3)) {
            trigger(at + dice.upTo(dice.chance(0.5) ? 500 * MS : 10_000 * MS), job, "t" + number, broadcast);
        }
        if (fleet.instant()) {
            for (String prefix : List.of("u", "v", "w")) {
                trigger(at + dice.upTo(20 * MS), job, prefix + number, broadcast);
            }
        } else if (dice.chance(0.4)) {
            trigger(at + dice.upTo(3000 * MS), job, fleet.atMostOnce() ? "u" + number : LockAction.NO_ID, broadcast);
        }
    }

    private void trigger(long at, String job, String id, boolean broadcast) {
        add(LockAction.TRIGGER, at, job, id, broadcast ? LockAction.ALL_NODES : anyNode());
    }

    private void operate() {
        long at = dice.upTo(Fleet.SPAN);
        String job = dice.anyOf(Schedule.INDEXERS);
        switch (dice.below(fleet.redis() > 0 ? 3 : 2)) {
            case 0 -> add(LockAction.PAUSE, at, anyNode(), job);
            case 1 -> add(LockAction.REVOKE, at, anyNode(), job);
            default -> add(LockAction.SCRIPT, at, dice.chance(0.5) ? job : "group.g", MS + dice.upTo(5000 * MS));
        }
    }

    /** Half of the resumable execs come with a restart, because random faults rarely hit a running exec. */
    private void exec() {
        long at = dice.upTo(Fleet.SPAN);
        String job = dice.anyOf(Schedule.INDEXERS);
        if (fleet.resumes() && dice.chance(0.5)) {
            add(LockAction.EXEC_AND_RESTART, at, anyNode(), job, dice.upTo(2000 * MS), dice.upTo(3000 * MS));
        } else {
            add(LockAction.EXEC, at, anyNode(), job);
        }
    }

    /** Some fleets have a single kind of fault, because mixed faults rarely exercise certain rules. */
    private void fault() {
        long at = dice.upTo(Fleet.SPAN);
        long time = dice.upTo(dice.chance(0.5) ? 1500 * MS : 2 * Fleet.TTL);
        if (fleet.stalls()) {
            add(LockAction.FREEZE_AT_LOCK_WRITE, at, anyNode(), time);
        } else if (fleet.splits() || (fleet.mysqlGrants() && dice.chance(0.15))) {
            partition(at, time);
        } else if (fleet.flushes()) {
            flush(at, dice.anyOf(fleet.storeNames()));
        } else {
            anyFault(at, time);
        }
    }

    private void anyFault(long at, long time) {
        String node = anyNode();
        String store = dice.anyOf(fleet.storeNames());
        switch (dice.below(fleet.jumps() ? 15 : 13)) {
            case 0, 1 -> add(fleet.drains() ? LockAction.DRAIN : LockAction.KILL, at, node, time);
            case 2 -> add(LockAction.FREEZE, at, node, time);
            case 3 -> add(LockAction.FREEZE_AT_REQUEST, at, node, time);
            case 4, 5 -> add(LockAction.CUT, at, node, store, time);
            case 6 -> add(LockAction.LOSSES, at, node, dice.below(60), store, time);
            case 7 -> add(LockAction.DELAYS, at, node, dice.upTo(1500 * MS), store, time);
            case 8 -> restart(at, store, time);
            case 9 -> hang(at, store, time);
            case 10 -> flush(at, store);
            case 11 -> add(LockAction.READ_ONLY, at, store, time);
            case 12 -> add(LockAction.ISOLATE, at, node, time);
            default -> {
                long by = 5000 * MS + dice.upTo(25_000 * MS);
                add(LockAction.SET_CLOCK, at, store, dice.chance(0.5) ? by : -by);
            }
        }
    }

    /** Divides the network, and sends work into the gap, because random timing rarely does. */
    private void partition(long at, long time) {
        if (dice.chance(0.7)) {
            split(at, time);
        } else {
            staggeredReturn(at, time);
        }
        String job = dice.anyOf(Schedule.INDEXERS);
        if (dice.chance(0.3)) {
            String id = "p" + steps.size();
            fleet.nodeNames().forEach(node -> add(LockAction.TRIGGER, at + dice.upTo(time), job, id, node));
        }
        if (dice.chance(0.2)) {
            add(LockAction.KILL, at + dice.upTo(time / 2), anyNode(), dice.upTo(time / 2));
        }
        if (fleet.execs() && dice.chance(0.2)) {
            add(LockAction.EXEC, at + dice.upTo(time), anyNode(), job);
        }
    }

    /** Leaves each node with one store. Which one differs from split to split. */
    private void split(long at, long time) {
        List<String> stores = fleet.storeNames();
        int kept = dice.below(stores.size());
        for (String node : fleet.nodeNames()) {
            for (String store : stores) {
                if (!store.equals(stores.get(kept % stores.size()))) {
                    add(LockAction.CUT, at, node, store, time);
                }
            }
            kept++;
        }
    }

    /** An outage of all stores, after which each node reconnects to them in its own order. */
    private void staggeredReturn(long at, long time) {
        for (String node : fleet.nodeNames()) {
            fleet.storeNames().forEach(store -> add(LockAction.CUT, at, node, store, dice.upTo(time)));
        }
    }

    private void restart(long at, String store, long time) {
        if (isRedis(store) && dice.chance(0.5)) {
            add(LockAction.LOSSY_RESTART, at, store, time, lostData());
        } else {
            add(LockAction.OUTAGE, at, store, time);
        }
        // Simulates a reboot of a host that runs both Redis and a node, which random faults rarely produce.
        if (fleet.ignoresEarlierRestarts() && dice.chance(0.5)) {
            add(LockAction.KILL, at, fleet.nodeNames().get(0), time + dice.upTo(500 * MS));
        }
    }

    private void hang(long at, String store, long time) {
        add(LockAction.HANG, at, store, time);
        if (isRedis(store) && dice.chance(0.5)) {
            add(LockAction.DISCONNECT, at, store);
        }
    }

    private void flush(long at, String store) {
        if (isRedis(store)) {
            add(LockAction.FLUSH, at, store, lostData());
        }
    }

    private String lostData() {
        return dice.chance(0.7) ? LockAction.EVERYTHING : LockAction.NEWER_WRITES;
    }

    private static boolean isRedis(String store) {
        return store.startsWith("redis");
    }
}
