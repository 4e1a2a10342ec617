package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.connectLimit;
import static io.github.indexercoordinator.store.link.ConnectionSettings.pem;

import io.github.indexercoordinator.config.TlsSettings;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisOptions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Creates the Vert.x client for a {@link RedisAddress}. The client has one socket, with timeouts so that an
 * unresponsive server cannot keep it open indefinitely.
 */
final class RedisClient {
    private static final int IN_FLIGHT = 16_384;

    private RedisClient() {}

    static Redis create(Vertx vertx, RedisAddress address, ResolvedHost host, RedisOptions options) {
        return address.substitute(host)
                .map(byIp -> Redis.createClient(vertx, options.setConnectionString(named(byIp))))
                .orElseGet(() -> Redis.createClient(host.pinnedIn(vertx), options));
    }

    static RedisOptions options(RedisAddress address, Duration readIdle) {
        RedisOptions client = new RedisOptions()
                .setConnectionString(named(address))
                // CLIENT SETINFO is not in the documented ACL, and each refusal would be added to the ACL log.
                .setClientId(false)
                .setMaxPoolSize(1)
                .setMaxPoolWaiting(1)
                .setPoolCleanerInterval(-1)
                .setPoolRecycleTimeout(-1)
                .setMaxWaitingHandlers(IN_FLIGHT)
                .setNetClientOptions(network(address, readIdle));
        if (!address.username().isEmpty()) {
            client.setUser(address.username());
        }
        String password = address.password().get();
        if (!password.isEmpty()) {
            client.setPassword(password);
        }
        return client;
    }

    // The client sends the name in HELLO, so the server never lists an established connection without it.
    static String named(RedisAddress address) {
        String separator = address.uri().contains("?") ? "&" : "?";
        return address.uri() + separator + "client=" + URLEncoder.encode(address.name(), StandardCharsets.UTF_8);
    }

    private static NetClientOptions network(RedisAddress address, Duration readIdle) {
        NetClientOptions network = new NetClientOptions()
                .setTcpKeepAlive(true)
                .setTcpNoDelay(true)
                .setConnectTimeout((int) connectLimit(address.timeout()).toMillis())
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
                .setReadIdleTimeout((int) readIdle.toMillis());
        return address.encrypted() ? encrypted(network, address) : network;
    }

    private static NetClientOptions encrypted(NetClientOptions network, RedisAddress address) {
        TlsSettings tls = address.tls();
        network.setSsl(true)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setSslHandshakeTimeout(connectLimit(address.timeout()).toMillis())
                .setHostnameVerificationAlgorithm(tls.verifyHost() ? "HTTPS" : "")
                .setTrustOptions(TrustedCertificates.of(tls.ca()));
        if (!tls.certificate().isEmpty()) {
            network.setKeyCertOptions(
                    new PemKeyCertOptions().addCertValue(pem(tls.certificate())).addKeyValue(pem(tls.key())));
        }
        return network;
    }
}
