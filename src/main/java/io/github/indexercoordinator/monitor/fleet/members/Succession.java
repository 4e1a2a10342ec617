package io.github.indexercoordinator.monitor.fleet.members;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The notifications, schedules and health checks that a node leaves to its successors while a new configuration is
 * rolled out. A successor is a ready node that was configured later. The job sets compare a draining node's
 * configuration with that of the newest successor whose configuration differs.
 *
 * @param nextSenders the nodes that should take over sending to this node's notification targets, if they have the same
 *     targets
 * @param removed the jobs that the successor lacks
 * @param rescheduled the removed jobs, and those whose schedule or {@code enabled} setting the successor has changed
 * @param expectedDifferently the rescheduled jobs, and those that the successor expects at other times or on other
 *     nodes
 * @param ranHere the jobs that last ran on the draining node
 */
public record Succession(
        List<String> nextSenders,
        Set<String> removed,
        Set<String> rescheduled,
        Set<String> expectedDifferently,
        Set<String> ranHere) {
    /** The succession of a node that hands nothing over. */
    public static final Succession NONE = new Succession(List.of(), Set.of(), Set.of(), Set.of(), Set.of());

    private static final List<String> SCHEDULE = List.of("schedule", "scheduleZone", "enabled");
    private static final List<String> EXPECTATION = Stream.concat(
                    SCHEDULE.stream(), Stream.of("expectEvery", "expectSchedule", "after", "nodes"))
            .toList();

    /** Keeps {@code nextSenders} within the size limit of a shared record. */
    private static final int MAX_NEXT_SENDERS = 30;

    /**
     * Finds the successors of a draining node.
     *
     * @param hash the hash of that node's configuration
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
            // The hash omits minNodes and notify, so newer nodes with the same hash may still send different
            // notifications.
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
     * The succession of a node that is not draining. The node cannot notify the problems of a job that it lacks, and a
     * rollout may reach it late or stall. It therefore leaves its notification targets to newer nodes that have all of
     * its jobs and at least one more.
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

    /** The ready nodes that were configured after {@code configuredAt}, newest first. */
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

    /**
     * Whether the job last ran on this node and the successor lacks it, so that this node must notify that run's
     * result.
     */
    public boolean isLastRunOfRemoved(String job) {
        return removed.contains(job) && ranHere.contains(job);
    }
}
