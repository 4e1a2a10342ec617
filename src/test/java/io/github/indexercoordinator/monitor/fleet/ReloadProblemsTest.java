package io.github.indexercoordinator.monitor.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ReloadStatus;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReloadProblemsTest {
    @Test
    void restartWaitsForRunningJobs() {
        assertThat(remedy("history.keep"))
                .containsSubsequence("stop.wait", "systemctl restart")
                .doesNotContain("stop all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace", "lock.keyPrefix", "redis.uris", "mysql.uri", "mysql.table", "magento.root"})
    void locksAreNotMovedOneNodeAtATime(String key) {
        assertThat(remedy(key)).containsSubsequence("stop all of its nodes", "systemctl restart");
    }

    private static String remedy(String key) {
        ReloadStatus status = new ReloadStatus(Instant.EPOCH, List.of(), List.of(key));
        return ReloadProblems.restartRequired("web1", status).get(0).remedy();
    }
}
