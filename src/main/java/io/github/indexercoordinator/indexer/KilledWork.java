package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Child processes that were killed after their command had exited by itself. Their work is incomplete, so the run
 * fails.
 *
 * @param programs their names; empty if unknown
 */
public record KilledWork(List<String> programs) {
    private static final String DESCRIPTION = "killed child processes";
    private static final int FAILED = 1;

    static Optional<KilledWork> of(Ending ending) {
        return ending.byItself() && ending.killedChildren()
                ? Optional.of(new KilledWork(ending.killedPrograms()))
                : Optional.empty();
    }

    /** Whether a kill fails the run. A job that does not wait for its child processes has asked for the kill. */
    static boolean isFailure(Duration waitForChildren) {
        return !waitForChildren.isZero();
    }

    /** The exit code of an {@code exec}: that of its command, unless this would hide killed work as a success. */
    public static int exitCode(Ending ending, List<Integer> successCodes, Duration waitForChildren) {
        boolean showsSuccess = ending.exitCode() == 0 || successCodes.contains(ending.exitCode());
        return showsSuccess && of(ending).isPresent() && isFailure(waitForChildren) ? FAILED : ending.exitCode();
    }

    /** Whether a run's detail or stored error includes a {@link #description}. */
    public static boolean isMentionedIn(String text) {
        return text.contains(DESCRIPTION);
    }

    KilledWork plus(KilledWork later) {
        return new KilledWork(Stream.concat(programs.stream(), later.programs.stream())
                .distinct()
                .toList());
    }

    String description() {
        return programs.isEmpty() ? DESCRIPTION : DESCRIPTION + " (" + String.join(", ", programs) + ")";
    }

    /** Turns a result into a failure. An existing detail stays, because the plan of the next run may depend on it. */
    RunResult fail(RunResult result) {
        return new RunResult(
                result.exitCode(),
                /* succeeded= */ false,
                result.detail().or(() -> Optional.of(description())),
                result.repaired());
    }
}
