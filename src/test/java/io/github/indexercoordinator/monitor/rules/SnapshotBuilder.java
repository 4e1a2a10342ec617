package io.github.indexercoordinator.monitor.rules;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.SettingDigests;
import io.github.indexercoordinator.monitor.fleet.snapshot.DueTime;
import io.github.indexercoordinator.monitor.fleet.snapshot.Expectation;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds snapshots of a fleet with one job, {@code price}, for tests of the health rules. */
final class SnapshotBuilder {
    static final Instant NOW = Instant.parse("2026-03-10T12:00:00Z");

    final Configuration configuration;
    final Map<String, Instant> stopped = new HashMap<>();
    final Map<String, Silence> silences = new HashMap<>();
    /**
     * The identity of each node's MySQL database. Set it before adding the node. The entry for web1 is also the
     * database of the snapshot's reader.
     */
    final Map<String, String> databases = new HashMap<>();

    final Map<String, String> versions = new HashMap<>();

    Pause pause = Pause.NONE;
    Optional<Expectation> expectation = Optional.empty();
    Optional<String> storeError = Optional.empty();
    final Map<String, String> unreadStores = new HashMap<>();
    final List<StoreStatus> otherStores = new ArrayList<>();
    SharedLocks sharedLocks = SharedLocks.UNKNOWN;
    String error = "password=hunter2";
    Optional<NodeReport> observer = Optional.empty();
    UnaryOperator<Ledger> ledgerChange = UnaryOperator.identity();

    private final Map<String, Membership.Sighting> nodes = new TreeMap<>();
    private final Map<String, SettingDigests> settings = new HashMap<>();
    private LastRun last = LastRun.NONE;
    private RunStats runs = RunStats.NONE;
    Optional<Holder> holder = Optional.empty();

    /** Starts with the live nodes web1 and web2. */
    SnapshotBuilder(String jobSettings) throws Exception {
        this("", jobSettings);
    }

    SnapshotBuilder(String nodeSettings, String jobSettings) throws Exception {
        this(Fleet.configuration("web1", nodeSettings + "\nindexers: { price: { " + jobSettings + " } }"));
    }

    SnapshotBuilder(Configuration configuration) {
        this.configuration = configuration;
        node("web1", Duration.ZERO, configuration, new JsonObject());
        node("web2", Duration.ZERO, configuration, new JsonObject());
    }

    /** Adds or replaces a node, with these fields in its report. */
    void node(String name, Duration heartbeatAge, Configuration loaded, JsonObject report) {
        Member member = new Member(
                name,
                versions.getOrDefault(name, "0.2.0"),
                "host",
                loaded.hash(),
                databases.getOrDefault(name, ""),
                NOW.minus(heartbeatAge),
                Optional.of(NodeReport.fromJson(new JsonFields(report))));
        nodes.put(name, new Membership.Sighting(member, heartbeatAge.compareTo(Membership.GONE_AFTER) < 0));
        settings.put(
                loaded.hash(),
                SettingDigests.decode(SettingDigests.of(loaded).encode()).orElseThrow());
    }

    /** Adds a finished run of ten seconds. */
    void ran(String node, String source, String outcome, Duration ago) {
        start(node, source, ago);
        last = last.ended(
                RunOutcome.of(outcome), "", NOW.minus(ago).plusSeconds(10).toEpochMilli());
        if (outcome.equals("failed")) {
            last = last.withError(error);
        }
        runs = runs.including(last.info());
    }

    void grantRetracted(Duration ago) {
        start("web1", "exec", ago);
        last = last.neverStarted(NOW.minus(ago).toEpochMilli());
        runs = runs.including(last.info());
    }

    void running(Duration ago, Duration leaseLeft) {
        start("web1", "cli", ago);
        holder = Optional.of(new Holder(
                "price",
                last.ownerToken(),
                Optional.of(leaseLeft),
                "redis",
                Optional.of(last.info()),
                Optional.of(ago)));
        runs = runs.including(last.info());
    }

    private void start(String node, String source, Duration ago) {
        long at = NOW.minus(ago).toEpochMilli();
        RunInfo info = new RunInfo(
                node,
                "",
                source,
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                at,
                RunOutcome.NONE,
                "",
                0,
                last.info().failures());
        last = new LastRun(at * 1000, node + ":1:0123456789abcdef", 1, info);
    }

    FleetSnapshot build() {
        IndexerSettings job = requireNonNull(configuration.indexers().get("price"));
        long settled = holder.isPresent() ? 0 : last.fence();
        Ledger ledger = ledgerChange.apply(
                new Ledger(last, last.fence(), settled, Ledger.NONE.nextTrigger(), pause, Map.of(), Map.of()));
        LockStatus lock = new LockStatus(
                "price", ledger, NOW.toEpochMilli() * 1000, Map.of("redis", holder), Map.of(), unreadStores);
        JobStatus status = new JobStatus(
                job, lock, runs, DueTime.of(job, runs, ledger, expectation), Optional.empty(), Optional.empty());
        Membership members = Membership.of(List.copyOf(nodes.values()), NOW)
                .withSettings(settings)
                .withStopped(stopped);
        return new FleetSnapshot(
                NOW,
                configuration,
                databases.getOrDefault("web1", ""),
                Stream.concat(
                                Stream.of(new StoreStatus("redis", false, Optional.empty(), storeError)),
                                otherStores.stream())
                        .toList(),
                List.of(storeError.isEmpty() ? status : JobStatus.unread(job, ledger)),
                sharedLocks,
                Optional.of(members).filter(known -> storeError.isEmpty()),
                observer,
                List.of(),
                silences,
                List.of());
    }

    HealthReport report() {
        return HealthRules.evaluate(build());
    }

    /** The problems as {@code kind subject}, separated by commas. */
    String problems() {
        return report().problems().stream()
                .map(problem -> problem.kind() + " " + problem.subject())
                .collect(Collectors.joining(", "));
    }
}
