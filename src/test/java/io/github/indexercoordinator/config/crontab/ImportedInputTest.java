package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.HostZone;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports crontab lines that have standard input after a {@code %}. */
final class ImportedInputTest {
    private static final CronHost HOST = new CronHost(
            "www-data",
            Map.of("www-data", "/var/www"),
            new HostZone(ZoneOffset.UTC, HostZone.Source.LOCALTIME_FILE),
            /* isCronie= */ false,
            CronEnvironments.PLAIN);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"text", "END", "Eé%Ié"})
    void importedLineWithInputRunsWithoutASubshell(String input) throws Exception {
        String output = run("/bin/sh", "sh -c 'echo $PPID'; echo $$%" + input);

        List<String> parentAndShell = output.lines().toList();
        assertThat(parentAndShell.get(0)).isEqualTo(parentAndShell.get(1));
    }

    static Stream<Arguments> inputs() {
        return Stream.of(
                arguments("a%%b%%", "a\n\nb\n\n"),
                arguments("%", "\n"),
                arguments("\ta % it's \"${HOME}\" `id` \\n 5\\%", "\ta \n it's \"${HOME}\" `id` \\n 5%\n"),
                arguments("END%echo oops", "END\necho oops\n"),
                arguments("Eé%Ié", "Eé\nIé\n"),
                arguments("END%INPUT%_END_", "END\nINPUT\n_END_\n"),
                arguments("a\\", "a\\\n"),
                arguments("a%\\", "a\n\\"));
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void standardInputOfAnImportedLineArrivesUnchanged(String written, String expected) throws Exception {
        assertThat(run("/bin/sh", "true; cat%" + written)).isEqualTo(expected);
        assertThat(run("/bin/bash", "cat%" + written)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/send", "bin/send; bin/tidy", "bin/send | grep x", "curl -d @- http://localhost/a"})
    void inputAffectsNeitherWarningsNorTheSearchForLeftoverLines(String line) throws Exception {
        Configuration plain = imported("@daily " + line);
        Configuration withInput = imported("@daily " + line + "%a&b #c% END%it's");

        assertThat(withInput.warnings()).hasSameSizeAs(plain.warnings());
        assertThat(Invocation.of(job(withInput))).isPresent().isEqualTo(Invocation.of(job(plain)));
    }

    /** Passes the line in a file, because Java would convert an argument to the locale's encoding. */
    private String run(String shell, String line) throws Exception {
        List<String> command =
                job(imported("SHELL=" + shell + "\n@daily " + line)).command();
        Path script = Files.writeString(folder.resolve("script"), command.get(2));
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command.get(0), script.toString())
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        assertThat(process.waitFor()).isZero();
        return Files.readString(output);
    }

    private static IndexerSettings job(Configuration configuration) {
        return configuration.indexers().values().iterator().next();
    }

    private Configuration imported(String crontab) throws Exception {
        CrontabImport result = new CrontabImport(Crontab.parse("tab", crontab, /* hasUserColumn= */ false), HOST);
        Path file = Files.write(folder.resolve("cron.yaml"), result.yaml());
        return new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
    }
}
