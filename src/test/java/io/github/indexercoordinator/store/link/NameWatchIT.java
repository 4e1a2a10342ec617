package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MockServer;
import io.github.indexercoordinator.testing.MovableName;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store's host name gets a new address while the connections to the old address stay open. */
@Tag("gate")
final class NameWatchIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int CHECKS_UNTIL_FIRST_MOVE = 3;

    private MovableName name;
    private Context context;
    private volatile Duration now = Duration.ofHours(1);

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        name = new MovableName(folder);
        context = name.vertx().getOrCreateContext();
    }

    @AfterEach
    void close() {
        name.close();
    }

    private boolean check(NameWatch watch) {
        return answer(Future.<Boolean>future(
                done -> context.runOnContext(hop -> watch.check().onComplete(done))));
    }

    /** Checks as often as a first move requires, and returns whether the connections have followed the name. */
    private boolean follows(NameWatch watch) {
        for (int i = 1; i < CHECKS_UNTIL_FIRST_MOVE; i++) {
            assertThat(check(watch)).isFalse();
        }
        return check(watch);
    }

    private NameWatch watch(RedisProcess server) throws Exception {
        server.command(DocumentedRedisAcl.read());
        RedisAddress address = RedisAddress.of(
                "redis://coordinator:pw@" + MovableName.HOST + ":" + server.port() + "/3", TIMEOUT, "test");
        RedisLink link = new RedisLink(name.vertx(), address, new Random(1), LinkListener.NONE);
        closedWith(name.vertx(), link, RedisLink::close);
        eventually("it has connected", link::isUp);
        return NameWatch.ofRedis(name.vertx(), address, "indexer:history:name-check:", List.of(link), Optional::empty);
    }

    private NameWatch watch(MariadbProcess server) throws Exception {
        String uri = server.uri("shop").replace("127.0.0.1", MovableName.HOST);
        MysqlAddress address = new MysqlAddress(uri, () -> "", TlsSettings.STANDARD, TIMEOUT, TIMEOUT, "test");
        MysqlLink link = new MysqlLink(
                name.vertx(), address, new Random(1), LinkListener.NONE, session -> Future.succeededFuture());
        closedWith(name.vertx(), link, MysqlLink::close);
        eventually("it has connected", link::isUp);
        return NameWatch.ofMysql(name.vertx(), address, () -> now, List.of(link));
    }

    @Test
    void differentRedisIsFollowedOnceItIsWritable() throws Exception {
        try (RedisProcess old = new RedisProcess().start();
                RedisProcess other = new RedisProcess().start()) {
            NameWatch watch = watch(old);
            other.command(DocumentedRedisAcl.read());
            other.follow(old);
            name.forward(old.port(), other.port());
            name.move();
            assertThat(follows(watch)).isFalse();

            other.command("REPLICAOF", "NO", "ONE");
            assertThat(follows(watch)).isTrue();
            assertThat(other.command("INFO", "keyspace")).doesNotContain("db3");
            eventually(
                    "it has reconnected", () -> other.command("CLIENT", "LIST").contains("name=test"));
            eventually("it has left", () -> !old.command("CLIENT", "LIST").contains("name=test"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void busySubscriptionIsReconnectedOnlyToADifferentServer(boolean isDifferentServer) throws Exception {
        try (RedisProcess old = new RedisProcess().start();
                RedisProcess other = new RedisProcess().start()) {
            old.command(DocumentedRedisAcl.read());
            other.command(DocumentedRedisAcl.read());
            RedisAddress address = RedisAddress.of(
                    "redis://coordinator:pw@" + MovableName.HOST + ":" + old.port() + "/3", TIMEOUT, "test");
            Losses losses = new Losses();
            RedisSubscription subscription = new RedisSubscription(
                    name.vertx(), address, new Random(1), List.of(new Channel("indexer:trigger", false, 100, losses)));
            closedWith(name.vertx(), subscription, RedisSubscription::close);
            eventually("it has subscribed", subscription::isConfirmed);
            NameWatch watch = NameWatch.ofRedis(
                    name.vertx(), address, "indexer:history:name-check:", List.of(), () -> Optional.of(subscription));
            name.forward(old.port(), isDifferentServer ? other.port() : old.port());
            name.move();

            for (int i = 1; i <= CHECKS_UNTIL_FIRST_MOVE; i++) {
                assertThat(losses.count).hasValue(0);
                old.command("EVAL", "for i = 1, 5000 do redis.call('PUBLISH', 'indexer:trigger', 'x') end", "0");
                assertThat(check(watch)).isEqualTo(isDifferentServer && i == CHECKS_UNTIL_FIRST_MOVE);
            }

            assertThat(name.forwarded()).isGreaterThanOrEqualTo(CHECKS_UNTIL_FIRST_MOVE);
            RedisProcess current = isDifferentServer ? other : old;
            eventually(
                    "it is subscribed",
                    () -> current.command("PUBSUB", "CHANNELS").contains("indexer:trigger"));
            assertThat(losses.count).hasValue(isDifferentServer ? 1 : 0);
        }
    }

    private static final class Losses implements RedisSubscription.Listener {
        final AtomicInteger count = new AtomicInteger();

        @Override
        public void lost(LinkFailure cause) {
            count.incrementAndGet();
        }

        @Override
        public void confirmed() {}

        @Override
        public void message(String channel, Buffer payload) {}

        @Override
        public void oversized(String channel, int bytes) {}
    }

    @Test
    void flappingNameIsNotFollowed() throws Exception {
        try (RedisProcess old = new RedisProcess().start();
                RedisProcess other = new RedisProcess().start()) {
            NameWatch watch = watch(old);
            other.command(DocumentedRedisAcl.read());
            name.forward(old.port(), other.port());
            for (int i = 0; i < 2 * CHECKS_UNTIL_FIRST_MOVE; i++) {
                name.move();
                assertThat(check(watch)).isFalse();
                name.moveBack();
                assertThat(check(watch)).isFalse();
            }
            assertThat(name.forwarded()).isGreaterThanOrEqualTo(CHECKS_UNTIL_FIRST_MOVE);
        }
    }

    @Test
    void failedLookupAndSecondAddressOfTheSameRedisAreNotFollowed() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            NameWatch watch = watch(redis);
            name.forward(redis.port(), redis.port());
            assertThat(follows(watch)).isFalse();
            name.remove();
            assertThat(follows(watch)).isFalse();

            name.move();
            assertThat(follows(watch)).isFalse();
            assertThat(name.forwarded()).isEqualTo(CHECKS_UNTIL_FIRST_MOVE);
        }
    }

    @Test
    void differentMysqlIsFollowedOnceItIsWritable() throws Exception {
        MariadbProcess old = MariadbProcess.shared();
        try (MariadbProcess other = new MariadbProcess("--read-only").start();
                MysqlProbe admin = new MysqlProbe(name.vertx(), other.uri("shop"))) {
            NameWatch watch = watch(old);
            name.forward(old.port(), other.port());
            name.move();
            assertThat(follows(watch)).isFalse();

            admin.query("SET GLOBAL read_only = 0");
            assertThat(follows(watch)).isTrue();
        }
    }

    @Test
    void secondAddressOfTheSameMysqlIsNotFollowed() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        NameWatch watch = watch(server);
        name.forward(server.port(), server.port());
        name.move();

        assertThat(follows(watch)).isFalse();
        assertThat(name.forwarded()).isEqualTo(CHECKS_UNTIL_FIRST_MOVE);
    }

    @Test
    void newMysqlThatAbortsHandshakesGetsFewLogins() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        NameWatch watch = watch(server);
        try (MockServer aborting = new MockServer("127.0.0.1", NameWatchIT::startGreeting)) {
            name.forward(server.port(), aborting.port());
            name.move();
            for (int i = 0; i < 24 * 6; i++) {
                assertThat(check(watch)).isFalse();
                now = now.plusMinutes(10);
            }

            assertThat(name.forwarded()).isBetween(2, 7);
        }
    }

    private static void startGreeting(Socket client) throws Exception {
        client.getOutputStream().write(new byte[] {80, 0, 0, 0, 10});
    }
}
