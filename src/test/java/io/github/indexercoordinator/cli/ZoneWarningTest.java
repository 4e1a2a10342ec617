package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZoneWarningTest {
    @TempDir
    Path folder;

    @Test
    void onlyDoctorAndConfigCheckReportADifferentOffset() throws IOException {
        hostHas("Asia/Tokyo", 8);
        String warning = "(?s).*Asia/Tokyo is UTC\\+09:00 in Java .* but UTC\\+08:00 on this host.*";

        assertThat(run("config check", "Asia/Tokyo").err()).matches(warning);
        assertThat(run("doctor", "Asia/Tokyo").out()).matches(warning);
        assertThat(run("config show", "Asia/Tokyo").err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void zoneOffsetMismatchInEitherSeasonIsReported(int hours) throws IOException {
        hostHas("Europe/Berlin", hours);

        assertThat(run("config check", "Europe/Berlin").err()).contains("Europe/Berlin is UTC+0" + (3 - hours));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Asia/Tokyo", "Europe/Berlin", "UTC", "+02:00"})
    void equalMissingAndFixedZonesAreNotReported(String zone) throws IOException {
        hostHas("Asia/Tokyo", 9);

        assertThat(run("config check", zone).err()).isEmpty();
    }

    /** Writes a TZif file (RFC 8536) with one offset and no transitions. */
    private void hostHas(String zone, int hours) throws IOException {
        ByteBuffer file = ByteBuffer.allocate(54).put("TZif".getBytes(StandardCharsets.US_ASCII));
        file.position(36).putInt(1).putInt(4); // the numbers of offsets and of abbreviation bytes
        file.putInt(hours * 3600).putShort((short) 0).put("ABC".getBytes(StandardCharsets.US_ASCII));
        Files.createDirectories(folder.resolve(zone).resolveSibling(""));
        Files.write(folder.resolve(zone), file.array());
    }

    private CommandResult run(String arguments, String zone) throws IOException {
        Path file = Files.writeString(
                folder.resolve("c.yaml"),
                "redis: { topology: none }\nindexers: { a: { directory: /, schedule: '@daily', scheduleZone: '" + zone
                        + "' } }");
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), folder, List.of(file), () -> "web1");
        CliEnvironment host =
                new CliEnvironment(() -> Duration.ZERO, Map.of("TZDIR", folder.toString()), ScriptedLauncher::new);
        return CommandResult.by(CommandLines.create(loader, configuration -> 0, host), arguments);
    }
}
