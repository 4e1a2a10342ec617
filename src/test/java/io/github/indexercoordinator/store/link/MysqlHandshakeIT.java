package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.TestLinks;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests MySQL logins that fail in different phases of the handshake. */
@Tag("gate")
final class MysqlHandshakeIT {
    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Duration now = Duration.ofHours(1);
    private final LoginGate gate = new LoginGate(() -> now, InstantSource.system());

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private int serve(Handler<NetSocket> handler) {
        return answer(vertx.createNetServer()
                        .connectHandler(client -> {
                            connections.incrementAndGet();
                            handler.handle(client);
                        })
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    private static MysqlAddress address(String uri) {
        return new MysqlAddress(
                uri, () -> "", TlsSettings.STANDARD, Duration.ofSeconds(2), Duration.ofMinutes(1), "test");
    }

    /**
     * Opens a reconnecting MySQL connection, waits until {@code attempts} attempts have failed, and returns the last
     * failure. The connection is not closed.
     */
    private LinkFailure failure(int port, int attempts) throws Exception {
        List<LinkFailure> failures = new CopyOnWriteArrayList<>();
        LinkListener listener = new LinkListener() {
            @Override
            public void attemptFailed(LinkFailure cause) {
                failures.add(cause);
            }
        };
        MysqlLink link = new MysqlLink(
                vertx,
                address(MariadbProcess.uri(port, "shop")),
                new Random(1),
                listener,
                session -> Future.succeededFuture());
        var unused = TestLinks.closedWith(vertx, link, MysqlLink::close);
        eventually("the attempts have failed", () -> failures.size() >= attempts);
        return failures.get(attempts - 1);
    }

    private static void refuse(NetSocket client, int code, String text) {
        Buffer error = Buffer.buffer()
                .appendByte((byte) 0xFF)
                .appendUnsignedShortLE(code)
                .appendString(text);
        var unused = client.end(Buffer.buffer().appendIntLE(error.length()).appendBuffer(error));
    }

    @Test
    void onlyOneConnectionProbesAnUnresponsiveServer() throws Exception {
        int port = serve(client -> {});

        assertThat(failure(port, 1)).hasMessageContaining("no response");
        assertThat(failure(port, 5)).hasMessageContaining("no response");

        assertThat(connections.get()).isLessThan(6);
    }

    @Test
    void blockedHostIsReportedWithItsRemedy() throws Exception {
        String text =
                "Host '10.0.0.7' is blocked because of many connection errors; unblock with 'mysqladmin flush-hosts'";

        LinkFailure failure = failure(serve(client -> refuse(client, 1129, text)), 2);

        assertThat(failure).hasMessageContaining(text);
        assertThat(failure.kind()).isEqualTo(LinkFailure.Kind.FAULT);
        assertThat(LinkAdvice.MYSQL.on(failure)).contains("max_connect_errors", "flush-hosts");
    }

    /**
     * The server picks one of three authentication methods for each unknown user name, and each method fails
     * differently.
     */
    @Test
    @Tag("slow")
    void unknownUserOnMysql84IsReportedAsAWrongLogin() throws Exception {
        try (MariadbProcess server = MariadbProcess.mysql84().start()) {
            for (int i = 0; i < 20; i++) {
                String user = "typo" + i;
                MysqlConnector connector = connector(server.uri("shop").replace("test@", user + ":secret@"));

                assertThatThrownBy(() -> answer(open(connector)))
                        .hasMessageContainingAll("the user or password is wrong", user)
                        .isInstanceOfSatisfying(LinkFailure.class, failure -> {
                            assertThat(failure.isPermanent()).isTrue();
                            assertThat(LinkAdvice.MYSQL.on(failure)).contains("check the user and password");
                        });
                gate.leave(connector);
            }
        }
    }

    private MysqlConnector connector(String uri) {
        return new MysqlConnector(vertx, address(uri), Duration.ofSeconds(2), gate);
    }

    private Future<MysqlSession> open(MysqlConnector connector) {
        return Future.future(
                session -> vertx.runOnContext(hop -> connector.open().session().onComplete(session)));
    }

    private boolean startsProbing(String uri) {
        MysqlConnector connector = connector(uri);
        assertThatThrownBy(() -> answer(open(connector))).isInstanceOf(LinkFailure.class);
        boolean probes = gate.isProber(connector);
        gate.leave(connector);
        return probes;
    }

    @Test
    void onlyUnfinishedHandshakesSlowDownLogins() throws Exception {
        String server = MariadbProcess.shared().uri("shop");
        assertThat(startsProbing(server.replace("mysql:", "mysqls:"))).isTrue();
        assertThat(startsProbing(server.replace("test@", "test:wrong@"))).isFalse();

        int full = serve(client -> refuse(client, 1040, "Too many connections"));
        int proxyWithoutServer = serve(client -> client.close().onFailure(gone -> {}));
        for (int port : List.of(full, proxyWithoutServer, Ports.free())) {
            assertThat(startsProbing(MariadbProcess.uri(port, "shop"))).isFalse();
        }
    }

    @Test
    void hangingLoginIsClosedWhenANewProbeReplacesIt() throws Exception {
        Promise<Void> closed = Promise.promise();
        MysqlConnector connector =
                connector(MariadbProcess.uri(serve(client -> client.closeHandler(closed::complete)), "shop"));
        var unused = gate.failed(connector, LoginGate.Failure.SILENT, LinkFailure.notSent("down"));
        now = now.plusMinutes(1);
        Future<MysqlSession> login = open(connector);
        eventually("it has connected", () -> connections.get() == 1);

        gate.probeNow();

        assertThatThrownBy(() -> answer(login)).hasMessageEndingWith("no response");
        answer(closed.future());
        assertThat(gate.admit(connector)).isPresent();
    }
}
