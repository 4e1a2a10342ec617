package io.github.indexercoordinator.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.Recordings;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientLockFilesTest {
    private static final String RUN = "0123456789abcdef";
    private static final String UNVERSIONED = """
            {"names":["report"],"token":"web1:7:%s","until":9000,"pid":42,"connection":"1","start":5}
            """.formatted(RUN);
    private static final ClientLockFiles.Entry ENTRY = new ClientLockFiles.Entry(
            List.of("report"),
            "web1:7:" + RUN,
            Duration.ZERO,
            Duration.ofSeconds(9),
            new ClientIdentity(42, "1", 5, "", ""));

    @TempDir
    private Path directory;

    @Test
    void unversionedFileIsFormatTwoAndKeepsUnknownFields() throws IOException {
        JsonObject stored = new JsonObject(UNVERSIONED).put("future", Map.of("nested", 1));
        Path file = Files.writeString(directory.resolve(RUN), stored.encode());
        ClientLockFiles files = new ClientLockFiles(directory);
        assertThat(files.load()).containsExactly(ENTRY);
        files.save(ENTRY);
        assertThat(new JsonObject(Files.readString(file)).getMap())
                .containsAllEntriesOf(stored.getMap())
                .containsEntry("format", 2);
    }

    static List<Path> recordedHolds() throws IOException {
        return Recordings.named("socket-hold.json");
    }

    @ParameterizedTest
    @MethodSource("recordedHolds")
    void recordedHoldIsReadWhole(Path recording) throws IOException {
        JsonObject stored = new JsonObject(Files.readString(recording));
        Files.copy(recording, directory.resolve(OwnerToken.runId(stored.getString("token"))));

        assertThat(new ClientLockFiles(directory).load())
                .containsExactly(new ClientLockFiles.Entry(
                        List.of("report"),
                        stored.getString("token"),
                        Duration.ofMillis(stored.getLong("savedAt")),
                        Duration.ofMillis(stored.getLong("until")),
                        new ClientIdentity(
                                stored.getLong("pid"), "", stored.getLong("start"), stored.getString("user"), "")));
    }

    @Test
    void lockFileInANewerFormatIsReportedAndNotOverwritten() throws IOException {
        String newer = new JsonObject(UNVERSIONED).put("format", 3).encode();
        Path file = Files.writeString(directory.resolve(RUN), newer);
        ClientLockFiles files = new ClientLockFiles(directory);
        try (LogCapture log = new LogCapture(ClientLockFiles.class)) {
            assertThat(files.load()).isEmpty();
            assertThat(log.messages(Level.WARN)).singleElement().asString().contains("newer format 3");
        }
        files.save(ENTRY);
        assertThat(file).hasContent(newer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{}", "{\"token\":\"../x\"}", "\u00ff"})
    void corruptLockFileIsReportedAndOtherFilesAreRead(String content) throws IOException {
        Files.writeString(directory.resolve(RUN), UNVERSIONED);
        Path corrupt = Files.writeString(directory.resolve("other"), content, StandardCharsets.ISO_8859_1);
        try (LogCapture log = new LogCapture(ClientLockFiles.class)) {
            assertThat(new ClientLockFiles(directory).load()).containsExactly(ENTRY);
            assertThat(log.messages(Level.WARN)).singleElement().asString().contains(corrupt + " is corrupt");
        }
    }
}
