package io.github.indexercoordinator.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The findings of many schedules, each with its count and the first seeds that produced it. */
public final class Findings {
    private static final int SEEDS = 4;

    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, List<Long>> seeds = new TreeMap<>();
    private long seed;

    public void begin(long next) {
        seed = next;
        count("schedules");
    }

    public void count(String what) {
        count(what, 1);
    }

    void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    /** Counts a finding and keeps the current seed as an example. */
    public void note(String what) {
        count(what);
        List<Long> some = seeds.computeIfAbsent(what, first -> new ArrayList<>());
        if (some.size() < SEEDS && !some.contains(seed)) {
            some.add(seed);
        }
    }

    /** Merges other findings into these. */
    void add(Findings others) {
        others.counts.forEach(this::count);
        others.seeds.forEach((what, more) -> {
            List<Long> some = seeds.computeIfAbsent(what, first -> new ArrayList<>());
            more.stream().limit(SEEDS - some.size()).forEach(some::add);
        });
    }

    Map<String, Long> counts() {
        return Map.copyOf(counts);
    }

    public long of(String what) {
        return counts.getOrDefault(what, 0L);
    }

    public long startingWith(String prefix) {
        return counts.keySet().stream()
                .filter(what -> what.startsWith(prefix))
                .mapToLong(this::of)
                .sum();
    }

    /** The findings that must never occur, with seeds that reproduce them. Empty if there are none. */
    public List<String> faults() {
        return lines().stream().filter(line -> line.startsWith("FAULT")).toList();
    }

    public List<String> lines() {
        return counts.entrySet().stream()
                .map(found -> found.getKey() + ": " + found.getValue()
                        + (seeds.containsKey(found.getKey()) ? ", as in seeds " + seeds.get(found.getKey()) : ""))
                .toList();
    }
}
