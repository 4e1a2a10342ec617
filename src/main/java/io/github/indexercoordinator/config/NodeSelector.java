package io.github.indexercoordinator.config;

import java.util.List;

/**
 * Selects the nodes that may run a job.
 *
 * @param patterns node names or globs ({@code *} matches any text, {@code ?} one character); empty selects all nodes
 */
public record NodeSelector(List<String> patterns) {
    /** Selects every node. */
    public static final NodeSelector ALL = new NodeSelector(List.of());

    /**
     * Copies the patterns.
     *
     * @param patterns node names or globs ({@code *} matches any text, {@code ?} one character); empty selects all
     *     nodes
     */
    public NodeSelector {
        patterns = List.copyOf(patterns);
    }

    /** {@return whether the job is limited to certain nodes} */
    public boolean isRestricted() {
        return !patterns.isEmpty();
    }

    /**
     * {@return whether the patterns select this node, ignoring letter case}
     *
     * @param node the node's name
     */
    public boolean matches(String node) {
        return patterns.isEmpty() || patterns.stream().anyMatch(glob -> Glob.matches(glob, node));
    }

    @Override
    public String toString() {
        return String.join(", ", patterns);
    }
}
