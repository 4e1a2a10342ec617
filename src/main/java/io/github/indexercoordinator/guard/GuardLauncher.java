package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.host.CallerLocale;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.host.JarText;
import io.github.indexercoordinator.config.host.LaunchMechanism;
import io.github.indexercoordinator.config.host.NodeVariables;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.guard.GuardedCommand.Streams;
import io.github.indexercoordinator.time.BootClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts each command under its own guard, a shell script that kills the command before its lease expires. The script
 * runs from memory, so a full disk does not affect it.
 *
 * <p>If the program is missing or not executable, the run ends with the exit code 127 or 126, as in a shell, and its
 * output says why.
 */
public final class GuardLauncher implements CommandLauncher {
    private static final String TEXT = "INDEXER_GUARD";
    static final String RUN_ID = "INDEXER_RUN_ID";
    static final String GUARD_NAME = "indexer-guard";
    private static final String SCRIPT = JarText.read("/guard/guard.sh");

    /** Linux limits a variable, including its name, to 128 KiB. The script is ASCII. */
    private static final int LONGEST_SCRIPT = 120 * 1024;

    /**
     * Limits concurrent starts. Many jobs can be due in the same second, and starting all at once could make each start
     * time out.
     */
    static final int STARTS_AT_ONCE = 8;

    private static final Duration LONGEST_TURN = Duration.ofSeconds(1);

    private final Executor turns = DaemonThreads.queue("guard", STARTS_AT_ONCE);
    private final GuardTools tools;
    private final RunCgroups cgroups;
    private final Path proc;
    private final BootClock clock;
    private final Executor threads;

    GuardLauncher(GuardTools tools, RunCgroups cgroups, Path proc, BootClock clock) {
        this(tools, cgroups, proc, clock, DaemonThreads.pool("guard"));
    }

    GuardLauncher(GuardTools tools, RunCgroups cgroups, Path proc, BootClock clock, Executor threads) {
        this.tools = tools;
        this.cgroups = cgroups;
        this.proc = proc;
        this.clock = clock;
        this.threads = threads;
    }

    /**
     * Creates a launcher for this host.
     *
     * @param tools the programs that the guard needs
     * @param clock the host's boot clock
     */
    public GuardLauncher(GuardTools tools, BootClock clock) {
        this(tools, RunCgroups.ofThisProcess(), Path.of("/proc"), clock);
    }

