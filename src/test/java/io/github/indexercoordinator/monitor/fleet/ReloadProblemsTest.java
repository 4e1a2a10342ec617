package io.github.indexercoordinator.monitor.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.EnvPhpFollower.Change;
import io.github.indexercoordinator.config.ReloadStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReloadProblemsTest {
    @Test
    void restartRemedyAdvisesWaitingForRunningJobs() {
        assertThat(remedy("history.keep"))
                .containsSubsequence("stop.wait", "systemctl restart")
                .doesNotContain("stop all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace", "lock.keyPrefix", "redis.uris", "mysql.uri", "mysql.table", "magento.root"})
    void remedyForMovedLocksStopsAllNodesBeforeRestarting(String key) {
        assertThat(remedy(key)).containsSubsequence("stop all of its nodes", "systemctl restart");
    }

    @ParameterizedTest
    @ValueSource(strings = {"host", "dbname", "table_prefix"})
    void remedyForADatabaseMoveInEnvPhpStopsAllNodesFirst(String key) {
        Problem problem = new EnvPhpProblem("web1", false).of(change("username", key), ReloadStatus.APPLIED);
        assertThat(problem.severity()).isEqualTo(Problem.Severity.CRITICAL);
        assertThat(problem.remedy())
                .containsSubsequence("stop all nodes first", "note the pauses", "systemctl stop", "systemctl start");
    }

    @Test
    void newDatabaseUserAllowsARollingRestartUnlessTheLocksMove() {
        EnvPhpProblem problems = new EnvPhpProblem("web1", false);
        Problem alone = problems.of(change("username"), ReloadStatus.APPLIED);
        assertThat(alone.quiet()).isFalse();
        assertThat(alone.remedy()).contains("systemctl restart").doesNotContain("stop all");
        ReloadStatus moved = new ReloadStatus(Instant.EPOCH, List.of(), List.of("namespace"));
        assertThat(problems.of(change("username"), moved).remedy()).contains("stop all nodes first");
    }

    @Test
    void remedyForAnEmbeddedNodeStopsItsApplication() {
        assertThat(new EnvPhpProblem("web1", true)
                        .of(change("host"), ReloadStatus.APPLIED)
                        .remedy())
                .contains("stop the application")
                .doesNotContain("systemctl");
    }

    private static Change change(String... keys) {
        return new Change(Path.of("env.php"), List.of(keys), Instant.EPOCH, false);
    }

    private static String remedy(String key) {
        ReloadStatus status = new ReloadStatus(Instant.EPOCH, List.of(), List.of(key));
        return ReloadProblems.restartRequired("web1", status).get(0).remedy();
    }
}
