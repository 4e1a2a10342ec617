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
    private static final String JAVA_HOME = System.getProperty("java.home");

    @Test
    void holdersRenewAfterARedisRestartButNoNewLockIsGranted() throws Exception {
        // No regular heartbeat is due during this test.
        node("web1", "lock: { ttl: 20m, heartbeat: 5m }");
        Path launcher = install();
        String configuration = Files.readString(folder.resolve("web1.yaml"));
        Path waiting = Files.writeString(
                folder.resolve("waiting.yaml"), configuration.replace("redis: {", "redis: { waitAfterStart: true,"));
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

            Process refused = call(launcher, JAVA_HOME, "exec", "price", "--", "touch", "ran");
            assertThat(refused.waitFor()).isEqualTo(69);
            assertThat(refused.errorReader().readLine()).contains("Redis has restarted");
            CoordinatorProcess fresh = command("-c", waiting.toString(), "exec", "price", "--", "touch", "ran");
            assertThat(fresh.exitCode()).isEqualTo(69);
            assertThat(fresh.err()).contains("Redis has restarted");
            assertThat(folder.resolve("ran")).doesNotExist();
        }
    }

    private boolean allHeld() throws IOException {
        return redis.command("EXISTS", "app_lock:report", "indexer_lock:price", "indexer_lock:direct")
                .equals("3");
    }
}
