package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a configuration with every key of an earlier release still loads. It must also keep its hash, or a fleet
 * would report a configuration mismatch during an upgrade.
 */
final class ReleasedConfigurationTest {
    @ParameterizedTest
    @EnumSource
    void configurationLoadsWithTheHashThatTheLastReleaseGivesIt(Release release) throws Exception {
        String hash =
                switch (release) {
                    case FORMAT_1 -> "97a0a55b";
                    case FORMAT_2 -> "2625b8fa";
                    case V0_2 -> "b273eae6";
                    case V0_3, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V1_0, V1_1, V1_2 -> "d373a4ec";
                    case V2_0 -> "e9769c54";
                };
        assertThat(TestStores.configuration(release.read("coordinator.yaml")).hash())
                .isEqualTo(hash);
    }

    /** The commands and the hash are those that {@code config show} and {@code config check} of 1.2.0 print. */
    @Test
    void upgradeStepsForShellLinesKeepTheCommandsAndTheHash() throws Exception {
        Configuration configuration = TestStores.configuration("""
            namespace: "${SHOP:-}"
            redis: { topology: none }
            defaults: { onInterrupt: repeat }
            jobs:
              dump: { command: 'dump | gzip', shell: sh }
              strict: { command: 'dump | gzip', shell: bash }
              import: { command: 'on; import; off', shell: sh }
              clean: { command: 'clean "$${DIR:?}" "$${MODE:-dry}"' }
            """);

        assertThat(configuration.indexers().values())
                .map(job -> String.join(" ", job.command()))
                .containsExactly(
                        "/bin/sh -c dump | gzip",
                        "/bin/bash -eo pipefail -c dump | gzip",
                        "/bin/sh -c on; import; off",
                        "/bin/sh -c clean \"${DIR:?}\" \"${MODE:-dry}\"");
        assertThat(configuration.hash()).isEqualTo("b5ae6f07");
    }

    @Test
    void diskHistoryDirectoryIsTheSameAsInAnEarlierRelease() throws Exception {
        Configuration configuration = TestStores.configuration(Release.V0_3.read("coordinator.yaml"));

        assertThat(DiskHistory.directory(Path.of("state"), configuration)).hasToString("state/runs/web1-d94eba71");
    }
}
