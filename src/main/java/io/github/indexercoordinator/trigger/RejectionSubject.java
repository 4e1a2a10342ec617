package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The trigger id and the unknown job that a {@code trigger-rejected} event refers to. The event may contain these only
 * in its error text, and this is the only class that parses that text.
 *
 * @param unknownJob the name that the node did not know, as an excerpt; empty if the rejection has a different cause
 */
public record RejectionSubject(Optional<String> triggerId, Optional<String> unknownJob) {
    private static final Pattern UNKNOWN_JOB = Pattern.compile("^" + KnownJobs.UNKNOWN + "([^\"]*)\"");

    /**
     * Finds the trigger id in the error for a slot that is in the future. Older nodes omit the {@code triggerId} field
     * from that rejection.
     */
    private static final Pattern QUOTED_SLOT = Pattern.compile(", ([^,]+),");

    public static RejectionSubject decode(TriggerRejected event) {
        return new RejectionSubject(event.triggerId().or(() -> find(QUOTED_SLOT, event)), find(UNKNOWN_JOB, event));
    }

    private static Optional<String> find(Pattern pattern, TriggerRejected event) {
        return pattern.matcher(event.error()).results().findFirst().map(match -> match.group(1));
    }
}
