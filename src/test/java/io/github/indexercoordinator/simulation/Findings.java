package io.github.indexercoordinator.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of one or many schedules, each with its count and the first seeds that produced it. */
public final class Findings {
    static final String FAULT = "FAULT ";

    private static final int EXAMPLES = 8;

    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, List<Long>> seeds = new TreeMap<>();
    private final long seed;

    /** Creates the empty findings of one schedule. */
    Findings(long seed) {
        this.seed = seed;
        count("schedules");
    }

    /** Creates an empty total. */
    Findings() {
        seed = 0;
    }

    public void count(String what) {
        count(what, 1);
    }

    void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    /** Records a violation of a guarantee. */
    public void fault(String what) {
        note(FAULT + what);
    }

    /** Records a violation that the manual allows. */
    public void exempt(Exemption exemption) {
        note(exemption.label());
    }

    /** Counts a finding, at most once for each schedule, and keeps the seed as an example. */
    private void note(String what) {
        counts.put(what, 1L);
        seeds.put(what, List.of(seed));
    }

    /** Merges other findings into these. */
    void add(Findings others) {
        others.counts.forEach(this::count);
        others.seeds.forEach((what, more) -> {
            List<Long> some = seeds.computeIfAbsent(what, first -> new ArrayList<>());
            more.stream().limit(EXAMPLES - some.size()).forEach(some::add);
        });
    }

    public long of(String what) {
        return counts.getOrDefault(what, 0L);
    }

    /** The first seed of each fault. */
    Map<String, Long> firstSeedsOfFaults() {
        Map<String, Long> first = new TreeMap<>();
        seeds.forEach((what, some) -> first.put(what, some.get(0)));
        first.keySet().removeIf(what -> !what.startsWith(FAULT));
        return first;
    }

    /** The violations, and the exemptions that exceed their ceiling, with example seeds. Empty if there are none. */
    public List<String> faults() {
        return lines().stream().filter(line -> line.startsWith(FAULT)).toList();
    }

    public List<String> lines() {
        Map<String, Exemption> exemptions =
                Stream.of(Exemption.values()).collect(Collectors.toMap(Exemption::label, exemption -> exemption));
        List<String> lines = new ArrayList<>();
        counts.forEach((what, times) -> {
            Exemption exemption = exemptions.get(what);
            String line = exemption == null ? what + ": " + times : describe(exemption, times);
            lines.add(seeds.containsKey(what) ? line + ", as in seeds " + seeds.get(what) : line);
        });
        return lines;
    }

    private String describe(Exemption exemption, long uses) {
        long schedules = of("schedules");
        String prefix = exemption.isTooFrequent(uses, schedules) ? FAULT + "too often " : "";
        return String.format(
                Locale.ROOT,
                "%s%s: %d (%.2f%% of the schedules, ceiling %.1f%%)",
                prefix,
                exemption.label(),
                uses,
                100.0 * uses / schedules,
                exemption.ceilingPercent);
    }
}
