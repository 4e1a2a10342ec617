package io.github.indexercoordinator.node.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.node.socket.SlotSite.Exit;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.Signal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an explicit {@code --wait} of {@code exec} when the lock stores are unavailable from the start of the call. */
@Tag("slow")
@Timeout(120)
final class FirstConnectionIT {
    @TempDir
    private Path folder;

    private SlotSite redisSite(String uri) throws Exception {
        return new SlotSite(folder, "redis: { waitAfterStart: false, uris: [\"%s\"] }".formatted(uri));
    }

    private SlotSite mysqlSite(String uri) throws Exception {
        return new SlotSite(folder, "redis: { topology: none }\nmysql: { uri: \"%s\" }".formatted(uri));
    }

    private static Process waiting(Process call) {
        assertThat(call.errorReader()
                        .lines()
                        .filter(line -> line.contains("waiting"))
                        .findFirst())
                .isPresent();
        return call;
    }

    private static void assertFailsWithoutWaiting(Process call) throws Exception {
        assertThat(call.waitFor(30, TimeUnit.SECONDS)).isTrue();
        Exit exit = Exit.of(call);
        assertThat(exit.code()).isEqualTo(69);
        assertThat(exit.err()).doesNotContain("waiting");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slotCallWaitsForRedisUpToItsWaitOption(boolean withNode) throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                FaultProxy network = new FaultProxy("127.0.0.1", redis.port());
                SlotSite site = redisSite("redis://127.0.0.1:" + network.port())) {
            if (withNode) {
                site.startNode("web1");
            }
            network.refuse(true);
            network.reset();
            Process first = waiting(site.exec("web1", "--slot=1s --wait=2m late", "echo ran"));
            Process second = waiting(site.exec("web1", "--slot=1s --wait=2m late", "echo ran"));
            assertFailsWithoutWaiting(site.exec("web1", "--slot --wait=0s late", "true"));
            assertThat(Exit.of(site.exec("web1", "--slot --wait=6s late", "echo ran"))
                            .code())
                    .isEqualTo(69);
            network.refuse(false);

            // Both calls keep their starting time, so one run covers them.
            assertThat(List.of(Exit.of(first), Exit.of(second)))
                    .allMatch(exit -> exit.code() == 0)
                    .extracting(Exit::out)
                    .containsExactlyInAnyOrder("ran\n", "");
        }
    }

    @Test
    void refusedPasswordFailsEveryKindOfCallWithoutWaiting() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = redisSite("redis://jobs:secret@127.0.0.1:" + redis.port())) {
            assertThat(redis.command("acl", "setuser", "jobs", "on", ">secret", "~*", "&*", "+@all"))
                    .contains("OK");
            site.startNode("web1");
            assertThat(redis.command("acl", "deluser", "jobs")).contains("1");

            for (String form : List.of("late", "--all", "--slot --capture late", "--slot late")) {
                assertFailsWithoutWaiting(site.exec("web2", "--wait " + form, "true"));
            }
            assertFailsWithoutWaiting(site.exec("web1", "--wait --slot late", "true"));
            for (String server : List.of("web1", "web2")) {
                assertFailsWithoutWaiting(site.exec(server, "--slot late", "true"));
            }
            assertFailsWithoutWaiting(site.command("trigger -q --slot late"));
        }
    }

    @Test
    void passwordThatIsRefusedAfterAnOutageEndsTheWait() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                FaultProxy network = new FaultProxy("127.0.0.1", redis.port());
                SlotSite site = redisSite("redis://jobs:wrong@127.0.0.1:" + network.port())) {
            assertRefusalEndsTheWait(site, network, "--wait late", "WRONGPASS");
        }
    }

    @Test
    void tlsThatIsRefusedAfterAnOutageEndsTheWait() throws Exception {
        try (FaultProxy network =
                        new FaultProxy("127.0.0.1", MariadbProcess.shared().port());
                SlotSite site = mysqlSite("mysqls://test@127.0.0.1:" + network.port() + "/mysql")) {
            assertRefusalEndsTheWait(site, network, "--wait --slot late", "TLS");
        }
    }

    private static void assertRefusalEndsTheWait(SlotSite site, FaultProxy network, String options, String cause)
            throws Exception {
        network.refuse(true);
        Process call = waiting(site.exec("web1", options, "true"));
        network.refuse(false);

        assertThat(call.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(call.exitValue()).isEqualTo(69);
        assertThat(call.errorReader().lines()).last().asString().contains(cause);
    }

    @Test
    void mysqlWithoutTlsEndsTheWait() throws Exception {
        try (SlotSite site = mysqlSite(MariadbProcess.shared().uri("mysql").replace("mysql:", "mysqls:"))) {
            assertFailsWithoutWaiting(site.exec("web1", "--wait late", "true"));
            assertFailsWithoutWaiting(site.exec("web1", "--wait --slot late", "true"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "--slot late"})
    void callWaitsUntilSignalledWhileAProxyClosesTlsConnections(String form) throws Exception {
        try (FaultProxy sidecar = new FaultProxy("127.0.0.1", Ports.free());
                SlotSite site = redisSite("rediss://127.0.0.1:" + sidecar.port())) {
            sidecar.refuse(true);
            Process call = waiting(site.exec("web1", "--wait " + form, "echo ran"));

            Signal.send("TERM", call.pid());

            assertThat(Exit.of(call).code()).isEqualTo(143);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "--slot late"})
    void unresponsiveMysqlGetsAtMostFourHandshakes(String form) throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                FaultProxy frozen = new FaultProxy("127.0.0.1", unresponsive.getLocalPort());
                SlotSite site = mysqlSite(MariadbProcess.uri(frozen.port(), "mysql"))) {
            Exit exit = Exit.of(site.exec("web1", "--wait=20s " + form, "echo ran"));

            assertThat(exit.code()).isEqualTo(69);
            assertThat(frozen.connections()).isBetween(3, 4);
            assertThat(exit.err()).contains("waiting");
        }
    }

    @Test
    void optionalMysqlGetsAtMostFourHandshakesDuringAGroupWait() throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                FaultProxy withoutTls =
                        new FaultProxy("127.0.0.1", MariadbProcess.shared().port());
                SlotSite site = new SlotSite(folder, """
                        redis: { waitAfterStart: false, uris: ["%s"] }
                        mysql: { uri: "mysqls://test@127.0.0.1:%d/mysql", required: false }
                        """.formatted(redis.uri(), withoutTls.port()))) {
            assertThat(redis.command("set", "indexer_lock:group.g", "a script")).contains("OK");

            assertThat(Exit.of(site.exec("web1", "--slot --wait=15s sibling", "true"))
                            .code())
                    .isEqualTo(124);
            assertThat(withoutTls.connections()).isBetween(1, 4);
        }
    }

    @Test
    void waitingCallLogsInWhenAFrozenMysqlRecovers() throws Exception {
        try (MariadbProcess mariadb = new MariadbProcess().start();
                SlotSite site = mysqlSite(mariadb.uri("mysql"))) {
            mariadb.freeze();
            Process call = waiting(site.exec("web1", "--slot --wait late", "echo ran"));
            mariadb.thaw();

            assertThat(Exit.of(call).out()).isEqualTo("ran\n");
        }
    }

    @Test
    void callWithoutASharedStoreWaitsForItsNode() throws Exception {
        try (SlotSite site = new SlotSite(folder, "redis: { topology: none }")) {
            Process call = waiting(site.exec("web1", "--wait late", "echo ran"));
            site.startNode("web1");

            assertThat(Exit.of(call).out()).isEqualTo("ran\n");
        }
    }

    @Test
    void callWithoutTheConfigurationWaitsForItsNode() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to switch users");
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site = redisSite(redis.uri())) {
            Process call = waiting(site.asNobody(0, "exec --slot --wait late -- echo ran"));
            site.startNode("web1");

            assertThat(Exit.of(call).out()).isEqualTo("ran\n");
            assertThat(Exit.of(site.asNobody(65534, "exec --slot --wait late -- true"))
                            .err())
                    .contains("add it to the group");
        }
    }
}
