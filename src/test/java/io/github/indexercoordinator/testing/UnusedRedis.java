package io.github.indexercoordinator.testing;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Supplies the required Redis address to tests that load a configuration but open no connection. */
public final class UnusedRedis {
    /** The environment of a loader whose files say nothing about Redis. */
    public static final Map<String, String> VARIABLES = Map.of("COORDINATOR_REDIS_URIS", "redis://127.0.0.1:6379/0");

    private static final Pattern CHOICE_OF_STORE =
            Pattern.compile("(?im)^[^#\\n]*\\b(uris\\b|topology: (?!standalone))");

    private UnusedRedis() {}

    /** Adds the address to an environment, unless the YAML has an address or a special topology. */
    public static Map<String, String> unlessSetIn(String yaml, Map<String, String> environment) {
        if (CHOICE_OF_STORE.matcher(yaml).find()) {
            return environment;
        }
        Map<String, String> completed = new HashMap<>(VARIABLES);
        completed.putAll(environment);
        return completed;
    }
}
