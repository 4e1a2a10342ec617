package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.log.LoginWarning;
import io.github.indexercoordinator.cli.text.CommandOutput;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.status.Terminal;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of subcommands. It provides the shared options and the output streams. */
abstract class Subcommand implements CommandOutput {
    final CoordinatorCommand root;

    @Spec
    private @Nullable CommandSpec spec;

    Subcommand(CoordinatorCommand root) {
        this.root = root;
    }

    final CommandLine commandLine() {
        return requireNonNull(spec).commandLine();
    }

    final boolean coloured() {
        return commandLine().getColorScheme().ansi().enabled();
    }

    /** Returns the node to contact over HTTP: the one that {@code --node} names, or else the default node. */
    final NodeTarget target(@Nullable String named, Configuration configuration) throws CommandFailure {
        return NodeTarget.of(Optional.ofNullable(named), root.host().environment(), configuration);
    }

    @Override
    public final void print(Collection<String> lines) {
        LoginWarning.printed(lines);
        lines.forEach(commandLine().getOut()::println);
        commandLine().getOut().flush();
    }

    @Override
    public final void say(String text) {
        print(List.of(Terminal.text(text)));
    }

    @Override
    public final void note(@Nullable String text) {
        String line = Terminal.text(text);
        LoginWarning.printed(List.of(line));
        commandLine().getErr().println(line);
        commandLine().getErr().flush();
    }

    /** Creates the usage error for invalid or conflicting arguments. */
    final ParameterException usageError(String what) {
        return new ParameterException(commandLine(), what);
    }
}
