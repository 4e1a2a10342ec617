package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.simulation.due.DueAction;
import io.github.indexercoordinator.simulation.due.History;
import io.github.indexercoordinator.simulation.due.RecurringFault;
import io.github.indexercoordinator.simulation.due.Scenario;
import io.github.indexercoordinator.simulation.due.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Everything that is done to a simulated fleet. A plan is complete before the fleet starts, so no change to the product
 * alters it.
 *
 * @param fleet the name of a {@link Topology}, or else of a {@link Fleet}
 * @param seed determines the stores' clocks, and the length and result of a run that starts at a given time
 * @param timing together with the seed, determines the network's delays and the product's own random numbers
 */
public record Plan(String fleet, long seed, int timing, List<Step> steps) {
    private static final Pattern HEADER = Pattern.compile("fleet (\\S+), seed (\\d+), timing (\\d+)");

    public Plan {
        steps = steps.stream().sorted(Comparator.comparingLong(Step::at)).toList();
    }

    static Plan random(String fleet, long seed) {
        List<Step> steps = Topology.of(fleet)
                .map(topology -> Scenario.steps(topology, RecurringFault.of(fleet), seed))
                .orElseGet(() -> RandomSteps.of(Fleet.of(fleet), seed));
        return new Plan(fleet, seed, 0, steps);
    }

    /** Parses the result of {@link #lines}. Empty lines and those that start with {@code #} are ignored. */
    static Plan parse(List<String> text) {
        List<String> lines = text.stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        Matcher header = HEADER.matcher(lines.isEmpty() ? "" : lines.get(0));
        if (!header.matches()) {
            throw new IllegalArgumentException("the first line must be like: fleet redis, seed 1, timing 0");
        }
        String fleet = header.group(1);
        List<Step.Action> actions =
                Topology.of(fleet).isPresent() ? List.of(DueAction.values()) : List.of(LockAction.values());
        List<Step> steps =
                lines.stream().skip(1).map(line -> Step.parse(line, actions)).toList();
        return new Plan(fleet, Long.parseLong(header.group(2)), Integer.parseInt(header.group(3)), steps);
    }

    List<String> lines() {
        String header = "fleet " + fleet + ", seed " + seed + ", timing " + timing;
        return Stream.concat(Stream.of(header), steps.stream().map(Step::toString))
                .toList();
    }

    public boolean has(Step.Action action) {
        return steps.stream().anyMatch(step -> step.action().equals(action));
    }

    Plan with(List<Step> otherSteps, int otherTiming) {
        return new Plan(fleet, seed, otherTiming, otherSteps);
    }

    Findings run() {
        return run(Optional.empty());
    }

    /** Simulates the plan. An exception counts as a fault, so that it can be shrunk like any other. */
    Findings run(Optional<Consumer<String>> trace) {
        Findings findings = new Findings(seed);
        World world = new World(seed, timing, trace);
        try {
            Topology.of(fleet)
                    .ifPresentOrElse(
                            topology -> History.run(this, topology, world, findings),
                            () -> Schedule.run(this, world, findings));
        } catch (RuntimeException e) {
            world.trace("%s", e);
            Stream.of(e.getStackTrace()).forEach(frame -> world.trace("    at %s", frame));
            findings.fault(e.getClass().getSimpleName() + " at " + e.getStackTrace()[0]);
        }
        return findings;
    }
}
