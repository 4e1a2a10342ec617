package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.DroppedTrigger;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockOperations.Changed;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code resume}: ends a pause early. */
@Command(
        name = "resume",
        description = {
            "Resumes paused jobs.",
            "It names those that missed a trigger. Pending runs start at once, or without Redis within half of lock.ttl."
        })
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

    private boolean listedAny;

    ResumeCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = all ? root.configuration() : root.configurationForStores();
        List<String> names = NamedIndexers.orAll(indexers, all, configuration, commandLine());
        if (StoreConnections.hasSharedStore(configuration)) {
            PauseCommand.change(this, configuration, names, this::resume).stream()
                    .filter(change -> !all || needsMention(change))
                    .forEach(change -> list(ActionText.resumed(change, configuration.indexers())));
        } else {
            new NodeActions(this, configuration).resume(names, Optional.ofNullable(reason), result -> {
                if (!all
                        || result.flag("wasPaused")
                        || result.instant("missedAt").isPresent()) {
                    list(result.text("message"));
                }
            });
        }
        if (!listedAny) {
            say("No job needed to be resumed.");
        }
        return ExitCode.DONE.value();
    }

    private void list(String line) {
        listedAny = true;
        say(line);
    }

    private Future<Changed> resume(LockOperations locks, String job) {
        return reason == null ? locks.resume(job) : locks.resume(job, reason);
    }

    private static boolean needsMention(Changed change) {
        return change.before().remainingPause().isPresent()
                || DroppedTrigger.outstanding(change.ledger()).isPresent();
    }
}
