package io.github.indexercoordinator.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.github.indexercoordinator.indexer.JobWorker;
import io.github.indexercoordinator.simulation.due.RecurringFault;
import io.github.indexercoordinator.simulation.due.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The program behind {@code scripts/simulate}, whose header describes the arguments. */
public final class Simulate {
    private static final List<String> OPTIONS = List.of("--schedules", "--first", "--minutes", "--seed", "--replay");
    private static final int BATCH_SIZE = 25;
    private static final long SEEDS_PER_DAY = 1_000_000;

    private Simulate() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = new HashMap<>();
        List<String> fleets = new ArrayList<>();
        for (String argument : arguments) {
            String[] option = argument.split("=", 2);
            if (Topology.of(argument).isPresent() || Fleet.isName(argument)) {
                fleets.add(argument);
            } else if (option.length == 2 && OPTIONS.contains(option[0]) && isValid(option[0], option[1])) {
                options.put(option[0], option[1]);
            } else {
                System.err.println("scripts/simulate: cannot use '" + argument + "'; see --help");
                System.exit(64);
            }
        }
        System.exit(passes(options, fleets.isEmpty() ? allFleets() : fleets) ? 0 : 1);
    }

    private static boolean isValid(String option, String value) {
        return option.equals("--replay") ? Files.isRegularFile(Path.of(value)) : value.matches("[0-9]{1,18}");
    }

    private static List<String> allFleets() {
        return Stream.concat(
                        Stream.concat(Fleet.ALL.stream(), Fleet.SCRIPTED.stream())
                                .map(Fleet::name),
                        Arrays.stream(Topology.values()).flatMap(topology -> topology.fleets().stream()))
                .toList();
    }

    private static boolean passes(Map<String, String> options, List<String> fleets) throws IOException {
        String file = options.get("--replay");
        if (file != null) {
            return trace(Plan.parse(Files.readAllLines(Path.of(file))));
        }
        String minutes = options.get("--minutes");
        if (minutes != null) {
            long today = LocalDate.now(ZoneOffset.UTC).toEpochDay() * SEEDS_PER_DAY;
            long start = Long.parseLong(options.getOrDefault("--first", String.valueOf(today)));
            return search(fleets, start, Duration.ofMinutes(Long.parseLong(minutes)));
        }
        String seed = options.get("--seed");
        long first = Long.parseLong(options.getOrDefault("--first", "1"));
        boolean passes = true;
        for (String fleet : fleets) {
            String usual = RecurringFault.of(fleet).isPresent() ? "100" : "2000";
            long schedules = Long.parseLong(options.getOrDefault("--schedules", usual));
            passes &= seed == null
                    ? report(fleet, found(fleet, first, schedules))
                    : trace(Plan.random(fleet, Long.parseLong(seed)));
        }
        return passes;
    }

    /** Gives each fleet the same share of the time, but at least one round of schedules. */
    private static boolean search(List<String> fleets, long first, Duration length) {
        System.out.println("Searching for " + length.toMinutes() + " min, from seed " + first);
        long round = (long) BATCH_SIZE * Runtime.getRuntime().availableProcessors();
        long deadline = System.nanoTime();
        boolean passes = true;
        for (String fleet : fleets) {
            deadline += length.toNanos() / fleets.size();
            Findings all = new Findings();
            do {
                all.add(found(fleet, first + all.of("schedules"), round));
            } while (System.nanoTime() - deadline < 0);
            passes &= report(fleet, all);
        }
        return passes;
    }

    private static boolean trace(Plan plan) {
        Findings findings = plan.run(Optional.of(System.out::println));
        print(plan.fleet(), findings);
        return findings.faults().isEmpty();
    }

    private static void print(String fleet, Findings findings) {
        System.out.println("== " + fleet);
        findings.lines().forEach(line -> System.out.println("   " + line));
    }

    private static boolean report(String fleet, Findings findings) {
        print(fleet, findings);
        findings.firstSeedsOfFaults().forEach((fault, seed) -> {
            System.out.println();
            quietly(() -> explain(Plan.random(fleet, seed), fault)).forEach(System.out::println);
        });
        return findings.faults().isEmpty();
    }

    private static List<String> explain(Plan failing, String fault) {
        List<String> lines = new ArrayList<>();
        lines.add("# " + fault);
        lines.add(
                "# For the original trace: scripts/simulate --seed=%d '%s'".formatted(failing.seed(), failing.fleet()));
        lines.add("# For the trace of these steps, save them and run: scripts/simulate --replay=FILE");
        lines.addAll(summary(Shrinker.shrink(failing, fault), fault));
        return lines;
    }

    /** The plan, followed by the fault and the failed operator commands as comments. */
    static List<String> summary(Plan plan, String fault) {
        List<String> lines = new ArrayList<>(plan.lines());
        var unused = plan.run(Optional.of(line -> {
            if (line.contains(World.FAILED) || line.contains(fault)) {
                lines.add("# " + line.strip());
            }
        }));
        return lines;
    }

    /** Runs a range of schedules on all cores and returns their findings. */
    public static Findings found(String fleet, long first, long schedules) {
        return quietly(() -> runAll(fleet, first, schedules));
    }

    /** Thousands of runs are abandoned on purpose, and each would log an error. */
    static <T> T quietly(Supplier<T> simulation) {
        Logger jobLog = (Logger) LoggerFactory.getLogger(JobWorker.class.getPackageName());
        jobLog.setLevel(Level.OFF);
        try {
            return simulation.get();
        } finally {
            jobLog.setLevel(null);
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
                        findings.add(Plan.random(fleet, seed).run());
                    }
                    return findings;
                })
                .forEachOrdered(all::add);
        return all;
    }

    /**
     * The violations in a range of schedules, without the exemptions that are merely too frequent.
     *
     * @param source a fleet, or a {@link SavedPlans saved plan} whose timings are then the range
     */
    static Set<String> violations(String source, long first, long schedules) {
        Findings findings = source.endsWith(SavedPlans.SUFFIX)
                ? SavedPlans.run(source, first, schedules)
                : found(source, first, schedules);
        return findings.firstSeedsOfFaults().keySet();
    }
}
