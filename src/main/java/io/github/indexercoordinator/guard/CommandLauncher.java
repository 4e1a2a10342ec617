package io.github.indexercoordinator.guard;

import java.util.List;
import java.util.function.Consumer;

/** Starts commands under the guard. */
@FunctionalInterface
public interface CommandLauncher {
    /**
     * Starts a command. Usually blocks for a few milliseconds, but for many seconds if a file system hangs.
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
     * Starts a command without waiting for the file system. A node uses this, so that a hung mount delays no heartbeat.
     *
     * @param command the command to start
     * @param first the initial deadlines; nothing is started if they have passed
     * @param output receives each line of output, on a separate thread
     * @return the command, whose {@link GuardedProcess#ended} fails with a {@link CommandStartException} if it was not
     *     started and never will be
     * @throws CommandStartException if the failure to start is known immediately
     */
    default GuardedProcess launchInBackground(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        return launch(command, first, output);
    }

    /**
     * Checks whether this host can start a command that inherits this process's standard streams. Blocks, and starts no
     * command.
     *
     * @param command the program and its arguments
     * @throws CommandStartException if the guard could not be started
     */
    default void checkHost(List<String> command) throws CommandStartException {}

    /**
     * Describes how another process on this host starts the command under a guard. That guard reads its control lines
     * from file descriptor 8, and writes its status to descriptor 9.
     *
     * @param command the command to start
     * @return {@code NAME=VALUE} variables, then the part of the command line that precedes the command; empty if this
     *     launcher does not support it
     */
    default List<String> recipe(GuardedCommand command) {
        return List.of();
    }
}
