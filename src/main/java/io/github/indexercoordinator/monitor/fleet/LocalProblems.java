package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.Redactor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Problems that only this node can detect, such as a failed reload. The node publishes them in its heartbeat, so the
 * whole fleet shows them. Several nodes that report the same kind and subject yield one problem. Thread-safe.
 */
public final class LocalProblems {
    private final Map<String, Supplier<Optional<List<Problem>>>> sources = new ConcurrentHashMap<>();
    private final Redactor redactor;

    public LocalProblems(Redactor redactor) {
        this.redactor = redactor;
    }

    /**
     * Registers the source of one kind of problem, replacing an earlier one.
     *
     * @param source polled every few seconds on the monitor's thread, so it must return at once. It returns empty while
     *     the state is unknown, which keeps open problems of this kind from being resolved.
     */
    public void register(ProblemKind kind, Supplier<Optional<List<Problem>>> source) {
        sources.put(kind.label(), source);
    }

    /** The current problems by the label of their kind. A value is empty if its source does not know the state. */
    public Map<String, Optional<List<Problem>>> poll() {
        Map<String, Optional<List<Problem>>> results = new TreeMap<>();
        sources.forEach((kind, source) -> results.put(kind, source.get().map(this::redact)));
        return results;
    }

    private List<Problem> redact(List<Problem> problems) {
        return problems.stream().map(problem -> problem.redacted(redactor)).toList();
    }
}
