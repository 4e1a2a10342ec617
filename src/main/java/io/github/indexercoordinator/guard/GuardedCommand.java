package io.github.indexercoordinator.guard;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command to be run under the guard.
 *
 * @param runId passed to the run's processes as {@code INDEXER_RUN_ID}
 * @param command program and arguments
 * @param directory the working directory; empty for that of this process
 * @param environment added to this process's environment, from which {@code COORDINATOR_*} is removed if the streams
 *     are captured
 * @param killGrace the time between TERM and KILL
 * @param streams how its standard streams are connected
 * @param waitForChildren how long child processes may continue after the command has exited by itself
 */
public record GuardedCommand(
        String runId,
        List<String> command,
        Optional<Path> directory,
        Map<String, String> environment,
        Duration killGrace,
        Streams streams,
        Duration waitForChildren) {
    /**
     * Copies the command and the environment.
     *
     * @param runId passed to the run's processes as {@code INDEXER_RUN_ID}
     * @param command program and arguments
     * @param directory the working directory; empty for that of this process
     * @param environment added to this process's environment, from which {@code COORDINATOR_*} is removed if the
     *     streams are captured
     * @param killGrace the time between TERM and KILL
     * @param streams how its standard streams are connected
     * @param waitForChildren how long child processes may continue after the command has exited by itself
     */
    public GuardedCommand {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    /** How the command's standard streams are connected. */
    public enum Streams {
        /** The input is empty. Output and errors are delivered line by line. */
        CAPTURED,
        /** The command uses this process's streams, as under {@code exec}. */
        INHERITED,
        /**
         * The command reads this process's input. Its output and errors are passed on, and also delivered line by line.
         */
        COPIED
    }
}
