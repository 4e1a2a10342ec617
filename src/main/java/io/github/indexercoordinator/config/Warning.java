package io.github.indexercoordinator.config;

import java.util.List;
import java.util.Map;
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
        UNSET_VARIABLE,
        MISSING_HANDLER,
        OTHER
    }

    /**
     * Maps message prefixes to kinds. {@link Installation} is a supported public type whose warnings are plain strings,
     * so only their prefixes identify the kind.
     */
    private static final Map<String, Kind> INSTALLATION_PREFIXES = Map.of(
            Installation.UNREADABLE, Kind.UNREADABLE_MAGENTO_FILE,
            Installation.NOT_LISTED, Kind.INDEXERS_NOT_LISTED,
            Installation.NO_DATABASE, Kind.NO_DATABASE,
            Installation.COMPUTED_DATABASE, Kind.COMPUTED_DATABASE);

    static Warning ofInstallation(String text) {
        Kind kind = INSTALLATION_PREFIXES.entrySet().stream()
                .filter(prefix -> text.startsWith(prefix.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Kind.OTHER);
        return new Warning(kind, "", text, "");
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
