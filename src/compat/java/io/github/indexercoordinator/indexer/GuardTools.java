package io.github.indexercoordinator.indexer;

import java.util.List;

/**
 * The programs that start a guard on this host.
 *
 * @param shell runs the guard's script
 * @param session starts a program as the leader of a new session
 * @param child the wrappers through which the command is started
 * @deprecated Use {@code guard.GuardTools}.
 */
@Deprecated(since = "0.2.0")
public record GuardTools(List<String> shell, List<String> session, List<String> child) {
    /**
     * {@return the programs that work on this host}
     *
     * @throws CommandStartException if a required program is missing
     */
    public static GuardTools find() throws CommandStartException {
        try {
            var found = io.github.indexercoordinator.guard.GuardTools.find();
            return new GuardTools(found.shell(), found.session(), found.child());
        } catch (io.github.indexercoordinator.guard.CommandStartException e) {
            throw new CommandStartException(e);
        }
    }

    /** {@return a summary for the log} */
    public String describe() {
        return current().describe();
    }

    io.github.indexercoordinator.guard.GuardTools current() {
        return new io.github.indexercoordinator.guard.GuardTools(shell, session, child);
    }
}
