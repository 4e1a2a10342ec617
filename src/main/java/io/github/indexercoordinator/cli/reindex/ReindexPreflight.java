package io.github.indexercoordinator.cli.reindex;

import static io.github.indexercoordinator.cli.reindex.ReindexScope.askShop;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.ReservedSubjects;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.magento.MagentoModule.Indexes;
import io.github.indexercoordinator.magento.MagentoModule.Indexes.Status;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses a call of {@code reindex} that could not complete. It changes nothing. */
public record ReindexPreflight(StoreSession session, Configuration configuration) {

    /** The run or {@code exec} that has called {@code reindex} and would wait for it. */
    public record Caller(String job, String ownerToken) {}

    /**
     * Returns what the call rebuilds, or throws a {@link CommandFailure}.
     *
     * @param named job names; empty for all indexes
     *
     */
    public ReindexScope check(List<String> named, Optional<Caller> caller) throws Exception {
        Indexes shop = session.askEvenIfDown(
                        servers -> Future.succeededFuture(servers.magento().indexes()))
                .orElseThrow(() -> refusal(ExitCode.CONFIGURATION, "reindex needs Magento's database; set mysql.uri"));
        refuse(
                named.stream().filter(name -> !shop.names().contains(name)),
                ExitCode.USAGE,
                "not a Magento indexer: %s; start other jobs with trigger");
        List<String> all = askShop(session, () -> shop.withDependents(named));
        if (all.isEmpty()) {
            throw refusal(ExitCode.CONFIGURATION, "no indexer has a job; set magento.discover: true");
        }
        List<IndexerSettings> jobs = all.stream()
                .flatMap(index -> Stream.ofNullable(configuration.indexers().get(index)))
                .toList();
        ReindexScope scope = new ReindexScope(shop, all, jobs, /* nodesPoll= */ false);
        refuse(
                all.stream().filter(index -> scope.jobsFor(List.of(index)).isEmpty()),
                ExitCode.CONFIGURATION,
                "no job rebuilds %s; set magento.discover: true, or name the indexers");

        FleetSnapshot fleet =
                session.ask(servers -> new FleetReader(configuration, FleetSources.of(servers.stores())).read(jobs));
        checkJobs(scope, fleet);
        if (caller.isPresent()) {
            checkCaller(scope, fleet, caller.get().ownerToken());
            checkMaxRuns(scope, fleet, caller.get());
        }
        checkStates(scope);
        return new ReindexScope(shop, all, jobs, nodesPoll(fleet));
    }

    /**
     * Whether the nodes are known to trigger the jobs of invalid indexes themselves. A node with a different
     * configuration may lack {@code indexCron}, or may have disabled a job.
     */
    private boolean nodesPoll(FleetSnapshot fleet) {
        return fleet.liveNodes().stream()
                .allMatch(node -> node.configuration().equals(configuration.hash())
                        && !node.usesOtherDatabase(fleet.database())
                        && node.report()
                                .filter(ReindexPreflight::hasReadTheIndexes)
                                .isPresent());
    }

    /**
     * Whether the node has polled Magento's indexes and found no critical setup problem, such as a missing database,
     * grant or job. A node reports on this kind of problem only after a successful poll.
     */
    private static boolean hasReadTheIndexes(NodeReport report) {
        String kind = ProblemKind.MAGENTO_SETUP.label();
        if (!report.kinds().contains(kind) || report.unknownKinds().contains(kind)) {
            return false;
        }
        return report.problems().stream()
                .filter(problem -> problem.is(ProblemKind.MAGENTO_SETUP))
                .filter(problem -> !problem.subject().equals(ReservedSubjects.APPLICATION_LOCK))
                .noneMatch(problem -> problem.severity() == Problem.Severity.CRITICAL);
    }

