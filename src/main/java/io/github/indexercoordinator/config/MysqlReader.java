package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.RedisSettings.Topology;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code mysql} section and reports contradictory settings. Without {@code mysql.uri}, MySQL is not used. */
record MysqlReader(Values values, NamedFiles files) {
    private static final String SECTION = "mysql.";
    private static final String KEY = "{key}";

    /**
     * Matches the names of Magento's own GET_LOCK locks, with or without the database name as a prefix. If the node
     * used such a name, a command would wait for a lock that its own node holds.
     */
    private static final Pattern MAGENTO = Pattern.compile("(.*\\|)?(indexer_lock_|INDEXER|MVIEW|CRON_).*");

    Optional<MysqlSettings> read(boolean uriFromEnvPhp, Optional<ImportedTls> shopTls) {
        MysqlSettings settings = new MysqlSettings(
                values.get(Schema.MYSQL_URI),
                files.secret(Schema.MYSQL_PASSWORD, Schema.MYSQL_PASSWORD_FILE),
                shopTls.map(shop -> shop.read(values, files)).orElseGet(this::configuredTls),
                values.get(Schema.MYSQL_GET_LOCK),
                values.get(Schema.MYSQL_LOCK_NAME),
                values.get(Schema.MYSQL_TABLE),
                values.get(Schema.MYSQL_COMMAND_TIMEOUT),
                values.get(Schema.MYSQL_REQUIRED),
                uriFromEnvPhp && !values.get(Schema.MYSQL_REQUIRED));
        if (settings.uri().isEmpty()) {
            checkAbsent();
            return Optional.empty();
        }
        checkPassword(settings);
        if (settings.required() && values.get(Schema.REDIS_TOPOLOGY) == Topology.REDLOCK) {
            values.fault(
                    Schema.MYSQL_REQUIRED.path(),
                    "has no effect with topology redlock, which keeps no locks in MySQL; remove it");
        }
        if (settings.tls().hasFiles() && !StoreUri.MYSQL.encrypted(settings.uri())) {
            values.fault(Schema.MYSQL_URI.path(), "mysql.tls has no effect on mysql://; write mysqls://");
        }
        checkLockName(settings);
        return Optional.of(settings);
    }

    private TlsSettings configuredTls() {
        return files.tls(
                Schema.MYSQL_TLS_CA, Schema.MYSQL_TLS_CERTIFICATE, Schema.MYSQL_TLS_KEY, Schema.MYSQL_TLS_VERIFY_HOST);
    }

    private void checkAbsent() {
        Schema.keys().stream()
                .map(Key::path)
                // An empty mysql.uri is allowed: it turns MySQL off even though Magento has a database.
                .filter(path -> path.startsWith(SECTION) && !path.equals(Schema.MYSQL_URI.path()))
                .filter(path -> values.has(path) && values.areValid(Schema.MYSQL_URI.path()))
                .findFirst()
                .ifPresent(path -> values.fault(
                        path, "has no effect without " + Schema.MYSQL_URI.path() + "; set it or remove this key"));
    }

    private void checkPassword(MysqlSettings settings) {
        if (settings.password().present() && StoreUri.holdsPassword(settings.uri())) {
            values.fault(
                    Schema.MYSQL_URI.path(),
                    "contains a password, but mysql.password or passwordFile is also set; remove one of them");
        }
    }

    private void checkLockName(MysqlSettings settings) {
        if (!settings.lockName().contains(KEY)) {
            values.fault(Schema.MYSQL_LOCK_NAME.path(), "must contain " + KEY + ", or all jobs would share one lock");
            return;
        }
        String key = values.get(Schema.NAMESPACE) + values.get(Schema.LOCK_KEY_PREFIX);
        if (settings.getLock()
                && MAGENTO.matcher(settings.lockName().replace(KEY, key)).matches()) {
            values.fault(
                    values.has(Schema.LOCK_KEY_PREFIX.path())
                            ? Schema.LOCK_KEY_PREFIX.path()
                            : Schema.MYSQL_LOCK_NAME.path(),
                    "produces GET_LOCK names that Magento also uses, so a job would wait for its own lock;"
                            + " use a prefix other than indexer_lock_, INDEXER, MVIEW or CRON_");
        }
    }
}
