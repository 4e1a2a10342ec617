package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.host.HostName;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.github.indexercoordinator.monitor.poll.LocalNode;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.SkippedRecordRule;
import io.github.indexercoordinator.node.doctor.CommandChecks;
import io.github.indexercoordinator.node.doctor.Finding;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a node's {@link FleetMonitor}, feeds it the local problems, and passes its reports to the workers. */
final class NodeMonitoring {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMonitoring.class);

    private final LiveConfiguration live;
    private final Supplier<List<RemovedJob>> retiring;
    private final LocalProblems localProblems;
    private final FleetMonitor monitor;
    private final ForeignMessages foreignMessages;
    private List<String> loggedWarnings = List.of();
    private volatile Set<String> outdatedSchedules = Set.of();

    NodeMonitoring(
            Vertx vertx,
            LiveConfiguration live,
            Servers servers,
            HostResources host,
            Supplier<List<RemovedJob>> retiring,
            Supplier<NodeState> state) {
        this.live = live;
        this.retiring = retiring;

        localProblems = new LocalProblems(live.redactor());
        LocalNode node = new LocalNode(
                Version.current(),
                HostName.current(),
                localProblems,
                job -> vertx.executeBlocking(() -> live.redactor().redact(startFault(job)), false),
                retiring,
                () -> HandlerHost.availableIn(host.launcher()),
                state);
        monitor = new FleetMonitor(live, FleetSources.of(servers.stores()), node, host.clock());
        monitor.subscribe(report -> logNewWarnings());
        monitor.subscribe(this::updateOutdatedSchedules);
        monitor.subscribe(report -> monitor.snapshot().stream()
                .flatMap(fleet -> fleet.queuedWithoutEvent().stream())
                .forEach(job -> IndexerVerticle.ledgerChanged(vertx.eventBus(), job)));
        foreignMessages =
                new ForeignMessages(servers.stores().redis().eventNames().tag());
        localProblems.register(ProblemKind.DATABASE_MISMATCH, () -> Optional.of(databaseMismatches()));
        localProblems.register(
                ProblemKind.UNREADABLE_STATE,
                () -> Optional.of(
                        SkippedRecordRule.problems(servers.stores().records().skipped())));
    }

    private List<Problem> databaseMismatches() {
        return monitor.snapshot()
                .map(fleet -> foreignMessages.problems(fleet.at()))
                .orElse(List.of());
    }

    /** One thread for the monitor, and one for its file checks. */
    static DeploymentOptions deployment() {
        return new DeploymentOptions()
                .setThreadingModel(ThreadingModel.WORKER)
                .setWorkerPoolName("indexer-coordinator-fleet")
                .setWorkerPoolSize(2);
    }

    FleetMonitor monitor() {
        return monitor;
    }

    LocalProblems localProblems() {
        return localProblems;
    }

    ForeignMessages foreignMessages() {
        return foreignMessages;
    }

    /** Whether this node is draining, and its successor has changed or removed the job's schedule. Thread-safe. */
    boolean isScheduleOutdated(String job) {
        return outdatedSchedules.contains(job);
    }

    private void updateOutdatedSchedules(HealthReport report) {
        if (monitor.snapshot().flatMap(FleetSnapshot::nodes).isEmpty()) {
            return; // A store outage is no evidence that the successor has gone.
        }
        Set<String> outdated = report.succession().rescheduled();
        if (outdated.equals(outdatedSchedules)) {
            return;
        }
        outdatedSchedules = outdated;
        if (outdated.isEmpty()) {
            LOG.info("this draining node follows all of its schedules again");
        } else {
            LOG.info(
                    "a newer node has rescheduled or removed these jobs, so this node does not schedule them: {}",
                    String.join(", ", new TreeSet<>(outdated)));
        }
    }

    /** The configured jobs, followed by the removed ones that are still running. */
    Map<String, IndexerSettings> visibleJobs() {
        Map<String, IndexerSettings> jobs = new LinkedHashMap<>(live.jobs());
        retiring.get().forEach(job -> jobs.putIfAbsent(job.name(), job.settings()));
        monitor.snapshot()
                .ifPresent(fleet -> Stream.concat(
                                // A job that was just removed counts as configured until the next poll.
                                fleet.jobs().stream().filter(job -> RemovedJob.isRunning(job.lock())),
                                fleet.removed().stream())
                        .forEach(job -> jobs.putIfAbsent(job.name(), job.settings())));
        return jobs;
    }

    private static String startFault(IndexerSettings job) {
        return new CommandChecks(System.getenv().getOrDefault("PATH", ""), ThisUser.nameOrUid())
                .of(List.of(job)).stream()
                        .filter(finding -> finding.grade() == Finding.Grade.PROBLEM)
                        .map(Finding::what)
                        .findFirst()
                        .orElse("");
    }

    private List<String> warnings() {
        return monitor.latest().stream()
                .flatMap(report -> report.problems().stream())
                .filter(problem -> problem.is(ProblemKind.DATABASE_MISMATCH))
                .map(problem -> problem.summary() + ". " + problem.remedy())
                .toList();
    }

    private void logNewWarnings() {
        List<String> current = warnings();
        current.stream().filter(warning -> !loggedWarnings.contains(warning)).forEach(LOG::warn);
        loggedWarnings = current;
    }

    /** The fields {@code nodes} and {@code warnings} of {@code GET /api/locks}. */
    JsonObject nodesJson() {
        JsonArray all = new JsonArray();
        monitor.snapshot().flatMap(FleetSnapshot::nodes).ifPresent(nodes -> {
            nodes.gone()
                    .forEach(node -> all.add(JsonObject.of(
                            "node", node.name(), "goneSince", node.seenAt().toString())));
            nodes.live().forEach(node -> all.add(JsonObject.of("node", node.name())));
        });
        return new JsonObject().put("nodes", all).put("warnings", new JsonArray(warnings()));
    }
}
