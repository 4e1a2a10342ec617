package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The raw values from the files and the environment, before they are converted to their types.
 *
 * @param file the location to report for an error that belongs to no line
 * @param values the values by key path, such as {@code lock.ttl}
 * @param indexers where each job is defined, by name and in the order of definition
 * @param found the key paths and job names that {@link MagentoReader} has added and that are omitted from the
 *     configuration hash, which nodes compare to detect different settings
 * @param inherited the paths of job values that come from the {@code defaults} of an included file
 */
record Document(
        Place file,
        Map<String, RawValue> values,
        Map<String, Place> indexers,
        Set<String> found,
        Set<String> inherited) {
    static Document empty(Place file) {
        return new Document(file, new LinkedHashMap<>(), new LinkedHashMap<>(), new HashSet<>(), new HashSet<>());
    }
}
