package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobChecksTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        schedule: '@daily'                              ¦ ´´                                      ¦ no notification target
        schedule: '@daily'                              ¦ notify: { targets: [command: ['true']] } ¦ ´´
        schedule: '@daily', ping: 'https://ping.test/a' ¦ ´´                                      ¦ ´´
        envFile: .env                                   ¦ ´´                                      ¦ .env:1: ${…} is not expanded
        maskFile: .env                                  ¦ ´´                                      ¦ ´´
        maskFile: .env.local                            ¦ ´´                                      ¦ .env.local does not exist
        """)
    @Tag("gate")
    void jobMistakeThatWouldGoUnnoticedIsAWarning(String job, String settings, String warning) throws Exception {
        Files.writeString(folder.resolve(".env"), "A=${B}");
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "jobs: { a: { directory: " + folder + ", " + job + " } }\n" + settings);

        List<Finding> findings = JobChecks.of(
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file),
                /* asNodeUser= */ true);

        assertThat(findings)
                .hasSize(warning.isEmpty() ? 0 : 1)
                .allMatch(finding -> finding.grade() == Finding.Grade.WARNING
                        && finding.what().contains(warning));
    }
}
