package io.github.indexercoordinator.indexer;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The result of a run's commands.
 *
 * @param exitCode the exit code of the last command; 128 + n after signal n
 * @param detail why the run failed, if more is known than the exit code
 * @param repaired the Magento indexers whose stale status from an earlier run was reset
 * @param error the cause that the command has reported; as confidential as its output
 * @param deferred whether the work was left for a later run, which counts as neither a success nor a failure
 */
public record RunResult(
        int exitCode,
        boolean succeeded,
        Optional<String> detail,
        List<String> repaired,
        Optional<String> error,
        boolean deferred) {
    /** A process that is killed by signal n has this exit code plus n. */
    static final int SIGNAL_EXIT_BASE = 128;

    private static final int MAX_SIGNAL = 31;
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

    /**
     * Returns this result, marked as left for a later run. No retry follows, so the source that triggered this run must
     * also trigger the later one.
     */
    public RunResult asDeferred() {
        return new RunResult(exitCode, /* succeeded= */ false, detail, repaired, error, /* deferred= */ true);
    }

    /** Describes the signal that killed the command. Empty for other exit codes, such as PHP's 255. */
    public Optional<String> signal() {
        int signal = exitCode - SIGNAL_EXIT_BASE;
        if (signal == KILL) {
            return Optional.of("killed by signal 9, possibly out of memory");
        }
        return signal > 0 && signal <= MAX_SIGNAL ? Optional.of("killed by signal " + signal) : Optional.empty();
    }

    /**
     * Returns the result for a command that could not be started, with the exit code that a shell uses in that case.
     */
    static RunResult notStarted(String why) {
        return new RunResult(126, false, Optional.of(why), List.of());
    }

    /**
     * Returns the result for a run that failed because of an exception in the node. It keeps the exit code and the
     * repairs of the last command, if there was one.
     */
    static RunResult internalError(Optional<RunResult> last) {
        RunResult error = notStarted("internal error; see the node's log");
        return last.map(ran -> new RunResult(ran.exitCode, false, error.detail, ran.repaired))
                .orElse(error);
    }

    /**
     * Returns a failure with this exit code, even if it is 0, because a wrapper script may have hidden the real code.
     */
    static RunResult failed(int exitCode) {
        return of(exitCode, List.of());
    }

    /** Returns the result for an exit code, where only 0 is a success. */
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

    /**
     * Masks the secrets in the error. The detail is not masked here, because nodes compare some details with fixed
     * texts, and masking would change them if a password were a word such as "magento". A detail that may contain a
     * secret must be masked before the result is created.
     */
    RunResult masked(UnaryOperator<String> mask) {
        return new RunResult(exitCode, succeeded, detail, repaired, error.map(mask), deferred);
    }
}
