package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCommandTest {
    @TempDir
    Path folder;

    @Test
    void configCheckPrintsUpcomingTimesAndWarnings() throws Exception {
        CommandResult result =
                run("config check", "indexers: { a: { schedule: '0 3 1-7 * 1', scheduleZone: Asia/Tokyo } }");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out().lines())
                .filteredOn(line -> line.endsWith("03:00 +09:00"))
                .hasSize(3);
        assertThat(result.err()).startsWith("warning: ").contains("c.yaml:1");
    }

    @Test
    void configCheckFailsOnAConfigurationThatANodeWouldReject() throws Exception {
        assertThat(run("config check", "defaults: { env: { A: '${UNSET}' } }").exitCode())
                .isEqualTo(78);
        assertThat(run("config", "").exitCode()).isEqualTo(64);
    }

    @Test
    void configShowMasksSecrets() throws Exception {
        CommandResult result = run("config show", """
                redis: { uris: "redis://u:hunter1@h", password: hunter2, sentinel: { password: hunter3 } }
                mysql: { uri: "mysql://u:hunter4@h/d" }
                http: { token: hunter5 }
                notify:
                  targets:
                    - slack: https://h/hunter6
                    - mail: { uri: "smtp://u:hunter7@h", from: a@h, to: b@h }
                    - command: [page, --token, hunter8]
                defaults: { env: { DSN: hunter9 }, ping: "https://h/hunterA" }
                indexers:
                  a: { command: [dump, -phunterB, --password=hunterC, "${X}", "ftp://u:hunterD@h"] }
                """);
        assertThat(result.out())
                .contains("ttl: 60s", "DSN:", "dump", "redis://h")
                .doesNotContain("hunter");
    }

    @Test
    void shownConfigurationLoadsToTheSameValues() throws Exception {
        String shown = run("config show", "indexers: { a.b: { retries: 5m, schedule: '@daily', nodes: '*1' } }")
                .out();
        assertThat(run("config show", shown).out()).contains("@daily").isEqualTo(shown);
    }

    @Test
    void doctorNeedsNoProgramForALockNameOrAJobOfAnotherNode() throws Exception {
        String yaml = "redis: { topology: none }\ndefaults: { directory: '" + folder + "' }\nindexers: ";
        assertThat(run("doctor", yaml + "{ adhoc: {}, backup: { command: ./missing, nodes: db1 } }")
                        .exitCode())
                .isZero();
        assertThat(run("doctor", yaml + "{ catalog_product_price: {} }").exitCode())
                .isEqualTo(78);
    }

    @Test
    void configImportNeedsNoConfigurationAndReportsInvalidLines() throws Exception {
        Path crontab =
                Files.writeString(folder.resolve("tab"), "\uFEFF@daily bin/feed\r\n@sometimes dump -phunter2\r\n");

        CommandResult result = run("config import " + crontab, "not valid");

        assertThat(result.exitCode()).isEqualTo(65);
        assertThat(result.out()).contains("    command: bin/feed\n");
        assertThat(result.err()).contains(crontab + ":2: ", "Jobs: 1.").doesNotContain("hunter2");
        assertThat(run("config import " + folder.resolve("missing"), "").exitCode())
                .isEqualTo(64);
        assertThat(run("import " + crontab, "").err()).contains("config import FILE");
    }

    private CommandResult run(String arguments, String yaml) throws IOException {
        Path file = Files.writeString(folder.resolve("c.yaml"), yaml);
        ConfigurationLoader loader = new ConfigurationLoader(
                UnusedRedis.unlessSetIn(yaml, Map.of("X", "hunterE")), folder, List.of(file), () -> "web1");
        CliEnvironment host = new CliEnvironment(() -> Duration.ZERO, Map.of(), ScriptedLauncher::new);
        return CommandResult.by(CommandLines.create(loader, configuration -> 0, host), arguments);
    }
}
