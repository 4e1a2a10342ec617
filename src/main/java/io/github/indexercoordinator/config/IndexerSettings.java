package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One job's settings, including those that it inherits.
 *
 * @param id the job's name
 * @param command program and arguments, with {@code {indexer}} replaced; empty if the job has no command of its own
 * @param directory the working directory, resolved again for each run
 * @param timeout the time after which a run is stopped; zero for no limit
 * @param ttl the length of a lease
 * @param heartbeat the interval between renewals of a lease
 * @param minInterval how long after a start a trigger without an id counts as a duplicate
 * @param killGrace the time between TERM and KILL
 * @param environment variables in addition to the node's own
 * @param groups jobs that share a group never run at the same time
 * @param whenBusy what happens to a trigger during a run
 * @param schedules when nodes start the job; may be empty
 * @param whenBehind the backlog above which a Magento index is rebuilt instead of updated; 0 for never
 * @param policy where the job runs, what follows its runs, and how it is monitored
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
        List<Schedule> schedules,
        int whenBehind,
        JobPolicy policy) {
    /** A regular expression for the name of a job, and so for the id of a Magento indexer that can have one. */
    public static final String ID_PATTERN = "[A-Za-z0-9_.-]{1,64}";

    /** The placeholder in a command for the bundled PHP script that updates Magento's views. */
    public static final String UPDATE_VIEWS = "update-views.php";

    /**
     * The placeholder in a command for the bundled PHP script that runs the jobs that extensions add to Magento's index
     * group.
     */
    public static final String EXTENSION_JOBS = "extension-jobs.php";

    private static final String GROUP = "group.";

    /**
     * Whether the job has a command of its own.
     *
     * @return false for {@code command: []}, where {@code exec} or a Java handler does the work
     */
    public boolean hasCommand() {
        return !command.isEmpty();
    }

    /**
     * Whether nodes start runs of this job without an external trigger.
     *
     * @return true if it has a {@code schedule}, {@code retries} or {@code after}
     */
    public boolean hasAutomaticRuns() {
        return hasSchedule() || !policy.retries().isEmpty() || !policy.after().isEmpty();
    }

    /** {@return whether the job has at least one schedule} */
    public boolean hasSchedule() {
        return !schedules.isEmpty();
    }

    /** {@return whether the job updates the views of Magento's indexers} */
    public boolean updatesViews() {
        return command.contains(UPDATE_VIEWS);
    }

    /** {@return whether the job runs the cron jobs that extensions add to Magento's index group} */
    public boolean runsExtensionJobs() {
        return command.contains(EXTENSION_JOBS);
    }

    /** {@return the locks that a run holds: the job's own, then those of its groups} */
    public List<String> lockNames() {
        List<String> names = new ArrayList<>(List.of(id));
        groups.forEach(group -> names.add(lockName(group)));
        return names;
    }

    /**
     * {@return the locks of several jobs: their own, then those of their groups}
     *
     * @param all the jobs; at least one
     */
    public static List<String> lockNames(List<IndexerSettings> all) {
        return Stream.concat(
                        all.stream().map(IndexerSettings::id),
                        all.stream().flatMap(each -> each.groups().stream()).map(IndexerSettings::lockName))
                .distinct()
                .toList();
    }

    /**
     * {@return the job with the shortest TTL, whose lease settings are safe for all of them}
     *
     * @param all the jobs; at least one
     */
    public static IndexerSettings shortestLease(List<IndexerSettings> all) {
        return all.stream().min(Comparator.comparing(IndexerSettings::ttl)).orElseThrow();
    }

    /**
     * {@return the name of a group's lock}
     *
     * @param group the group's name
     */
    public static String lockName(String group) {
        return GROUP + group;
    }

    IndexerSettings disabled() {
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
                schedules,
                whenBehind,
                policy.disabled());
    }

    /** Omits the environment, which may contain secrets. */
    @Override
    public String toString() {
        return "IndexerSettings[" + id + " " + command + " in " + directory + "]";
    }
}
