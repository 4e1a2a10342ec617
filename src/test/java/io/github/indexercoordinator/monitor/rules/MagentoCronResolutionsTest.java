package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.ReloadPlan;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings that monitor Magento's cron, and how they affect the resolution of a cron problem. */
final class MagentoCronResolutionsTest {
    private final Path root;

    MagentoCronResolutionsTest(@TempDir Path root) throws Exception {
        this.root = root;
        Files.writeString(
                Files.createDirectories(root.resolve("app/etc")).resolve("env.php"),
                "<?php return ['MAGE_MODE' => 'default'];");
        Files.writeString(Files.createDirectories(root.resolve("bin")).resolve("magento"), "");
    }

    private Configuration load(String settings) throws Exception {
        MagentoInstallations installations = new MagentoInstallations(Map.of(), "no-php", root, false);
        return new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1", installations)
                .load(Files.writeString(
                        root.resolve("node.yaml"), "indexers: { a: {} }\nmagento: { root: ., " + settings + " }"));
    }

    private static Problem problem(String subject, long secondsLeft) {
        Problem problem = Problem.warning(ProblemKind.MAGENTO_CRON, subject, "fails", "");
        return subject.equals("cron") ? problem : problem.withExpiry(SnapshotBuilder.NOW.plusSeconds(secondsLeft));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        monitorCron: true                         | mail      | 9 |           | RECOVERED
        monitorCron: true                         | mail      | 0 |           | EXPIRED
        monitorCron: false                        | mail      | 9 |           | REMOVED
        monitorCron: false                        | cron      | 9 |           | REMOVED
        monitorCron: true, ignoreCronJobs: ["m*"] | mail      | 9 |           | REMOVED
        monitorCron: true, ignoreCronJobs: ["*"]  | cron      | 9 |           | RECOVERED
        monitorCron: true                         | mail      | 9 | cron_jobs | REPLACED
        monitorCron: true                         | cron_jobs | 9 | mail      | REPLACED
        monitorCron: true, ignoreCronJobs: ["*"]  | cron_jobs | 9 |           | REMOVED
        monitorCron: true                         | cron_jobs | 9 |           | RECOVERED
        """)
    void cronProblemResolutionDependsOnSettingsExpiryAndOtherProblems(
            String settings, String subject, long left, String open, Resolution expected) throws Exception {
        FleetSnapshot base = new SnapshotBuilder("").build();
        FleetSnapshot fleet = new FleetSnapshot(
                base.at(),
                load(settings),
                base.database(),
                base.stores(),
                base.jobs(),
                base.sharedLocks(),
                base.nodes(),
                base.observer(),
                base.skipped(),
                base.silences(),
                List.of());
        List<Problem> current =
                Stream.ofNullable(open).map(other -> problem(other, 9)).toList();

        assertThat(new Resolutions(fleet, current).of(problem(subject, left))).isEqualTo(expected);
    }

    @Test
    void cronMonitorSettingsAreReloadableAndHashedOnlyIfSet() throws Exception {
        Configuration before = load("");
        ReloadPlan plan = ReloadPlan.of(before, load("monitorCron: true, ignoreCronJobs: [a]"));

        assertThat(plan.restartRequired()).isEmpty();
        assertThat(plan.configuration().magento().orElseThrow().ignoresCronJob("a"))
                .isTrue();
        assertThat(plan.configuration().hash()).isNotEqualTo(before.hash());
        assertThat(load("monitorCron: false, ignoreCronJobs: []").hash()).isEqualTo(before.hash());
        assertThatThrownBy(() -> load("ignoreCronJobs: ['a(']")).hasMessageContaining("be a job code");
    }
}
