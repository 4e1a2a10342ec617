package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.ServerUri;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses a request's proxy from the environment variables {@code https_proxy}, {@code http_proxy} and {@code
 * no_proxy}, or from their uppercase forms. The syntax follows that of curl.
 */
record Proxies(Map<String, String> environment) {
    private static final int DEFAULT_PORT = 1080;

    /**
     * Returns the proxy, or empty for a direct connection. Loopback addresses are always direct.
     *
     * @throws IllegalArgumentException if the variable is invalid; the message does not repeat its value
     */
    Optional<ProxyOptions> select(boolean https, String urlHost, int port) {
        String host = urlHost.toLowerCase(Locale.ROOT).replaceAll("^\\[|]$|\\.$", "");
        String name = https ? "https_proxy" : "http_proxy";
        boolean direct = isLoopback(host)
                || Stream.of(variable("no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                        .anyMatch(entry -> excludes(entry, host, port));
        return direct || variable(name).isEmpty() ? Optional.empty() : Optional.of(parse(name));
    }

    private String variable(String name) {
        String lowerCase = environment.getOrDefault(name, "").strip();
        return lowerCase.isEmpty()
                ? environment.getOrDefault(name.toUpperCase(Locale.ROOT), "").strip()
                : lowerCase;
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || address(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private static Optional<InetAddress> address(String literal) {
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(literal));
    }

    private static boolean excludes(String entry, String host, int port) {
        if (entry.contains("/")) {
            return address(host).filter(address -> isInSubnet(address, entry)).isPresent();
        }
        String name = address(entry).isPresent() ? entry : entry.replaceFirst(":" + port + "$", "");
        String domain = name.replaceAll("^\\*?\\.|^\\[|]$|\\.$", "");
        return entry.equals("*")
                || host.equals(domain)
                || (address(host).isEmpty() && !domain.isEmpty() && host.endsWith("." + domain));
    }

    private static boolean isInSubnet(InetAddress address, String subnet) {
        String[] parts = subnet.split("/", 2);
        Optional<InetAddress> network =
                address(parts[0]).filter(start -> start.getAddress().length == address.getAddress().length);
        return network.isPresent()
                && parts[1].matches("[0-9]{1,3}")
                && Integer.parseInt(parts[1]) <= address.getAddress().length * Byte.SIZE
                && new IpSubnetFilterRule(network.get(), Integer.parseInt(parts[1]), IpFilterRuleType.ACCEPT)
                        .matches(new InetSocketAddress(address, 0));
    }

    private ProxyOptions parse(String name) {
        String value = variable(name);
        String expected = name + " must be like http://user:password@proxy.example.com:3128";
        ServerUri uri;
        try {
            uri = ServerUri.parse(value.contains("://") ? value : "http://" + value);
        } catch (IllegalArgumentException mayQuoteThePassword) {
            throw new IllegalArgumentException(expected);
        }
        if (!uri.scheme().matches("http|socks5h?")) {
            throw new IllegalArgumentException(expected + ", or start with socks5://");
        }
        ProxyOptions proxy = new ProxyOptions()
                .setType(uri.scheme().equals("http") ? ProxyType.HTTP : ProxyType.SOCKS5)
                .setHost(uri.host())
                .setPort(uri.portOr(DEFAULT_PORT));
        return uri.user().isEmpty()
                ? proxy
                : proxy.setUsername(uri.user()).setPassword(uri.password().value());
    }
}
