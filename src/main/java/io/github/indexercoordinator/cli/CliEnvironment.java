package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.time.BootClock;
import java.util.Map;

/** The clock, environment variables and process launcher that CLI commands use. */
public record CliEnvironment(BootClock clock, Map<String, String> environment, Launchers launchers) {
    /** Creates the launcher that starts commands under the guard. */
    @FunctionalInterface
    public interface Launchers {
        /**
         * Creates the launcher. May block briefly while it checks the host's tools.
         *
         * @throws CommandStartException if this host lacks a program that the guard needs
         */
        CommandLauncher create() throws CommandStartException;
    }
}
