package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.log.LoginWarning;
import io.github.indexercoordinator.cli.log.StandardStream;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.config.host.Platform;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.NativeText;
import io.github.indexercoordinator.monitor.status.CheckResult;
import io.github.indexercoordinator.monitor.status.Terminal;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the picocli command line with all subcommands and error handlers. */
public final class CommandLines {
    // Replaces picocli's end-of-options delimiter. Otherwise picocli would consume --, which exec needs to separate the
    // jobs from the command.
    private static final String NO_DELIMITER = "\0";

    private static final Set<String> NEED_LINUX =
            Set.of("run", "exec", "config import", "magento install", "magento uninstall");

    private CommandLines() {}

    /**
     * Creates the command line with all commands. Its {@code execute} method returns the exit code, even if a command
     * throws an exception.
     */
    public static CommandLine create(ConfigurationSource source, NodeRunner nodes, CliEnvironment host) {
        CoordinatorCommand root = new CoordinatorCommand(source, host);
        CommandLine exec = new CommandLine(new ExecCommand(root));
        CommandLine all = new CommandLine(root)
                .addSubcommand(new RunCommand(root, nodes))
                .addSubcommand(new TriggerCommand(root))
                .addSubcommand(exec)
                .addSubcommand(new ReindexCommand(root))
                .addSubcommand(new StatusCommand(root))
                .addSubcommand(new RunsCommand(root))
                .addSubcommand(new LogsCommand(root))
                .addSubcommand(new WatchCommand(root))
                .addSubcommand(new ContentionCommand(root))
                .addSubcommand(new PauseCommand(root))
                .addSubcommand(new ResumeCommand(root))
                .addSubcommand(new CancelCommand(root))
                .addSubcommand(new SilenceCommand(root))
                .addSubcommand(new ReleaseCommand(root))
                .addSubcommand(new ForgetCommand(root))
                .addSubcommand(new DoctorCommand(root))
                .addSubcommand(new ConfigCommand(root))
                .addSubcommand(new NotifyCommand(root))
                .addSubcommand(new MagentoCommand(root))
                .addSubcommand(new CompletionCommand(root))
                .addSubcommand(new CommandLine.HelpCommand())
                .setExpandAtFiles(false)
                .setExecutionStrategy(CommandLines::execute)
                .setParameterExceptionHandler(new UsageReport())
                .setExecutionExceptionHandler(new FailureReport(root));
        exec.setEndOfOptionsDelimiter(NO_DELIMITER);
        HelpText.addTo(all);
        return all;
    }

    private static int execute(ParseResult parsed) {
        Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
        if (helpExitCode != null) {
            return helpExitCode;
        }
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine command = path.get(path.size() - 1);
        String name = path.stream().skip(1).map(CommandLine::getCommandName).collect(Collectors.joining(" "));
        if (Platform.isWindows() && NEED_LINUX.contains(name)) {
            command.getErr()
                    .println(Platform.needsLinux(command.getCommandSpec().qualifiedName()));
            return ExitCode.CONFIGURATION.value();
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /** Prints what is wrong with the arguments, followed by a suggestion or a pointer to the help. */
    private static final class UsageReport implements IParameterExceptionHandler {
        @Override
        public int handleParseException(ParameterException failure, String[] arguments) {
            CommandLine command = failure.getCommandLine();
            if (command.getCommand() instanceof StatusCommand
                    && List.of(arguments).contains("--check")) {
                CheckResult result = CheckResult.unknown(String.valueOf(failure.getMessage()));
                result.lines().forEach(command.getOut()::println);
                return result.state().exitCode;
            }
            PrintWriter err = command.getErr();
            if (lacksCommand(failure)) {
                command.usage(err);
                return ExitCode.USAGE.value();
            }
            Optional<String> advice = failure instanceof UnmatchedArgumentException unmatched
                    ? jobAdvice(command, unmatched.getUnmatched())
                    : Optional.empty();
            if (advice.isPresent()) {
                err.println(Terminal.text(advice.get()));
                return ExitCode.USAGE.value();
            }
            err.println(Terminal.text(failure.getMessage()));
            if (!UnmatchedArgumentException.printSuggestions(failure, err)) {
                err.println("See: " + command.getCommandSpec().qualifiedName() + " --help");
            }
            return ExitCode.USAGE.value();
        }

        /** Picocli has no exception type for this case. */
        private static boolean lacksCommand(ParameterException failure) {
            return "Missing required subcommand".equals(failure.getMessage());
        }

        /**
         * Suggests the right command to a user who has typed {@code start}, {@code import}, {@code run JOB} or
         * {@code stop JOB}.
         */
        private static Optional<String> jobAdvice(CommandLine command, List<String> unmatched) {
            if (unmatched.isEmpty() || unmatched.get(0).startsWith("-")) {
                return Optional.empty();
            }
            String first = unmatched.get(0);
            if (command.getCommand() instanceof RunCommand) {
                return Optional.of("run starts a node and takes no job name.\n"
                        + "To run a job now: indexer-coordinator trigger " + first);
            }
            if (command.getParent() == null && first.equals("import")) {
                return Optional.of(
                        "There is no import command.\nTo translate a crontab: indexer-coordinator config import FILE");
            }
            String job = unmatched.size() > 1 && !unmatched.get(1).startsWith("-") ? unmatched.get(1) : "JOB";
            if (command.getParent() == null && first.equals("start")) {
                return Optional.of("There is no start command.\nTo start a node: indexer-coordinator run\n"
                        + "To run a job now: indexer-coordinator trigger " + job);
            }
            if (command.getParent() == null && first.equals("stop")) {
                return Optional.of("There is no stop command.\nTo stop a job's run: indexer-coordinator cancel " + job);
            }
            return Optional.empty();
        }
    }

    /** Turns what a command throws into lines on standard error and an exit code. */
    private record FailureReport(CoordinatorCommand root) implements IExecutionExceptionHandler {
        @Override
        public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
            PrintWriter err = command.getErr();
            if (failure instanceof ConfigurationException invalid) {
                invalid.faults().forEach(fault -> print(err, Terminal.text(fault)));
                return ExitCode.CONFIGURATION.value();
            }
            if (failure instanceof CommandFailure expected) {
                print(err, Terminal.text(expected.getMessage()) + configurationHint(expected));
                return expected.exitCode();
            }
            if (failure instanceof CommandStartException unfitHost) {
                print(err, Terminal.text(unfitHost.getMessage()));
                return ExitCode.CONFIGURATION.value();
            }
            if (failure instanceof InvalidPathException path && !NativeText.survives(path.getInput())) {
                print(err, Terminal.text(NativeText.refusal("the path " + path.getInput())));
                return ExitCode.CONFIGURATION.value();
            }
            return internal(failure, err);
        }

        /**
         * Names the configuration file if a server is unavailable. The server's address may be wrong, or the command
         * may have read a different file than the user expects.
         */
        private String configurationHint(CommandFailure failure) {
            return failure.exitCode() == ExitCode.UNAVAILABLE.value()
                    ? root.loadedFile()
                            .map(file -> " (configured in " + file + "; run doctor for details)")
                            .orElse("")
                    : "";
        }

        private static void print(PrintWriter err, String message) {
            LoginWarning.printed(List.of(message));
            err.println(StandardStream.ERR.asError(message));
        }

        private int internal(Exception failure, PrintWriter err) {
            print(
                    err,
                    "internal error: " + Terminal.text(failure.toString())
                            + (root.verbose() ? "" : " (repeat with -v for the stack trace)"));
            if (root.verbose()) {
                failure.printStackTrace(err);
            }
            return ExitCode.INTERNAL.value();
        }
    }
}
