package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.config.NodeProfile;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * A node of the fleet. A string is empty if its value is unknown.
 *
 * @param configuration the hash of its shared settings, which should be the same on all nodes
 * @param database identifies the MySQL database that it uses
 * @param seenAt the time of its last heartbeat, by a store's clock
 * @param report empty if the heartbeat is unreadable
 */
public record Member(
        String name,
        String version,
        String host,
        String configuration,
        String database,
        Instant seenAt,
        Optional<NodeReport> report) {
    /**
     * Whether the node has Java handlers, which means that it is part of an application and not the packaged service.
     */
    public boolean isEmbedded() {
        return !profile().handlers().isEmpty();
    }

    /** Whether the node is draining. */
    public boolean isDraining() {
        return state() == NodeState.DRAINING;
    }

    NodeState state() {
        return report.map(NodeReport::state).orElse(NodeState.UNKNOWN);
    }

    Instant startedAt() {
        return report.map(NodeReport::startedAt).orElse(Instant.EPOCH);
    }

    /** When the node's shared settings last changed, or when it started; the epoch if that is unknown. */
    public Instant configuredAt() {
        return report.map(NodeReport::configuredAt).orElse(Instant.EPOCH);
    }

    /** Which jobs the node may run. */
    public NodeProfile profile() {
        return new NodeProfile(name, report.map(NodeReport::handlers).orElse(Set.of()));
    }

    /** Whether the node is known to use a database other than the given one. */
    public boolean usesOtherDatabase(String expected) {
        return !expected.isEmpty() && !database.isEmpty() && !database.equals(expected);
    }
}
