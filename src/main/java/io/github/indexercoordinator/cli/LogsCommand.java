package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.RunRecords.State;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.RunHistory.RecordedRun;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.terminal.Terminal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code logs}: what a run prints or has printed, on whichever server it runs. */
@Command(
        name = "logs",
        description = {
            "Prints the last 64 KiB of output of a job's newest run. Without Redis, use it on the node"
                    + " that ran the job.",
            "Output is kept until the node restarts. Redis keeps the last 16 KiB of a failed run for 7 days."
        })
final class LogsCommand extends Subcommand implements Callable<Integer> {
    private static final Duration KEPT = Duration.ofDays(7);

    private String indexer = "";
    /** The run being printed; null until one is chosen. */
    private @Nullable String shown;

    private long lines;
    private boolean waiting;
    /** The finished run that --follow passes over; null before the first poll. */
    private @Nullable String passedOver;

    @Parameters(paramLabel = "JOB", description = "The job.")
    private String named = "";

    @Option(names = "--run", paramLabel = "ID", description = "Show this run instead. The runs command lists the ids.")
    private @Nullable String run;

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
        Configuration configuration = root.configuration();
        indexer = NamedIndexers.check(List.of(named), configuration).get(0);
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            return loop.await(() -> RunSource.read(
                            loop.vertx(),
                            configuration,
                            root.host().clock(),
                            target,
                            this::note,
                            source -> show(loop.vertx(), source)))
                    .value();
        }
    }

    private Future<ExitCode> show(Vertx vertx, RunSource source) {
        History.Query query =
                new History.Query(Optional.of(indexer), Instant.now().minus(KEPT), Limits.HISTORY_EVENTS, false);
        return source.records(List.of(indexer), query).compose(records -> {
            String id = run != null ? run : shown;
            Optional<RecordedRun> found = records.runs().stream()
                    .filter(each ->
                            id == null ? each.kind() == RunKind.JOB : each.id().equals(id))
                    .findFirst();
            if (passedOver == null) {
                passedOver = found.filter(newest -> !active(records.state(newest)))
                        .map(RecordedRun::id)
                        .orElse("");
            }
            if (follow
                    && id == null
                    && found.map(RecordedRun::id).orElse(passedOver).equals(passedOver)) {
                return await(vertx, source);
            }
            if (found.isPresent()) {
                return showRun(vertx, source, found.get(), records.state(found.get()));
            }
            return id == null ? none(records) : showUnlisted(source, id, records);
        });
    }

    private static boolean active(State state) {
        return state == State.RUNNING || state == State.UNKNOWN;
    }

    /** The state was read before the output, so the output of an ended run is final. */
    private Future<ExitCode> showRun(Vertx vertx, RunSource source, RecordedRun chosen, State state) {
        if (shown == null && follow && active(state)) {
            tell(chosen.latest().json());
        }
        shown = chosen.id();
        return source.output(indexer, chosen.id(), lines).compose(part -> {
            part.ifPresent(this::print);
            if (follow && active(state) && chosen.kind() == RunKind.JOB && (part.isPresent() || source.fleetWide())) {
                return again(vertx, source);
            }
            tell(chosen.latest().json());
            noteState(state, part);
            if (follow && run == null && state == State.LOST) {
                passedOver = shown;
                shown = null;
                lines = 0;
                return await(vertx, source);
            }
            return Future.succeededFuture(part.isPresent() ? ExitCode.DONE : missing(whyMissing(source, chosen)));
        });
    }

    private void noteState(State state, Optional<OutputPart> part) {
        if (state == State.LOST) {
            note("The run was lost: its lock is gone and no end was recorded.");
        } else if (active(state)) {
            note(part.flatMap(OutputPart::silence)
                    .map(silence -> "Still running, with no output for " + TimeText.of(silence)
                            + ". Use --follow to keep reading.")
                    .orElse(state == State.RUNNING ? "Still running." : "No end has been recorded yet."));
        }
    }

    private String whyMissing(RunSource source, RecordedRun chosen) {
        if (chosen.kind() != RunKind.JOB) {
            return "Run " + chosen.id() + " is an exec or a socket lock, whose output is not captured.";
        }
        return source.fleetWide() ? notKept(chosen.id()) : onNode(chosen.node(), chosen.id());
    }

    /** A run that is not in the history. Its output may still exist, and the ledger names the last failed run. */
    private Future<ExitCode> showUnlisted(RunSource source, String id, RunRecords records) {
        String node = records.locks().values().stream()
                .map(status -> status.ledger().last().info().failures())
                .filter(failures -> failures.runId().equals(id))
                .map(RunInfo.Failures::node)
                .findFirst()
                .orElse("the node that ran it");
        return source.output(indexer, id, lines).map(part -> {
            part.ifPresent(this::print);
            return part.isPresent() ? ExitCode.DONE : missing(source.fleetWide() ? notKept(id) : onNode(node, id));
        });
    }

    private String onNode(String node, String id) {
        return "The output is on " + node
                + ", unless that node has restarted. Run this there: indexer-coordinator logs " + indexer + " --run="
                + id;
    }

    private static String notKept(String id) {
        return "The output of run " + id
                + " is unavailable. It is kept for 7 days for failed runs, otherwise until the node restarts.";
    }

    private ExitCode missing(String explanation) {
        note(explanation);
        return run == null ? ExitCode.DONE : ExitCode.USAGE;
    }

    private Future<ExitCode> none(RunRecords records) {
        boolean complete = records.page().complete() && records.page().next().isEmpty();
        note("No run of " + indexer + " found in " + (complete ? "the last 7 days." : "the available history.")
                + (records.runs().isEmpty() ? "" : " The output of exec and of socket locks is not captured."));
        return Future.succeededFuture(ExitCode.DONE);
    }

    private Future<ExitCode> await(Vertx vertx, RunSource source) {
        if (!waiting) {
            waiting = true;
            note(indexer + " is not running; waiting for its next run");
        }
        return again(vertx, source);
    }

    private Future<ExitCode> again(Vertx vertx, RunSource source) {
        return vertx.timer(1, TimeUnit.SECONDS).compose(due -> show(vertx, source));
    }

    private void print(OutputPart part) {
        if (part.from() > lines) {
            long omitted = part.from() - lines;
            note(omitted + (omitted == 1 ? " earlier line is" : " earlier lines are") + " no longer available.");
        }
        lines = part.next();
        print(part.text().lines().map(Terminal::text).toList());
    }

    private void tell(JsonObject event) {
        note(EventText.at(event, EventText.SECOND) + " " + EventText.line(event));
    }
}
