package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a starting node decides whether an existing crash marker belongs to a live process or is left over. */
@EnabledOnOs(OS.LINUX)
final class CrashMarkerTest {
    private static final String OTHER_TIME = "2025-01-05T10:00:00.120Z";

    private final Path state;
    private final Configuration configuration;
    private final Path file;
    /** The marker as this process writes it. */
    private final JsonObject marker;

    CrashMarkerTest(@TempDir Path state) throws Exception {
        this.state = state;
        configuration = new ConfigurationLoader(Map.of(), state, List.of(), () -> "web1")
                .load(Files.writeString(state.resolve("c.yaml"), ""));
        file = state.resolve("running")
                .resolve(DiskHistory.directory(state, configuration).getFileName());
        new CrashMarker(state, configuration, Instant.EPOCH).start(leftover -> {});
        eventually("the marker is written", () -> Files.exists(file));
        marker = new JsonObject(Files.readString(file));
    }

    private boolean isLeftover(JsonObject found) throws Exception {
        Files.writeString(file, found.encode());
        CompletableFuture<CrashMarker.Leftover> reported = new CompletableFuture<>();
        CrashMarker next = new CrashMarker(state, configuration, Instant.EPOCH);
        next.start(reported::complete);
        next.close().toCompletableFuture().get();
        return reported.isDone();
    }

    @Test
    @Tag("gate")
    void crashMarkerIsDeletedEvenIfShutdownStoppedWaitingForTheDisk() throws Exception {
        Files.writeString(file, marker.put("process", "earlier").encode());
        CompletableFuture<Void> diskResponds = new CompletableFuture<>();
        CrashMarker next = new CrashMarker(state, configuration, Instant.EPOCH);
        next.start(leftover -> diskResponds.join());

        next.close().toCompletableFuture().get();
        diskResponds.complete(null);

        eventually("the marker is deleted", () -> Files.notExists(file));
    }

    @Test
    void markerOfALiveNodeIsNotALeftoverAfterAWallClockChange() throws Exception {
        assertThat(isLeftover(marker.put("started", OTHER_TIME))).isFalse();
    }

    @Test
    void markerWithTheSamePidFromAnEarlierBootIsALeftover() throws Exception {
        String boot =
                Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        assertThat(isLeftover(new JsonObject(marker.encode().replace(boot, "earlier"))))
                .isTrue();
    }

    @Test
    void markerOfVersion050IsJudgedByItsStartTime() throws Exception {
        marker.fieldNames().retainAll(List.of("pid", "started", "since"));
        assertThat(isLeftover(marker)).isFalse();
        assertThat(isLeftover(marker.put("started", OTHER_TIME))).isTrue();
    }
}
