package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.testing.Recordings;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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
        configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, state, List.of(), () -> "web1")
                .load(Files.writeString(state.resolve("c.yaml"), ""));
        file = state.resolve("running")
                .resolve(DiskHistory.directory(state, configuration).getFileName());
        new CrashMarker(state, configuration, Instant.EPOCH).start(leftover -> {});
        eventually("the marker is written", () -> Files.exists(file));
        marker = new JsonObject(Files.readString(file));
    }

    private boolean isLeftover(JsonObject found) throws Exception {
        return leftover(found.encode()).isPresent();
    }

    private Optional<CrashMarker.Leftover> leftover(String found) throws Exception {
        Files.writeString(file, found);
        CompletableFuture<CrashMarker.Leftover> reported = new CompletableFuture<>();
        CrashMarker next = new CrashMarker(state, configuration, Instant.EPOCH);
        next.start(reported::complete);
        next.close().toCompletableFuture().get();
        return Optional.ofNullable(reported.getNow(null));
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

    @Test
    void markerOfVersion040DatesTheNodeByItsProcess() throws Exception {
        String stored = "{\"pid\":4194303,\"started\":\"" + OTHER_TIME + "\",\"jobs\":[\"feed\"]}";

        assertThat(leftover(stored).map(CrashMarker.Leftover::since)).contains(Instant.parse(OTHER_TIME));
    }

    static List<Path> recordedMarkers() throws IOException {
        return Recordings.named("crash-marker.json");
    }

    @ParameterizedTest
    @MethodSource("recordedMarkers")
    void recordedMarkerOfAKilledNodeIsALeftover(Path recording) throws Exception {
        String stored = Files.readString(recording);

        assertThat(leftover(stored).map(CrashMarker.Leftover::since))
                .contains(new JsonObject(stored).getInstant("since"));
    }
}
