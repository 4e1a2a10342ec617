package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobKeysTest {
    private final LoadedConfiguration load;

    JobKeysTest(@TempDir Path folder) {
        load = new LoadedConfiguration(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '´', textBlock = """
        schedule: ['0,30 6 * * *']                                 | true
        schedule: '0,30 6 * * *', shell: sh, enabled: true         | true
        schedule: '0,30 6 * * *', description: Copy, envFile: .env | true
        schedule: ['0,30 6 * * *', '@daily']                       | false
        schedule: '0,30 6 * * *', shell: bash                      | false
        schedule: '0,30 6 * * *', enabled: false                   | false
        """)
    void hashIgnoresDefaultValuesDescriptionAndEnvFile(String keys, boolean same) {
        String job = "jobs: { a: { command: dump all, %s } }";

        assertThat(load.of(job.formatted(keys))
                        .hash()
                        .equals(load.of(job.formatted("schedule: '0,30 6 * * *'"))
                                .hash()))
                .isEqualTo(same);
    }

    @Test
    void shellSettingAppliesOnlyToShellLines() {
        String yaml =
                "defaults: { shell: bash }\njobs: { a: { command: 'x | y' }, b: { command: [sh, -c, 'x | y'] }, c: { command: x } }";

        assertThat(load.of(yaml).indexers().values())
                .map(job -> String.join(" ", job.command()))
                .containsExactly("/bin/bash -eo pipefail -c x | y", "sh -c x | y", "x");
        assertThat(load.of(yaml).warnings())
                .singleElement()
                .asString()
                .contains("jobs.b.command", "[bash, -eo, pipefail");
    }

    @ParameterizedTest
    @CsvSource({"user, exec -q --slot", "mailto, notify.targets", "disabled, enabled: false", "env_file, jobs.a.envFile"
    })
    void keyOfAnotherSchedulerGetsAHint(String key, String hint) {
        assertThat(load.faultsOf("jobs: { a: { " + key + ": x } }"))
                .singleElement()
                .asString()
                .contains(hint);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timeout: 2s",
                "retries: [30s]",
                "env: { A: b }",
                "envFile: .env",
                "directory: /srv",
                "shell: bash",
                "whenBusy: queue",
                "nodes: db1"
            })
    void ineffectiveKeyOfAPrefixedLineWarnsUnlessInherited(String setting) {
        String job = "jobs: { backup: { command: [], expectSchedule: '@hourly', %s } }\n";
        Configuration own = load.of(job.formatted(setting));

        assertThat(own.warnings()).hasSize(1);
        assertThat(new NodeProfile("web1", Set.of("backup")).warningsOf(own)).isEmpty();
        assertThat(load.of(job.formatted("") + "defaults: { " + setting + " }").warnings())
                .isEmpty();
    }
}
