package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.RunKind;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies a run whose output is requested. The job and the id may come from the network.
 *
 * @param node the node that ran it, if known
 * @param startedAt its start, if known
 */
public record RunReference(String job, String id, Optional<String> node, Optional<Instant> startedAt, RunKind kind) {
    /** A reference to a run of which only the job and id are known. */
    public static RunReference of(String job, String id) {
        return new RunReference(job, id, Optional.empty(), Optional.empty(), RunKind.JOB);
    }

    /** The same run, known to be on this node. */
    public RunReference on(String owner) {
        return new RunReference(job, id, Optional.of(owner), startedAt, kind);
    }

    /** Whether the run is known to be on a different node. */
    public boolean isNotOn(String other) {
        return node.isPresent() && !node.get().equals(other);
    }

    /** The node's name, for messages. */
    public String nodeName() {
        return node.orElse("the node that ran it");
    }
}
