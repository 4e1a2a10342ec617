package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connection that times out must be closed, or each reconnect would leak a socket. */
@Tag("gate")
final class UnresponsiveServerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @Test
    void unansweredHandshakesAreClosed() throws Exception {
        try (ServerSocket mysql = listen();
                ServerSocket redis = listen()) {
            MysqlLink toMysql = mysqlLink(mysql.getLocalPort());
            RedisAddress address = RedisAddress.of("redis://127.0.0.1:" + redis.getLocalPort(), TIMEOUT, "test");
            RedisLink toRedis = new RedisLink(vertx, address, new Random(1), LinkListener.NONE);
            assertThat(receivedUntilClosed(mysql)).isEmpty();
            assertThat(receivedUntilClosed(redis)).containsIgnoringCase("hello");
            answer(Future.all(toMysql.close(), toRedis.close()));
        }
    }

    @Test
    void sessionWithAnUnansweredStatementIsClosed() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        try (FaultProxy proxy = new FaultProxy("127.0.0.1", server.port());
                MysqlProbe admin = new MysqlProbe(vertx, server.uri("shop"))) {
            MysqlLink link = mysqlLink(proxy.port());
            retryUntilSuccess(() -> answer(link.query("SET SESSION wait_timeout = 600")));
            long session = answer(link.query("SELECT CONNECTION_ID()"))
                    .iterator()
                    .next()
                    .getLong(0);
            proxy.dropReplies();
            assertThatThrownBy(() -> answer(link.query("DO 1"))).isInstanceOf(LinkFailure.class);
            eventually(
                    "the session is gone",
                    Duration.ofSeconds(20),
                    () -> !admin.otherSessions().contains(session));
            answer(link.close());
        }
    }

    private MysqlLink mysqlLink(int port) {
        MysqlAddress address = new MysqlAddress(
                MariadbProcess.uri(port, "shop"),
                () -> "",
                TlsSettings.STANDARD,
                TIMEOUT,
                Duration.ofMinutes(1),
                "test");
        return new MysqlLink(vertx, address, new Random(1), LinkListener.NONE, session -> Future.succeededFuture());
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    private static String receivedUntilClosed(ServerSocket server) throws IOException {
        try (Socket client = server.accept()) {
            client.setSoTimeout(20_000);
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
