package io.github.indexercoordinator.magento.install;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The array that a PHP file returns, flattened to scalar values with paths such as {@code db/connection/default/host}.
 *
 * @param values the values as PHP would print them, so false and null are empty strings
 * @param skipped the paths whose values are unknown, because only PHP could evaluate them. The empty path means that
 *     the file is truncated, or that the whole returned value is such an expression.
 */
public record PhpArray(Map<String, String> values, List<String> skipped) {
    public PhpArray {
        values = new LinkedHashMap<>(values);
        skipped = List.copyOf(skipped);
    }

    /**
     * Whether the file returns a complete array with at least one known value. Individual values may still be skipped.
     */
    public boolean isComplete() {
        return !skipped.contains("") && !values.isEmpty();
    }

    /** Whether the value at this path, or an array that contains it, was skipped. */
    boolean isUnknown(String path) {
        return skipped.stream().anyMatch(part -> (path + "/").startsWith(part + "/"));
    }

    Optional<String> text(String path) {
        return Optional.ofNullable(values.get(path));
    }

    /** The values directly below a path, by name. */
    Map<String, String> below(String path) {
        String prefix = path + "/";
        Map<String, String> found = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix) && key.indexOf('/', prefix.length()) < 0) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }
}
