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
        } else if (fleet.splits()) {
            split(at, time);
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

    /** Leaves each node with one store. */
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

    private void restart(long at, String store, long time) {
        if (isRedis(store) && dice.chance(0.5)) {
            add(LockAction.LOSSY_RESTART, at, store, time, lostData());
        } else {
            add(LockAction.OUTAGE, at, store, time);
        }
        // Simulates a reboot of a host that runs both Redis and a node, which random faults rarely produce.
        if (fleet.defaults() && dice.chance(0.5)) {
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
