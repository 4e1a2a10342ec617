package io.github.indexercoordinator.config;

import java.util.Optional;

/**
 * The naming scheme of locks in the stores.
 *
 * @param namespace the prefix of every key
 * @param prefix precedes the names of jobs and groups, such as {@code indexer_lock:}
 */
public record LockKeys(String namespace, String prefix) {
    private static final String SOCKET_LOCK_PREFIX = "app_lock:";

    /**
     * {@return the full name of a named socket lock, which cannot collide with that of a job or group}
     *
     * @param name the name that a program has chosen through the local socket
     */
    public static String chosen(String name) {
        return SOCKET_LOCK_PREFIX + name;
    }

    /**
     * {@return whether this is a named socket lock, whose data is deleted soon after its release}
     *
     * @param lock the lock's name
     */
    public static boolean isChosen(String lock) {
        return lock.startsWith(SOCKET_LOCK_PREFIX);
    }

    /**
     * {@return the full name of the named socket lock with this key; empty for the key of a job or group}
     *
     * @param key a key in a store
     */
    public Optional<String> chosenOf(String key) {
        return key.startsWith(namespace + SOCKET_LOCK_PREFIX)
                ? Optional.of(key.substring(namespace.length()))
                : Optional.empty();
    }

    /**
     * {@return the lock's key, such as {@code indexer_lock:price} or {@code app_lock:report}}
     *
     * @param lock the lock's name
     */
    public String of(String lock) {
        return namespace + (isChosen(lock) ? "" : prefix) + lock;
    }

    /**
     * {@return whether a job could have this name}
     *
     * @param name any text
     */
    public static boolean isJobName(String name) {
        return name.matches(Schema.INDEXER_ID);
    }
}
