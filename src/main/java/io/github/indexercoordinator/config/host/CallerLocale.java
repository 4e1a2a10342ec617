package io.github.indexercoordinator.config.host;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Restores the user's locale for commands. The launcher script sets {@code LC_ALL} so that the JVM uses UTF-8, and
 * passes the original value in a system property.
 */
public final class CallerLocale {
    /**
     * The system property with the caller's setting. Its value is {@code LC_ALL=VALUE}, or empty if the caller had
     * none. It is unset if the JVM was started without the launcher.
     */
    private static final String PROPERTY = "coordinator.callerLocale";

    private CallerLocale() {}

    /** The value that a command inherits for one of this process's variables. */
    public static Optional<String> inheritedValue(Map<String, String> environment, String name) {
        Map<String, String> copy = new HashMap<>();
        Optional.ofNullable(environment.get(name)).ifPresent(value -> copy.put(name, value));
        restore(copy);
        return Optional.ofNullable(copy.get(name));
    }

    /** Undoes the launcher's change in a copy of this process's environment. */
    public static void restore(Map<String, String> environment) {
        String original = System.getProperty(PROPERTY);
        if (original == null) {
            return;
        }
        if (original.isEmpty()) {
            environment.remove("LC_ALL");
        } else {
            environment.put("LC_ALL", original.substring(original.indexOf('=') + 1));
        }
    }
}
