package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.node.Servers;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code status}: the fleet's problems, jobs and nodes. */
@Command(
        name = "status",
        description = {
            "Shows current problems, the state and last run of each job, and the nodes.",
            "LEFT is the time until a lock expires unless it is renewed, or until a pause ends.",
            "For named jobs that are running or failing, it also shows the last lines of output."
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
            description = "The node to query if all lock stores are down. Default: $$COORDINATOR_NODE, or this host's.")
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
            throw misused("--timeout takes a positive number of seconds, and needs --check");
        }
        if (!check) {
            return run();
        }
        if (follow) {
            throw misused("--check cannot be combined with --follow");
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
        Thread thread = new Thread(task, "status-check");
        thread.setDaemon(true);
        thread.start();
        try {
            return task.get(timeout, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            task.cancel(/* mayInterruptIfRunning= */ true);
            throw new CommandFailure(ExitCode.UNAVAILABLE, "no result within " + timeout + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private int run() throws Exception {
        Configuration configuration = root.configuration();
        StatusReading reading = new StatusReading(configuration, NamedIndexers.orEvery(indexers, configuration));
        NodeTarget target = target(node, configuration);
        if (!Servers.shared(configuration)) {
            return watch(() -> askNode(target, reading, List.of(), "the locks are in the node's own memory"));
        }
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            return watch(() -> read(session, target, reading));
        }
    }

    private FleetStatus read(StoreSession session, NodeTarget target, StatusReading reading) throws Exception {
        FleetStatus fleet = session.whatever(reading::read);
        if (!fleet.snapshot().isUnreadable()) {
            return fleet;
        }
        List<StoreStatus> stores = fleet.snapshot().stores();
        String why = "no lock store responds: "
                + stores.stream().flatMap(store -> store.error().stream()).collect(Collectors.joining("; "));
        try {
            return askNode(target, reading, stores, why);
        } catch (CommandFailure noNode) {
            if (check) {
                return fleet;
            }
            if (json) {
                show(fleet);
            }
            throw noNode;
        }
    }

    private static FleetStatus askNode(NodeTarget target, StatusReading reading, List<StoreStatus> stores, String why)
            throws Exception {
        try (CommandLoop loop = new CommandLoop()) {
            return loop.await(() -> SeenByNode.read(
                            new NodeClient(
                                    loop.vertx(),
                                    target,
                                    reading.configuration().fleet()),
                            reading,
                            stores,
                            why + "; showing only what the node at " + target.url() + " knows")
                    .recover(failure -> Future.failedFuture(CommandFailure.after(why, failure))));
        }
    }

    /** With {@code --follow}, only the first read may end the command. */
    private int watch(Callable<FleetStatus> source) throws Exception {
        FleetStatus first = source.call();
        show(first);
        while (follow) {
            Thread.sleep(FOLLOW_INTERVAL.toMillis());
            try {
                show(source.call());
            } catch (CommandFailure outage) {
                note(outage.getMessage());
            }
        }
        if (check) {
            return CheckResult.of(first).state().exitCode;
        }
        return (first.readFailure().isPresent() ? ExitCode.UNAVAILABLE : ExitCode.DONE).value();
    }

    private void show(FleetStatus fleet) {
        if (json) {
            print(List.of(fleet.toJson().encode()));
        } else if (check) {
            print(CheckResult.of(fleet).lines());
        } else {
            if (follow) {
                commandLine().getOut().print(coloured() ? CLEAR_SCREEN : System.lineSeparator());
            }
            print(new StatusText(fleet.snapshot().configuration(), coloured()).lines(fleet));
        }
    }
}
