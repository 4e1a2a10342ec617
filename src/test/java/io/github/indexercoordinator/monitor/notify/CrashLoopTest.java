package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an alert is open for as long as restarts of a store keep jobs from starting. The fleet's only job has no
 * schedule, so it never becomes overdue.
 */
@Tag("gate")
final class CrashLoopTest extends OutageFixture {
    @ParameterizedTest
    @CsvSource({
        "REDIS, redis, 1, 60, 5, 40",
        "REDIS, redis, 5, 60, 5, 40",
        "REDIS, redis, 5, 60, 28, 58",
        "REDIS, redis, 5, 60, 1, 60", // Each wait ends just as Redis fails.
        "REDIS, redis, 5, 60, 0, 50", // Failovers that no probe sees as an outage.
        "REDIS, redis, 1, 400, 5, 390",
        "REQUIRED_REDIS, redis, 5, 60, 5, 40",
        "REDLOCK, redis-1 redis-2, 5, 60, 5, 40"
    })
    void restartsWithinTheWaitStayOpenUntilTheLastWaitEnds(
            Setup setup, String down, int size, int ttl, int downFor, int upFor) throws Exception {
        settings = "lock: { ttl: " + ttl + "s }";
        start(setup, size);
        Instant deadline = clock.instant().plusSeconds(Math.max(180, ttl + 120));
        for (int i = 0; i < 8; i++) {
            restart(down, downFor);
            passWithOpenAlert(upFor, deadline);
        }
        assertThat(nodes.get(0).report().problems())
                .anyMatch(problem -> problem.summary().contains("keeps restarting")
                        && problem.severity() == Problem.Severity.CRITICAL);
        passWithOpenAlert(ttl - upFor, deadline);
        assertSent(down, "opened");
        pass(60);

        assertSent(down, "opened", "resolved");
    }

    @Test
    void flappingMinorityDoesNotProlongTheStoppageOfAnotherServer() throws Exception {
        start(Setup.REDLOCK);
        restart("redis-2", 5);
        for (int i = 0; i < 20; i++) {
            restart("redis-1", 5);
            pass(10);
        }

        assertThat(nodes.get(0).report().problems())
                .noneMatch(problem -> problem.subject().equals("redis-2"));
    }

    @Test
    void redlockServersThatRestartInTurnStayOpen() throws Exception {
        start(Setup.REDLOCK);
        restart("redis-3", 5);
        pass(25);
        Instant deadline = clock.instant().plusSeconds(180);
        for (int i = 0; i < 15; i++) {
            restart("redis-" + (1 + i % 3), 5);
            passWithOpenAlert(25, deadline);
        }
        assertThat(hooks).noneMatch(message -> message.status() == Notification.Status.RESOLVED);
        pass(180);

        assertThat(openAtReceiver()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 1, CRITICAL", "MYSQL, 5, CRITICAL", "BOTH, 5, WARNING", "REQUIRED_MYSQL, 5, CRITICAL"})
    void mysqlThatIsUpOnlyBrieflyStaysOpen(Setup setup, int size, Problem.Severity severity) throws Exception {
        start(setup, size);
        Instant deadline = clock.instant().plusSeconds(180);
        for (int i = 0; i < 20; i++) {
            outage("mysql", 20);
            passWithOpenAlert(10, deadline);
        }
        assertThat(nodes.get(0).report().problems()).map(Problem::severity).containsExactly(severity);
        pass(60);

        assertSent("mysql", "opened", "resolved");
    }

    @ParameterizedTest
    @CsvSource({"5, 40", "10, 10"})
    void crashLoopIsReportedAlthoughTheSenderHasDied(int downFor, int upFor) throws Exception {
        start(Setup.REDIS);
        nodes.remove(0);
        Instant deadline = clock.instant().plusSeconds(180);
        for (int i = 0; i < 15; i++) {
            restart("redis", downFor);
            passWithOpenAlert(upFor, deadline);
        }
        pass(180);

        assertThat(openOutages()).isEmpty();
    }

    @Test
    void nodeThatDiesInACrashLoopDoesNotKeepItOpen() throws Exception {
        start(Setup.MYSQL);
        for (int i = 0; i < 6; i++) {
            outage("mysql", 20);
            pass(10);
        }
        nodes.remove(4);
        pass(120);

        assertSent("mysql", "opened", "resolved");
    }

    @Test
    void crashLoopOfAStoreThatJobsDoNotNeedIsNotCritical() throws Exception {
        wanted = problem -> problem.severity() == Problem.Severity.CRITICAL;
        start(Setup.BOTH);
        for (int i = 0; i < 8; i++) {
            restart("redis", 5);
            pass(40);
        }

        assertThat(hooks).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS, redis, 60, 15",
        "REDIS, redis, 300, 29",
        "BOTH, redis, 60, 15",
        "REDLOCK, redis-1 redis-2 redis-3, 60, 15"
    })
    void shortRestartAndItsWaitCauseNoMessage(Setup setup, String down, int ttl, int seconds) throws Exception {
        settings = "lock: { ttl: " + ttl + "s }";
        start(setup);
        restart(down, seconds);
        pass(ttl - 10);
        assertThat(nodes.get(0).report().problems()).isEmpty();
        pass(120);

        assertThat(mails).isEmpty();
        assertThat(hooks).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 64, 75})
    void shortRestartSoonAfterTheFirstStartCausesNoMessage(int uptime) throws Exception {
        use(Setup.REDIS);
        restart("redis", 0);
        startNodes();
        pass(uptime);
        restart("redis", 15);
        pass(180);

        assertThat(hooks).isEmpty();
    }

    @Test
    void rollingRestartOfRedlockServersCausesNoMessage() throws Exception {
        settings = "lock: { ttl: 5m }";
        start(Setup.REDLOCK);
        for (String store : stores.keySet()) {
            restart(store, 5);
            pass(20);
        }
        pass(400);

        assertThat(hooks).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REDIS, redis", "REDLOCK, redis-1 redis-2 redis-3"})
    void longRestartIsResolvedOnceAfterItsWait(Setup setup, String down) throws Exception {
        start(setup);
        restart(down, 90);
        pass(60);
        assertSent(down, "opened");
        pass(180);

        assertSent(down, "opened", "resolved");
        assertThat(mails).hasSize(2);
    }

    private void start(Setup setup, int size) throws Exception {
        use(setup);
        for (int i = 1; i <= size; i++) {
            startNode("web" + i);
        }
        pass(45);
    }

    /** Lets time pass, and asserts that an outage is open at the receiver in every second from the deadline on. */
    private void passWithOpenAlert(int seconds, Instant deadline) {
        for (int i = 0; i < seconds; i++) {
            if (!clock.instant().isBefore(deadline)) {
                assertThat(openOutages()).as("at %s", clock.instant()).isNotEmpty();
            }
            pass(1);
        }
    }

    private List<Problem.Key> openOutages() {
        return openAtReceiver().stream()
                .filter(key -> key.kind().equals(ProblemKind.STORE_DOWN.label()))
                .toList();
    }
}
