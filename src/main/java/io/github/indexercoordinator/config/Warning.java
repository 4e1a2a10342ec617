package io.github.indexercoordinator.config;

import java.util.List;
import java.util.function.Predicate;

/**
 * One of {@link Configuration#warnings()} in structured form, so that code can select warnings by kind.
 *
 * @param path the key that it is about, or a job's name for {@link Kind#MISSING_HANDLER}; may be empty
 * @param correction the suggested value, which is appended to the message; it may contain secrets, and is masked in
 *     {@link Configuration#warnings()}
 */
public record Warning(Kind kind, String path, String message, String correction) {
    /**
     * The suffix for advice that would move the locks to a different store. Nodes with different stores do not exclude
     * each other.
     */
    public static final String STOP_NODES_FIRST =
            "; stop all nodes before you change the lock stores (docs/reference/operations.md)";

    /** What a warning is about. The first four kinds are reported by a Magento {@link Installation}. */
    public enum Kind {
        UNREADABLE_MAGENTO_FILE,
        INDEXERS_NOT_LISTED,
        NO_DATABASE,
        COMPUTED_DATABASE,
        /** An error for a node, in a key that this command does not need. */
        UNUSABLE_VALUE,
        MISSING_HANDLER,
        OTHER
    }

    /** A warning about no particular key. */
    public static Warning of(Kind kind, String message) {
        return new Warning(kind, "", message, "");
    }

    /** A warning about no particular key, which no code selects by its kind. */
    public static Warning of(String message) {
        return of(Kind.OTHER, message);
    }

    /** The messages of one kind. */
    public static List<String> in(Configuration configuration, Kind kind) {
        return in(configuration, kind, path -> true);
    }

    /** The messages of one kind whose paths match the predicate. */
    public static List<String> in(Configuration configuration, Kind kind, Predicate<String> paths) {
        return configuration.settings().warnings().stream()
                .filter(warning -> warning.kind == kind && paths.test(warning.path))
                .map(Warning::message)
                .toList();
    }
}
