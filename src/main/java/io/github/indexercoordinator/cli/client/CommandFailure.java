package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.store.link.LinkFailure;

/** An expected failure that ends a command with a message for the user and an exit code. It does not indicate a bug. */
public final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    /**
     * Creates a failure that the user can act on.
     *
     * @param message what is wrong, where, and how to fix it
     */
    public CommandFailure(ExitCode exitCode, String message) {
        this(exitCode.value(), message);
    }

    public CommandFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Creates the failure for a Redis server that is unavailable or does not match the configuration. */
    public static CommandFailure ofRedis(Throwable cause) {
        boolean misconfigured = cause instanceof LinkFailure failure && failure.isMisconfiguration();
        return new CommandFailure(
                misconfigured ? ExitCode.CONFIGURATION : ExitCode.UNAVAILABLE, FleetHistory.redisUnavailable(cause));
    }

    /**
     * Prefixes a failure's message with the description of an earlier problem. A {@code CommandFailure} keeps its exit
     * code, and any other failure gets {@link ExitCode#UNAVAILABLE}.
     */
    public static CommandFailure after(String before, Throwable failure) {
        int code = failure instanceof CommandFailure known ? known.exitCode : ExitCode.UNAVAILABLE.value();
        return new CommandFailure(code, before + "; " + failure.getMessage());
    }

    /** The exit code of the process. */
    public int exitCode() {
        return exitCode;
    }
}
