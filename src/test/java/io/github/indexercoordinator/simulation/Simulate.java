package io.github.indexercoordinator.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.github.indexercoordinator.indexer.JobWorker;
import io.github.indexercoordinator.simulation.due.History;
import io.github.indexercoordinator.simulation.due.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/**
 * Runs many seeds of a simulation and prints the findings, or prints the trace of one seed. The name of a {@link
 * Topology} selects the simulation of due runs. Any other name is a {@link Fleet} of the lock simulation.
 */
public final class Simulate {

    private static final int DEFAULT_SCHEDULES = 20_000;
    private static final int BATCH_SIZE = 25;

    private Simulate() {}

    /** {@code [--schedules=N] [--first=SEED] [--seed=SEED] [FLEET…]} */
    public static void main(String[] arguments) {
        long schedules = DEFAULT_SCHEDULES;
        long first = 1;
        List<String> fleets = new ArrayList<>();
        for (String argument : arguments) {
            String value = argument.substring(argument.indexOf('=') + 1);
            if (argument.startsWith("--schedules=")) {
                schedules = Long.parseLong(value);
            } else if (argument.startsWith("--first=")) {
                first = Long.parseLong(value);
            } else if (argument.startsWith("--seed=")) {
                first = Long.parseLong(value);
                schedules = 0;
            } else {
                fleets.add(argument);
            }
        }
        if (fleets.isEmpty()) {
            Fleet.ALL.forEach(fleet -> fleets.add(fleet.name()));
            Fleet.SCRIPTED.forEach(fleet -> fleets.add(fleet.name()));
            Arrays.stream(Topology.values()).map(Topology::fleet).forEach(fleets::add);
        }
        boolean faultless = true;
        for (String fleet : fleets) {
            Findings findings = schedules == 0 ? runTraced(fleet, first) : found(fleet, first, schedules);
            System.out.println("== " + fleet);
            findings.lines().forEach(line -> System.out.println("   " + line));
            faultless &= findings.faults().isEmpty();
        }
        System.exit(faultless ? 0 : 1);
    }

    private static Findings runTraced(String fleet, long seed) {
        Findings findings = new Findings();
        run(seed, fleet, findings, true);
        return findings;
    }

    private static void run(long seed, String fleet, Findings findings, boolean traced) {
        Topology.of(fleet)
                .ifPresentOrElse(
                        topology -> History.run(seed, topology, findings, traced),
                        () -> Schedule.run(seed, Fleet.of(fleet), findings, traced));
    }

    /** Runs a range of schedules on all cores and returns their findings. */
    public static Findings found(String fleet, long first, long schedules) {
        // Thousands of runs are abandoned on purpose, and each would log an error.
        Logger jobLog = (Logger) LoggerFactory.getLogger(JobWorker.class);
        Logger waitLog = (Logger) LoggerFactory.getLogger(JobWorker.class.getPackageName() + ".StatementWait");
        jobLog.setLevel(Level.OFF);
        waitLog.setLevel(Level.OFF);
        try {
            return runAll(fleet, first, schedules);
        } finally {
            jobLog.setLevel(null);
            waitLog.setLevel(null);
        }
    }

    private static Findings runAll(String fleet, long first, long schedules) {
        Findings all = new Findings();
        LongStream.range(0, (schedules + BATCH_SIZE - 1) / BATCH_SIZE)
                .parallel()
                .mapToObj(part -> {
                    Findings findings = new Findings();
                    long begin = first + part * BATCH_SIZE;
                    for (long seed = begin; seed < Math.min(begin + BATCH_SIZE, first + schedules); seed++) {
                        run(seed, fleet, findings, false);
                    }
                    return findings;
                })
                .forEachOrdered(all::add);
        return all;
    }

    /** The count of each finding in a range of schedules. */
    static Map<String, Long> counts(String fleet, long first, long schedules) {
        return found(fleet, first, schedules).counts();
    }
}
