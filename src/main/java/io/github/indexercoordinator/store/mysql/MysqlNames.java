package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.config.LockKeys;
import java.nio.charset.StandardCharsets;

/**
 * The names of the lock table, its rows and the GET_LOCK locks.
 *
 * @param database the database that contains the table
 * @param keys maps lock names to row names
 * @param getLock whether a GET_LOCK is taken in addition to each row
 * @param lockName the template for GET_LOCK names, with the placeholders {@code {database}} and {@code {key}}
 * @param table the name of the lock table
 */
public record MysqlNames(String database, LockKeys keys, boolean getLock, String lockName, String table) {
    /** The longest GET_LOCK name that MySQL accepts. MariaDB accepts 192 bytes. */
    private static final int MAX_LOCK_NAME_BYTES = 64;

    private static final int HASH_DIGITS = 32;

    /** The default names for a database. */
    public static MysqlNames standard(String database) {
        return new MysqlNames(database, new LockKeys("", "indexer_lock:"), true, "{database}|{key}", "indexer_lock");
    }

    String row(String name) {
        return keys.of(name);
    }

    /**
     * The GET_LOCK name for a lock. These names are shared by all databases of a server, and MySQL compares them
     * case-insensitively.
     */
    String lock(String name) {
        return shortened(lockName.replace("{database}", database).replace("{key}", row(name)));
    }

    private static String shortened(String name) {
        if (name.getBytes(StandardCharsets.UTF_8).length <= MAX_LOCK_NAME_BYTES) {
            return name;
        }
        String hash = "#" + Digest.hex("SHA-256", name).substring(0, HASH_DIGITS);
        return truncate(name, MAX_LOCK_NAME_BYTES - hash.length()) + hash;
    }

    /** The longest prefix of whole characters that fits into this number of UTF-8 bytes. */
    private static String truncate(String text, int bytes) {
        StringBuilder prefix = new StringBuilder();
        int left = bytes;
        for (int character : text.codePoints().toArray()) {
            left -= Character.toString(character).getBytes(StandardCharsets.UTF_8).length;
            if (left < 0) {
                break;
            }
            prefix.appendCodePoint(character);
        }
        return prefix.toString();
    }
}
