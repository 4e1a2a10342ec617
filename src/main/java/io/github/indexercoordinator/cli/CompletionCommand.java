package io.github.indexercoordinator.cli;

import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code completion}: prints the shell completion script. */
@Command(
        name = "completion",
        description = {
            "Prints the completion script for Bash and Zsh.",
            "Load it with: source <(indexer-coordinator completion)"
        })
final class CompletionCommand extends Subcommand implements Runnable {
    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh; the same script serves both.")
    private String shell = "bash";

    CompletionCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public void run() {
        if (!List.of("bash", "zsh").contains(shell)) {
            throw usageError("completion is not available for " + shell + "; use bash or zsh");
        }
        CommandLine program = commandLine().getParent();
        print(List.of(AutoComplete.bash(program.getCommandName(), program)));
    }
}
