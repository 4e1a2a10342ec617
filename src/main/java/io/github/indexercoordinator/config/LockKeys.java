package io.github.indexercoordinator.config;

import java.util.Optional;

/**
 * How locks are called in the stores.
 *
 * @param namespace stands before every key
 * @param prefix stands before the names of jobs and groups: {@code indexer_lock:}
 */
public record LockKeys(String namespace, String prefix) {
    private static final String CHOSEN = "app_lock:";

    /** The lock of a name that no job has: a program has chosen it. No job and no group is called so. */
    public static String chosen(String name) {
        return CHOSEN + name;
    }

    /** Whether a program has chosen the name: stores remember nothing of it for long once nobody holds it. */
    public static boolean isChosen(String lock) {
        return lock.startsWith(CHOSEN);
    }

    /** The chosen name that a key stands for; empty where it is that of a job or a group. */
    public Optional<String> chosenOf(String key) {
        return key.startsWith(namespace + CHOSEN) ? Optional.of(key.substring(namespace.length())) : Optional.empty();
    }

    /** {@code indexer_lock:price}, {@code app_lock:report}. */
    public String of(String lock) {
        return namespace + (isChosen(lock) ? "" : prefix) + lock;
    }

    /** Whether a job could have this name. */
    public static boolean isJobName(String name) {
        return name.matches(Schema.INDEXER_ID);
    }
}
