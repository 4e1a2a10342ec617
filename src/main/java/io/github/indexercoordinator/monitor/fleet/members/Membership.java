package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.config.IndexerSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fleet's nodes. Each list is sorted by name. A node that stopped cleanly, or that an operator removed with the
 * {@code forget} command, is in none of the lists.
 *
 * @param gone nodes whose heartbeats have stopped
 * @param uncertain nodes that have not had time to send a heartbeat since a store outage, or whose heartbeat is
 *     unreadable
 * @param settings the digests of the shared settings, by configuration hash; only read when the nodes' hashes differ
 * @param stopped by node name, when the node stopped cleanly or was forgotten
 */
public record Membership(
        List<Member> live,
        List<Member> gone,
        List<Member> uncertain,
        Map<String, SettingDigests> settings,
        Map<String, Instant> stopped) {
    /** How often a node publishes its heartbeat. */
    public static final Duration HEARTBEAT = Duration.ofSeconds(9);

    /** A node is gone after missing three heartbeats. */
    public static final Duration GONE_AFTER = Duration.ofSeconds(35);

    /** How long a node that is gone stays listed. */
    public static final Duration REMEMBERED = Duration.ofHours(24);

    /** A node, and whether its last sign of life is recent enough. */
    public record Sighting(Member node, boolean live) {}

    /** Classifies the nodes as live, gone or uncertain. */
    public static Membership of(List<Sighting> sightings, Instant now) {
        Map<Boolean, List<Member>> byLiveness = sightings.stream()
                .filter(seen -> seen.live() || seen.node().seenAt().isAfter(now.minus(REMEMBERED)))
                .sorted(Comparator.comparing(seen -> seen.node().name()))
                .collect(Collectors.partitioningBy(
                        Sighting::live, Collectors.mapping(Sighting::node, Collectors.toList())));
        List<Member> live = byLiveness.getOrDefault(true, List.of());
        List<Member> late = byLiveness.getOrDefault(false, List.of());
        Membership settled = new Membership(live, late, List.of(), Map.of(), Map.of());
        boolean justRecovered = settled.recoveredAt()
                .filter(at -> now.isBefore(at.plus(GONE_AFTER)))
                .isPresent();
        return justRecovered ? new Membership(live, List.of(), late, Map.of(), Map.of()) : settled;
    }

    public Membership withSettings(Map<String, SettingDigests> known) {
        return new Membership(live, gone, uncertain, Map.copyOf(known), stopped);
    }

    public Membership withStopped(Map<String, Instant> times) {
        return new Membership(live, gone, uncertain, settings, times);
    }

    /** The nodes that stopped cleanly within the last {@link #GONE_AFTER}, and so may be restarting. */
    public List<String> justStopped(Instant now) {
        return stopped.entrySet().stream()
                .filter(node -> node.getValue().plus(GONE_AFTER).isAfter(now))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** When the longest-running live node started. */
    public Optional<Instant> firstStart() {
        return reports().stream().map(NodeReport::startedAt).min(Comparator.naturalOrder());
    }

    /** Whether all live nodes started within the last {@link #GONE_AFTER}, so that others may be about to join. */
    public boolean isStarting(Instant now) {
        return firstStart().filter(start -> start.plus(GONE_AFTER).isAfter(now)).isPresent();
    }

    public boolean isLive(String node) {
        return live.stream().anyMatch(member -> member.name().equals(node));
    }

    Membership withUnreadable(List<String> names, Instant now) {
        Stream<Member> unreadable = names.stream().map(name -> new Member(name, "", "", "", "", now, Optional.empty()));
        List<Member> all = Stream.concat(uncertain.stream(), unreadable)
                .sorted(Comparator.comparing(Member::name))
                .toList();
        return new Membership(live, gone, all, settings, stopped);
    }

    /** Whether a node that started after the named one could start the job now. False if the named one is not live. */
    public boolean youngerNodeMayRun(String name, IndexerSettings job) {
        Optional<Member> self =
                live.stream().filter(node -> node.name().equals(name)).findFirst();
        if (self.isEmpty()) {
            return false;
        }
        // A node that cannot reach a store leaves runs to the nodes that reach all stores, so it does not count if the
        // named node is one of those.
        List<String> connected = withAllStores();
        return live.stream()
                .filter(node -> node.startedAt().isAfter(self.get().startedAt()))
                .filter(node -> connected.contains(node.name()) || !connected.contains(name))
                .anyMatch(node -> node.state() == NodeState.READY && mayRun(node, job, self.get()));
    }

    /**
     * Whether a node may run a job. False if its configuration is known to lack the job, or to differ from the reader's
     * in {@code enabled}.
     *
     * @param reader the node whose configuration {@code job} comes from
     */
    private boolean mayRun(Member node, IndexerSettings job, Member reader) {
        SettingDigests own = settings.get(reader.configuration());
        SettingDigests other = settings.get(node.configuration());
        if (own != null
                && other != null
                && own.jobsChangedIn(other, List.of("enabled")).contains(job.id())) {
            return false;
        }
        return node.profile().mayRun(job);
    }

    /** The reports of the live nodes. */
    public List<NodeReport> reports() {
        return live.stream().flatMap(node -> node.report().stream()).toList();
    }

    /** The names of the live nodes whose heartbeat reports no lock store as down. */
    public List<String> withAllStores() {
        return live.stream()
                .filter(node ->
                        node.report().filter(NodeReport::reachesAllStores).isPresent())
                .map(Member::name)
                .toList();
    }

    /** Whether a live node reports this lock store as down. */
    public boolean anyLacks(String store) {
        return reports().stream().anyMatch(report -> report.outageOf(store).isPresent());
    }

    /**
     * The end of the last store outage that a live node reports. Empty if there was none, or if some node kept working
     * through it.
     */
    public Optional<Instant> recoveredAt() {
        return reports().stream()
                .flatMap(report -> report.recoveredAt().stream())
                .max(Comparator.naturalOrder())
                .filter(end -> !anyWorkedThrough(end));
    }

    /** Whether a live node is known to have kept working through the outage that ended at this time. */
    public boolean anyWorkedThrough(Instant outageEnd) {
        return live.stream().anyMatch(node -> workedThrough(node, outageEnd));
    }

    private static boolean workedThrough(Member node, Instant outageEnd) {
        return node.seenAt().isAfter(outageEnd)
                && node.report()
                        .map(report -> report.recoveredAt().orElse(report.startedAt()))
                        .filter(since -> since.plus(GONE_AFTER).isBefore(outageEnd))
                        .isPresent();
    }
}