    @Override
    public GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        check(command);
        return startGuard(command, new BackgroundStart(command, first), output);
    }

    @Override
    public GuardedProcess launchInBackground(GuardedCommand command, GuardTerm first, Consumer<String> output) {
        BackgroundStart start = new BackgroundStart(command, first);
        try {
            Step checkAndStart = () -> {
                check(command);
                inTurn(start, () -> start.started(startGuard(command, start, output)));
            };
            threads.execute(() -> reportFailure(start, checkAndStart));
        } catch (Error beforeAnyProcess) {
            start.failed(CommandStartException.mishap("cannot start the command: " + beforeAnyProcess));
        }
        return start;
    }

    /**
     * Queues a start until fewer than {@link #STARTS_AT_ONCE} others are in progress. A start that takes longer than
     * {@link #LONGEST_TURN} continues but no longer counts toward that limit, so that it does not delay other jobs.
     */
    private void inTurn(BackgroundStart start, Step step) {
        turns.execute(() -> reportFailure(start, () -> {
            // Not runAsync, which skips its task if the timeout completes the future before the thread runs.
            CompletableFuture<Void> turn = new CompletableFuture<>();
            threads.execute(() -> {
                reportFailure(start, step);
                turn.complete(null);
            });
            Timeouts.complete(turn, null, LONGEST_TURN).join();
        }));
    }

    private interface Step {
        void run() throws CommandStartException;
    }

    private static void reportFailure(BackgroundStart start, Step step) {
        try {
            step.run();
        } catch (CommandStartException notStarted) {
            start.failed(notStarted);
        } catch (RuntimeException | Error unexpected) {
            // Out of threads or memory, for example. A process may exist, and nothing would report its exit.
            start.failed(new UnprovenEndException("cannot start the command: " + unexpected));
        }
    }

    @Override
    public void checkHost(List<String> command) throws CommandStartException {
        checkEncoding(command.toString());
        try {
            FifoChannel.open().discard();
        } catch (IOException e) {
            throw new CommandStartException("cannot start a guard on this server: " + e.getMessage(), e);
        }
    }

    private static void check(GuardedCommand command) throws CommandStartException {
        checkEncoding(command.command() + " " + command.environment());
        if (command.directory().isPresent()) {
            checkFiles(command, command.directory().get());
        }
    }

    private GuardedRun startGuard(GuardedCommand command, BackgroundStart start, Consumer<String> output)
            throws CommandStartException {
        Optional<Path> cgroup = cgroups.create(command.runId());
        String mark = mark();
        // If the command uses this process's standard streams, the guard needs FIFOs for its control and status lines.
        try (@Nullable FifoChannel fifos = command.streams() == Streams.CAPTURED ? null : FifoChannel.open()) {
            Process guard = FileAccess.to("the working directory"
                            + command.directory()
                                    .map(directory -> " " + directory)
                                    .orElse(""))
                    .within(GuardedRun.START_LIMIT)
                    .call(() -> start(command, mark, cgroup, fifos), Process::destroyForcibly);
            if (fifos != null) {
                // If the guard dies before it has opened the FIFOs, the read of its status would otherwise block
                // forever.
                var unused = guard.onExit().thenRun(fifos::close);
            }
            RunProcesses processes = new RunProcesses(proc, mark, cgroup, clock);
            ControlLines control = new ControlLines(fifos == null ? guard.getOutputStream() : fifos.control(), threads);
            GuardedRun run;
            try {
                run = start.admit(term -> new GuardedRun(command, term, guard, control, processes, clock, threads));
            } catch (CommandStartException stopped) {
                guard.destroyForcibly();
                cgroup.ifPresent(RunCgroups::remove);
                throw stopped;
            }
            begin(run, guard, fifos == null ? guard.getInputStream() : fifos.status(), output);
            return run;
        } catch (IOException e) {
            cgroup.ifPresent(RunCgroups::remove);
            throw new CommandStartException(
                    "cannot start the guard of run " + command.runId() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public List<String> recipe(GuardedCommand command) {
        Map<String, String> environment = new HashMap<>();
        setEnvironment(environment, command);
        environment.put(TEXT, script(command, mark(), ""));
        List<String> words = new ArrayList<>();
        environment.forEach((name, value) -> words.add(name + "=" + value));
        // The guard's programs are not resolved to absolute paths, because the client may be in a different container.
        words.addAll(arguments(command, Optional.empty(), "open"));
        return words;
    }

    private static String mark() {
        return "INDEXER_MARK=" + UUID.randomUUID();
    }

    private static void begin(GuardedRun run, Process guard, InputStream words, Consumer<String> output)
            throws CommandStartException {
        try {
            run.begin(words, output);
        } catch (RuntimeException | Error e) {
            // Out of threads, for example. Nothing would read the guard's status, so make it stop the command.
            guard.destroy();
            throw e;
        }
    }

    private Process start(GuardedCommand command, String mark, Optional<Path> cgroup, @Nullable FifoChannel fifos)
            throws IOException {
        List<String> line =
                new ArrayList<>(GuardTools.locate(arguments(command, cgroup, fifos == null ? "" : fifos.directory())));
        ProcessBuilder builder = new ProcessBuilder();
        command.directory().ifPresent(directory -> builder.directory(directory.toFile()));
        Map<String, String> environment = builder.environment();
        CallerLocale.restore(environment);
        setEnvironment(environment, command);
        String setup = setForGuard(environment, "LC_ALL", "C");
        if (command.environment().containsKey("PATH")) {
            setup += setForGuard(environment, "PATH", GuardTools.searchPath());
        }
        String script = script(command, mark, setup);
        Optional<String> withCommand = includeCommand(script, command.command());
        if (withCommand.isEmpty()) {
            line.addAll(command.command());
        }
        environment.put(TEXT, withCommand.orElse(script));
        builder.command(line);
        if (command.streams() == Streams.COPIED) {
            builder.redirectInput(ProcessBuilder.Redirect.INHERIT).redirectErrorStream(OutputCopy.hasOneDestination());
        } else if (fifos != null) {
            builder.inheritIO();
        }
        LaunchMechanism.check();
        return builder.start();
    }

    /**
     * Puts the command into the guard's script. If it were in the guard's arguments, a job that searches the process
     * list for itself would mistake the guard for a second instance.
     *
     * @return the extended script; empty if the command must be passed as arguments
     */
    private static Optional<String> includeCommand(String script, List<String> command) {
        if (command.stream().anyMatch(word -> word.contains("\0"))) {
            // A shell would truncate the argument at the NUL, whereas Java rejects it.
            return Optional.empty();
        }
        boolean canBeArguments = command.stream().noneMatch(NativeText::hasRawBytes);
        StringBuilder text = new StringBuilder("set -- \"$@\"");
        for (String word : command) {
            text.append(' ').append(NativeText.shellWord(word));
            if (canBeArguments && text.length() + script.length() > LONGEST_SCRIPT) {
                return Optional.empty();
            }
        }
        return Optional.of(text + "\n" + script);
    }

    /** Sets a variable for the guard only. Returns the shell code that restores the command's own value. */
    private static String setForGuard(Map<String, String> environment, String name, String value) {
        String original = environment.put(name, value);
        return original == null ? "unset " + name + ";" : name + "=" + NativeText.shellWord(original) + ";";
    }

    private String script(GuardedCommand command, String mark, String setup) {
        return String.join(
                "\n",
                "g_mark=" + mark,
                "g_linger=" + command.waitForChildren().toMillis() / 10,
                "g_wrappers=" + tools.child().size(),
                "g_setup=" + NativeText.shellWord(setup),
                SCRIPT);
    }

    /** The guard's command line, without the job's program and its arguments. */
    private List<String> arguments(GuardedCommand command, Optional<Path> cgroup, String fifos) {
        List<String> line = new ArrayList<>(tools.guard());
        // The script is passed in a variable, so that ps does not show it.
        line.addAll(List.of("eval \"$" + TEXT + "\"", GUARD_NAME, command.runId()));
        line.add(Long.toString(command.killGrace().toMillis() / 10));
        line.add(cgroup.map(Path::toString).orElse(""));
        line.add(fifos);
        line.addAll(tools.child());
        return line;
    }

    private static void setEnvironment(Map<String, String> environment, GuardedCommand command) {
        if (command.streams() == Streams.CAPTURED) {
            environment.keySet().removeIf(NodeVariables::isPrivate);
        }
        // The guard itself sets the run id for the command. If the guard had that variable, it would count as a process
        // of the run.
        command.environment().forEach((name, value) -> {
            if (!name.equals(RUN_ID)) {
                environment.put(name, value);
            }
        });
    }

    private static void checkEncoding(String text) throws CommandStartException {
        if (!NativeText.survives(text)) {
            throw new CommandStartException(NativeText.refusal("the command or its environment"));
        }
    }

    /**
     * Checks that the working directory is usable and that the program's file system responds. A missing program is
     * left to the guard, which reports it as a shell does.
     */
    private static void checkFiles(GuardedCommand command, Path directory) throws CommandStartException {
        String program = command.command().get(0);
        String searchPath = command.environment().getOrDefault("PATH", GuardTools.searchPath());
        try {
            Optional<String> fault = FileAccess.to(directory).call(() -> whyUnusable(directory));
            if (fault.isPresent()) {
                throw new CommandStartException(fault.get());
            }
            // Reads the file too, because a hung mount can still answer from its cache of attributes.
            var unused = ProgramFiles.accessTo(program, searchPath, directory)
                    .call(() ->
                            ProgramFiles.find(program, searchPath, directory).map(ProgramFiles::firstBytes));
        } catch (FileAccess.NoResponseException hung) {
            throw new CommandStartException(String.valueOf(hung.getMessage()), hung);
        }
    }

    private static Optional<String> whyUnusable(Path directory) {
        if (FileContent.cannotEnter(directory)) {
            return Optional.of(ThisUser.nameOrUid() + " cannot enter the working directory " + directory
                    + "; check its permissions and those of its parents");
        }
        if (Files.isDirectory(directory)) {
            return Optional.empty();
        }
        return Optional.of("the working directory " + directory
                + (Files.exists(directory) ? " is not a directory" : " does not exist")
                + "; create it, or correct \"directory\"");
    }
}
