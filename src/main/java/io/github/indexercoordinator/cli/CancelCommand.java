package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.rules.MissedRunRule;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.store.StoreConnections;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code cancel}: stops a job's current run and drops its pending work. */
@Command(
        name = "cancel",
        description = {
            "Stops a job's current run, and drops its queued trigger, its pending retry and a missed run.",
            "The lock becomes free when the run's processes have exited. Later triggers run as usual; use pause to prevent that."
        })
final class CancelCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "JOB", description = "The job to cancel.")
    private String job = "";

    CancelCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configurationForStores();
        if (!StoreConnections.hasSharedStore(configuration)) {
            new NodeActions(this, configuration).cancel(job);
            return ExitCode.DONE.value();
        }
        String name = NamedIndexers.stoppable(job, configuration, root.host().clock());
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            Canceller.Result result = session.ask(servers -> {
                Revoker revoker = new Revoker(
                        configuration,
                        servers.stores().operations(),
                        new EventJson(configuration.node()),
                        InstantSource.system());
                Canceller.Outages outages =
                        cancelled -> new FleetReader(configuration, FleetSources.of(servers.stores()))
                                .read(Stream.ofNullable(configuration.indexers().get(cancelled))
                                        .toList())
                                .map(fleet -> MissedRunRule.hasMissedRunInOutage(cancelled, fleet));
                return new Canceller(servers.stores().operations(), revoker, outages)
                        .cancel(name, Operator.of(configuration));
            });
            result.unavailable()
                    .forEach(
                            (store, why) -> note(
                                    store + " is unavailable (" + why
                                            + "); the nodes will copy the change to it later, but a run whose lock is only there continues"));
            say(ActionText.cancelled(name, result));
        }
        return ExitCode.DONE.value();
    }
}
