package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.github.indexercoordinator.monitor.history.RunList;
import io.github.indexercoordinator.monitor.history.RunRecords.State;
import io.github.indexercoordinator.monitor.status.TextTable;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
            arity = "0..*",
            paramLabel = "JOB",
            description = "Jobs, or named socket locks as app_lock:NAME. Default: all jobs.")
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
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            List<RunList> lists = loop.await(() -> HistorySession.read(
                    loop.vertx(), configuration, root.host(), target, history -> read(history, configuration)));
            print(json ? jsonLines(lists) : table(lists));
            noteOmissions(lists);
            return ExitCode.DONE.value();
        }
    }

    private void noteOmissions(List<RunList> lists) {
        List<String> jobs = named.stream().distinct().toList();
        for (int i = 0; i < lists.size(); i++) {
            String subject = jobs.size() > 1 ? jobs.get(i) + ": " : "";
            lists.get(i).warning(TimeText::absolute).ifPresent(warning -> note(subject + warning));
        }
    }

    /** Reads one list per named job, or else one list of all jobs. */
    private Future<List<RunList>> read(FleetHistory history, Configuration configuration) {
        Instant from = Instant.now().minus(since);
        if (named.isEmpty()) {
            return read(history, Optional.empty(), from).map(List::of);
        }
        List<Future<RunList>> lists = named.stream()
                .distinct()
                .map(job -> check(history, configuration, job).compose(known -> read(history, Optional.of(job), from)))
                .toList();
        return Future.all(lists).map(all -> all.<RunList>list());
    }

    private static Future<?> check(FleetHistory history, Configuration configuration, String job) {
        return LockKeys.isChosen(job) ? Future.succeededFuture() : HistorySession.checkJob(history, configuration, job);
    }

    private Future<RunList> read(FleetHistory history, Optional<String> job, Instant from) {
        History.Query query = new History.Query(job, from, Limits.HISTORY_EVENTS, /* skips= */ false);
        return failed ? history.failures(query) : history.list(query);
    }

    private static List<String> jsonLines(List<RunList> lists) {
        return lists.stream()
                .flatMap(list -> list.runs().stream())
                .sorted(Comparator.comparing(
                                (RunList.Entry entry) -> entry.run().startedAt())
                        .reversed())
                .map(entry -> entry.json().encode())
                .toList();
    }

    private List<String> table(List<RunList> lists) {
        List<Row> rows = new ArrayList<>();
        for (RunList list : lists) {
            list.runs().forEach(entry -> rows.add(row(entry.run(), entry.state())));
            list.dropped().forEach(dropped -> rows.add(row(dropped)));
        }
        if (rows.isEmpty()) {
            return List.of((failed ? "No failed runs" : "No runs") + " found in the last " + TimeText.of(since) + ".");
        }
        rows.sort(Comparator.comparing(Row::at).reversed());
        TextTable table = new TextTable(coloured());
        table.head("STARTED", "JOB", "NODE", "TOOK", "RUN", "RESULT");
        rows.forEach(row -> table.row(
                Cell.plain(TimeText.absolute(row.at)),
                Cell.plain(row.job),
                Cell.plain(row.node),
                Cell.plain(row.took),
                Cell.plain(row.runId),
                row.result));
        return table.lines();
    }

    private record Row(Instant at, String job, String node, String took, String runId, Cell result) {}

    private static Row row(RecordedRun run, State state) {
        Cell result = result(run, state);
        String user =
                run.identity().by().map(name -> " (triggered by " + name + ")").orElse("");
        return new Row(
                run.startedAt(),
                run.kind() == RunKind.DEPLOYMENT ? "(all)" : run.job(),
                run.node(),
                run.end().map(end -> TimeText.fine(end.duration())).orElse("-"),
                run.id(),
                new Cell(result.text() + user, result.style()));
    }

    private static Row row(Skipped dropped) {
        String text = "dropped: paused"
                + dropped.pause().map(pause -> " " + pause.text()).orElse("");
        return new Row(dropped.at(), dropped.indexerId(), "-", "-", "-", new Cell(text, Style.fg_yellow));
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
