package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Locks need a primary. An address may lead to a replica, and a primary that is demoted keeps its clients connected.
 */
@Tag("gate")
class RedisRoleIT {
    private final RedisProcess primary = new RedisProcess();
    private final RedisProcess replica = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();
    private final List<String> losses = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws Exception {
        primary.start();
        replica.start().follow(primary);
    }

    @AfterEach
    void stop() {
        answer(vertx.close());
        primary.close();
        replica.close();
    }

    /** Connects as a user with minimal permissions. */
    private RedisLink link(RedisProcess server) throws Exception {
        new RedisProbe(vertx, server.uri())
                .command("acl", "setuser", "node", "on", ">pw", "allkeys", "+ping", "+select", "+eval", "+set");
        return closedWith(
                vertx,
                new RedisLink(
                        vertx,
                        RedisAddress.of(
                                "redis://node:pw@127.0.0.1:" + server.port(), Duration.ofSeconds(1), "test/role"),
                        RandomGenerator.getDefault(),
                        new LinkListener() {
                            @Override
                            public void down(LinkFailure cause) {
                                losses.add(String.valueOf(cause.getMessage()));
                            }
                        }),
                RedisLink::close);
    }

    private void write(RedisLink link) {
        answer(link.send(Request.cmd(Command.SET).arg("a").arg("b")));
    }

    @Test
    void replicaIsRejectedUntilItIsPromoted() throws Exception {
        RedisLink link = link(replica);
        eventually("refused", () -> !losses.isEmpty());
        assertEquals(
                List.of("Redis at 127.0.0.1:" + replica.port() + " is a replica, and locks need the primary"), losses);
        assertFalse(link.isUp());
        primary.handOver(replica);
        eventually("connected", link::isUp);
        write(link);
    }

    @Test
    void idleConnectionIsClosedWhenItsServerIsDemoted() throws Exception {
        RedisLink link = link(primary);
        eventually("connected", link::isUp);
        primary.handOver(replica);
        eventually("left", () -> !losses.isEmpty());
        assertTrue(losses.get(0).endsWith("is a replica, and locks need the primary"), losses.get(0));
    }

    @Test
    void reconnectsBackOffIfTheServerKeepsDroppingItsClients() throws Exception {
        RedisLink link = link(primary);
        RedisProbe probe = new RedisProbe(vertx, primary.uri());
        long begun = System.nanoTime();
        for (int i = 0; i < 5; i++) {
            eventually("connected", link::isUp);
            probe.command("client", "kill", "user", "node");
            eventually("lost", () -> !link.isUp());
        }
        eventually("connected", link::isUp);
        // The delay starts at 100 ms and doubles each time. Jitter shortens it by at most half.
        assertTrue(System.nanoTime() - begun
                >= Duration.ofMillis(50 + 100 + 200 + 400 + 800).toNanos());
    }
}
