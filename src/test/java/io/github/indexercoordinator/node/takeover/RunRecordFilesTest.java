package io.github.indexercoordinator.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.testing.Recordings;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the run records that a killed node of an earlier release has left. */
final class RunRecordFilesTest {
    private static final String ID = "0123456789abcdef";

    @TempDir
    private Path directory;

    static List<Path> recordedRuns() throws IOException {
        return Recordings.named("run-record.json");
    }

    @ParameterizedTest
    @MethodSource("recordedRuns")
    void recordedRunIsReadWhole(Path recording) throws IOException {
        JsonObject stored = new JsonObject(Files.readString(recording));

        RunRecord run = readOrphan(stored);

        assertThat(run.ownerToken()).isEqualTo(stored.getString("token"));
        assertThat(run.locks()).containsExactly("import");
        assertThat(run.ttl()).isEqualTo(Duration.ofMinutes(1));
        assertThat(run.processes().cgroup().map(Path::toString).orElse(null)).isEqualTo(stored.getString("cgroup"));
        assertThat(run.processes().sessions())
                .containsExactly(stored.getJsonArray("processSessions").getLong(0));
        assertThat(run.obstacle()).isEmpty();
        assertThat(run.currentUntil()).hasMillis(stored.getLong("currentUntilMs"));
    }

    @Test
    void runOfVersion050HasNotOptedInToAnEarlyTakeover() throws IOException {
        RunRecord run = readOrphan(new JsonObject("""
                {"token":"web1:7:0123456789abcdef","locks":["import"],"ttlMs":60000,"cgroup":null,
                "processSessions":[9],"sqlSessions":[],"obstacle":"","currentUntilMs":437150,
                "format":1,"pid":4194303,"started":43160}"""));

        assertThat(run.obstacle()).isEqualTo("it was started by version 0.5.0");
    }

    /** Reads a record as if it were from this host and boot, because any other record is discarded. */
    private RunRecord readOrphan(JsonObject stored) throws IOException {
        RunRecordFiles files = new RunRecordFiles(
                directory, Path.of("/proc"), ProcessHandle.current().pid(), "");
        RunProcessIds processes = new RunProcessIds(ID, Optional.empty(), Set.of());
        files.save(
                new RunRecord("web1:7:" + ID, List.of("own"), Duration.ZERO, processes, Set.of(), "", Duration.ZERO));
        String scope = new JsonObject(Files.readString(directory.resolve(ID))).getString("scope");
        Files.writeString(
                directory.resolve(OwnerToken.runId(stored.getString("token"))),
                stored.copy().put("scope", scope).encode());

        List<RunRecord> orphans = files.orphans();
        assertThat(orphans).hasSize(1);
        return orphans.get(0);
    }
}
