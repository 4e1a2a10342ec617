package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.cli.reindex.ReindexPreflight;
import io.github.indexercoordinator.cli.reindex.ReindexProgress;
import io.github.indexercoordinator.cli.reindex.ReindexScope;
import io.github.indexercoordinator.cli.reindex.ReindexSession;
import io.github.indexercoordinator.cli.trigger.TriggerReport;
import io.github.indexercoordinator.cli.trigger.TriggerSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.time.BootClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code reindex}: rebuilds Magento's indexes on the nodes. */
@Command(
        name = "reindex",
        description = {
            "Rebuilds Magento's indexes and their dependents, once each, on the nodes.",
            "Use it instead of bin/magento indexer:reindex. It needs magento.indexCron, and exits with 0 only if every"
                    + " index is valid from a rebuild that began after the call."
        })
final class ReindexCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..*", paramLabel = "INDEXER", description = "The indexes to rebuild. Default: all.")
    private List<String> named = List.of();

    @Option(names = "--no-wait", description = "Exit as soon as the nodes have accepted the work.")
    private boolean noWait;

    ReindexCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configuration();
        if (configuration.refusesIndexing()) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    configuration.applicationLockFault().orElseThrow().message());
        }
        if (configuration.indexers().values().stream().noneMatch(IndexerSettings::updatesViews)) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "reindex needs magento.indexCron: true in " + configuration.file()
                            + "; without it, use trigger --wait INDEXER");
        }
        List<String> jobs = NamedIndexers.check(named, configuration);
        NodeTarget node = target(null, configuration);
        BootClock clock = root.host().clock();
        Optional<String> caller = Optional.ofNullable(root.host().environment().get("INDEXER_LOCK_OWNER"));
        try (StoreSession session = StoreSession.open(configuration, clock)) {
            ReindexPreflight preflight = new ReindexPreflight(session, configuration);
            ReindexScope scope = preflight.check(
                    jobs,
                    caller.filter(token -> !noWait)
                            .map(token -> new ReindexPreflight.Caller(
                                    root.host().environment().getOrDefault("INDEXER_ID", ""), token)));
            ReindexProgress progress = new ReindexProgress(
                    this,
                    scope.all(),
                    clock,
                    Optional.of(commandLine().getOut()).filter(out -> coloured()));
            ReindexSession reindex = new ReindexSession(
                    session,
                    scope,
                    progress,
                    request -> session.start(vertx -> new TriggerSession(
                                    vertx,
                                    configuration,
                                    request,
                                    node,
                                    clock,
                                    new TriggerReport(progress, request, /* json= */ false, /* quiet= */ true))
                            .verdicts(caller)));
            return (noWait ? reindex.start() : reindex.run(caller)).value();
        }
    }
}
