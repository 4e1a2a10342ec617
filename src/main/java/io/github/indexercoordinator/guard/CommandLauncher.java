package io.github.indexercoordinator.guard;

import java.util.List;
import java.util.function.Consumer;

/** Starts commands under the guard. */
@FunctionalInterface
public interface CommandLauncher {
    /**
     * Starts a command. Blocks for the few milliseconds that starting a process takes.
     *
     * @param command the command to start
     * @param first the initial deadlines; nothing is started if they have passed
     * @param output receives each line of output, on a separate thread
     * @return the running command
     * @throws CommandStartException if it could not be started; nothing is left behind
     */
    GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException;

    /**
     * Describes how another process on this host starts the command under a guard. That guard reads from file
     * descriptor 8 and writes to 9.
     *
     * @param command the command to start
     * @return {@code NAME=VALUE} variables, then the words that precede the command's own; empty if this is not
     *     supported
     */
    default List<String> recipe(GuardedCommand command) {
        return List.of();
    }
}
