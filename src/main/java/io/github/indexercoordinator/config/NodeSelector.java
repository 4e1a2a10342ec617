package io.github.indexercoordinator.config;

import java.util.List;

/**
 * Selects the nodes that may run a job.
 *
 * @param patterns node names or globs ({@code *} matches any text, {@code ?} one character); empty selects all nodes
 */
public record NodeSelector(List<String> patterns) {
    public static final NodeSelector ALL = new NodeSelector(List.of());

    public NodeSelector {
        patterns = List.copyOf(patterns);
    }

    /** Whether the job is limited to certain nodes. */
    public boolean isRestricted() {
        return !patterns.isEmpty();
    }

    /** Whether the named node may run the job. Letter case is ignored, as in host names. */
    public boolean matches(String node) {
        return patterns.isEmpty() || patterns.stream().anyMatch(glob -> Glob.matches(glob, node));
    }

    @Override
    public String toString() {
        return String.join(", ", patterns);
    }
}
