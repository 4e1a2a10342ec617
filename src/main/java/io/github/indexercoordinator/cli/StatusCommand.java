package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.LookupTimeoutQuery;
import io.github.indexercoordinator.cli.client.NodeClient;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.NodeApiHistory;
import io.github.indexercoordinator.monitor.status.CheckResult;
import io.github.indexercoordinator.monitor.status.JobOutputs;
import io.github.indexercoordinator.monitor.status.RemoteStatus;
import io.github.indexercoordinator.monitor.status.StatusReport;
import io.github.indexercoordinator.monitor.status.StatusText;
import io.github.indexercoordinator.node.StatusDetailsReader;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code status}: the fleet's problems, jobs and nodes. */
@Command(
        name = "status",
        description = {
            "Shows problems by severity, then each job's state, next run and last result, and the nodes.",
            "A ~ marks a time at which a run is expected, but not scheduled by a node.",
            "For named jobs, it also shows the last lines of output. Leases are shown for a single job, or with -v."
        })
final class StatusCommand extends Subcommand implements Callable<Integer> {
    private static final Duration FOLLOW_INTERVAL = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to show. Default: all.")
    private List<String> indexers = List.of();

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Option(names = "--follow", description = "Refresh every 2 s until you press Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--check",
            description = "Print only problems, and exit 0 (OK), 1 (warning), 2 (critical) or 3 (unknown).")
    private boolean check;

    @Option(
            names = "--node",
            paramLabel = "URL",
            description = "The node to query if all lock stores are down, and to ask about its DNS timeouts."
                    + " Default: $$COORDINATOR_NODE, or this host's.")
    private @Nullable String node;

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "SECONDS",
            description = "With --check: report UNKNOWN if there is no result after this time.")
    private int timeout;

    StatusCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (timeout < 0 || (timeout > 0 && !check)) {
            throw usageError("--timeout takes a positive number of seconds, and needs --check");
        }
        if (!check) {
            return run();
        }
        if (follow) {
            throw usageError("--check cannot be combined with --follow");
        }
        try {
            return timeout == 0 ? run() : runWithTimeout();
        } catch (CommandFailure | ConfigurationException failure) {
            CheckResult result = CheckResult.unknown(String.valueOf(failure.getMessage()));
            result.lines().forEach(json ? this::note : this::say);
            return result.state().exitCode;
        }
    }

    private int runWithTimeout() throws Exception {
        FutureTask<Integer> task = new FutureTask<>(this::run);
        DaemonThreads.start("status-check", task);
        try {
            return task.get(timeout, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            task.cancel(/* mayInterruptIfRunning= */ true);
            throw new CommandFailure(ExitCode.UNAVAILABLE, "no result within " + timeout + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** The report on the requested jobs, and their output. */
    private record ReportWithOutput(StatusReport report, Map<String, OutputPart> outputs) {}

    private int run() throws Exception {
        Configuration configuration = root.configuration();
        NodeTarget target = target(node, configuration);
        if (!StoreConnections.hasSharedStore(configuration)) {
            return watch(() -> askNode(target, configuration, Optional.empty()), configuration);
        }
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            return watch(() -> read(session, target, configuration), configuration);
        }
    }

    private ReportWithOutput read(StoreSession session, NodeTarget target, Configuration configuration)
            throws Exception {
        ReportWithOutput shown = session.askEvenIfDown(servers -> {
            StatusDetailsReader details = new StatusDetailsReader(configuration, servers);
            return details.report(indexers).compose(report -> select(report, details.outputs()));
        });
        if (shown.report().isUnreadable()) {
            return askNode(target, configuration, Optional.of(shown.report()));
        }
        checkNames(shown.report().jobNames(), configuration);
        if (node == null && shown.report().listsNode(configuration.node())) {
            return shown;
        }
        return new ReportWithOutput(
                shown.report().withLookupTimeouts(LookupTimeoutQuery.ask(target, configuration)), shown.outputs());
    }

    /**
     * Reads the status from a node over HTTP.
     *
     * @param own this command's own report, for which no lock store responded; empty if no shared store is configured
     */
    private ReportWithOutput askNode(NodeTarget target, Configuration configuration, Optional<StatusReport> own)
            throws Exception {
        try (CommandLoop loop = new CommandLoop()) {
            NodeClient client = loop.await(
                    () -> Future.succeededFuture(new NodeClient(loop.vertx(), target, configuration.fleet())));
            RemoteStatus remote = new RemoteStatus(client::get);
            String why =
                    own.flatMap(StatusReport::partial).orElse(RemoteStatus.NO_STORES + ", so the node must be running");
            StatusReport report;
            try {
                report = loop.await(() ->
                        remote.report(own).recover(cause -> Future.failedFuture(CommandFailure.after(why, cause))));
            } catch (CommandFailure noNode) {
                checkNames(List.copyOf(configuration.indexers().keySet()), configuration);
                ReportWithOutput unread = new ReportWithOutput(own.orElseThrow(() -> noNode), Map.of());
                if (check) {
                    return unread;
                }
                if (json) {
                    show(unread, configuration);
                }
                throw noNode;
            }
            checkNames(report.jobNames(), configuration);
            return loop.await(() -> select(report, new JobOutputs(new NodeApiHistory(client::find))));
        }
    }

    /**
     * Checks that the report has every requested job. A report also includes removed jobs that are still running. A
     * node's report lacks the jobs that were added since its last reload.
     */
    private void checkNames(List<String> reported, Configuration configuration) throws CommandFailure {
        List<String> absent = new ArrayList<>(indexers);
        absent.removeAll(Set.copyOf(reported));
        List<String> notLoaded = NamedIndexers.check(absent, configuration);
        if (!notLoaded.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "the node does not have " + String.join(", ", notLoaded) + " yet; reload its configuration");
        }
    }

    private Future<ReportWithOutput> select(StatusReport report, JobOutputs outputs) {
        Future<Map<String, OutputPart>> read =
                json || check ? Future.succeededFuture(Map.of()) : outputs.of(report, indexers);
        return read.map(found -> new ReportWithOutput(report.only(indexers), found));
    }

    /**
     * Shows the status once, or repeatedly with {@code --follow}. After the first read, a {@link CommandFailure} is
     * only printed and does not end the command.
     */
    private int watch(Callable<ReportWithOutput> source, Configuration configuration) throws Exception {
        ReportWithOutput first = source.call();
        show(first, configuration);
        while (follow) {
            Thread.sleep(FOLLOW_INTERVAL.toMillis());
            try {
                show(source.call(), configuration);
            } catch (CommandFailure outage) {
                note(outage.getMessage());
            }
        }
        if (check) {
            return CheckResult.of(first.report(), configuration).state().exitCode;
        }
        return (first.report().readFailure().isPresent() ? ExitCode.UNAVAILABLE : ExitCode.DONE).value();
    }

    private void show(ReportWithOutput shown, Configuration configuration) {
        if (json) {
            print(List.of(shown.report().toJson().encode()));
        } else if (check) {
            print(CheckResult.of(shown.report(), configuration).lines());
        } else {
            if (follow) {
                commandLine().getOut().print(coloured() ? CLEAR_SCREEN : System.lineSeparator());
            }
            StatusReport report = shown.report().forReaderOn(configuration.node());
            print(new StatusText(report, shown.outputs(), coloured(), root.verbose()).lines());
        }
    }
}
