package io.github.indexercoordinator.config;

import java.time.Duration;

/**
 * The settings of the MySQL or MariaDB lock store.
 *
 * @param uri of the form {@code mysql[s]://user[:password]@host[:port]/database}
 * @param password used if the URI has none
 * @param tls the TLS settings
 * @param getLock whether a GET_LOCK lock is taken in addition to the lease row
 * @param lockName the template of the GET_LOCK name, with the placeholders {@code {database}} and {@code {key}}
 * @param table the table of the lease rows
 * @param commandTimeout the timeout of one statement
 * @param required whether a run needs a lease in this store to start
 * @param requiredByMagento whether this is the database from {@code env.php} and {@code mysql.required} is false; see
 *     {@link Configuration#requiresMysqlLease}
 */
public record MysqlSettings(
        String uri,
        Secret password,
        TlsSettings tls,
        boolean getLock,
        String lockName,
        String table,
        Duration commandTimeout,
        boolean required,
        boolean requiredByMagento) {

    /** {@return the URI without user and password, for messages} */
    public String address() {
        return Redactor.withoutLogin(uri);
    }

    @Override
    public String toString() {
        return "MysqlSettings[" + address() + "]";
    }
}
