package io.github.indexercoordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.log.LoginWarning;
import io.github.indexercoordinator.cli.log.StandardStream;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.guard.NativeText;
import io.github.indexercoordinator.node.doctor.CommandChecks;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Makes the command line independent of the JVM's locale, or refuses to run where that is impossible. */
public final class ProcessEncoding {
    private ProcessEncoding() {}

    /** Executes the command line with the exact arguments of this process and UTF-8 output. Returns the exit code. */
    public static int execute(Supplier<CommandLine> commandLine, String[] arguments) {
        PrintWriter out = new PrintWriter(System.out, /* autoFlush= */ true, UTF_8);
        PrintWriter err = new PrintWriter(System.err, /* autoFlush= */ true, UTF_8);
        try {
            require("the command line", String.join(" ", arguments));
            require("the current directory", System.getProperty("user.dir"));
            for (Map.Entry<String, String> variable : System.getenv().entrySet()) {
                if (variable.getKey().startsWith("COORDINATOR_")) {
                    require(variable.getKey(), variable.getValue());
                }
            }
            int exitCode = commandLine.get().setOut(out).setErr(err).execute(NativeText.exactArguments(arguments));
            LoginWarning.unreported().ifPresent(refusal -> err.println("warning: " + refusal));
            return exitCode;
        } catch (CommandFailure | IOException e) {
            err.println(StandardStream.ERR.asError(String.valueOf(e.getMessage())));
            return ExitCode.CONFIGURATION.value();
        }
    }

    /** Keeps a node from starting if it could not run one of its jobs as written. */
    static void checkJobs(Configuration configuration) throws CommandFailure {
        for (IndexerSettings job : configuration.indexers().values()) {
            if (!CommandChecks.encodable(job)) {
                throw new CommandFailure(ExitCode.CONFIGURATION, NativeText.refusal("the job " + job.id()));
            }
        }
    }

    private static void require(String subject, String text) throws CommandFailure {
        if (!NativeText.survives(text)) {
            throw new CommandFailure(ExitCode.CONFIGURATION, NativeText.refusal(subject));
        }
    }
}
