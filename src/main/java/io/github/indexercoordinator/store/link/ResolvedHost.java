package io.github.indexercoordinator.store.link;

import io.netty.resolver.dns.DnsNameResolverTimeoutException;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.SocketAddress;
import java.lang.reflect.InvocationHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The resolved address of a host, for one connection. Looking it up in advance distinguishes a DNS timeout from a slow
 * server. TLS verifies the host name without its trailing dot.
 */
public final class ResolvedHost {
    /** For an IP address or a Unix socket. */
    static final ResolvedHost AS_WRITTEN = new ResolvedHost(Optional.empty());

    /**
     * The text in every error about a DNS timeout. CLI commands recognize that cause by finding this text in the
     * summary of a node's problem.
     */
    public static final String TIMED_OUT = "the DNS lookup timed out";

    private final Optional<InetAddress> address;

    private ResolvedHost(Optional<InetAddress> address) {
        this.address = address;
    }

    /** Resolves a host. The limit does not interrupt the JVM's blocking resolver, which CLI commands use. */
    public static Future<ResolvedHost> lookUp(Vertx vertx, String host, Duration limit) {
        if (host.contains(":") || NetUtil.isValidIpV4Address(host)) {
            return Future.succeededFuture(AS_WRITTEN);
        }
        long startNanos = System.nanoTime();
        return Link.resolve(vertx, host)
                .timeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                .compose(found -> named(host, found), cause -> {
                    // The JVM's resolver reports a timeout as an unknown host.
                    boolean late = System.nanoTime() - startNanos >= limit.toNanos();
                    return Future.failedFuture(late || isTimeout(cause) ? timedOut(host) : cause);
                });
    }

    private static Future<ResolvedHost> named(String host, InetAddress found) {
        try {
            InetAddress named = InetAddress.getByAddress(host.replaceFirst("\\.$", ""), found.getAddress());
            return Future.succeededFuture(new ResolvedHost(Optional.of(named)));
        } catch (UnknownHostException invalid) {
            return Future.failedFuture(invalid);
        }
    }

    private static boolean isTimeout(Throwable cause) {
        Throwable root = FailureText.rootCause(cause);
        return root instanceof TimeoutException || root instanceof DnsNameResolverTimeoutException;
    }

    private static LinkFailure timedOut(String host) {
        if (host.endsWith(".")) {
            return LinkFailure.notSent(TIMED_OUT + "; check the name servers in /etc/resolv.conf");
        }
        return LinkFailure.notSent(TIMED_OUT + "; to skip the search domains, write the full name with a final dot (\""
                + host + ".\" if that is complete)");
    }

    /** The address to connect to, with the name for TLS. Empty if no lookup was needed. */
    public Optional<SocketAddress> at(int port) {
        return address.map(ip -> SocketAddress.inetSocketAddress(new InetSocketAddress(ip, port)));
    }

    /** A Vert.x whose TCP clients connect to this address, for client libraries that accept only a name. */
    public Vertx pinnedIn(Vertx vertx) {
        return address.isEmpty() ? vertx : new InterceptingVertx(vertx, this::pinned);
    }

    /** Each library, and each of its versions, uses a different overload of {@code connect}. */
    private InvocationHandler pinned(NetClient client) {
        return (proxy, method, arguments) -> {
            if (method.getName().startsWith("connect")) {
                if (arguments[0] instanceof Integer port) {
                    return client.connect(at(port).orElseThrow());
                }
                if (arguments[0] instanceof SocketAddress server) {
                    arguments[0] = at(server.port()).orElseThrow();
                } else if (arguments[0] instanceof ConnectOptions options) {
                    arguments[0] = options.setRemoteAddress(
                            at(options.getRemoteAddress().port()).orElseThrow());
                }
            }
            return method.invoke(client, arguments);
        };
    }
}
