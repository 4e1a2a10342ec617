package io.github.indexercoordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlan.Next;
import io.github.indexercoordinator.magento.plan.IndexerStates;
import io.github.indexercoordinator.magento.plan.PassDeath;
import io.github.indexercoordinator.magento.plan.Passes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Starts the passes of a PHP program in the background, as a node does, but without delays. */
public final class PhpRun {
    private static final int KILLED = 137;

    private final StringBuilder output = new StringBuilder();
    private final FutureTask<Integer> exitCode;
    private final boolean survivesDeaths;
    private @Nullable Process php;
    private boolean killed;

    public PhpRun(List<String> command, Path root) {
        this(command, root, Integer.MAX_VALUE);
    }

    /** Stops after {@code maxPasses} passes, like a run that yields. */
    public PhpRun(List<String> command, Path root, int maxPasses) {
        this(command, root, maxPasses, /* survivesDeaths= */ false);
    }

    /**
     * Starts a run that recovers when a pass dies. A run created by a constructor stops instead, as if its node had
     * died too.
     */
    public static PhpRun survivingDeaths(List<String> command, Path root) {
        return new PhpRun(command, root, Integer.MAX_VALUE, /* survivesDeaths= */ true);
    }

    private PhpRun(List<String> command, Path root, int maxPasses, boolean survivesDeaths) {
        this.survivesDeaths = survivesDeaths;
        exitCode = new FutureTask<>(() -> run(command, root, maxPasses));
        new Thread(exitCode, "php-run").start();
    }

    private int run(List<String> command, Path root, int maxPasses) throws Exception {
        Passes passes = new Passes("test", IndexerStates.UNKNOWN);
        Optional<Process> pass = start(command, root);
        for (int number = 1; pass.isPresent(); number++) {
            pass.get().inputReader(UTF_8).lines().forEach(line -> {
                passes.onOutput(line);
                output.append(line.startsWith(RunPlan.CONTROL_PREFIX) ? "" : line + "\n");
            });
            int code = pass.get().waitFor();
            Optional<Next> next = passes.ended(code, command).result();
            Optional<PassDeath> death = passes.death().filter(PassDeath::isRecoverable);
            if (survivesDeaths && death.isPresent()) {
                List<String> recovery = new ArrayList<>(command);
                recovery.addAll(death.get().recoveryOptions(text -> text));
                next = Optional.of(new Next.Command(passes.begin(recovery), Duration.ZERO));
            }
            if (next.isEmpty() || number == maxPasses) {
                return code;
            }
            if (!(next.get() instanceof Next.Command further)) {
                throw new AssertionError(next.get() + " after\n" + output);
            }
            pass = start(further.words(), root);
        }
        return KILLED;
    }

    private synchronized Optional<Process> start(List<String> words, Path root) throws IOException {
        if (killed) {
            return Optional.empty();
        }
        php = new ProcessBuilder(words)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        return Optional.of(php);
    }

    /** Kills the current pass, and waits for its exit. */
    public synchronized void kill() {
        killed = true;
        if (php != null) {
            php.toHandle().destroyForcibly();
            php.onExit().join();
        }
    }

    /** Waits for the last pass and returns its exit code. */
    public int exitCode() throws Exception {
        return exitCode.get();
    }

    /** Waits for the last pass and returns the output of all passes. */
    public String output() throws Exception {
        exitCode.get();
        return output.toString();
    }
}
