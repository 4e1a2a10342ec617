package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.github.indexercoordinator.monitor.history.RunRecords;
import io.github.indexercoordinator.monitor.history.RunRecords.State;
import io.github.indexercoordinator.monitor.status.TextTable;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runs}: lists runs with their start time, node, duration and result. */
@Command(name = "runs", description = "Lists runs, newest first, with their node, duration and result.")
final class RunsCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "JOB",
            description = "A job, or a named socket lock as app_lock:NAME. Default: all jobs.")
    private List<String> named = List.of();

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            defaultValue = "24h",
            converter = DurationValue.class,
            description = "How far to look back. Default: 24h.")
    private Duration since = Duration.ofHours(24);

    @Option(names = "--failed", description = "List only runs that did not succeed, including lost ones.")
    private boolean failed;

    @Option(names = "--node", paramLabel = "URL", description = NodeTarget.OPTION_HELP)
    private @Nullable String node;

    @Option(names = "--json", description = "Print JSON, one run per line.")
    private boolean json;

    RunsCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configurationForStores();
        Optional<String> job = named.stream().findFirst();
        History.Query query =
                new History.Query(job, Instant.now().minus(since), Limits.HISTORY_EVENTS, /* skips= */ false);
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            RunRecords records = loop.await(() -> HistorySession.read(
                    loop.vertx(),
                    configuration,
                    root.host(),
                    target,
                    history -> job.filter(name -> !LockKeys.isChosen(name))
                            .<Future<?>>map(name -> HistorySession.checkJob(history, configuration, name))
                            .orElseGet(Future::succeededFuture)
                            .compose(known -> failed ? history.failures(query) : history.runs(query))));
            list(records, query.since());
            noteOmissions(records.page());
            return ExitCode.DONE.value();
        }
    }

    private void list(RunRecords records, Instant from) {
        List<RecordedRun> runs = records.runs().stream()
                .filter(run -> !run.latest().event().at().isBefore(from) || records.state(run) == State.RUNNING)
                .filter(run -> !failed || records.unsuccessful(run))
                .toList();
        print(
                json
                        ? runs.stream()
                                .map(run -> json(run, records.state(run)).encode())
                                .toList()
                        : table(runs, records));
    }

    private void noteOmissions(History.Page page) {
        page.warning(TimeText::absolute).ifPresent(this::note);
        if (page.next().isPresent()) {
            note("The list is incomplete: older runs are omitted"
                    + (failed ? "." : " after " + Limits.HISTORY_EVENTS + " events."));
        }
    }

    private static JsonObject json(RecordedRun run, State state) {
        JsonObject json = JsonObject.of("runId", run.id(), "indexer", run.job(), "node", run.node())
                .put("startedAt", EventJson.timestamp(run.startedAt()));
        run.end()
                .ifPresent(end -> json.put("endedAt", EventJson.timestamp(end.at()))
                        .put("outcome", end.outcome().label())
                        .put("detail", run.lossCause().or(end::detail).orElse(null))
                        .put("exitCode", end.exitCode().orElse(null))
                        .put("durationMs", end.duration().toMillis())
                        .put("outputTail", end.outputTail().orElse(null)));
        return json.put("repeatedBy", run.repeatedBy().orElse(null))
                .put("state", state.label())
                .put("kind", run.kind().label())
                .put("scope", RunKind.toJson(run.identity().source()).getValue("scope"));
    }

    private List<String> table(List<RecordedRun> runs, RunRecords records) {
        if (runs.isEmpty()) {
            return List.of((failed ? "No failed runs" : "No runs") + " found in the last " + TimeText.of(since) + ".");
        }
        TextTable table = new TextTable(coloured());
        table.head("STARTED", "JOB", "NODE", "TOOK", "RUN", "RESULT");
        runs.forEach(run -> table.row(
                Cell.plain(TimeText.absolute(run.startedAt())),
                Cell.plain(run.kind() == RunKind.DEPLOYMENT ? "(all)" : run.job()),
                Cell.plain(run.node()),
                Cell.plain(run.end().map(end -> TimeText.fine(end.duration())).orElse("-")),
                Cell.plain(run.id()),
                result(run, records.state(run))));
        return table.lines();
    }

    private static Cell result(RecordedRun run, State state) {
        return switch (state) {
            case RUNNING -> Cell.plain("running");
            case UNKNOWN -> new Cell("no end recorded yet", Style.fg_yellow);
            case UNREPORTED -> new Cell(run.cancellation().orElse("unknown until Redis is back"), Style.fg_yellow);
            case LOST -> new Cell(run.cancellation().orElseGet(() -> lost(run)), Style.fg_yellow);
            case ENDED -> ended(run, run.end().orElseThrow());
        };
    }

    private static String lost(RecordedRun run) {
        return "lost: " + run.repeatedBy().map(node -> "taken over by " + node).orElse("no end was recorded");
    }

    private static Cell ended(RecordedRun run, Released end) {
        String why = run.cancellation().isPresent() || end.outcome().completed()
                ? reason(end)
                : run.lossCause().orElseGet(() -> reason(end));
        String text = (run.kind() == RunKind.EXEC ? "exec " : "")
                + EventText.outcome(run, end)
                + (why.isEmpty() ? "" : ": " + why)
                + EventText.remarks(end);
        return end.succeeded() || end.outcome().deferred() ? Cell.plain(text) : new Cell(text, Style.fg_red);
    }

    /** Returns why a run failed. Falls back to the exit code for a run without output, such as an exec. */
    private static String reason(Released end) {
        String reason = EventText.reason(end);
        return reason.isEmpty() && end.outcome().equals(RunOutcome.FAILED)
                ? end.exitCode().map(code -> "exit code " + code).orElse("")
                : reason;
    }
}
