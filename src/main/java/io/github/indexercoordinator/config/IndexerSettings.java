package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One indexer, with what it inherits filled in.
 *
 * @param command program and arguments, never a shell line; {@code {indexer}} is replaced already
 * @param directory where it runs, resolved anew for each run
 * @param timeout after which it is ended; zero: never
 * @param environment what it gets beside the node's own environment
 * @param groups indexers that share one never run at the same time
 * @param schedule when it is to run by itself; empty: only when asked
 * @param whenBehind an indexer of Magento's with more changes waiting is built in full instead; 0: never
 */
public record IndexerSettings(
        String id,
        List<String> command,
        String directory,
        Duration timeout,
        Duration ttl,
        Duration heartbeat,
        Duration minInterval,
        Duration killGrace,
        Map<String, String> environment,
        List<String> groups,
        WhenBusy whenBusy,
        Optional<Schedule> schedule,
        int whenBehind,
        JobPolicy policy) {
    /** The word in a command that stands for a text of ours, with which {@code php} brings the views of Magento's indexers up to date. */
    public static final String UPDATE_VIEWS = "update-views.php";

    /** The word in a command that stands for the script that runs extensions' jobs of Magento's index group. */
    public static final String EXTENSION_JOBS = "extension-jobs.php";

    private static final String GROUP = "group.";

    /** A job with the default policy. */
    public IndexerSettings(
            String id,
            List<String> command,
            String directory,
            Duration timeout,
            Duration ttl,
            Duration heartbeat,
            Duration minInterval,
            Duration killGrace,
            Map<String, String> environment,
            List<String> groups,
            WhenBusy whenBusy,
            Optional<Schedule> schedule,
            int whenBehind) {
        this(
                id,
                command,
                directory,
                timeout,
                ttl,
                heartbeat,
                minInterval,
                killGrace,
                environment,
                groups,
                whenBusy,
                schedule,
                whenBehind,
                JobPolicy.DEFAULT);
    }

    /** One that is in no group, skips, and has no schedule. */
    public IndexerSettings(
            String id,
            List<String> command,
            String directory,
            Duration timeout,
            Duration ttl,
            Duration heartbeat,
            Duration minInterval,
            Duration killGrace,
            Map<String, String> environment) {
        this(
                id,
                command,
                directory,
                timeout,
                ttl,
                heartbeat,
                minInterval,
                killGrace,
                environment,
                List.of(),
                WhenBusy.SKIP,
                Optional.empty(),
                0);
    }

    /** A copy with a different policy. */
    public IndexerSettings withPolicy(JobPolicy other) {
        return new IndexerSettings(
                id,
                command,
                directory,
                timeout,
                ttl,
                heartbeat,
                minInterval,
                killGrace,
                environment,
                groups,
                whenBusy,
                schedule,
                whenBehind,
                other);
    }

    /** Whether it brings the views of Magento's indexers up to date, and is none of these itself. */
    public boolean updatesViews() {
        return command.contains(UPDATE_VIEWS);
    }

    /** Whether it runs the jobs that extensions add to Magento's index group. */
    public boolean runsExtensionJobs() {
        return command.contains(EXTENSION_JOBS);
    }

    /** What a run holds: the indexer's name, then those of its groups. */
    public List<String> lockNames() {
        List<String> names = new ArrayList<>(List.of(id));
        groups.forEach(group -> names.add(lockName(group)));
        return names;
    }

    /** What a run of several holds: their own names before those of their groups. */
    public static List<String> lockNames(List<IndexerSettings> all) {
        return Stream.concat(
                        all.stream().map(IndexerSettings::id),
                        all.stream().flatMap(each -> each.groups().stream()).map(IndexerSettings::lockName))
                .distinct()
                .toList();
    }

    /** The one whose lease terms suit all: the terms of one belong together, and those of the shortest lease do for the others. */
    public static IndexerSettings shortestLease(List<IndexerSettings> all) {
        return all.stream().min(Comparator.comparing(IndexerSettings::ttl)).orElseThrow();
    }

    /** The name under which a group is locked. */
    public static String lockName(String group) {
        return GROUP + group;
    }

    /** Without the environment, in which secrets may stand. */
    @Override
    public String toString() {
        return "IndexerSettings[" + id + " " + command + " in " + directory + "]";
    }
}
