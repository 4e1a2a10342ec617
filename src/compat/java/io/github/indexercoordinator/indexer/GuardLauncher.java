package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.lock.BootClock;
import java.util.List;
import java.util.function.Consumer;

/**
 * Starts commands as guarded processes.
 *
 * @deprecated Use {@code guard.GuardLauncher}.
 */
@Deprecated(since = "0.2.0")
public final class GuardLauncher implements CommandLauncher {
    private final io.github.indexercoordinator.guard.GuardLauncher launcher;

    /**
     * Creates a launcher for this host.
     *
     * @param tools the programs that the guard needs
     * @param clock the host's boot clock
     */
    public GuardLauncher(GuardTools tools, BootClock clock) {
        launcher = new io.github.indexercoordinator.guard.GuardLauncher(tools.current(), clock);
    }

    @Override
    public GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        return launcher.launch(command, first, output);
    }

    @Override
    public GuardedProcess launchInBackground(GuardedCommand command, GuardTerm first, Consumer<String> output) {
        return launcher.launchInBackground(command, first, output);
    }

    @Override
    public List<String> recipe(GuardedCommand command) {
        return launcher.recipe(command);
    }
}
