package io.github.indexercoordinator.simulation.due;

import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.Step;
import java.util.ArrayList;
import java.util.List;

/** Chooses the steps that describe a {@link Setup}. All seeds share a fixed number of setups. */
final class RandomSetup {
    private static final int VARIANTS = 211;

    private final Dice dice;
    private final List<Step> steps = new ArrayList<>();

    private RandomSetup(long seed) {
        dice = new Dice(Math.floorMod(seed, VARIANTS), "setup");
    }

    static List<Step> steps(Topology topology, long seed) {
        return new RandomSetup(seed).choose(topology);
    }

    private List<Step> choose(Topology topology) {
        if (dice.below(8) == 0 && topology == Topology.ONE_STORE) {
            steps.add(DueAction.MYSQL_ALONE.at(0));
        }
        addSometimes(steps, 5, DueAction.THIRD_NODE.at(0));
        addSometimes(steps, 6, DueAction.ONE_RUN_PER_NODE.at(0));
        if (dice.below(25) == 0) {
            job("busy1", List.of("schedule: '* * * * *', whenBusy: queue, group: one"));
            job("busy2", List.of("schedule: '* * * * *', whenBusy: queue, group: two"));
            job("full", List.of(dailySchedule(), "group: all"));
            return steps;
        }
        List.of("alpha", "beta", "gamma").forEach(this::randomJob);
        if (dice.below(8) == 0) {
            List<String> keys = new ArrayList<>();
            keys.add(dice.chance(0.5) ? "schedule: '@every 10s'" : "schedule: ['@every 25s', '* * * * *']");
            addSometimes(keys, 3, "catchUp: 1h");
            addSometimes(keys, 4, "whenBusy: queue");
            job("often", keys);
        }
        return steps;
    }

    private void job(String name, List<String> keys) {
        steps.add(DueAction.JOB.at(0, name, String.join(", ", keys)));
    }

    private void randomJob(String name) {
        List<String> keys = new ArrayList<>();
        switch (dice.below(8)) {
            case 0, 1, 2 -> keys.add(dailySchedule());
            case 3 -> keys.add(dailySchedule() + ", catchUp: 6h");
            case 4 -> keys.add("schedule: '*/" + (3 + dice.below(3)) + " * * * *'");
            case 5 -> keys.add("expectEvery: 90s");
            case 6 -> keys.add(name.equals("alpha") ? dailySchedule() : "after: [alpha]");
            default -> {}
        }
        addSometimes(keys, 4, dice.chance(0.5) ? "retries: [15s]" : "retries: [30s, 2m]");
        addSometimes(keys, 5, "whenBusy: queue");
        addSometimes(keys, 3, "onInterrupt: fail");
        addSometimes(keys, 3, "group: " + dice.anyOf(List.of("one", "one", "two", "all")));
        job(name, keys);
    }

    private <T> void addSometimes(List<T> list, int oneIn, T item) {
        if (dice.below(oneIn) == 0) {
            list.add(item);
        }
    }

    /** A daily schedule whose slot falls within the {@link Scenario}. */
    private String dailySchedule() {
        return "schedule: '" + dice.below(3) + " 2 * * *'";
    }
}
