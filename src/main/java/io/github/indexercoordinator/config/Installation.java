package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an installation of Magento says of itself.
 *
 * @param settings the file in which it says so
 * @param database empty if its settings are incomplete
 * @param tablePrefix may be empty
 * @param redis what it uses Redis for
 * @param command how its command line is started from its folder
 * @param groups by the ids of its indexers, in its order, the group of those that may not run at the same time; empty where there
 *     is none, and altogether when nobody asked for indexers
 * @param reindexes by id, what a run of an indexer reindexes
 * @param views the view id of each declared indexer
 * @param warnings for people
 */
public record Installation(
        Path settings,
        Optional<Database> database,
        String tablePrefix,
        List<RedisUse> redis,
        List<String> command,
        Map<String, Optional<String>> groups,
        Map<String, List<String>> reindexes,
        Map<String, String> views,
        List<String> warnings) {
    /** The warning for an installation whose database is unknown and not configured either. */
    public static final String NO_DATABASE =
            "MySQL is not used, because app/etc/env.php does not name a complete database"
                    + " (host, dbname, username and password under db/connection/default)."
                    + " Run as the node's user with the environment variables that env.php reads,"
                    + " or set mysql.uri (\"\" for no database)";

    /** An installation whose views have the names of their indexers. */
    public Installation(
            Path settings,
            Optional<Database> database,
            String tablePrefix,
            List<RedisUse> redis,
            List<String> command,
            Map<String, Optional<String>> groups,
            Map<String, List<String>> reindexes,
            List<String> warnings) {
        this(settings, database, tablePrefix, redis, command, groups, reindexes, Map.of(), warnings);
    }

    /**
     * Its MySQL.
     *
     * @param host a host with an optional port, or the path of a Unix socket
     */
    public record Database(String host, String name, String user, Secret password) {
        boolean usesSocket() {
            return host.startsWith("/");
        }
    }

    /** That it keeps something, {@code sessions}, in a database of Redis. */
    public record RedisUse(String what, String host, int port, int database) {}
}
