package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.CallerLocale;
import io.github.indexercoordinator.config.JarText;
import io.github.indexercoordinator.config.NodeVariables;
import io.github.indexercoordinator.guard.GuardedCommand.Streams;
import io.github.indexercoordinator.time.BootClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
    private static final String RUN_ID = "INDEXER_RUN_ID";
    private static final String SCRIPT = JarText.read("/guard/guard.sh");

    private final GuardTools tools;
    private final RunCgroups cgroups;
    private final Path proc;
    private final BootClock clock;
    private final Executor threads;

    GuardLauncher(GuardTools tools, RunCgroups cgroups, Path proc, BootClock clock) {
        this.tools = tools;
        this.cgroups = cgroups;
        this.proc = proc;
        this.clock = clock;
        this.threads = Executors.newCachedThreadPool(GuardLauncher::daemon);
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
        checkEncoding(command);
        checkDirectory(command);
        Optional<Path> cgroup = cgroups.create(command.runId());
        String mark = mark();
        // A command that keeps our own standard streams leaves none to the guard.
        try (@Nullable FifoChannel fifos = command.streams() == Streams.CAPTURED ? null : FifoChannel.open()) {
            Process guard = start(command, mark, cgroup, fifos);
            if (fifos != null) {
                // A guard that dies before it has opened its ends would leave us listening for ever.
                var unused = guard.onExit().thenRun(fifos::close);
            }
            RunProcesses processes = new RunProcesses(proc, mark, cgroup, clock);
            ControlLines control = new ControlLines(fifos == null ? guard.getOutputStream() : fifos.control(), threads);
            GuardedRun run = new GuardedRun(command, first, guard, control, processes, clock, threads);
            begin(run, guard, fifos == null ? guard.getInputStream() : fifos.words(), output);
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
        // The client searches for the programs itself, because it may be in another container.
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
            // No thread to be had, perhaps. Nobody would hear this guard: its input closes, and it ends what it has
            // started.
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
        if (command.command().stream().anyMatch(NativeText::hasRawBytes)) {
            setup += command.command().stream()
                    .map(NativeText::shellWord)
                    .collect(Collectors.joining(" ", "set -- \"$@\" ", ";"));
        } else {
            line.addAll(command.command());
        }
        environment.put(TEXT, script(command, mark, setup));
        builder.command(line);
        if (fifos != null) {
            builder.inheritIO();
        }
        return builder.start();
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

    /** Everything before the command's own words. */
    private List<String> arguments(GuardedCommand command, Optional<Path> cgroup, String fifos) {
        List<String> line = new ArrayList<>(tools.guard());
        // The text itself stays out of ps.
        line.addAll(List.of("eval \"$" + TEXT + "\"", "indexer-guard", command.runId()));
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
        // The guard tells its command, and is no process of the run itself.
        command.environment().forEach((name, value) -> {
            if (!name.equals(RUN_ID)) {
                environment.put(name, value);
            }
        });
    }

    private static void checkEncoding(GuardedCommand command) throws CommandStartException {
        if (!NativeText.survives(command.command() + " " + command.environment())) {
            throw new CommandStartException(NativeText.refusal("the command or its environment"));
        }
    }

    private static void checkDirectory(GuardedCommand command) throws CommandStartException {
        Optional<Path> unusable = command.directory().filter(directory -> !Files.isDirectory(directory));
        if (unusable.isPresent()) {
            throw new CommandStartException("the working directory " + unusable.get()
                    + (Files.exists(unusable.get()) ? " is not a directory" : " does not exist")
                    + "; create it, or correct \"directory\"");
        }
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "guard");
        thread.setDaemon(true);
        return thread;
    }
}
