package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.LockSettings;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The section {@code indexers}: each with what it inherits from {@code defaults} and {@code lock}. */
final class IndexerReader {
    /** Runs beside whatever else runs. */
    static final String NONE = "none";

    private static final String ALL = "all";

    private final Values values;
    private final LeaseReader leases;
    private final LockSettings lock;
    private final List<String> command;
    private final String directory;
    private final Duration timeout;
    private final WhenBusy whenBusy;
    private final Optional<CronExpression> schedule;
    private final ZoneId zone;
    private final int whenBehind;
    private final JobPolicy policy;
    private final Map<String, String> environment;

    IndexerReader(Values values, LeaseReader leases, LockSettings lock) {
        this.values = values;
        this.leases = leases;
        this.lock = lock;
        this.command = values.get(Schema.DEFAULT_COMMAND);
        this.directory = values.get(Schema.DEFAULT_DIRECTORY);
        this.timeout = values.get(Schema.DEFAULT_TIMEOUT);
        this.whenBusy = values.get(Schema.DEFAULT_WHEN_BUSY);
        this.schedule = values.get(Schema.DEFAULT_SCHEDULE);
        this.zone = values.get(Schema.DEFAULT_SCHEDULE_ZONE);
        this.whenBehind = values.get(Schema.DEFAULT_WHEN_BEHIND);
        this.policy = new JobPolicyReader(values).defaults();
        this.environment = values.get(Schema.DEFAULT_ENVIRONMENT);
    }

    IndexerSettings read(String id, List<String> groups) {
        LockSettings terms = leases.of(id, lock);
        ZoneId jobZone = values.of(id, Schema.SCHEDULE_ZONE, zone);
        return new IndexerSettings(
                id,
                forIndexer(values.of(id, Schema.COMMAND, command), id),
                values.of(id, Schema.DIRECTORY_OF_INDEXER, directory),
                values.of(id, Schema.TIMEOUT, timeout),
                terms.ttl(),
                terms.heartbeat(),
                terms.minInterval(),
                terms.killGrace(),
                environment(id),
                groups,
                values.of(id, Schema.WHEN_BUSY, whenBusy),
                values.of(id, Schema.SCHEDULE, schedule).map(expression -> new Schedule(expression, jobZone)),
                values.of(id, Schema.WHEN_BEHIND, whenBehind),
                new JobPolicyReader(values).read(id, policy, jobZone));
    }

    private Map<String, String> environment(String id) {
        Map<String, String> merged = new LinkedHashMap<>(environment);
        merged.putAll(values.of(id, Schema.ENVIRONMENT, Map.of()));
        return merged;
    }

    /**
     * The groups of each. Who is in the group {@code all} runs beside nobody: it is in the groups of all others, and each of them is in
     * one, but for those that are in {@code none}.
     */
    Map<String, List<String>> groups(Iterable<String> ids) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        ids.forEach(id -> groups.put(id, values.of(id, Schema.GROUP, List.of())));
        if (groups.values().stream().anyMatch(own -> own.contains(ALL))) {
            groups.replaceAll((id, own) -> own.isEmpty() ? List.of(id) : own);
            List<String> every = groups.values().stream()
                    .flatMap(List::stream)
                    .filter(group -> !group.equals(NONE))
                    .distinct()
                    .sorted()
                    .toList();
            groups.replaceAll((id, own) -> own.contains(ALL) ? every : own);
        }
        groups.replaceAll((id, own) -> own.contains(NONE) ? List.of() : own);
        return groups;
    }

    /** A run holds its groups' locks beside its own: an indexer of a group's name would hold another's lock. */
    void refuseNamesOfGroups(Collection<IndexerSettings> all) {
        Set<String> groups = all.stream()
                .flatMap(settings -> settings.groups().stream())
                .map(IndexerSettings::lockName)
                .collect(Collectors.toSet());
        all.stream()
                .map(IndexerSettings::id)
                .filter(groups::contains)
                .forEach(id -> values.fault(
                        Schema.INDEXERS + "." + id, "conflicts with a group's lock name; rename the job or the group"));
    }

    private static List<String> forIndexer(List<String> command, String id) {
        return command.stream().map(part -> part.replace("{indexer}", id)).toList();
    }
}
