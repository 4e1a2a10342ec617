package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that commands find the primary through the sentinels, as nodes do. After an error that no retry can fix, both
 * commands and nodes exit with the reason.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class SentinelCommandsIT {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    private Path folder;

    @SuppressWarnings("NullAway.Init") // set once, before all tests
    private RedisGroup redis;

    @BeforeAll
    void start() throws Exception {
        redis = new RedisGroup();
        redis.start();
        redis.protectSentinels();
    }

    @AfterAll
    void stop() throws Exception {
        redis.close();
    }

    private String settings(String group) {
        return """
                redis: { topology: sentinel, sentinelMaster: %s, waitAfterStart: false, uris: %s, sentinel: { username: watcher, password: pw } }
                """.formatted(group, redis.uris());
    }

    @Test
    void commandsReachThePrimaryThroughTheSentinels() throws Exception {
        try (OperationsSite site = new OperationsSite(folder, "price: {}", settings(RedisGroup.NAME))) {
            assertEquals(0, site.run("pause price").exitCode());
            assertTrue(redis.first()
                    .command("HGET", "{indexer_lock:price}:ledger", "ledger")
                    .contains("pause"));
            CommandResult status = site.run("status");
            assertEquals(0, status.exitCode(), status.err());
            assertTrue(status.out().contains("paused"), status.out());
            CommandResult doctor = site.run("doctor");
            assertTrue(doctor.out().contains("a primary"), doctor.out());
            assertTrue(
                    doctor.out().contains("runs of price survive 44 s without Redis; a failover takes about 6 s"),
                    doctor.out());
            assertEquals(List.of("[]", "[]", "[]"), redis.refusals());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "trigger price", "trigger price --wait", "exec price -- true", "doctor", "watch"})
    void unknownSentinelMasterIsAConfigurationError(String command) throws Exception {
        try (OperationsSite site = new OperationsSite(folder, "price: {}", settings("shopp"))) {
            CommandResult result = site.run(command);
            assertEquals(78, result.exitCode(), result.err());
            assertTrue(result.err().contains("does not monitor a master with this name"), result.err());
        }
    }

    @Test
    void nodeExitsOnAnUnknownSentinelMaster() throws Exception {
        assertNodeExits(settings("shopp"), "does not monitor a master with this name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/5"})
    void sentinelConfiguredAsAServerIsRejected(String database) throws Exception {
        String settings = "redis: { waitAfterStart: false, uris: [\"%s%s\"], username: watcher, password: pw }"
                .formatted(redis.firstSentinel(), database);
        refused(settings, "is a sentinel, which needs redis.topology: sentinel");
    }

    @Test
    void serverConfiguredAsASentinelIsRejected() throws Exception {
        String settings = "redis: { topology: sentinel, sentinelMaster: shop, waitAfterStart: false, uris: [\"%s\"] }"
                .formatted(redis.first().uri());
        refused(settings, "is not a sentinel");
    }

    @Test
    void clusterNodeConfiguredAsAStandaloneServerIsRejected() throws Exception {
        String state = folder.resolve("nodes.conf").toString();
        try (RedisProcess cluster = new RedisProcess("--cluster-enabled", "yes", "--cluster-config-file", state)) {
            refused(
                    "redis: { waitAfterStart: false, uris: [\"%s\"] }"
                            .formatted(cluster.start().uri()),
                    "is in cluster mode");
        }
    }

    private void refused(String settings, String why) throws Exception {
        try (OperationsSite site = new OperationsSite(folder, "price: {}", settings)) {
            CommandResult doctor = site.run("doctor");
            assertEquals(78, doctor.exitCode(), doctor.err());
            assertTrue(doctor.err().contains(why), doctor.err());
        }
        assertNodeExits(settings, why);
    }

    private void assertNodeExits(String settings, String why) throws Exception {
        Path file =
                Files.writeString(folder.resolve("node.yaml"), settings + "\nhttp: { port: 0, token: not-a-secret }\n");
        try (CoordinatorProcess node = CoordinatorProcess.start(folder, "-c", file.toString(), "run")) {
            assertEquals(78, node.exitCode());
            assertTrue(node.err().contains(why), node.err());
        }
    }
}
