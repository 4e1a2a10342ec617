package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.connectLimit;
import static io.github.indexercoordinator.store.link.ConnectionSettings.pem;

import io.github.indexercoordinator.config.TlsSettings;
import io.netty.channel.Channel;
import io.netty.handler.ssl.CipherSuiteConverter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.mysqlclient.MySQLConnectOptions;
import io.vertx.mysqlclient.SslMode;
import io.vertx.mysqlclient.impl.MySQLSocketConnection;
import io.vertx.mysqlclient.spi.MySQLDriver;
import io.vertx.sqlclient.Pool;
import io.vertx.sqlclient.PoolOptions;
import io.vertx.sqlclient.SqlConnection;
import io.vertx.sqlclient.internal.SqlConnectionInternal;
import io.vertx.sqlclient.spi.connection.ConnectionFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A Vert.x client for one connection, whose socket can be closed even while the server is unresponsive. */
final class MysqlClient {

    /**
     * The maximum length of cached SQL. It covers statements about many locks, which would otherwise be prepared again
     * for each use.
     */
    private static final int LONGEST_CACHED_STATEMENT = 16_384;

    /** All clients of a server share its {@code max_prepared_stmt_count}, which is 16,382 by default. */
    private static final int CACHED_STATEMENTS = 32;

    /** How long {@link #close} waits for an orderly logout. Without one, the server logs an aborted connection. */
    private static final Duration LOGOUT_LIMIT = Duration.ofMillis(100);

    private final SocketClosingDriver driver;
    private final int loginMillis;
    private final Pool pool;
    private final Future<MySQLConnectOptions> connectOptions;

    private MysqlClient(
            Vertx vertx,
            MysqlAddress address,
            Duration limit,
            MysqlHandshake handshake,
            Supplier<MySQLConnectOptions> options) {
        driver = new SocketClosingDriver(handshake);
        int connectMillis = (int) connectLimit(address.timeout()).toMillis();
        loginMillis = Math.max(connectMillis, (int) limit.toMillis());
        connectOptions = ConnectionSettings.read(vertx, options).compose(read -> resolved(vertx, address, read));
        pool = driver.createPool(
                vertx,
                () -> connectOptions,
                new PoolOptions()
                        .setMaxSize(1)
                        // Longer than our own login timeout, because a pool never finishes closing after its timeout
                        // has fired.
                        .setConnectionTimeout(loginMillis + connectMillis)
                        .setConnectionTimeoutUnit(TimeUnit.MILLISECONDS),
                new NetClientOptions().setTcpKeepAlive(true).setTcpNoDelay(true).setConnectTimeout(connectMillis),
                null);
    }

    private static Future<MySQLConnectOptions> resolved(
            Vertx vertx, MysqlAddress address, MySQLConnectOptions options) {
        if (address.socket().isPresent()) {
            return Future.succeededFuture(options);
        }
        return ResolvedHost.lookUp(vertx, address.host(), connectLimit(address.timeout()))
                .map(host -> new FixedServer(options, host.at(address.port()).orElseGet(options::getSocketAddress)));
    }

    /**
     * Creates a client that uses the address's TLS settings.
     *
     * @param limit the login timeout, if it exceeds the connect timeout; the timeout for opening the socket is
     *     unaffected
     */
    static MysqlClient of(Vertx vertx, MysqlAddress address, Duration limit, MysqlHandshake handshake) {
        return new MysqlClient(vertx, address, limit, handshake, () -> connectOptions(address));
    }

    /**
     * Creates a client that uses TLS if the server offers it, although the address does not require TLS. The server's
     * certificate is not verified. That is no weaker than an unencrypted login, which fetches the server's public key
     * without verification.
     */
    static MysqlClient preferringTls(Vertx vertx, MysqlAddress address) {
        return new MysqlClient(
                vertx,
                address,
                Duration.ZERO,
                new MysqlHandshake(),
                () -> new FixedServer(connectOptions(address))
                        .setSslMode(SslMode.PREFERRED)
                        .setSslOptions(new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("")));
    }

    Future<SqlConnection> logIn() {
        return connectOptions
                .compose(read -> pool.getConnection().timeout(loginMillis, TimeUnit.MILLISECONDS))
                .map(LocalInfileGuard::protect);
    }

    /** Returns a connection's Netty channel through the client's internals, because there is no public accessor. */
    static Channel channel(SqlConnection connection) {
        var physical = (MySQLSocketConnection)
                ((SqlConnectionInternal) connection).unwrap().unwrap();
        return physical.socket().channelHandlerContext().channel();
    }

    /** Closes the connection. Idempotent, and never fails. */
    Future<Void> close() {
        return pool.close()
                .timeout(LOGOUT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .transform(logout -> driver.closeSockets())
                .otherwiseEmpty();
    }

    /**
     * A driver that keeps its connection factory, so that the socket can be closed immediately. Closing only the pool
     * would wait for the pending handshake or statement.
     */
    private static final class SocketClosingDriver extends MySQLDriver {
        private final MysqlHandshake handshake;
        private @Nullable ConnectionFactory<MySQLConnectOptions> factory;

        SocketClosingDriver(MysqlHandshake handshake) {
            this.handshake = handshake;
        }

        @Override
        public ConnectionFactory<MySQLConnectOptions> createConnectionFactory(Vertx vertx, NetClientOptions options) {
            factory = super.createConnectionFactory(handshake.observing(vertx), options);
            return factory;
        }

        Future<Void> closeSockets() {
            return Objects.requireNonNull(factory).close();
        }
    }

    /**
     * Options that connect to a fixed socket address. They also allow TLS on a Unix socket, where the Vert.x client
     * would disable it.
     */
    private static final class FixedServer extends MySQLConnectOptions {
        private final SocketAddress server;

        FixedServer(MySQLConnectOptions options) {
            this(options, options.getSocketAddress());
        }

        FixedServer(MySQLConnectOptions options, SocketAddress server) {
            super(options);
            this.server = server;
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
                .setPreparedStatementCacheMaxSize(CACHED_STATEMENTS)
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
                .setTrustOptions(TrustedCertificates.of(tls.ca()));
        if (!tls.certificate().isEmpty()) {
            ssl.setKeyCertOptions(
                    new PemKeyCertOptions().setCertValue(pem(tls.certificate())).setKeyValue(pem(tls.key())));
        }
        for (String suite : cipherSuites(tls.ciphers())) {
            ssl = ssl.addEnabledCipherSuite(suite);
        }
        return ssl;
    }

    /**
     * The JVM's names for a list of OpenSSL's ciphers. Empty, which selects the JVM's defaults, for an expression such
     * as {@code HIGH:!aNULL}. As in OpenSSL, the list does not restrict TLS 1.3.
     */
    private static List<String> cipherSuites(String ciphers) {
        List<String> names = List.of(ciphers.split("[:, ]+", -1));
        if (!names.stream().allMatch(name -> name.matches("\\w+(-\\w+)+"))) {
            return List.of();
        }
        return Stream.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getDefaultCipherSuites())
                .filter(suite -> !suite.contains("_WITH_")
                        || names.contains(
                                String.valueOf(CipherSuiteConverter.toOpenSsl(suite, /* boringSSL= */ false))))
                .toList();
    }
}
