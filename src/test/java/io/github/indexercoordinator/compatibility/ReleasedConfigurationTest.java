package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a configuration with every key of an earlier release still loads and keeps its hash, so that a mixed fleet
 * reports no configuration mismatch.
 */
final class ReleasedConfigurationTest {
    @ParameterizedTest
    @CsvSource({"FORMAT_1, 97a0a55b", "FORMAT_2, 2625b8fa", "V0_2, b273eae6", "V0_3, d373a4ec"})
    void configurationHashMatchesThatOfEarlierReleases(Release release, String hash) throws Exception {
        assertThat(TestStores.configuration(release.read("coordinator.yaml")).hash())
                .isEqualTo(hash);
    }

    @Test
    void diskHistoryDirectoryIsTheSameAsInAnEarlierRelease() throws Exception {
        Configuration configuration = TestStores.configuration(Release.V0_3.read("coordinator.yaml"));

        assertThat(DiskHistory.directory(Path.of("state"), configuration)).hasToString("state/runs/web1-d94eba71");
    }
}
