package io.github.indexercoordinator.config;

import java.time.Duration;

/**
 * How MySQL or MariaDB is reached.
 *
 * @param uri of the form {@code mysql[s]://user[:password]@host[:port]/database}
 * @param password used if the URI has none
 * @param tls the TLS settings
 * @param getLock whether GET_LOCK is taken beside the lease row
 * @param lockName GET_LOCK's name, with {@code {database}} and {@code {key}} to be filled in
 * @param table the table of the lease rows
 * @param commandTimeout how long one statement may take before it counts as unanswered
 * @param required whether no run starts without a lease in this store
 * @param requiredByMagento whether this is the database from {@code env.php} and {@code mysql.required} is not set; see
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
    /**
     * Settings that treat Magento's jobs like all others.
     *
     * @param uri of the form {@code mysql[s]://user[:password]@host[:port]/database}
     * @param password used if the URI has none
     * @param tls the TLS settings
     * @param getLock whether GET_LOCK is taken beside the lease row
     * @param lockName GET_LOCK's name, with {@code {database}} and {@code {key}} to be filled in
     * @param table the table of the lease rows
     * @param commandTimeout how long one statement may take before it counts as unanswered
     * @param required whether no run starts without a lease in this store
     */
    public MysqlSettings(
            String uri,
            Secret password,
            TlsSettings tls,
            boolean getLock,
            String lockName,
            String table,
            Duration commandTimeout,
            boolean required) {
        this(uri, password, tls, getLock, lockName, table, commandTimeout, required, /* requiredByMagento= */ false);
    }

    /** {@return the URI without user and password, for messages} */
    public String address() {
        return Redactor.withoutLogin(uri);
    }

    @Override
    public String toString() {
        return "MysqlSettings[" + address() + "]";
    }
}
