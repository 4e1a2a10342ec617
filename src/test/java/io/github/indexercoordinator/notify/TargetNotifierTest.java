package io.github.indexercoordinator.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import io.github.indexercoordinator.records.MemoryRecordStore;
import io.github.indexercoordinator.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TargetNotifierTest {
    private Instant now = Instant.parse("2027-01-04T03:00:00Z");
    private final SharedRecords records =
            new SharedRecords(List.of(new MemoryRecordStore(() -> now.toEpochMilli() * 1000)), 1);
    private final List<Notification> received = new ArrayList<>();
    private final List<TargetNotifier> nodes = new ArrayList<>(List.of(node("web1"), node("web2"), node("web3")));
    private NotifySettings settings = NotifySettings.DEFAULT;
    private boolean targetDown;
    private int attempts;

    @Test
    void reconnectIsNotSentButABriefFailureIs() {
        pass(10);
        pass(1, Problem.warning("store-down", "mysql", "MySQL is down.", "Start it."), failing("feed", 1));
        pass(60);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
        assertThat(received.get(0).problems()).hasSize(1);
    }

    @Test
    void fleetSendsOneOpenedAndOneResolvedMessage() {
        pass(5, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
        pass(300, failing("feed", 7));
        pass(300);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void failuresBelowTheThresholdAndQuietProblemsAreNotSent() {
        settings = new NotifySettings(3, Duration.ZERO, List.of());
        pass(60, failing("feed", 2), failing("mail", 3).withQuiet(true));
        assertThat(received).isEmpty();
        pass(60, failing("feed", 3));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void openProblemIsRepeatedAtTheReminderInterval() {
        settings = new NotifySettings(1, Duration.ofMinutes(10), List.of());
        pass(25 * 60, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed", "reminder feed", "reminder feed");
    }

    @Test
    void burstIsSentAsOneMessage() {
        pass(2, failing("job0", 1));
        pass(60, IntStream.range(0, 40).mapToObj(i -> failing("job" + i, 1)).toArray(Problem[]::new));
        pass(60);
        assertThat(received)
                .hasSize(2)
                .allSatisfy(message -> assertThat(message.problems()).hasSize(40));
        assertThat(received.get(0).text()).contains("20 more not shown");
    }

    @Test
    void flappingProblemStaysOpenUntilItIsStable() {
        for (int i = 0; i < 20; i++) {
            pass(20, failing("feed", 1));
            pass(20);
        }
        assertThat(messages()).containsExactly("opened feed", "resolved feed", "opened feed");
        pass(60);
        assertThat(messages()).hasSize(4).endsWith("resolved feed");
    }

    @Test
    void missingDataDoesNotResolveAProblem() {
        pass(10, failing("feed", 1));
        pass(300, new HealthReport(now, List.of(), Set.of("failing"), Set.of(), false));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void successorOfADeadSenderResolvesWithoutReopening() {
        pass(10, failing("feed", 1));
        nodes.remove(0);
        pass(60, failing("feed", 1));
        pass(60);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
        assertThat(received).extracting(Notification::node).containsExactly("web1", "web2");
    }

    @Test
    void incidentDuringATargetOutageSurvivesTheSender() {
        targetDown = true;
        pass(10, failing("feed", 1));
        pass(60);
        assertThat(nodes.remove(0).deliveryError()).contains("hook: refused");
        targetDown = false;
        pass(60);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void stoppedSenderHandsOverAtOnce() {
        pass(10);
        assertThat(nodes.remove(0).close().succeeded()).isTrue();
        pass(8, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void retriesAreBounded() {
        targetDown = true;
        pass(3 * 3600, failing("feed", 1));
        assertThat(attempts).isEqualTo(Incident.MAX_ATTEMPTS);
    }

    @Test
    void everyNodeReportsATotalStoreOutage() {
        pass(10);
        Problem down = Problem.critical("store-down", "redis", "Redis is down.", "Start it.");
        pass(120, new HealthReport(now, List.of(down), Set.of(), Set.of(), true));
        pass(120);
        assertThat(received)
                .extracting(message -> message.status().label() + " " + message.node())
                .containsExactly(
                        "opened web1", "opened web2", "opened web3", "resolved web1", "resolved web2", "resolved web3");
    }

    private TargetNotifier node(String name) {
        return new TargetNotifier(new Channel("abc", "hook", 5, this::receive), records, name, () -> now);
    }

    private Future<Void> receive(Notification message) {
        attempts++;
        if (targetDown) {
            return Future.failedFuture("refused");
        }
        received.add(message);
        return Future.succeededFuture();
    }

    private void pass(int seconds, Problem... problems) {
        pass(seconds, new HealthReport(now, List.of(problems), Set.of(), Set.of(), false));
    }

    private void pass(int seconds, HealthReport report) {
        for (int i = 0; i < seconds; i++) {
            nodes.forEach(node -> node.update(report, settings));
            now = now.plusSeconds(1);
        }
    }

    private List<String> messages() {
        return received.stream()
                .map(message -> message.status().label() + " "
                        + message.problems().get(0).subject())
                .toList();
    }

    private static Problem failing(String job, int times) {
        return Problem.critical("failing", job, job + " failed.", "Read the log.")
                .withFailures(times);
    }
}
