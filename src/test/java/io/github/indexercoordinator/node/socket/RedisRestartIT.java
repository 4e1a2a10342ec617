package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests real processes during the wait that follows a restart of Redis without its data. */
@Tag("slow")
final class RedisRestartIT extends LocalSocketSite {
    @Test
    void holdersRenewAfterARedisRestartButNoNewLockIsGranted() throws Exception {
        // No regular heartbeat is due during this test.
        node("web1", "lock: { ttl: 20m, heartbeat: 5m }");
        Path launcher = install();
        String configuration = Files.readString(folder.resolve("web1.yaml"));
        Process relayed = call(launcher, "/none", "exec", "price", "--", "cat");
        Files.writeString(
                folder.resolve("direct.yaml"), configuration.replace("indexers: {", "indexers: { direct: {},"));
        CoordinatorProcess direct = command("-c", "direct.yaml", "exec", "direct", "--", "cat");
        try (Program holder = new Program(socket("web1"));
                Program late = new Program(socket("web1"))) {
            assertThat(holder.request("lock 10 report")).startsWith("ok");
            eventually("all three hold their locks", this::allHeld);

            redis.kill();
            redis.start();

            eventually("all three have renewed", this::allHeld);
            assertThat(holder.request("held")).startsWith("ok");
            assertThat(late.request("lock 0 other")).startsWith("silent").contains("Redis has restarted");
            relayed.getOutputStream().close();
            direct.type("");
            assertThat(relayed.waitFor()).isZero();
            assertThat(direct.exitCode()).isZero();
        }
    }

    @Test
    void execWithoutANodeWaitsOutTheStartOfRedisByDefault() throws Exception {
        Files.writeString(folder.resolve("default.yaml"), """
                redis: { uris: [%s] }
                lock: { ttl: 10s, heartbeat: 1s, killGrace: 1s }
                jobs: { price: {} }
                """.formatted(redis.uri()));

        CoordinatorProcess exec = command("-c", "default.yaml", "exec", "price", "--", "echo", "ran");

        assertThat(exec.exitCode()).isZero();
        assertThat(exec.out()).isEqualTo("ran\n");
        assertThat(exec.err()).matches("price: Redis has restarted .* grants new locks in \\d+ s; waiting\n");
        assertThat(uptimeSeconds()).isGreaterThanOrEqualTo(10);
    }

    /** The wait is longer than the time for which the launcher waits for a reply. */
    @Test
    void execThroughTheSocketWaitsOutARestartWithoutAJvm() throws Exception {
        node("web1", "lock: { ttl: 12s, heartbeat: 1s, killGrace: 1s }");
        Path launcher = install();
        redis.kill();
        redis.start();
        try (Program client = new Program(socket("web1"))) {
            eventually("the node has seen the restart", () -> !"no".equals(client.request("recovering price")));
            eventually(
                    "the node is connected",
                    () -> String.valueOf(client.request("lock 0 other")).contains("Redis has restarted"));
        }

        Process exec = call(launcher, "/none", "exec", "price", "--", "touch", "ran");

        assertThat(exec.waitFor()).isZero();
        assertThat(exec.errorReader().lines()).singleElement().asString().endsWith(" s; waiting");
        assertThat(folder.resolve("ran")).exists();
        assertThat(uptimeSeconds()).isGreaterThanOrEqualTo(12);
    }

    private long uptimeSeconds() throws IOException {
        return Long.parseLong(redis.command("INFO", "server").replaceFirst("(?s).*uptime_in_seconds:(\\d+).*", "$1"));
    }

    private boolean allHeld() throws IOException {
        return redis.command("EXISTS", "app_lock:report", "indexer_lock:price", "indexer_lock:direct")
                .equals("3");
    }
}
