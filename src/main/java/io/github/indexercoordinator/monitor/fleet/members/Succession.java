package io.github.indexercoordinator.monitor.fleet.members;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a draining node leaves to the nodes that replace it. A successor is ready, is not draining, and has a newer,
 * different configuration. The jobs are compared with those of the newest successor.
 *
 * @param nextSenders the nodes that should take over those notification targets that they have
 * @param removed the jobs that the successor lacks
 * @param rescheduled the removed jobs, and those whose schedule the successor has changed or disabled
 * @param expectedDifferently the rescheduled jobs, and those that the successor expects at other times or places
 * @param ranHere the jobs whose last run is that of the draining node
 */
public record Succession(
        List<String> nextSenders,
        Set<String> removed,
        Set<String> rescheduled,
        Set<String> expectedDifferently,
        Set<String> ranHere) {
    /** For a node that leaves nothing to other nodes. */
    public static final Succession NONE = new Succession(List.of(), Set.of(), Set.of(), Set.of(), Set.of());

    private static final List<String> SCHEDULE = List.of("schedule", "scheduleZone", "enabled");
    private static final List<String> EXPECTATION = Stream.concat(
                    SCHEDULE.stream(), Stream.of("expectEvery", "expectSchedule", "after", "nodes"))
            .toList();

    /** Keeps the names within the size limit of a record. */
    private static final int MAX_NEXT_SENDERS = 30;

    /**
     * Finds the successors of a draining node.
     *
     * @param hash of that node's configuration
     * @param configuredAt when it loaded that configuration
     */
    public static Succession of(Membership nodes, String hash, Instant configuredAt, Set<String> ranHere) {
        List<Member> newer = readyAndNewer(nodes, configuredAt);
        if (newer.isEmpty()) {
            return NONE;
        }
        List<Member> successors = newer.stream()
                .filter(node -> !node.configuration().equals(hash))
                .toList();
        if (successors.isEmpty()) {
            // The hash omits minNodes and notify, so the newer nodes may still send different messages.
            return ofTargetsOnly(newer, ranHere);
        }
        SettingDigests own = nodes.settings().get(hash);
        SettingDigests next = nodes.settings().get(successors.get(0).configuration());
        if (own == null || next == null) {
            return ofTargetsOnly(successors, ranHere);
        }
        return new Succession(
                names(successors),
                own.jobsChangedIn(next, List.of()),
                own.jobsChangedIn(next, SCHEDULE),
                own.jobsChangedIn(next, EXPECTATION),
                ranHere);
    }

    /**
     * For a node that is not draining. It cannot notify the problems of a job that it lacks, and a rollout may reach it
     * late or stall. It therefore leaves its targets to the newer nodes that have all of its jobs and further ones.
     */
    public static Succession beforeDrain(Membership nodes, String hash, Instant configuredAt) {
        SettingDigests own = nodes.settings().get(hash);
        if (own == null) {
            return NONE;
        }
        List<Member> withMoreJobs = readyAndNewer(nodes, configuredAt).stream()
                .filter(node -> {
                    SettingDigests other = nodes.settings().get(node.configuration());
                    return other != null && other.extendsJobsOf(own);
                })
                .toList();
        return ofTargetsOnly(withMoreJobs, Set.of());
    }

    /** The newest comes first. */
    private static List<Member> readyAndNewer(Membership nodes, Instant configuredAt) {
        return Stream.concat(nodes.live().stream(), nodes.uncertain().stream())
                .filter(node -> node.state().isReady() && node.configuredAt().isAfter(configuredAt))
                .sorted(Comparator.comparing(Member::configuredAt).reversed())
                .toList();
    }

    private static Succession ofTargetsOnly(List<Member> nextSenders, Set<String> ranHere) {
        return new Succession(names(nextSenders), Set.of(), Set.of(), Set.of(), ranHere);
    }

    private static List<String> names(List<Member> nodes) {
        return nodes.stream().limit(MAX_NEXT_SENDERS).map(Member::name).toList();
    }

    /** Whether only the draining node can notify the result of the job's last run. */
    public boolean isLastRunOfRemoved(String job) {
        return removed.contains(job) && ranHere.contains(job);
    }
}
