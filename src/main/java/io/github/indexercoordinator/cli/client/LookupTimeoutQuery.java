package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.MysqlSettings;
import io.github.indexercoordinator.config.ServerUri;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.store.link.ResolvedHost;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks a node whether its DNS lookups of a lock store time out. A command may not notice that, because it waits longer
 * for DNS, and the node cannot report it through the stores.
 */
public final class LookupTimeoutQuery {
    /** A frozen node must not delay a monitoring check for long. */
    private static final long TIMEOUT_SECONDS = 3;

    private LookupTimeoutQuery() {}

    /**
     * Returns the node's problems about DNS timeouts. Blocks. Empty if no store has a host name, or if
     * the node does not respond.
     */
    public static List<Problem> ask(NodeTarget target, Configuration configuration) throws Exception {
        if (target.url().getPort() == 0 || !hasStoreWithHostName(configuration)) {
            return List.of();
        }
        try (CommandLoop loop = new CommandLoop()) {
            return loop.await(() -> new NodeClient(loop.vertx(), target, configuration.fleet())
                    .get("/api/status")
                    .timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .map(report -> lookupTimeouts(new JsonFields(report)))
                    .otherwise(List.of()));
        }
    }

    private static boolean hasStoreWithHostName(Configuration configuration) {
        return Stream.concat(
                        configuration.redis().uris().stream().filter(uri -> uri.startsWith("redis")),
                        configuration.mysql().map(MysqlSettings::uri).stream())
                .map(uri -> ServerUri.parse(uri).host())
                .anyMatch(host -> !host.matches("[0-9.]*|.*:.*"));
    }

    private static List<Problem> lookupTimeouts(JsonFields report) {
        List<String> stores = report.objects("stores").stream()
                .map(store -> store.text("store"))
                .toList();
        return report.objects("problems").stream()
                .flatMap(problem -> Problem.fromJson(problem.json()).stream())
                .filter(problem -> stores.contains(problem.subject()))
                .filter(problem ->
                        problem.is(ProblemKind.STORE_DOWN) && problem.summary().contains(ResolvedHost.TIMED_OUT))
                .toList();
    }
}
