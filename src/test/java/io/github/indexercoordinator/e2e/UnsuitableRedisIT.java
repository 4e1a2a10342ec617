package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.DisguisedRedis;
import io.github.indexercoordinator.testing.LogCapture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on a Redis that accepts connections, but is sharded or too old. */
@Tag("gate")
final class UnsuitableRedisIT {
    private final List<Node> nodes = new ArrayList<>();

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set by each test
    private DisguisedRedis redis;

    @AfterEach
    void stopNodes() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
    }

    @Test
    void shardedRedisCountsAsDownUnlessTheNamespaceIsAHashTag(@TempDir Path folder) throws Exception {
        redis = DisguisedRedis.sharded(folder);

        Node untagged = deploy("");
        pollSlowly("the store is down", () -> status(untagged).contains("CROSSSLOT"));
        assertThat(status(untagged)).contains("store-down", "set namespace");
        assertThat(untagged.http("GET", "/health/ready").statusCode()).isEqualTo(503);

        runJob(deploy("{shop}:"));
    }

    @Test
    void nodeOnAnOldRedisWarnsOnceAndRunsJobs() throws Exception {
        redis = DisguisedRedis.version60();
        try (LogCapture log = new LogCapture("io.github.indexercoordinator")) {
            runJob(deploy(""));

            assertThat(log.messages(Level.WARN))
                    .filteredOn(warning -> warning.contains("Redis"))
                    .singleElement()
                    .asString()
                    .contains("6.0", "6.2");
        }
    }

    private Node deploy(String namespace) throws Exception {
        String settings =
                "namespace: '%s'%nredis: { waitAfterStart: false, uris: ['%s'] }%n".formatted(namespace, redis.uri());
        Node node = new Node(Fleet.configuration("web1", settings + Fleet.settings("10s", "price")));
        nodes.add(node);
        node.deploy();
        return node;
    }

    private static void runJob(Node node) throws Exception {
        node.awaitReady();
        assertThat(node.request("price", "first").getString("event")).isEqualTo("lock-won");
        assertThat(node.request("price", "second").getString("event")).isEqualTo("skipped");
        node.command("price").exit(0);
        assertThat(node.events().first("released", "price").getString("outcome"))
                .isEqualTo("succeeded");
    }

    private static String status(Node node) throws Exception {
        return node.http("GET", "/api/status").body();
    }
}
