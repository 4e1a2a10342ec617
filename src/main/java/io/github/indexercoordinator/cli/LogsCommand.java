package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.text.EventText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.github.indexercoordinator.monitor.history.RunRecords;
import io.github.indexercoordinator.monitor.history.RunRecords.State;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.status.Terminal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code logs}: a run's output, from whichever server ran it. */
@Command(
        name = "logs",
        description = {
            "Prints the output of a job's newest run.",
            "It prints the last 64 KiB, or everything with --full. Without Redis, use it on the server that ran the job.",
            "Exits with 69 if the output is unavailable, and with 65 if --full can print only a part of it."
        })
final class LogsCommand extends Subcommand implements Callable<Integer> {
    /**
     * How many events the first query reads. This is usually enough to find the newest run, unless execs have followed
     * it.
     */
    private static final int FIRST_EVENTS = 10;

    /** The run being printed; null until one is chosen. */
    private @Nullable String shown;

    private long lines;
    /** The text already printed of a line that has no newline yet. */
    private String unfinished = "";

    private boolean waiting;
    private String lastWarning = "";
    /** The id of the finished run that --follow skips; empty if there is none, and null before the first poll. */
    private @Nullable String skippedRunId;

    private boolean waitedForStart;

    /**
     * Whether --follow also waits for execs. It does for a job without a command, which may never have a run of its
     * own.
     */
    private boolean followsExecs;

    /**
     * Whether the run's node could not be reached. In that case, a held lock does not prove that the run is still
     * active.
     */
    private boolean unreachable;

    private Supplier<Future<FleetSnapshot>> fleet = () -> Future.failedFuture("not connected");

    @Parameters(paramLabel = "JOB", description = "The job.")
    private String job = "";

    @Option(names = "--run", paramLabel = "ID", description = "Show this run instead. The runs command lists the ids.")
    private @Nullable String run;

    @Option(names = "--full", description = "Print the whole output that the run's node has stored.")
    private boolean full;

    @Option(
            names = "--follow",
            description = "Keep printing until the run ends. If the job is idle, wait for its next run.")
    private boolean follow;

    @Option(names = "--node", paramLabel = "URL", description = NodeTarget.OPTION_HELP)
    private @Nullable String node;

    LogsCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (full && follow) {
            throw usageError("--full and --follow cannot be combined; use --full after the run has ended");
        }
        if (run != null && run.isBlank()) {
            throw usageError("--run needs a run's id; the runs command lists them");
        }
        Configuration configuration = root.configurationForStores();
        followsExecs = follow
                && Optional.ofNullable(configuration.indexers().get(job))
                        .filter(settings -> !settings.hasCommand())
                        .isPresent();
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            return loop.await(() -> HistorySession.readWithStores(
                            loop.vertx(), configuration, root.host(), target, (history, stores) -> {
                                fleet = () -> new FleetReader(configuration, FleetSources.of(stores)).read(List.of());
                                return HistorySession.checkJob(history, configuration, job)
                                        .compose(known -> show(loop.vertx(), history));
                            }))
                    .value();
        }
    }

    private Future<ExitCode> show(Vertx vertx, FleetHistory history) {
        String id = run != null ? run : shown;
        return (id == null ? newestRuns(history) : history.runs(History.Query.ofRun(job, id))).compose(records -> {
            records.page().outage().map(History.Outage::warning).ifPresent(this::warnOnce);
            Optional<RecordedRun> found = id == null ? newestJobRun(records) : records.run(id);
            if (skippedRunId == null) {
                skippedRunId = found.filter(newest -> !active(records.state(newest)))
                        .map(RecordedRun::id)
                        .orElse("");
            }
            if (follow
                    && id == null
                    && found.map(RecordedRun::id).orElse(skippedRunId).equals(skippedRunId)) {
                return await(vertx, history);
            }
            if (id == null && !follow) {
                return showNewest(vertx, history, records);
            }
            if (found.isPresent()) {
                return showRun(vertx, history, found.get(), records.state(found.get()));
            }
            // The output may outlast the run's events.
            return id == null ? reportNoRun(history, records) : print(history, records.reference(job, id));
        });
    }

    private Future<RunRecords> newestRuns(FleetHistory history) {
        IntFunction<Future<RunRecords>> read =
                limit -> history.runs(new History.Query(Optional.of(job), Instant.EPOCH, limit, /* skips= */ false));
        return read.apply(FIRST_EVENTS)
                .compose(records ->
                        newestJobRun(records).isEmpty() && records.page().next().isPresent()
                                ? read.apply(Limits.HISTORY_EVENTS)
                                : Future.succeededFuture(records));
    }

    private Optional<RecordedRun> newestJobRun(RunRecords records) {
        return records.runs().stream()
                .filter(each -> each.kind() == RunKind.JOB || (followsExecs && each.kind() == RunKind.EXEC))
                .findFirst();
    }

    /**
     * Shows the job's newest result, which may be an exec of this job alone. If that exec's output was not captured,
     * shows the job's own last run instead.
     */
    private Future<ExitCode> showNewest(Vertx vertx, FleetHistory history, RunRecords records) {
        Optional<RecordedRun> result = records.runs().stream()
                .filter(each -> each.kind().countsAsResult())
                .findFirst();
        if (result.isEmpty()) {
            return reportNoRun(history, records);
        }
        RecordedRun newest = result.get();
        RecordedRun own = newestJobRun(records).orElse(newest);
        Future<RecordedRun> choice = own.id().equals(newest.id())
                ? Future.succeededFuture(newest)
                : history.tail(newest.reference(), 0).map(newest).otherwise(missing -> {
                    note("The newest run, " + PrintableText.excerpt(newest.id())
                            + ", is an exec whose output was not captured; "
                            + ExecMessages.whereOutputWent(PrintableText.excerpt(newest.node()))
                            + ". Showing an earlier run.");
                    return own;
                });
        return choice.compose(chosen -> {
            noteGapAfter(chosen, records);
            return showRun(vertx, history, chosen, records.state(chosen));
        });
    }

    /**
     * Warns that there may be a newer run. After a data loss, the newest run in the history may not be the job's newest
     * run.
     */
    private void noteGapAfter(RecordedRun newest, RunRecords records) {
        History.Page page = records.page();
        if (page.outage().isEmpty()
                && records.state(newest) != State.RUNNING
                && !records.isLastInLedger(newest)
                && !page.completeFrom(newest.latest().event().at())) {
            page.warning(TimeText::absolute).ifPresent(warning -> note("There may be a newer run. " + warning));
        }
    }

    private static boolean active(State state) {
        return state == State.RUNNING || state == State.UNKNOWN;
    }

    /** Prints a run's output. The state must be read before the output, so that the output of an ended run is final. */
    private Future<ExitCode> showRun(Vertx vertx, FleetHistory history, RecordedRun chosen, State state) {
        if (full) {
            return print(history, chosen.reference()).andThen(printed -> {
                noteLatestEvent(chosen);
                noteState(state, Optional.empty());
            });
        }
        if (shown == null && follow && active(state)) {
            noteLatestEvent(chosen);
        }
        shown = chosen.id();
        return history.tail(chosen.reference(), lines).transform(tail -> {
            Optional<OutputPart> part = Optional.ofNullable(tail.result());
            part.ifPresent(this::print);
            unreachable = isUnreachable(tail.cause());
            // With Redis, keep following if the node does not respond: it may respond later, or its run may be taken
            // over.
            boolean mayContinue = part.isPresent()
                    || (lastWarning.isEmpty() && chosen.kind() == RunKind.JOB)
                    || (chosen.kind() == RunKind.EXEC && state == State.RUNNING);
            if (follow && active(state) && mayContinue) {
                return pollAgain(vertx, history);
            }
            if (state == State.RUNNING && !waitedForStart && isNotStartedYet(chosen, tail.cause())) {
                waitedForStart = true;
                return pollAgain(vertx, history);
            }
            endUnfinishedLine();
            noteLatestEvent(chosen);
            noteState(state, part);
            if (follow && run == null && state == State.LOST) {
                skippedRunId = shown;
                shown = null;
                lines = 0;
                return await(vertx, history);
            }
            return part.isPresent() ? Future.succeededFuture(ExitCode.DONE) : missing(chosen.reference(), tail.cause());
        });
    }

    /**
     * Whether the output may be missing only because the run has just started. The lock store announces a run before
     * its node has received the grant and started to collect output.
     */
    private static boolean isNotStartedYet(RecordedRun run, @Nullable Throwable failure) {
        return run.kind() == RunKind.JOB
                && failure instanceof MissingOutput missing
                && missing.kind() != MissingOutput.Kind.UNREACHABLE;
    }

    private Future<ExitCode> print(FleetHistory history, RunReference reference) {
        Future<ExitCode> printed = full
                ? history.chunk(reference, 0).compose(first -> printFrom(history, reference, first, Optional.empty()))
                : history.tail(reference, lines)
                        .onSuccess(this::print)
                        .onSuccess(part -> endUnfinishedLine())
                        .map(ExitCode.DONE);
        return printed.recover(cause -> missing(reference, cause));
    }

    /**
     * Prints this chunk and all later ones.
     *
     * @param partial an earlier chunk's notice that the output is incomplete
     */
    private Future<ExitCode> printFrom(
            FleetHistory history, RunReference reference, OutputChunk chunk, Optional<String> partial) {
        print(chunk.text());
        Optional<String> notice = chunk.partial().or(() -> partial);
        // A reader such as head may have closed the pipe.
        if (chunk.next().isEmpty() || commandLine().getOut().checkError()) {
            notice.ifPresent(this::note);
            boolean whole = notice.isEmpty() && !commandLine().getOut().checkError();
            return Future.succeededFuture(whole ? ExitCode.DONE : ExitCode.PARTIAL);
        }
        return history.chunk(reference.on(chunk.node()), chunk.next().get()).transform(next -> {
            if (next.succeeded()) {
                return printFrom(history, reference, next.result(), notice);
            }
            note("The output from " + chunk.node() + " is partial: the rest cannot be read, because "
                    + next.cause().getMessage() + ".");
            return Future.succeededFuture(ExitCode.PARTIAL);
        });
    }

    private void noteState(State state, Optional<OutputPart> part) {
        if (state == State.LOST) {
            note("The run was lost: its lock is gone and no end was recorded.");
        } else if (state == State.UNREPORTED) {
            note("The run is over, but its result is unknown until Redis is back.");
        } else if (active(state)) {
            note(part.flatMap(OutputPart::silence)
                    .map(silence -> "Still running, with no output for " + TimeText.of(silence)
                            + ". Use --follow to keep reading.")
                    .orElse(
                            state == State.RUNNING && !unreachable
                                    ? "Still running."
                                    : "No end has been recorded yet."));
        }
    }

    private Future<ExitCode> missing(RunReference reference, Throwable cause) {
        if (!(cause instanceof MissingOutput missing)) {
            return Future.failedFuture(cause);
        }
        unreachable = isUnreachable(missing);
        if (unreachable) {
            return explainUnreachable(reference, missing)
                    .onSuccess(reason -> note(reason.sentence(reference.id())))
                    .map(ExitCode.UNAVAILABLE);
        }
        note(missing.sentence(reference.id()));
        boolean unknownRun = reference.node().isEmpty() && missing.kind() == MissingOutput.Kind.NOT_HERE;
        return Future.succeededFuture(unknownRun ? ExitCode.USAGE : ExitCode.UNAVAILABLE);
    }

    private static boolean isUnreachable(@Nullable Throwable failure) {
        return failure instanceof MissingOutput missing && missing.kind() == MissingOutput.Kind.UNREACHABLE;
    }

    /** Checks the nodes' heartbeats for the reason why the run's node cannot be reached. Never fails. */
    private Future<MissingOutput> explainUnreachable(RunReference reference, MissingOutput unexplained) {
        String name = reference.nodeName();
        return fleet.get()
                .map(snapshot -> snapshot.nodes()
                        .filter(nodes -> !nodes.isLive(name))
                        .filter(nodes -> nodes.stopped().containsKey(name)
                                || nodes.gone().stream()
                                        .anyMatch(member -> member.name().equals(name)))
                        .map(nodes -> new MissingOutput(MissingOutput.Kind.UNREACHABLE, name + " is gone"))
                        .orElse(unexplained))
                .otherwise(unexplained);
    }

    /** Reports that no run was found. A job that has never run is not an error, unless its full output is requested. */
    private Future<ExitCode> reportNoRun(FleetHistory history, RunRecords records) {
        boolean neverRan = records.runs().isEmpty()
                && Optional.ofNullable(records.locks().get(job))
                        .filter(status -> status.ledger().fence() == 0)
                        .isPresent();
        note("No run of " + job + " found" + (neverRan ? "." : " in the available history.")
                + (records.runs().isEmpty()
                        ? ""
                        : " It was only locked by a socket client or an exec of several jobs."));
        // An outage has already been reported. Even without an outage, the history covers only the period of
        // history.keep.
        if (records.page().outage().isEmpty()) {
            records.page().warning(TimeText::absolute).ifPresent(this::note);
        }
        if (history.hasOtherNodes()) {
            note(History.OTHER_DISKS);
        }
        return Future.succeededFuture(neverRan && !full ? ExitCode.DONE : ExitCode.UNAVAILABLE);
    }

    private Future<ExitCode> await(Vertx vertx, FleetHistory history) {
        if (!waiting) {
            waiting = true;
            note(job + " is not running; waiting for its next run");
        }
        return pollAgain(vertx, history);
    }

    private Future<ExitCode> pollAgain(Vertx vertx, FleetHistory history) {
        return vertx.timer(1, TimeUnit.SECONDS).compose(due -> show(vertx, history));
    }

    private void warnOnce(String warning) {
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            note(warning);
        }
    }

    private void print(OutputPart part) {
        if (part.from() > lines) {
            long omitted = part.from() - lines;
            endUnfinishedLine();
            note(omitted + (omitted == 1 ? " earlier line is" : " earlier lines are") + " not shown; use --full.");
        }
        lines = part.next();
        String last =
                Terminal.output(ShortOutput.overwritten(part.unfinished())).replace("\n", "");
        String all = Terminal.output(ShortOutput.overwritten(part.text())) + last;
        // If the unfinished line has only grown, continue it. If it was overwritten, print it again.
        write(all.startsWith(unfinished) ? all.substring(unfinished.length()) : "\n" + all);
        unfinished = last;
    }

    private void endUnfinishedLine() {
        write(unfinished.isEmpty() ? "" : "\n");
        unfinished = "";
    }

    private void print(String output) {
        write(Terminal.output(output));
    }

    private void write(String text) {
        commandLine().getOut().print(text);
        commandLine().getOut().flush();
    }

    private void noteLatestEvent(RecordedRun chosen) {
        note(EventText.at(chosen.latest().json()) + " " + EventText.line(chosen));
    }
}
