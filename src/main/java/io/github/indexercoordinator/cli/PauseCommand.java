package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Changed;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pause}: keeps jobs from starting on any node for a limited time. */
@Command(
        name = "pause",
        description = {
            "Pauses jobs on all nodes, for one hour by default.",
            "Running jobs continue, and exec still works. Pending runs start after the pause. New triggers are skipped,"
                    + " and the job is shown as missed-run until it runs."
        })
final class PauseCommand extends Subcommand implements Callable<Integer> {
    /**
     * How many jobs are changed at once. Time spent in a connection's queue counts toward the command timeout, so the
     * queue must stay short.
     */
    private static final int BATCH = 8;

    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to pause.")
    private List<String> indexers = List.of();

    @Option(names = "--all", description = "Pause all jobs.")
    private boolean all;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DurationValue.class,
            description = "The length of the pause, at most 7d. Default: 1h.")
    private Duration length = Pause.DEFAULT_LENGTH;

    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, shown by status.")
    private String reason = "";

    @Option(
            names = "--keep-longer",
            description = "Keep a longer pause as it is. A shorter one continues after resume --reason.")
    private boolean keepLonger;

    PauseCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = all ? root.configuration() : root.configurationForStores();
        List<String> names = NamedIndexers.orAll(indexers, all, configuration, commandLine());
        Pause.Order order = order(configuration);
        if (!StoreConnections.hasSharedStore(configuration)) {
            new NodeActions(this, configuration).pause(names, order, keepLonger);
            return ExitCode.DONE.value();
        }
        change(
                        this,
                        configuration,
                        names,
                        (locks, name) -> keepLonger ? locks.pauseAtLeast(name, order) : locks.pause(name, order))
                .forEach(paused -> say(ActionText.paused(paused, length)));
        return ExitCode.DONE.value();
    }

    /** Applies the change to each job, and warns about the lock stores that were unavailable. */
    static List<Changed> change(
            Subcommand command,
            Configuration configuration,
            List<String> names,
            BiFunction<LockOperations, String, Future<Changed>> change)
            throws Exception {
        List<Changed> changed = new ArrayList<>();
        try (StoreSession session =
                StoreSession.open(configuration, command.root.host().clock())) {
            for (int from = 0; from < names.size(); from += BATCH) {
                List<String> batch = names.subList(from, Math.min(names.size(), from + BATCH));
                changed.addAll(session.ask(servers -> Future.all(batch.stream()
                                .map(name -> change.apply(servers.stores().operations(), name))
                                .toList())
                        .map(done -> done.<Changed>list())));
            }
            var unused = session.ask(
                    servers -> servers.stores().redis().askNodesToReread().map(true));
        }
        Map<String, String> storeErrors = new LinkedHashMap<>();
        changed.forEach(each -> storeErrors.putAll(each.storeErrors()));
        storeErrors.forEach((store, why) ->
                command.note(store + " is unavailable (" + why + "); the nodes will copy the change to it later"));
        return changed;
    }

    private Pause.Order order(Configuration configuration) {
        try {
            return new Pause.Order(length, Operator.of(configuration), reason);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }
}
