package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.cli.trigger.TriggerReport;
import io.github.indexercoordinator.cli.trigger.TriggerSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.Purpose;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trigger}: requests runs of jobs and, with {@code --wait}, waits for their results. */
@Command(
        name = "trigger",
        description = {
            "Asks the fleet to run jobs, each on one node.",
            "Exits with 0 once a node has started, queued or deliberately skipped the run. With --wait, the"
                    + " exit code reports the run's outcome. With several jobs, the first non-zero code counts."
        })
final class TriggerCommand extends Subcommand implements Callable<Integer> {

    @Parameters(arity = "1..*", paramLabel = "JOB", description = "The jobs to run.")
    private List<String> indexers = List.of();

    @Mixin
    private final WaitOption wait = new WaitOption();

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "The trigger's id. Triggers with the same id cause one run.")
    private @Nullable String id;

    @Option(
            names = "--slot",
            arity = "0..1",
            fallbackValue = "1m",
            paramLabel = "DURATION",
            preprocessor = AttachedValue.class,
            converter = DurationValue.class,
            description = "Treat all calls in the same minute, or the same DURATION, as one trigger. Use plain --slot"
                    + " when several servers share a crontab line. Waits 1 to 5 minutes if no lock store responds.")
    private @Nullable Duration slot;

    @Option(
            names = "--called-uptime",
            hidden = true,
            description =
                    "When the launcher that passes on this waiting call was called, in seconds of the boot clock.")
    private @Nullable Double calledUptime;

    @Option(
            names = "--called-time",
            hidden = true,
            description = "When the launcher was called, in seconds since 1970. Selects the slot.")
    private @Nullable Long calledTime;

    @Option(names = "--node", paramLabel = "URL", description = NodeTarget.OPTION_HELP)
    private @Nullable String node;

    @Option(names = "--json", description = "Print the events as JSON, one per line.")
    private boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only errors and warnings, because cron emails all output.")
    private boolean quiet;

    TriggerCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        TriggerRequest unchecked = request();
        Configuration configuration = root.configuration(Purpose.TRIGGER);
        rejectArguments(configuration);
        String user = unchecked.call().isPresent() ? "" : Operator.of(configuration);
        TriggerRequest request =
                unchecked.of(NamedIndexers.check(indexers, configuration)).sentBy(user);
        if (slot != null) {
            SlotWarning.about(new TriggerSlot(slot), quiet).ifPresent(this::note);
        }
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            TriggerReport report = new TriggerReport(this, request, json, quiet);
            return loop.await(() -> new TriggerSession(
                                    loop.vertx(),
                                    configuration,
                                    request,
                                    target,
                                    root.host().clock(),
                                    report)
                            .run(Optional.ofNullable(root.host().environment().get("INDEXER_LOCK_OWNER"))))
                    .value();
        }
    }

    /**
     * Fails with a specific message for two common mistakes that look like an unknown job: a {@code --slot} duration
     * without {@code =}, and arguments for a job.
     */
    private void rejectArguments(Configuration configuration) throws CommandFailure {
        List<String> words = commandLine().getParseResult().originalArgs();
        Optional<String> unknown = indexers.stream()
                .filter(name -> !configuration.indexers().containsKey(name))
                .findFirst();
        if (unknown.isEmpty()) {
            return;
        }
        String word = unknown.get();
        if (word.matches("\\d.*") && Collections.indexOfSubList(words, List.of("--slot", word)) >= 0) {
            throw new CommandFailure(ExitCode.USAGE, "use --slot=" + word + " (the = is required)");
        }
        if (indexers.indexOf(word) > 0 && (words.contains("--") || word.contains("="))) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "unexpected argument \"" + word + "\": jobs take no arguments; define one job per variant");
        }
    }

    private TriggerRequest request() {
        if (id != null && slot != null) {
            throw usageError("--id and --slot cannot be used together");
        }
        try {
            TriggerRequest request = new TriggerRequest(indexers, triggerId(), wait.timeout());
            return slotCall().map(request::withCall).orElse(request);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private Optional<TriggerRequest.Call> slotCall() {
        if (calledUptime != null) {
            Duration calledAt = Durations.ofSeconds(calledUptime);
            return Optional.of(new TriggerRequest.Call(calledAt, /* waitsForStore= */ false));
        }
        if (slot == null || wait.timeout().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new TriggerRequest.Call(root.host().clock().now(), /* waitsForStore= */ true));
    }

    private String triggerId() {
        if (slot != null) {
            return new TriggerSlot(slot).id(calledTime == null ? Instant.now() : Instant.ofEpochSecond(calledTime));
        }
        return id != null ? id : TriggerRequest.randomId();
    }
}
