package io.github.indexercoordinator.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** The exit code and output of a CLI command. */
record CommandResult(int exitCode, String out, String err) {
    /** Runs a command whose arguments are separated by spaces. */
    static CommandResult by(CommandLine commandLine, String arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = commandLine
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.isEmpty() ? new String[0] : arguments.split(" "));
        return new CommandResult(exitCode, out.toString(), err.toString());
    }
}
