package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the default settings, a node that starts after Redis has lost a lock waits until its holder has stopped. */
@Tag("slow")
final class LostLockWaitIT {
    private static final String SETTINGS = """
            redis: { uris: ["redis://127.0.0.1:%d"], commandTimeout: 2s }
            lock: { ttl: 8s, heartbeat: 500ms, killGrace: 200ms }
            indexers: { price: { command: ["true"], directory: /tmp, whenBusy: queue } }
            """;

    private final RedisProcess redis = new RedisProcess().start().backdate();
    private final FaultProxy network = new FaultProxy("127.0.0.1", redis.port());
    private final List<Node> nodes = new ArrayList<>();

    LostLockWaitIT() throws Exception {}

    @AfterEach
    void stop() throws Exception {
        network.refuse(false);
        for (Node node : nodes) {
            node.stop();
        }
        network.close();
        redis.close();
    }

    @Test
    void restartGrantsNoSecondLock() throws Exception {
        Command first = runAndDisconnect();

        redis.kill();
        redis.start();

        assertNewNodeWaitsFor(first, redis);
    }

    @Test
    void promotedReplicaThatLacksTheLockGrantsNoSecondOne() throws Exception {
        try (RedisProcess replica = new RedisProcess().start();
                FaultProxy replication = new FaultProxy("127.0.0.1", redis.port())) {
            replica.follow(replication.port());
            eventually(
                    "the replica is older than one TTL",
                    () -> replica.command("INFO").matches("(?s).*uptime_in_seconds:\\d\\d.*"));
            replication.dropReplies();
            Command first = runAndDisconnect();

            replica.command("REPLICAOF", "NO", "ONE");

            assertThat(replica.command("EXISTS", "indexer_lock:price")).isEqualTo("0");
            assertNewNodeWaitsFor(first, replica);
            nodes.remove(1).stop();
        }
    }

    @Test
    void evictedLockIsNotGrantedAgain() throws Exception {
        Command first = runAndDisconnect();
        redis.command("CONFIG", "SET", "maxmemory-policy", "volatile-ttl");
        redis.command("CONFIG", "SET", "maxmemory", "1");
        eventually("the lock is evicted", () -> "0".equals(redis.command("EXISTS", "indexer_lock:price")));
        redis.command("CONFIG", "SET", "maxmemory", "0");

        Node newcomer = start("web2", redis.port());
        newcomer.request("price", "second");

        Command second = newcomer.command("price");
        assertThat(first.stopped().isComplete()).isTrue();
        second.exit(0);
    }

    private Command runAndDisconnect() throws Exception {
        Node holder = start("web1", network.port());
        holder.request("price", "first");
        Command command = holder.command("price");
        network.refuse(true);
        network.reset();
        return command;
    }

    private void assertNewNodeWaitsFor(Command first, RedisProcess server) throws Exception {
        Node newcomer = start("web2", server.port());

        JsonObject reply = newcomer.request("price", "second");

        assertThat(reply.getString("reason")).as(reply.encode()).isEqualTo("recovery");
        assertThat(reply.getLong("remainingMs")).isBetween(1L, 8000L);
        Command second = newcomer.command("price");
        assertThat(first.stopped().isComplete()).isTrue();
        second.exit(0);
    }

    private Node start(String name, int port) throws Exception {
        Node node = new Node(Fleet.configuration(name, SETTINGS.formatted(port)));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }
}
