package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The trigger id and the unknown job that a {@code trigger-rejected} event refers to. The event names that job only
 * in its error text, and this is the only class that parses that text.
 *
 * @param unknownJob the name that the node did not know, as an excerpt; empty if the rejection has a different cause
 */
public record RejectionSubject(Optional<String> triggerId, Optional<String> unknownJob) {
    private static final Pattern UNKNOWN_JOB = Pattern.compile("^" + KnownJobs.UNKNOWN + "([^\"]*)\"");

    public static RejectionSubject decode(TriggerRejected event) {
        Optional<String> unknownJob =
                UNKNOWN_JOB.matcher(event.error()).results().findFirst().map(match -> match.group(1));
        return new RejectionSubject(event.triggerId(), unknownJob);
    }
}
