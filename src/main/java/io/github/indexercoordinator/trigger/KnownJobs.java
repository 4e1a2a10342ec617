package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.EditDistance;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.PrintableText;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The names of the configured jobs, for validating a name that a caller sent. Thread-safe. */
public final class KnownJobs {
    /** A longer name gets no suggestion. */
    private static final int MAX_COMPARED_LENGTH = 64;
    /**
     * The start of the error for an unknown job. The {@code trigger} command of 1.2 searches rejections for this text.
     */
    private static final String UNKNOWN = "unknown indexer \"";

    private final Supplier<Set<String>> ids;
    private final Function<String, Optional<String>> refusals;

    /** A fixed set, in the given order. */
    public KnownJobs(Collection<String> ids) {
        Set<String> fixed = new LinkedHashSet<>(ids);
        this.ids = () -> fixed;
        refusals = job -> Optional.empty();
    }

    /** The current jobs of a node, which change with each reload. */
    public KnownJobs(LiveConfiguration live) {
        ids = () -> live.jobs().keySet();
        refusals = job -> live.current().whyRefused(job);
    }

    /** The names, in the order of the configuration. */
    public List<String> ids() {
        return List.copyOf(ids.get());
    }

    public boolean contains(String name) {
        return ids.get().contains(name);
    }

    /** Why this node rejects all triggers for a configured job; empty if it accepts them. */
    Optional<String> whyRefused(String job) {
        return refusals.apply(job);
    }

    /** The error message for an unknown name. */
    public String unknownJobError(String name) {
        return UNKNOWN + quotedWithHint(name).substring(1);
    }

    /** Returns an unknown name in quotes, followed by a suggestion if a job has a similar name. */
    public String quotedWithHint(String name) {
        return '"'
                + PrintableText.excerpt(name)
                + '"'
                + nearest(name).map("; did you mean \"%s\"?"::formatted).orElse("");
    }

    /** The most similar job name, if at most a third of it differs. Ties are resolved alphabetically. */
    public Optional<String> nearest(String name) {
        if (name.length() > MAX_COMPARED_LENGTH) {
            return Optional.empty();
        }
        return ids.get().stream()
                .filter(candidate -> EditDistance.between(name, candidate) <= Math.max(1, candidate.length() / 3))
                .min(Comparator.<String>comparingInt(candidate -> EditDistance.between(name, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
