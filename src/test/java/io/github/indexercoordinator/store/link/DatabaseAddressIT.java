package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.store.link.DatabaseSessions.Peer;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.TestLinks;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a job's connections to MySQL are recognized while DNS lookups fail. */
final class DatabaseAddressIT {
    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger lookups = new AtomicInteger();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private MysqlSessions sessionsWithoutDns(MariadbProcess server) throws Exception {
        MysqlAddress address = new MysqlAddress(
                server.uri("shop"),
                () -> "",
                TlsSettings.STANDARD,
                Duration.ofSeconds(5),
                Duration.ofMinutes(5),
                "test");
        MysqlLink link =
                new MysqlLink(vertx, address, new Random(1), LinkListener.NONE, session -> Future.succeededFuture());
        TestLinks.closedWith(vertx, link, MysqlLink::close);
        eventually("it has connected", link::isUp);
        return new MysqlSessions(vertx, link, "", host -> {
            lookups.incrementAndGet();
            return Stream.empty();
        });
    }

    @Test
    void addressOfTheNodesOwnSessionNeedsNoLookup() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlSessions sessions = sessionsWithoutDns(server);

        assertThat(sessions.isDatabase(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port())))
                .isTrue();
        assertThat(lookups).hasValue(0);
    }

    @Test
    void otherAddressWithTheDatabasePortIsUnknownWithoutDns() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        MysqlSessions sessions = sessionsWithoutDns(server);
        InetAddress other = InetAddress.getByAddress(new byte[] {10, 0, 0, 2});

        assertThat(sessions.classify(new InetSocketAddress(other, server.port())))
                .isEqualTo(Peer.UNKNOWN);
        assertThat(sessions.classify(new InetSocketAddress(other, 443))).isEqualTo(Peer.OTHER);
    }
}
