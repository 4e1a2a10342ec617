package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The result of applying the health rules to one snapshot.
 *
 * @param problems the most severe first
 * @param unknownKinds kinds of which some problems may be missing, whatever their subject
 * @param unknown individual problems that could not be evaluated
 * @param quorumLost whether the evaluating node or command can use no lock store, or only a minority of the Redlock
 *     servers
 * @param heartbeatSkipped whether a heartbeat was unreadable, so that the problems that its node reports are unknown
 * @param occurrences recent one-time events that must each be notified, whether or not they are still among the
 *     problems
 * @param resolutions explains why an earlier problem {@linkplain #isResolved is resolved}
 * @param cancelledBy names the operator who ended an earlier problem by cancelling its run
 * @param succession the responsibilities that the evaluating node hands over to newer nodes
 */
public record HealthReport(
        Instant at,
        List<Problem> problems,
        Set<String> unknownKinds,
        Set<Problem.Key> unknown,
        boolean quorumLost,
        boolean heartbeatSkipped,
        List<Problem> occurrences,
        Function<Problem, Resolution> resolutions,
        Function<Problem, Optional<String>> cancelledBy,
        Succession succession) {
    /** How long an event stays among the occurrences. Notifiers must remember a sent event for longer than this. */
    public static final Duration RECENT = Duration.ofMinutes(30);

    /** Whether problems of this kind may be missing from the list, whatever their subject. */
    public boolean isUnknownKind(String kind) {
        return unknownKinds.contains(kind) || (heartbeatSkipped && HealthRules.isReportedByNodes(kind));
    }

    /** Whether the data to evaluate this problem is missing. Its absence from the list then proves nothing. */
    public boolean isUnknown(Problem.Key key) {
        return isUnknownKind(key.kind()) || unknown.contains(key);
    }

    /** Whether there is evidence that this problem does not exist now. */
    public boolean isResolved(Problem.Key key) {
        return !isUnknown(key)
                && problems.stream().noneMatch(problem -> problem.key().equals(key) && !isExpectedRestart(problem));
    }

    /**
     * Whether this is the quiet {@code restart-required} that follows a reload. It is never notified, so it must not
     * keep a notified {@code restart-required} open after {@code env.php} has been reverted.
     */
    private static boolean isExpectedRestart(Problem problem) {
        return problem.is(ProblemKind.RESTART_REQUIRED) && problem.quiet();
    }

    /** Returns a copy with different problems. */
    public HealthReport withProblems(List<Problem> changed) {
        return new HealthReport(
                at,
                changed,
                unknownKinds,
                unknown,
                quorumLost,
                heartbeatSkipped,
                occurrences,
                resolutions,
                cancelledBy,
                succession);
    }

    /** Returns a copy with different resolutions, for a caller that knows more about why some problems have ended. */
    public HealthReport withResolutions(Function<Problem, Resolution> changed) {
        return new HealthReport(
                at,
                problems,
                unknownKinds,
                unknown,
                quorumLost,
                heartbeatSkipped,
                occurrences,
                changed,
                cancelledBy,
                succession);
    }
}
