package io.github.indexercoordinator.indexer.followup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetryTest {
    private static final String JOBS = "indexers: { a: { retries: [10s, 30s] } }";

    private final VirtualFleet fleet;

    RetryTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void jobIsRetriedOnAnotherNodeAfterEachDelayAndThenFails() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(9);
        assertThat(fleet.store().owner("a")).isEmpty();
        fleet.advanceSeconds(2);
        fleet.exit(1, 1);
        fleet.advanceSeconds(29);
        assertThat(fleet.runs()).hasSize(2);
        fleet.advanceSeconds(2);
        assertThat(Retry.finalFailures(fleet.ledger("a"))).isZero();
        fleet.exit(2, 1);
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web2#2", "a@web1#3");
        assertThat(fleet.published("released", "retryInMs")).containsExactly("10000", "30000", "null");
        assertThat(fleet.published("lock-won", "triggerId")).containsOnly("t1");
        assertThat(fleet.published("skipped", "reason")).isEmpty();
        assertThat(Retry.finalFailures(fleet.ledger("a"))).isOne();
    }

    @Test
    void retrySurvivesARestartOfEveryNode() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.kill("web1");
        fleet.kill("web2");
        fleet.advanceSeconds(600);
        fleet.start(JOBS, "web1");
        fleet.exit(1, 0);
        fleet.advanceSeconds(300);

        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web1#2");
    }

    @Test
    void takeoverDoesNotCountAsARetry() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(11);
        fleet.kill("web2");
        fleet.advanceSeconds(130);
        fleet.exit(2, 1);
        fleet.advanceSeconds(33);

        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web2#2", "a@web1#3", "a@web1#4");
    }

    @Test
    void newTriggerReplacesTheRetryWithoutHidingFailures() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(1, 1);
        fleet.advanceSeconds(60);

        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web1#1", "a@web2#2");
        assertThat(Retry.finalFailures(fleet.ledger("a"))).isOne();
    }

    @Test
    void retryWaitsForAPauseToEnd() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        Eventually.answer(fleet.operations().pause("a", new Pause.Order(Duration.ofMinutes(1), "test", "")));
        fleet.advanceSeconds(59);
        assertThat(fleet.runs()).hasSize(1);
        fleet.advanceSeconds(3);
        assertThat(fleet.runs()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "php"})
    void retrySurvivesAnExecOrSocketLockBetweenAttempts(String program) throws Exception {
        fleet.start(JOBS, "web1", "web2");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        fleet.advanceSeconds(1);
        fleet.lockBriefly("a", program);
        fleet.advanceSeconds(10);
        assertThat(fleet.runs()).containsExactly("a@web1#1", "a@web2#2");
        fleet.exit(1, 1);

        assertThat(fleet.published("released", "retryInMs")).containsExactly("10000", "30000");
        assertThat(Retry.finalFailures(fleet.ledger("a"))).isZero();
    }
}