    private static void checkJobs(ReindexScope scope, FleetSnapshot fleet) throws CommandFailure {
        if (fleet.nodes().isEmpty() || !scope.jobs().stream().allMatch(fleet::canStart)) {
            throw refusal(ExitCode.UNAVAILABLE, "a lock store that the indexers need is unavailable");
        }
        refuse(
                fleet.jobs().stream()
                        .filter(job -> !job.settings().policy().enabled()
                                || DisabledMark.isSet(job.lock().ledger()))
                        .map(JobStatus::name),
                ExitCode.HELD,
                "disabled: %s; remove enabled: false and reload the nodes");
        refuse(
                fleet.jobs().stream()
                        .filter(job -> job.lock().remainingPause().isPresent())
                        .map(JobStatus::name),
                ExitCode.HELD,
                "paused: %1$s; run indexer-coordinator resume %1$s");
        refuse(
                scope.jobs().stream()
                        .filter(job -> fleet.liveNodes().stream()
                                .noneMatch(node -> node.profile().mayRun(job)))
                        .map(IndexerSettings::id),
                ExitCode.UNAVAILABLE,
                "no node is up that may run %s; start one");
    }

    private static void checkCaller(ReindexScope scope, FleetSnapshot fleet, String caller) throws CommandFailure {
        refuse(
                fleet.locks()
                        .filter(lock -> lock.name().equals(Deployment.LOCK)
                                || scope.locks().contains(lock.name()))
                        .filter(lock -> lock.holder()
                                .filter(holder -> holder.ownerToken().equals(caller))
                                .isPresent())
                        .map(lock -> lock.name().equals(Deployment.LOCK) ? "all locks" : lock.name())
                        .limit(1),
                ExitCode.HELD,
                "the wait would never end, because this command runs inside the exec or run that holds %s;"
                        + " add --no-wait, or move this command outside");
    }

    /**
     * Refuses the call if the caller is the only run that {@code maxRuns} allows on the only node that could rebuild an
     * index.
     */
    private void checkMaxRuns(ReindexScope scope, FleetSnapshot fleet, Caller caller) throws Exception {
        boolean onlyHere = scope.jobsFor(scope.all()).stream()
                .anyMatch(job -> fleet.liveNodes().stream()
                        .map(Member::name)
                        .filter(job.policy().nodes()::matches)
                        .allMatch(configuration.node()::equals));
        if (configuration.maxRuns() != 1
                || !onlyHere
                || !configuration.indexers().containsKey(caller.job())) {
            return;
        }
        if (session.ask(servers -> servers.stores().operations().status(caller.job()))
                .holder()
                .filter(holder -> holder.ownerToken().equals(caller.ownerToken()))
                .flatMap(Holder::run)
                .filter(run -> run.kind() == RunKind.JOB)
                .isPresent()) {
            throw refusal(
                    ExitCode.HELD,
                    "the wait would never end, because " + caller.job() + " is the one run that maxRuns allows on "
                            + configuration.node() + "; add --no-wait, or raise maxRuns");
        }
    }

    private void checkStates(ReindexScope scope) throws Exception {
        Map<String, Status> states = askShop(session, () -> scope.shop().read(scope.all()));
        refuse(
                scope.all().stream().filter(index -> states.get(index) == Status.SUSPENDED),
                ExitCode.HELD,
                "suspended in Magento: %1$s; run bin/magento indexer:set-status valid %1$s");
        // If the index were invalidated, a node would rebuild it while the other process still writes to it.
        List<String> foreign = askShop(session, () -> scope.shop().rebuildingWithoutLock(scope.all()));
        Map<String, String> holders = askShop(session, scope.shop()::lockHolders);
        refuse(
                foreign.stream().filter(holders::containsKey),
                ExitCode.HELD,
                "another process is rebuilding %s; wait until it has ended");
        refuse(
                foreign.stream(),
                ExitCode.HELD,
                "a process that holds no lock is rebuilding %1$s; wait for it, or if it has died, run bin/magento"
                        + " indexer:reset %1$s");
    }

    private static void refuse(Stream<String> names, ExitCode code, String format) throws CommandFailure {
        String list = names.collect(Collectors.joining(" "));
        if (!list.isEmpty()) {
            throw refusal(code, format.formatted(list));
        }
    }

    private static CommandFailure refusal(ExitCode code, String reason) {
        return new CommandFailure(code, "nothing was invalidated: " + reason);
    }
}
