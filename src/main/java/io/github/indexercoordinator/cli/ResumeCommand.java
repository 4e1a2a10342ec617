package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.lock.LockOperations;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code resume}: ends a pause before its time. */
@Command(name = "resume", description = "Resumes paused jobs. Pending runs start within half of lock.ttl.")
final class ResumeCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..*", paramLabel = "JOB", description = "The jobs to resume.")
    private List<String> indexers = List.of();

    @Option(names = "--all", description = "Resume all jobs.")
    private boolean all;

    ResumeCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configuration();
        List<String> names = NamedIndexers.orAll(indexers, all, configuration, commandLine());
        PauseCommand.change(this, configuration, names, LockOperations::resume)
                .forEach(change -> say(change.status().name()
                        + (change.status().pausedFor().isPresent() ? ": resumed" : ": was not paused")));
        return ExitCode.DONE.value();
    }
}
