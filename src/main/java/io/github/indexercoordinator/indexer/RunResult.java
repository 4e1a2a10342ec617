package io.github.indexercoordinator.indexer;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The result of a run's commands.
 *
 * @param exitCode the last command's own; 128 + n after signal n
 * @param detail why it failed, where more is known than its exit code
 * @param repaired indexers whose stale status from an earlier run was reset
 * @param error what the command has reported as the cause; as confidential as its output
 * @param deferred whether the work was left for a later run, so that the lack of success is no failure
 */
public record RunResult(
        int exitCode,
        boolean succeeded,
        Optional<String> detail,
        List<String> repaired,
        Optional<String> error,
        boolean deferred) {
    /** A higher exit code stands for a signal. */
    static final int SIGNALS = 128;

    private static final int MOST_SIGNALS = 31;
    private static final int KILL = 9;

    public RunResult {
        repaired = List.copyOf(repaired);
    }

    public RunResult(int exitCode, boolean succeeded, Optional<String> detail, List<String> repaired) {
        this(exitCode, succeeded, detail, repaired, Optional.empty());
    }

    public RunResult(
            int exitCode, boolean succeeded, Optional<String> detail, List<String> repaired, Optional<String> error) {
        this(exitCode, succeeded, detail, repaired, error, /* deferred= */ false);
    }

    /** This result for work that is left to a later run. Whatever has triggered this run must trigger that one. */
    public RunResult asDeferred() {
        return new RunResult(exitCode, /* succeeded= */ false, detail, repaired, error, /* deferred= */ true);
    }

    /** Describes the signal that killed the command. Empty for other exit codes, such as PHP's 255. */
    public Optional<String> signal() {
        int signal = exitCode - SIGNALS;
        if (signal == KILL) {
            return Optional.of("killed by signal 9, possibly out of memory");
        }
        return signal > 0 && signal <= MOST_SIGNALS ? Optional.of("killed by signal " + signal) : Optional.empty();
    }

    /** A command that could not be started, with the exit code that a shell gives then. */
    static RunResult notStarted(String why) {
        return new RunResult(126, false, Optional.of(why), List.of());
    }

    /** A run that failed because of an exception in the node, after this result of its last command. */
    static RunResult internalError(Optional<RunResult> last) {
        RunResult error = notStarted("internal error; see the node's log");
        return last.map(ran -> new RunResult(ran.exitCode, false, error.detail, ran.repaired))
                .orElse(error);
    }

    /** A failure even with exit code 0, which may be a wrapper's. */
    static RunResult failed(int exitCode) {
        return of(exitCode, List.of());
    }

    /** Exit code 0 is success. */
    public static RunResult of(int exitCode) {
        return of(exitCode, List.of(0));
    }

    /** The result of a command that is judged by its exit code alone. */
    static RunResult of(int exitCode, List<Integer> successCodes) {
        return new RunResult(exitCode, successCodes.contains(exitCode), Optional.empty(), List.of());
    }

    public RunResult withRepaired(Collection<String> indexers) {
        return new RunResult(exitCode, succeeded, detail, List.copyOf(indexers), error, deferred);
    }

    /** A plan's detail is a fixed text that nodes compare, so a password such as "magento" must not change it. */
    RunResult masked(UnaryOperator<String> mask) {
        return new RunResult(exitCode, succeeded, detail, repaired, error.map(mask), deferred);
    }
}
