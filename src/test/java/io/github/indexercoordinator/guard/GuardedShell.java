package io.github.indexercoordinator.guard;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.guard.GuardedCommand.Streams;
import io.github.indexercoordinator.time.SystemBootClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts a command under a guard for a test. By default, the lease is 60 seconds and the grace period is 1 second. */
final class GuardedShell {
    static final SystemBootClock CLOCK = SystemBootClock.ofThisHost();
    private static final Duration LONG = Duration.ofSeconds(60);

    final String runId = UUID.randomUUID().toString();
    final Queue<String> lines = new ConcurrentLinkedQueue<>();
    volatile Runnable beforeLine = () -> {};
    private final GuardLauncher launcher;
    private Duration grace = Duration.ofSeconds(1);
    private Duration waitForChildren = Duration.ZERO;
    private Optional<Path> directory = Optional.empty();
    private Map<String, String> environment = Map.of();
    private GuardTerm term = in(LONG, LONG);
    private @Nullable GuardedProcess process;

    GuardedShell(GuardLauncher launcher) {
        this.launcher = launcher;
    }

    GuardedShell() {
        this(launcher());
    }

    static GuardLauncher launcher() {
        try {
            return new GuardLauncher(GuardTools.find(), CLOCK);
        } catch (CommandStartException e) {
            throw new AssertionError(e);
        }
    }

    static GuardTerm in(Duration stop, Duration kill) {
        Duration now = CLOCK.now();
        return new GuardTerm(now.plus(stop), now.plus(kill));
    }

    GuardedShell term(GuardTerm newTerm) {
        term = newTerm;
        return this;
    }

    GuardedShell grace(Duration newGrace) {
        grace = newGrace;
        return this;
    }

    GuardedShell waitForChildren(Duration wait) {
        waitForChildren = wait;
        return this;
    }

    GuardedShell directory(Path path) {
        directory = Optional.of(path);
        return this;
    }

    GuardedShell environment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    @CanIgnoreReturnValue
    GuardedShell run(String... command) throws CommandStartException {
        process = launcher.launch(
                new GuardedCommand(
                        runId, List.of(command), directory, environment, grace, Streams.CAPTURED, waitForChildren),
                term,
                line -> {
                    beforeLine.run();
                    lines.add(line);
                });
        process.aboutToKillChildren().onSuccess(warning -> process().killChildren());
        return this;
    }

    @CanIgnoreReturnValue
    GuardedShell sh(String script) throws CommandStartException {
        return run("sh", "-c", script);
    }

    /** Asserts that the script cannot be started, and returns the error message. */
    String refusal(String script) {
        return String.valueOf(
                assertThrows(CommandStartException.class, () -> sh(script)).getMessage());
    }

    GuardedProcess process() {
        return Objects.requireNonNull(process, "not started");
    }

    @CanIgnoreReturnValue
    GuardedShell awaitLine(String line) {
        Waiting.until("line " + line + " of " + lines, () -> lines.contains(line));
        return this;
    }

    /** Waits for the exit code, and verifies that no process of the run is still alive. */
    int exitCode() throws Exception {
        int code = process().ended().await(1, TimeUnit.MINUTES).exitCode();
        if (!alive().isEmpty()) {
            throw new AssertionError("said to be ended, but alive: " + alive());
        }
        return code;
    }

    GuardedProcess.Ending ending() throws Exception {
        var unused = exitCode();
        return process().ended().result();
    }

    List<Long> alive() {
        return HostProcesses.marked(runId);
    }
}
