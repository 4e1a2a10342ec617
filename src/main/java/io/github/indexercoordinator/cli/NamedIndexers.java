package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.KnownJobs;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Validates the job and group names on a command line. */
final class NamedIndexers {
    private static final Pattern DURATION = Pattern.compile("\\d+(ms|s|m|h|d)");

    private static final int MAX_LISTED_JOBS = 20;

    private NamedIndexers() {}

    /**
     * Returns the named jobs, or all configured jobs for {@code --all}.
     *
     * @param all whether {@code --all} was given
     * @throws ParameterException if both names and {@code --all} are given, or neither
     * @throws CommandFailure if a named job is not configured
     */
    static List<String> orAll(List<String> named, boolean all, Configuration configuration, CommandLine command)
            throws CommandFailure {
        if (named.isEmpty() != all) {
            throw new ParameterException(command, "specify either job names or --all");
        }
        return all ? List.copyOf(configuration.indexers().keySet()) : check(named, configuration);
    }

    /**
     * Returns the named jobs, or all configured jobs if none is named.
     *
     * @throws CommandFailure if a named job is not configured
     */
    static List<String> orAllIfEmpty(List<String> named, Configuration configuration) throws CommandFailure {
        return named.isEmpty() ? List.copyOf(configuration.indexers().keySet()) : check(named, configuration);
    }

    /**
     * Returns advice to append to the error for an unknown job. A name that looks like a duration probably comes from
     * {@code --wait 5m} instead of {@code --wait=5m}.
     */
    static String hint(String name, KnownJobs known) {
        if (DURATION.matcher(name).matches()) {
            return "; use --wait=" + name + " (the = is required)";
        }
        return known.nearest(name).isPresent() ? "" : all(known.ids());
    }

    private static String all(List<String> ids) {
        if (ids.isEmpty()) {
            return "; no jobs are configured";
        }
        String more = ids.size() > MAX_LISTED_JOBS ? " and " + (ids.size() - MAX_LISTED_JOBS) + " more" : "";
        return ids.stream().limit(MAX_LISTED_JOBS).collect(Collectors.joining(", ", "; configured jobs: ", more));
    }

    /**
     * Returns the names in their order, without duplicates.
     *
     * @throws CommandFailure if a named job is not configured. Otherwise a mistyped name could make {@code exec} take a
     *     lock that no job uses.
     */
    static List<String> check(List<String> named, Configuration configuration) throws CommandFailure {
        KnownJobs known = new KnownJobs(configuration.indexers().keySet());
        for (String name : named) {
            if (!known.contains(name)) {
                throw new CommandFailure(
                        ExitCode.USAGE, known.unknownJobError(name).replaceFirst("indexer", "job") + hint(name, known));
            }
        }
        return named.stream().distinct().toList();
    }

    /**
     * Returns the name if the job is configured, or if it was removed while its run is still in progress. Otherwise
     * throws like {@link #check}.
     */
    static String stoppable(String name, Configuration configuration, BootClock clock) throws Exception {
        if (!configuration.indexers().containsKey(name) && StoreConnections.hasSharedStore(configuration)) {
            try (StoreSession session = StoreSession.open(configuration, clock)) {
                if (session.askEvenIfDown(
                        servers -> RemovedJob.isRunning(name, servers.stores().operations()))) {
                    return name;
                }
            }
        }
        return check(List.of(name), configuration).get(0);
    }

    /** Throws a {@link CommandFailure} that lists the configured groups if one of the named groups has no job. */
    static void checkGroups(List<String> groups, Configuration configuration) throws CommandFailure {
        Set<String> known = new TreeSet<>();
        configuration.indexers().values().forEach(job -> known.addAll(job.groups()));
        for (String group : groups) {
            if (!known.contains(group)) {
                String choices =
                        known.isEmpty() ? "no groups are configured" : "configured groups: " + String.join(", ", known);
                throw new CommandFailure(ExitCode.USAGE, "unknown group \"" + group + "\"; " + choices);
            }
        }
    }
}
