package io.github.indexercoordinator.link;

import static io.github.indexercoordinator.link.ConnectionSettings.connectLimit;
import static io.github.indexercoordinator.link.ConnectionSettings.pem;

import io.github.indexercoordinator.config.TlsSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.mysqlclient.MySQLBuilder;
import io.vertx.mysqlclient.MySQLConnectOptions;
import io.vertx.mysqlclient.SslMode;
import io.vertx.sqlclient.Pool;
import io.vertx.sqlclient.PoolOptions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says in Vert.x's terms what a {@link MysqlAddress} asks for: a pool of one, for only a pool's close frees a stuck socket. */
final class MysqlClient {
    private static final Logger LOG = LoggerFactory.getLogger(MysqlClient.class);

    /** Enough for a statement about many locks, which would otherwise be prepared again for each use. */
    private static final int LONGEST_CACHED_STATEMENT = 16_384;

    private MysqlClient() {}

    static Pool pool(Vertx vertx, MysqlAddress address) {
        return pool(vertx, address, () -> connectOptions(address));
    }

    private static Pool pool(Vertx vertx, MysqlAddress address, Supplier<MySQLConnectOptions> options) {
        return MySQLBuilder.pool()
                .with(new PoolOptions()
                        .setMaxSize(1)
                        // Not before we give up: a pool that is closed after its own time ran out never ends to close.
                        .setConnectionTimeout((int)
                                connectLimit(address.timeout()).multipliedBy(2).toMillis())
                        .setConnectionTimeoutUnit(TimeUnit.MILLISECONDS))
                .connectingTo(() -> Future.succeededFuture().map(now -> options.get()))
                .with(new NetClientOptions()
                        .setTcpKeepAlive(true)
                        .setTcpNoDelay(true)
                        .setConnectTimeout((int) connectLimit(address.timeout()).toMillis()))
                .using(vertx)
                .build();
    }

    /**
     * For a login to an unencrypted address that uses TLS if the server offers it. The server is not verified, just as
     * it is not when an unencrypted login fetches its public key.
     */
    static Pool poolPreferringTls(Vertx vertx, MysqlAddress address) {
        return pool(
                vertx,
                address,
                () -> new TlsOnAnyTransport(connectOptions(address))
                        .setSslMode(SslMode.PREFERRED)
                        .setSslOptions(new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("")));
    }

    /** The client switches TLS off on a Unix socket, although the server supports it there. */
    private static final class TlsOnAnyTransport extends MySQLConnectOptions {
        private final SocketAddress server;

        TlsOnAnyTransport(MySQLConnectOptions options) {
            super(options);
            server = options.getSocketAddress();
        }

        @Override
        public boolean isUsingDomainSocket() {
            return false;
        }

        @Override
        public SocketAddress getSocketAddress() {
            return server;
        }
    }

    static void close(Pool pool) {
        pool.close().onFailure(cause -> LOG.debug("closing a MySQL session failed", cause));
    }

    private static MySQLConnectOptions connectOptions(MysqlAddress address) {
        MySQLConnectOptions connect = new MySQLConnectOptions()
                .setHost(address.socket().orElseGet(address::host))
                .setPort(address.port())
                .setUser(address.user())
                .setPassword(address.effectivePassword())
                .setDatabase(address.database())
                .setReconnectAttempts(0)
                .setPipeliningLimit(1)
                .setCharacterEncoding("UTF-8")
                .setPreparedStatementCacheSqlLimit(LONGEST_CACHED_STATEMENT)
                .setCachePreparedStatements(true)
                .addProperty("program_name", address.name());
        return address.encrypted()
                ? connect.setSslMode(address.tls().verifyHost() ? SslMode.VERIFY_IDENTITY : SslMode.VERIFY_CA)
                        .setSslOptions(encryption(address.tls()))
                : connect.setSslMode(SslMode.DISABLED);
    }

    private static ClientSSLOptions encryption(TlsSettings tls) {
        ClientSSLOptions ssl = new ClientSSLOptions()
                .setHostnameVerificationAlgorithm(tls.verifyHost() ? "HTTPS" : "")
                .setTrustOptions(trust(tls));
        if (!tls.certificate().isEmpty()) {
            ssl.setKeyCertOptions(
                    new PemKeyCertOptions().setCertValue(pem(tls.certificate())).setKeyValue(pem(tls.key())));
        }
        return ssl;
    }

    private static TrustOptions trust(TlsSettings tls) {
        return tls.ca().isEmpty()
                ? TrustOptions.wrap(ofJvm().getTrustManagers()[0])
                : new PemTrustOptions().addCertValue(pem(tls.ca()));
    }

    // The client refuses to verify without being told whom to trust, and has no word for "whom the JVM trusts".
    private static TrustManagerFactory ofJvm() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            @Nullable KeyStore standard = null;
            factory.init(standard);
            return factory;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JVM has no trusted certificates; set mysql.tls.ca", e);
        }
    }
}
