package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.simulation.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The configuration of a history, and how its commands behave. Thread-safe. */
final class Setup {
    /** The job that a reload adds. */
    static final String ADDED_JOB = "added";

    private static final String REDIS = "redis: { uris: ['redis://store'] }\n";
    private static final String MYSQL = "mysql: { uri: 'mysql://user@store/shop' }\n";
    private static final String REDLOCK =
            "redis: { topology: redlock, uris: ['redis://a', 'redis://b', 'redis://c'] }\n";

    /** Parsing YAML costs more than running a history, so histories with the same configuration share a setup. */
    private static final Map<List<?>, Setup> ALL = new ConcurrentHashMap<>();

    private static final Set<DueAction> SETTINGS = EnumSet.range(DueAction.JOB, DueAction.ONE_RUN_PER_NODE);

    final Topology topology;

    /** Without Redis, nodes receive no events, and the store never loses data. */
    final boolean redis;

    final List<String> machines;

    /** Whether a job has slots between full minutes. Such slots fall on multiples of five seconds. */
    final boolean hasInterval;

    private final Map<String, String> jobs = new LinkedHashMap<>();
    private final int maxRuns;
    private final Map<String, Configuration> parsed = new ConcurrentHashMap<>();

    private Setup(Topology topology, List<Step> settings) {
        this.topology = topology;
        List<Step.Action> actions = settings.stream().map(Step::action).toList();
        redis = !actions.contains(DueAction.MYSQL_ALONE);
        machines = actions.contains(DueAction.THIRD_NODE) ? List.of("web1", "web2", "web3") : List.of("web1", "web2");
        maxRuns = actions.contains(DueAction.ONE_RUN_PER_NODE) ? 1 : 0;
        settings.stream()
                .filter(step -> step.action() == DueAction.JOB)
                .forEach(job -> jobs.put(job.text(0), job.text(1)));
        hasInterval = jobs.values().stream().anyMatch(keys -> keys.contains("@every"));
    }

    /** The setup that these steps describe. */
    static Setup of(Topology topology, List<Step> steps) {
        List<Step> settings = steps.stream()
                .filter(step -> SETTINGS.contains((DueAction) step.action()))
                .toList();
        return ALL.computeIfAbsent(List.of(topology, settings), key -> new Setup(topology, settings));
    }

    List<String> storeNames() {
        return switch (topology) {
            case ONE_STORE -> List.of(redis ? "redis" : "mysql");
            case REDIS_AND_MYSQL -> List.of("redis", "mysql");
            case REDLOCK -> List.of("redis-1", "redis-2", "redis-3");
        };
    }

    /** Whether two jobs keep their groups busy all the time, so that a job of all groups needs a reservation. */
    boolean isCongested() {
        return jobs.containsKey("busy1");
    }

    /** The maximum duration of the job's command, in µs. */
    long longestRun(String job) {
        return job.startsWith("busy") ? 3 * MINUTE : 30 * SECOND;
    }

    String yaml(boolean withAddedJob) {
        StringBuilder yaml = new StringBuilder();
        yaml.append(
                switch (topology) {
                    case ONE_STORE -> redis ? REDIS : "redis: { topology: none }\n" + MYSQL;
                    case REDIS_AND_MYSQL -> REDIS + MYSQL;
                    case REDLOCK -> REDLOCK;
                });
        yaml.append("maxRuns: ")
                .append(maxRuns)
                .append("\ndefaults: { command: [work], onInterrupt: repeat }\nindexers:\n");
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
