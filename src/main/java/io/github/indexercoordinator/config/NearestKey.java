package io.github.indexercoordinator.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Suggests what the user may have meant by an unknown key. */
final class NearestKey {
    /** For each key, the names that other tools use for the same setting. */
    private static final Map<String, List<String>> SYNONYMS = Map.of(
            "scheduleZone", List.of("timezone", "tz", "zone", "crontz"),
            "uris", List.of("host", "hosts", "port", "url", "urls", "address", "db", "database"),
            "uri", List.of("host", "port", "dsn", "address", "user", "username", "db", "database"),
            "indexers", List.of("jobs", "tasks"),
            "schedule", List.of("cron", "crontab", "every", "interval"),
            "command", List.of("cmd", "args", "script", "run"),
            "directory", List.of("dir", "cwd", "workdir", "workingdirectory"),
            "env", List.of("environment"),
            "nodes", List.of("host", "hosts", "server", "servers"),
            "retries", List.of("retry", "attempts"));

    private NearestKey() {}

    /**
     * Advice for a job key from cron or another scheduler that has no counterpart here, such as {@code user}. Empty for
     * other names.
     */
    static Optional<String> alternative(String name) {
        return Optional.ofNullable(
                switch (name.toLowerCase(Locale.ROOT).replaceAll("[_-]", "")) {
                    case "user", "runas", "runasuser" ->
                        "every job runs as the node's user. For a different user, write command: [],"
                                + " and prefix the line in that user's crontab with: indexer-coordinator exec -q --slot JOB --";
                    case "mailto", "mailfrom", "mail", "email" ->
                        "failures are mailed to a mail target under notify.targets,"
                                + " whose jobs key selects the jobs (see docs/alerts.md)";
                    case "disabled", "disable", "suspend", "active" -> "to turn a job off, write enabled: false";
                    default -> null;
                });
    }

    /** The key in this section for which the name is a synonym or a likely misspelling. */
    static Optional<String> inSection(String name, String section) {
        Set<String> names = Schema.namesIn(section);
        return names.stream()
                .filter(known -> SYNONYMS.getOrDefault(known, List.of()).stream()
                        .anyMatch(word -> EditDistance.between(name, word) == 0))
                .findFirst()
                .or(() -> nearest(name, names.stream()));
    }

    /** The path of the first key with this name in any section. */
    static Optional<String> elsewhere(String name) {
        return Schema.keys().stream()
                .filter(key -> EditDistance.between(name, key.name()) == 0)
                .map(Key::path)
                .findFirst();
    }

    /**
     * The known word or path that is most similar to the name, if one is close enough. Paths are compared by their last
     * part.
     */
    static Optional<String> nearest(String name, Stream<String> known) {
        return known.filter(it -> EditDistance.between(name, last(it)) <= Math.max(1, (name.length() + 1) / 3))
                .min(Comparator.comparingInt(it -> EditDistance.between(name, last(it))));
    }

    private static String last(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
