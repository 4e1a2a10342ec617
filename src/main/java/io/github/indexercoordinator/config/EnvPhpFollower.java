package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Installation.Database;
import io.github.indexercoordinator.config.Installation.DatabaseReading;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares Magento's {@code env.php} with the database settings that a node started with. A new password is applied.
 * Other changes are only reported, because the locks are in the old table, and nodes that switched at different moments
 * would not exclude each other. Thread-safe.
 */
public final class EnvPhpFollower {
    private static final Logger LOG = LoggerFactory.getLogger(EnvPhpFollower.class);
    private static final String USER = "username";
    private static final String TLS = "driver_options";

    private final LiveConfiguration live;
    private final ImportedDatabase imported;
    private final InstantSource clock;
    private List<String> changedConnection = List.of();
    private boolean prefixChanged;
    private volatile ApplicationLock applicationLock = ApplicationLock.UNKNOWN;
    private volatile Optional<Change> change = Optional.empty();

    /**
     * A change in {@code env.php} that takes effect only after a restart.
     *
     * @param keys the changed keys of {@code env.php}
     * @param passwordIsConfigured whether the host, database or user has changed while the node's own configuration
     *     overrides the password of {@code env.php}
     */
    public record Change(Path file, List<String> keys, Instant since, boolean passwordIsConfigured) {
        /**
         * Whether a restarted node may use different lock tables than the running nodes. False if only the user or
         * the TLS options have changed.
         */
        public boolean isMove() {
            return !List.of(USER, TLS).containsAll(keys);
        }
    }

    private EnvPhpFollower(LiveConfiguration live, ImportedDatabase imported, InstantSource clock) {
        this.live = live;
        this.imported = imported;
        this.clock = clock;
    }

    /** Creates an instance for a running node. Empty without Magento. */
    public static Optional<EnvPhpFollower> of(LiveConfiguration live, InstantSource clock) {
        return live.current().settings().importedDatabase().map(imported -> new EnvPhpFollower(live, imported, clock));
    }

    public Path file() {
        return imported.found().settings();
    }

    /** The change that {@link #check} has found, if any. Does not block. */
    public Optional<Change> change() {
        return change;
    }

    /** Whether {@link #check} has found an application lock setting that the node has yet to apply. Does not block. */
    public boolean hasNewApplicationLock() {
        ApplicationLock found = applicationLock;
        return found != ApplicationLock.UNKNOWN
                && live.current()
                        .magento()
                        .filter(shop -> shop.applicationLock() != found)
                        .isPresent();
    }

    /**
     * Reads {@code env.php} and compares it. A value that cannot be evaluated now counts as unchanged since the last
     * check. Blocks.
     */
    public synchronized void check() {
        DatabaseReading reading;
        try {
            reading = imported.reader().readDatabase(imported.root());
        } catch (InstallationException unreadable) {
            LOG.debug("keeping the current database settings: {}", unreadable.getMessage());
            return;
        }
        applicationLock = reading.applicationLock();
        // Magento's commands use a new secret at once, even if the node does not.
        reading.secrets().forEach(live.redactor()::addCredential);
        if (live.current().mysql().isEmpty() && !imported.supplies(Schema.MYSQL_URI)) {
            return; // The configuration turns MySQL off.
        }
        // If the node started without a database, a new one is reported only once its password is known, because a
        // restarted node could not use it before then.
        boolean isComparable = imported.found().database().isPresent() || reading.passwordKnown();
        if (imported.supplies(Schema.MYSQL_URI)
                && isComparable
                && reading.database().isPresent()) {
            Database database = reading.database().get();
            changedConnection = changedKeys(database);
            if (isSameLogin() && reading.passwordKnown()) {
                adopt(database.password());
            }
        }
        reading.tablePrefix()
                .ifPresent(prefix ->
                        prefixChanged = !prefix.equals(imported.found().tablePrefix()));
        report();
    }

    private List<String> changedKeys(Database current) {
        Database original = imported.found().database().orElseGet(() -> new Database("", "", "", Secret.NONE));
        List<String> keys = new ArrayList<>();
        if (!address(current).equals(address(original))) {
            keys.add("host");
        }
        if (!current.name().equals(original.name())) {
            keys.add("dbname");
        }
        if (!current.user().equals(original.user())) {
            keys.add(USER);
        }
        boolean isTlsKnown =
                current.tls().map(Installation.DatabaseTls::isComplete).orElse(true);
        if (isTlsKnown && !current.tls().equals(original.tls())) {
            keys.add(TLS);
        }
        return keys;
    }

    private boolean isSameLogin() {
        return changedConnection.stream().allMatch(TLS::equals);
    }

    private static String address(Database database) {
        if (database.usesSocket()) {
            return database.host();
        }
        return database.host().toLowerCase(Locale.ROOT).replaceFirst(":3306$", "");
    }

    private void adopt(Secret password) {
        Secret active = live.current().mysql().orElseThrow().password();
        if (imported.supplies(Schema.MYSQL_PASSWORD) && !active.equals(password)) {
            active.replaceWith(password);
            LOG.info("{} has a new database password; the next login uses it", file());
        }
    }

    private void report() {
        List<String> keys = new ArrayList<>(changedConnection);
        if (prefixChanged) {
            keys.add("table_prefix");
        }
        if (keys.equals(change.map(Change::keys).orElse(List.of()))) {
            return;
        }
        if (keys.isEmpty()) {
            change = Optional.empty();
            LOG.info("{} matches the node's database settings again", file());
            return;
        }
        boolean passwordIsConfigured = !isSameLogin() && !imported.supplies(Schema.MYSQL_PASSWORD);
        change = Optional.of(new Change(file(), List.copyOf(keys), clock.instant(), passwordIsConfigured));
        LOG.warn(
                "{} has a new {}; the node keeps its database settings, and reports restart-required",
                file(),
                String.join(", ", keys));
    }
}
