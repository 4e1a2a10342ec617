package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Installation.DatabaseTls;
import io.github.indexercoordinator.config.host.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The TLS options of a database that {@code env.php} supplies. The keys under {@code mysql.tls} override them. An option
 * that cannot be used is a fault, because a connection without TLS would expose the shop's account.
 *
 * @param root the Magento root directory, where the shop's commands resolve relative paths
 */
record ImportedTls(Path root, DatabaseTls shop) {
    TlsSettings read(Values values, NamedFiles files) {
        if (!shop.isComplete()) {
            values.fault(
                    Schema.MAGENTO_ROOT.path(),
                    "the database's driver_options in app/etc/env.php may require TLS, but need PHP to evaluate them;"
                            + " put php on the PATH and run as the owner of Magento's files, or set mysql.uri"
                            + " (mysqls:// for TLS), mysql.password and mysql.tls");
        }
        TlsSettings options = shop.settings();
        TlsSettings tls = new TlsSettings(
                path(values, files, Schema.MYSQL_TLS_CA, options.ca()),
                path(values, files, Schema.MYSQL_TLS_CERTIFICATE, options.certificate()),
                path(values, files, Schema.MYSQL_TLS_KEY, options.key()),
                values.get(Schema.MYSQL_TLS_VERIFY_HOST, options.verifyHost()),
                options.ciphers());
        files.checkKeyPair(tls, Schema.MYSQL_TLS_CERTIFICATE, Schema.MYSQL_TLS_KEY);
        return tls;
    }

    private String path(Values values, NamedFiles files, Key<String> key, String option) {
        if (values.has(key.path()) || option.isEmpty()) {
            return files.path(key);
        }
        Path path = root.resolve(option);
        if (!isReadable(path)) {
            values.fault(
                    Schema.MAGENTO_ROOT.path(),
                    "the database needs TLS, but this user cannot read " + Redactor.excerpt(path.toString())
                            + " from the driver_options in app/etc/env.php; make it readable, or set " + key.path());
        }
        return values.get(key, path.toString());
    }

    private static boolean isReadable(Path path) {
        try {
            return FileAccess.to(path).call(() -> Files.isReadable(path));
        } catch (FileAccess.NoResponseException hung) {
            return false;
        }
    }
}
