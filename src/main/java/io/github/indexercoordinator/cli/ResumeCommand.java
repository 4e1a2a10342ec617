package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Changed;
import io.github.indexercoordinator.monitor.fleet.RunAdvice;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code resume}: ends a pause before its time. */
@Command(
        name = "resume",
        description =
                "Resumes paused jobs, and names those that missed a trigger. Pending runs start at once, or without Redis within half of lock.ttl.")
final class ResumeCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to resume.")
    private List<String> indexers = List.of();

    @Option(names = "--all", description = "Resume all jobs.")
    private boolean all;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Resume only the jobs that were paused with this reason.")
    private @Nullable String reason;

    ResumeCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = all ? root.configuration() : root.configurationForStores();
        List<String> names = NamedIndexers.orAll(indexers, all, configuration, commandLine());
        List<Changed> listed = PauseCommand.change(this, configuration, names, this::resume).stream()
                .filter(change -> !all || needsMention(change))
                .toList();
        listed.forEach(change -> say(describe(change, configuration)));
        if (listed.isEmpty()) {
            say("No job needed to be resumed.");
        }
        return ExitCode.DONE.value();
    }

    private Future<Changed> resume(LockOperations locks, String job) {
        return reason == null ? locks.resume(job) : locks.resume(job, reason);
    }

    private static boolean needsMention(Changed change) {
        return change.before().remainingPause().isPresent()
                || DroppedTrigger.outstanding(change.ledger()).isPresent();
    }

    private static String describe(Changed change, Configuration configuration) {
        String job = change.before().name();
        if (change.after().remainingPause().isPresent()) {
            return job + ": stays paused by " + change.ledger().pause().by() + " for a different reason";
        }
        Instant now = Instant.ofEpochMilli(change.before().clockMicros() / 1000);
        return job
                + (change.before().remainingPause().isPresent() ? ": resumed" : ": was not paused")
                + DroppedTrigger.outstanding(change.ledger())
                        .map(at -> "; it missed a trigger at " + TimeText.clock(at, now) + ". To run it now: "
                                + RunAdvice.of(
                                        requireNonNull(configuration.indexers().get(job))))
                        .orElse("");
    }
}
