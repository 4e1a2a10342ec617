package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.host.HostName;
import io.github.indexercoordinator.guard.TcpConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientRouteTest {
    private static final InetSocketAddress LOCAL = new InetSocketAddress(InetAddress.getLoopbackAddress(), 40000);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "direct,                         10.0.0.7,  10.0.0.7:40000,  true",
        "direct by IPv6,                 fd00::7,   fd00::7:40000,   true",
        "direct with resolved names,     127.0.0.1, localhost:40000, true",
        "local proxy,                    127.0.0.1, 127.0.0.1:40002, false",
        "local proxy to a socket file,   127.0.0.1, localhost,       false",
        "NAT that keeps the port,        10.0.0.7,  10.0.0.1:40000,  false",
        "proxy on the database's server, 10.0.0.7,  localhost:40000, false"
    })
    void routeIsDirectOnlyIfTheServerListsTheClientsOwnAddress(
            String name, String local, String listed, boolean direct) {
        ClientRoute route = new ClientRoute(listed, Optional.of(new InetSocketAddress(local, 40000)), 3306, 3306, "db");

        assertThat(route.isDirect(Set::of)).isEqualTo(direct);
    }

    @Test
    void localProxyThatUsesTheClientsPortNumberIsNotADirectRoute() {
        ClientRoute route = new ClientRoute("127.0.0.1:40000", Optional.of(LOCAL), 6033, 3306, "db");
        TcpConnection ofProxy = new TcpConnection(LOCAL, new InetSocketAddress(InetAddress.getLoopbackAddress(), 3306));

        assertThat(route.isDirect(() -> Set.of(ofProxy))).isFalse();
        assertThat(route.isDirect(Set::of)).as("a forwarded port").isTrue();
    }

    @Test
    void socketFileIsADirectRouteOnlyToAServerOnThisHostAndPort() {
        assertThat(bySocket("localhost", 3306, HostName.current())).isTrue();
        assertThat(bySocket("localhost", 3307, HostName.current())).isFalse();
        assertThat(bySocket("localhost", 3306, "a container")).isFalse();
        assertThat(bySocket("127.0.0.1:40000", 3306, HostName.current())).isFalse();
    }

    private static boolean bySocket(String listed, int serverPort, String serverName) {
        return new ClientRoute(listed, Optional.empty(), 3306, serverPort, serverName).isDirect(Set::of);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:40000, true",
        "localhost:40000, true",
        "10.0.0.8:40000, false",
        "web2:40000, false",
        "localhost:4000, false"
    })
    void processListEntryMustMatchTheClientsHostAndPort(String entry, boolean matches) {
        ClientRoute route = new ClientRoute("localhost", Optional.empty(), 3306, 3306, "db");

        assertThat(route.shows(entry, LOCAL)).isEqualTo(matches);
    }
}
