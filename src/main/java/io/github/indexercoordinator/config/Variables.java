package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Maps {@code COORDINATOR_*} environment variables to keys, and detects those that are misspelled or meant for
 * something else.
 */
final class Variables {
    /** The variable that names the configuration file. It has no corresponding key. */
    static final String FILE = Schema.VARIABLE_PREFIX + "CONFIG";

    private static final String KUBERNETES = "tcp://";

    /** The key that a variable sets, and its path in the file. */
    record Target(Key<?> key, String path) {}

    private Variables() {}

    /**
     * Maps each variable name to the keys that it sets. A name has several targets if job names differ only in case or
     * in '.', '-' and '_'.
     */
    static Map<String, List<Target>> known(Collection<String> indexers) {
        Map<String, List<Target>> known = new LinkedHashMap<>();
        for (Key<?> key : Schema.keys()) {
            if (!key.forIndexers()) {
                add(known, key.variable(), new Target(key, key.path()));
            }
            for (String indexer : key.forIndexers() ? indexers : List.<String>of()) {
                add(known, key.variable(indexer), new Target(key, key.of(indexer)));
            }
        }
        return known;
    }

    /** The variable of one key that belongs to no job. */
    static Map<String, List<Target>> of(Key<?> key) {
        return Map.of(key.variable(), List.of(new Target(key, key.path())));
    }

    /**
     * Whether this value is not meant for the key. Kubernetes sets {@code COORDINATOR_*} variables to {@code tcp://}
     * addresses for a service named {@code coordinator}. The CLI also accepts a node's URL in {@code COORDINATOR_NODE},
     * which otherwise holds this node's name.
     */
    static boolean isForeign(String name, String value) {
        return value.startsWith(KUBERNETES) || (name.equals(Schema.NODE.variable()) && value.contains("://"));
    }

    /** A warning if any {@code COORDINATOR_*} variable neither sets a key nor is referenced in a file. */
    static Optional<String> warning(Map<String, String> environment, Set<String> known, Set<String> referenced) {
        Set<String> unread = new TreeSet<>();
        environment.forEach((name, value) -> {
            boolean read = name.equals(FILE)
                    || referenced.contains(name)
                    || (known.contains(name) && !value.startsWith(KUBERNETES));
            if (name.startsWith(Schema.VARIABLE_PREFIX) && !read) {
                unread.add(name);
            }
        });
        return unread.isEmpty() ? Optional.empty() : Optional.of(describe(unread, known) + hint(environment, unread));
    }

    private static void add(Map<String, List<Target>> known, String name, Target target) {
        known.computeIfAbsent(name, it -> new ArrayList<>()).add(target);
    }

    private static String describe(Set<String> unread, Set<String> known) {
        return unread.stream()
                .map(name -> name + suggestion(name, known))
                .collect(Collectors.joining(", ", "environment variables that set no key: ", ""));
    }

    private static String suggestion(String name, Set<String> known) {
        if (known.contains(name)) {
            return "";
        }
        int prefix = Schema.VARIABLE_PREFIX.length();
        return NearestKey.nearest(name.substring(prefix), known.stream().map(it -> it.substring(prefix)))
                .map(it -> " (did you mean " + Schema.VARIABLE_PREFIX + it + "?)")
                .orElse("");
    }

    private static String hint(Map<String, String> environment, Set<String> unread) {
        boolean kubernetes = unread.stream()
                .anyMatch(name -> environment.getOrDefault(name, "").startsWith(KUBERNETES));
        return kubernetes
                ? "; Kubernetes generates the tcp:// values from services: set enableServiceLinks: false on the pod"
                : "";
    }
}
