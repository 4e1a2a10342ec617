package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.EventFeed;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.monitor.history.PolledEvents;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code watch}: prints the fleet's events as they happen. */
@Command(name = "watch", description = "Prints the fleet's events as they happen, until you press Ctrl-C.")
final class WatchCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to watch. Default: all.")
    private List<String> indexers = List.of();

    @Option(names = "--json", description = "Print the events as JSON.")
    private boolean json;

    @Option(names = "--node", paramLabel = "URL", description = NodeTarget.OPTION_HELP)
    private @Nullable String node;

    private final Promise<Integer> stopped = Promise.promise();

    WatchCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configuration();
        List<String> names = NamedIndexers.check(indexers, configuration);
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            Future<Integer> watching = loop.await(() -> Future.succeededFuture(
                    configuration.redis().topology() == Topology.NONE
                            ? poll(loop.vertx(), configuration, target, names)
                            : watch(loop.vertx(), configuration, names)));
            try {
                return loop.await(() -> watching);
            } finally {
                // After an interrupt, the connections must close before the event loop does.
                loop.hop(() -> stopped.complete(ExitCode.DONE.value()));
                var unused = loop.await(watching::otherwiseEmpty);
            }
        }
    }

    private Future<Integer> poll(Vertx vertx, Configuration configuration, NodeTarget target, List<String> names) {
        int jobs = configuration.indexers().size();
        return HistorySession.read(
                vertx,
                configuration,
                root.host(),
                target,
                history -> new PolledEvents(vertx, history, jobs, event -> show(event, names), this::note)
                        .start()
                        .compose(started -> stopped.future()));
    }

    /**
     * Prints the events from Redis. Fails if the first subscription fails, and otherwise completes only after an
     * interrupt.
     */
    private Future<Integer> watch(Vertx vertx, Configuration configuration, List<String> names) {
        return EventFeed.open(vertx, configuration, event -> show(event, names), this::note)
                .recover(cause -> Future.failedFuture(CommandFailure.ofRedis(cause)))
                .compose(feed -> stopped.future().eventually(feed::close));
    }

    private void show(JsonObject event, List<String> names) {
        if (names.isEmpty() || names.contains(EventText.of(event, "indexer"))) {
            String line = EventText.preciselyAt(event) + " " + EventText.line(event);
            print(List.of(json ? event.encode() : PrintableText.escaped(line)));
        }
    }
}
