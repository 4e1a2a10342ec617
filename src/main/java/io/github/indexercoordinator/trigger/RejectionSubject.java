package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The trigger id and the unknown job that a {@code trigger-rejected} event refers to. A node of 1.2 names that job
 * only in the error text.
 *
 * @param unknownJob the name that the node did not know, as an excerpt; empty if the rejection has a different cause
 */
public record RejectionSubject(Optional<String> triggerId, Optional<String> unknownJob) {
    private static final Pattern ERROR_OF_1_2 = Pattern.compile("^unknown indexer \"([^\"]*)\"");

    public static RejectionSubject decode(TriggerRejected event) {
        Optional<String> unknownJob = event.unknownIndexer()
                .or(() -> ERROR_OF_1_2
                        .matcher(event.error())
                        .results()
                        .findFirst()
                        .map(match -> match.group(1)));
        return new RejectionSubject(event.triggerId(), unknownJob);
    }
}
