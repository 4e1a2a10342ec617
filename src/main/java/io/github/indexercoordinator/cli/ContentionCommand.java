package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.text.ContentionText;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.cli.text.MomentText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.monitor.contention.ContentionReading;
import io.github.indexercoordinator.monitor.history.History;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code contention}: shows how often and why jobs were skipped, and what to change. */
@Command(
        name = "contention",
        description = {
            "Shows how often each job was skipped, on which node and why, and what to change.",
            "Name a job to see details and its latest skips."
        })
final class ContentionCommand extends Subcommand implements Callable<Integer> {
    private static final int MAX_SKIPS = 10;

    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to show. Default: all.")
    private List<String> indexers = List.of();

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            defaultValue = "24h",
            converter = DurationValue.class,
            description = "How far to look back, 31d at most. Default: 24h.")
    private Duration since = Duration.ofHours(24);

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = MomentValue.class,
            description = "List the events within two minutes of this time, such as 03:10 or 2026-11-30T03:10:00Z.")
    private @Nullable Instant at;

    @Option(names = "--node", paramLabel = "URL", description = NodeTarget.OPTION_HELP)
    private @Nullable String node;

    @Option(names = "--json", description = "Print JSON, as GET /api/contention does.")
    private boolean json;

    ContentionCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (since.compareTo(Limits.CONTENTION_TIME) > 0) {
            throw usageError(
                    "--since is at most " + Limits.CONTENTION_TIME.toDays() + "d, because older data is not kept");
        }
        if (since.isZero()) {
            throw usageError("--since must be greater than zero, such as 24h");
        }
        Configuration configuration = root.configuration();
        List<String> wanted = NamedIndexers.orAllIfEmpty(indexers, configuration);
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            if (at == null) {
                Instant begin = Instant.now().minus(since);
                print(loop.await(() -> HistorySession.read(
                                loop.vertx(),
                                configuration,
                                root.host(),
                                target,
                                history -> new ContentionReading(wanted, history, InstantSource.system()).read(begin)))
                        .json(wanted, MAX_SKIPS));
            } else {
                Instant moment = at;
                List<JsonObject> events = loop.await(() -> HistorySession.read(
                        loop.vertx(), configuration, root.host(), target, history -> around(moment, wanted, history)));
                print(json ? List.of(new JsonArray(events).encode()) : MomentText.lines(moment, events));
            }
        }
        return ExitCode.DONE.value();
    }

    /** Reads the events of these jobs around the moment, oldest first. */
    private Future<List<JsonObject>> around(Instant moment, List<String> indexers, History history) {
        Instant begin = moment.minus(MomentText.AROUND);
        EventId end = new EventId(moment.plus(MomentText.AROUND).toEpochMilli(), 0);
        List<JsonObject> events = new ArrayList<>();
        Set<String> warned = new HashSet<>();
        Future<?> read = Future.succeededFuture();
        for (String indexer : indexers) {
            History.Query query =
                    new History.Query(Optional.of(indexer), begin, Optional.of(end), Limits.HISTORY_EVENTS, true);
            read = read.compose(before -> history.read(query)).onSuccess(page -> {
                page.events().forEach(event -> events.add(event.json()));
                page.outage().map(History.Outage::warning).filter(warned::add).ifPresent(this::note);
                if (page.next().isPresent()) {
                    note("The list is incomplete: older events of " + indexer + " are omitted.");
                }
            });
        }
        return read.map(all -> events.stream()
                .sorted(Comparator.comparing(event -> EventText.of(event, "at")))
                .toList());
    }

    private void print(JsonObject contention) {
        ContentionText text = new ContentionText(contention, coloured());
        print(json ? List.of(contention.encode()) : indexers.isEmpty() ? text.overview() : text.details());
    }
}
