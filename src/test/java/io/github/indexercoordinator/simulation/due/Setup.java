package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.simulation.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The configuration of a history, and how its commands behave. Parsing YAML costs more than running a history, so all
 * histories share a fixed number of setups. Thread-safe.
 */
final class Setup {
    /** The job that a reload adds. */
    static final String ADDED_JOB = "added";

    private static final String REDIS = "redis: { uris: ['redis://store'] }\n";
    private static final String MYSQL = "mysql: { uri: 'mysql://user@store/shop' }\n";
    private static final String REDLOCK =
            "redis: { topology: redlock, uris: ['redis://a', 'redis://b', 'redis://c'] }\n";

    private static final int VARIANTS = 211;
    private static final Map<Variant, Setup> ALL = new ConcurrentHashMap<>();

    final Topology topology;

    /** Without Redis, nodes receive no events, and the store never loses data. */
    final boolean redis;

    final int nodes;
    /** Whether two jobs keep their groups busy all the time, so that a job of all groups needs a reservation. */
    final boolean congested;

    /** Whether a job has slots between full minutes. Such slots fall on multiples of five seconds. */
    final boolean hasInterval;

    private final Random random;
    private final Map<String, String> jobs = new LinkedHashMap<>();
    private final int maxRuns;
    private final Map<String, Configuration> parsed = new ConcurrentHashMap<>();

    private record Variant(Topology topology, int number) {}

    private Setup(Variant variant) {
        topology = variant.topology();
        random = new World(variant.number(), false).random;
        redis = random.nextInt(8) > 0 || topology != Topology.ONE_STORE;
        nodes = random.nextInt(5) == 0 ? 3 : 2;
        maxRuns = random.nextInt(6) == 0 ? 1 : 0;
        congested = random.nextInt(25) == 0;
        if (congested) {
            jobs.put("busy1", "schedule: '* * * * *', whenBusy: queue, group: one");
            jobs.put("busy2", "schedule: '* * * * *', whenBusy: queue, group: two");
            jobs.put("full", dailySchedule() + ", group: all");
        } else {
            List.of("alpha", "beta", "gamma").forEach(job -> jobs.put(job, randomJob()));
        }
        hasInterval = !congested && random.nextInt(8) == 0;
        if (hasInterval) {
            List<String> keys = new ArrayList<>(
                    List.of(random.nextBoolean() ? "schedule: '@every 10s'" : "schedule: ['@every 25s', '* * * * *']"));
            addSometimes(keys, 3, "catchUp: 1h");
            addSometimes(keys, 4, "whenBusy: queue");
            jobs.put("often", String.join(", ", keys));
        }
    }

    static Setup of(long seed, Topology topology) {
        return ALL.computeIfAbsent(new Variant(topology, Math.floorMod(seed, VARIANTS)), Setup::new);
    }

    private String randomJob() {
        List<String> keys = new ArrayList<>();
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> keys.add(dailySchedule());
            case 3 -> keys.add(dailySchedule() + ", catchUp: 6h");
            case 4 -> keys.add("schedule: '*/" + (3 + random.nextInt(3)) + " * * * *'");
            case 5 -> keys.add("expectEvery: 90s");
            case 6 -> keys.add(jobs.isEmpty() ? dailySchedule() : "after: [alpha]");
            default -> {}
        }
        addSometimes(keys, 4, random.nextBoolean() ? "retries: [15s]" : "retries: [30s, 2m]");
        addSometimes(keys, 5, "whenBusy: queue");
        addSometimes(keys, 6, "onInterrupt: fail");
        addSometimes(keys, 3, "group: " + List.of("one", "one", "two", "all").get(random.nextInt(4)));
        return String.join(", ", keys);
    }

    private void addSometimes(List<String> keys, int oneIn, String key) {
        if (random.nextInt(oneIn) == 0) {
            keys.add(key);
        }
    }

    /** A daily schedule whose slot falls within the {@link Scenario}. */
    private String dailySchedule() {
        return "schedule: '" + random.nextInt(3) + " 2 * * *'";
    }

    /** The maximum duration of the job's command, in µs. */
    long longestRun(String job) {
        return job.startsWith("busy") ? 3 * MINUTE : 30 * SECOND;
    }

    String yaml(boolean withAddedJob) {
        StringBuilder yaml = new StringBuilder();
        yaml.append(
                switch (topology) {
                    case ONE_STORE -> redis ? REDIS : MYSQL;
                    case REDIS_AND_MYSQL -> REDIS + MYSQL;
                    case REDLOCK -> REDLOCK;
                });
        yaml.append("maxRuns: ").append(maxRuns).append("\ndefaults: { command: [work] }\nindexers:\n");
        jobs.forEach((job, keys) -> yaml.append("  %s: { %s }\n".formatted(job, keys)));
        return withAddedJob ? yaml + "  " + ADDED_JOB + ": { schedule: '2 2 * * *' }\n" : yaml.toString();
    }

    Configuration configuration(String node, boolean withAddedJob) {
        return parsed.computeIfAbsent(node + withAddedJob, key -> parse(node, yaml(withAddedJob)));
    }

    private static Configuration parse(String node, String yaml) {
        try {
            Path file = Files.createTempFile("due-runs", ".yaml");
            try {
                Files.writeString(file, yaml);
                return new ConfigurationLoader(Map.of(), requireNonNull(file.getParent()), List.of(), () -> node)
                        .load(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException | ConfigurationException e) {
            throw new IllegalStateException("cannot load:\n" + yaml, e);
        }
    }
}
