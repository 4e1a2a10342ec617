package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings and indexers of a Magento installation.
 *
 * @param settings the path of its {@code env.php}
 * @param database empty if its settings are incomplete
 * @param tablePrefix the prefix of its table names; may be empty
 * @param redis the Redis databases that it uses
 * @param command the program and arguments that start its CLI from its root directory
 * @param groups the group of each discovered indexer, in Magento's order; empty if discovery was not requested
 * @param reindexes by indexer, all indexers that its {@code indexer:reindex} rebuilds
 * @param views the view id of each declared indexer
 * @param applicationLock how it has set up the application lock
 * @param secrets the secrets in its {@code env.php}, which are only used for masking
 * @param warnings messages for the operator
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
        ApplicationLock applicationLock,
        List<Secret> secrets,
        List<Warning> warnings) {
    /** The warning that {@code env.php} names no complete database and {@code mysql.uri} is not set either. */
    public static final String NO_DATABASE =
            "MySQL is not used, because app/etc/env.php does not name a complete database"
                    + " (host, dbname, username and password under db/connection/default)."
                    + " Run as the node's user with the environment variables that env.php reads,"
                    + " or set mysql.uri (\"\" for no database)";

    /** The warning for an {@code env.php} that has no database for this user, but may have one for the node's user. */
    public static final String COMPUTED_DATABASE =
            "app/etc/env.php computes its database settings, and they are incomplete for this user";

    /**
     * The installation's MySQL database.
     *
     * @param host a host with an optional port, or the path of a Unix socket
     * @param name the database's name
     * @param user the login name
     * @param password the user's password
     * @param tls empty if the shop connects without TLS
     */
    public record Database(String host, String name, String user, Secret password, Optional<DatabaseTls> tls) {
        /**
         * A database without TLS.
         *
         * @param host a host with an optional port, or the path of a Unix socket
         * @param name the database's name
         * @param user the login name
         * @param password the user's password
         */
        public Database(String host, String name, String user, Secret password) {
            this(host, name, user, password, Optional.empty());
        }

        boolean usesSocket() {
            return host.startsWith("/");
        }

        /**
         * Whether PHP connects through a Unix socket. Unlike the node, PHP uses its default socket for
         * {@code localhost}, even with a port.
         */
        boolean phpUsesSocket() {
            return usesSocket() || host.matches("(?i)localhost(:.*)?");
        }
    }

    /**
     * The TLS options in the {@code driver_options} of the installation's database.
     *
     * @param settings the known options; a relative path starts at the installation's root
     * @param isComplete false if an option is an expression that could not be evaluated
     */
    public record DatabaseTls(TlsSettings settings, boolean isComplete) {}

    /**
     * The database settings that could be evaluated at one moment.
     *
     * @param database empty if its address or user is unknown
     * @param passwordKnown whether the password of {@code database} could be evaluated
     * @param tablePrefix empty if it is unknown
     * @param applicationLock how the installation has set up the application lock
     * @param secrets all secrets in {@code env.php}, which are only used for masking
     */
    public record DatabaseReading(
            Optional<Database> database,
            boolean passwordKnown,
            Optional<String> tablePrefix,
            ApplicationLock applicationLock,
            List<Secret> secrets) {}

    /**
     * A Redis database that the installation uses.
     *
     * @param what its purpose, such as {@code sessions}
     * @param host the server's host
     * @param port the server's port
     * @param database the database number
     */
    public record RedisUse(String what, String host, int port, int database) {}
}
