package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.link.ServerRun.Policy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which restarts of a real Redis server count as a possible data loss. The tests connect through its Unix socket.
 */
final class ServerRunIT {
    private final Vertx vertx = PacedAccepts.vertx(new VertxOptions(), null);
    private final ServerRun run = new ServerRun(Policy.OBSERVED_RESTARTS, "marker");

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @ParameterizedTest
    @CsvSource({"no, always, true", "yes, everysec, true", "yes, always, false"})
    void redisRestartCountsAsDataLossUnlessTheAofIsSyncedAtEveryWrite(String log, String sync, boolean loss)
            throws Exception {
        try (RedisProcess redis = start("--appendonly", log, "--appendfsync", sync)) {
            assertThat(seesLoss(run)).isFalse();
            redis.command("SAVE");
            redis.kill();
            redis.start();
            assertThat(seesLoss(run)).isEqualTo(loss);
        }
    }

    @Test
    void durableServerThatLostItsFilesCountsAsADataLoss() throws Exception {
        try (RedisProcess redis = start("--appendonly", "yes", "--appendfsync", "always")) {
            assertThat(seesLoss(run)).isFalse();
            redis.kill();
            Files.delete(folder.resolve("appendonly.aof"));
            redis.start();
            assertThat(seesLoss(run)).isTrue();
        }
    }

    @Test
    void newProcessAssumesDataLossOnlyIfConfiguredAndWorksWithoutInfo() throws Exception {
        try (RedisProcess redis = start()) {
            assertThat(seesLoss(new ServerRun(Policy.EVERY_LOSS, "marker"))).isTrue();
            assertThat(seesLoss(run)).isFalse();
            assertThat(seesLoss(run)).as("after a reconnect").isFalse();
            redis.command("ACL", "SETUSER", "default", "-info");
            assertThat(seesLoss(run)).isFalse();
        }
    }

    private RedisProcess start(String... options) throws Exception {
        Stream<String> files = Stream.of("--dir", folder.toString(), "--unixsocket", folder + "/redis.sock");
        return new RedisProcess(Stream.concat(files, Stream.of(options)).toArray(String[]::new)).start();
    }

    private boolean seesLoss(ServerRun observer) throws Exception {
        RedisAddress address = RedisAddress.of("unix://" + folder + "/redis.sock?db=1", Duration.ofSeconds(5), "test");
        RedisLink link = new RedisLink(vertx, address, new Random(1), LinkListener.NONE, observer, HealthCheck.none());
        eventually("connected", link::isUp);
        answer(link.close());
        return observer.sinceDataLoss().isPresent();
    }
}
