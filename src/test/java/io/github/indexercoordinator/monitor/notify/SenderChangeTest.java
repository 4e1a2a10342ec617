package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that alerts are still sent while a rollout or a fault changes the sending node. */
final class SenderChangeTest extends NotifierFixture {
    private static final Succession FEED_REMOVED =
            new Succession(List.of(), Set.of("feed"), Set.of(), Set.of(), Set.of("feed"));

    private HealthReport drainingReport(Succession left, Problem... problems) {
        succession = left;
        HealthReport report = report(List.of(problems), Set.of(), /* quorumLost= */ false);
        succession = Succession.NONE;
        return report;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainingFollowerSendsTheFailureOfARemovedJobAtOnce(boolean storeRefuses) {
        pass(5);
        store.refuseWrites(kind -> storeRefuses && kind.equals("notify-abc"));

        nodes.get(1).update(drainingReport(FEED_REMOVED, failing("other", 1), failing("feed", 1)), wanted, remind);

        assertThat(messages()).containsExactly("opened feed");
        assertThat(senders).containsExactly("web2");
    }

    @Test
    void drainingFollowerSendsAnEventOfARemovedJob() {
        pass(5);
        succession = FEED_REMOVED;

        nodes.get(1)
                .update(afterEvent(Problem.critical(ProblemKind.OVERLAP, "feed", "It ran twice.", "")), wanted, remind);

        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void successorRepeatsADeliveryThatTheDrainingNodeDidNotFinish() {
        pass(5);
        brokenRelays.add("web2");
        nodes.remove(1).update(drainingReport(FEED_REMOVED, failing("feed", 1)), wanted, remind);
        timeouts.clear();

        pass(90);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void stoppingSenderSendsTheResultOfItsLastRun() {
        pass(5);
        Succession replaced = new Succession(List.of("web2"), Set.of(), Set.of(), Set.of(), Set.of("feed"));

        answer(nodes.get(0).sendLastResults(drainingReport(replaced, failing("feed", 1)), wanted));

        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void stoppingFollowerSendsTheResultOfARemovedJob() {
        pass(5);

        answer(nodes.get(1).sendLastResults(drainingReport(FEED_REMOVED, failing("feed", 1)), wanted));

        assertThat(messages()).containsExactly("opened feed");
    }

    @ParameterizedTest
    @CsvSource({"web3, web3", "gone, web1"})
    void outdatedSenderKeepsSendingUntilANamedNodeTakesOver(String named, String sender) {
        pass(5);
        Succession outdated = new Succession(List.of(named), Set.of(), Set.of(), Set.of(), Set.of());
        TargetNotifier first = nodes.remove(0);
        for (int second = 0; second < 20; second++) {
            Problem[] problems = second < 10 ? new Problem[0] : new Problem[] {failing("feed", 1)};
            first.update(drainingReport(outdated, problems), wanted, remind);
            pass(1, problems);
        }

        assertThat(senders).containsExactly(sender);
    }

    @Test
    void singleNodeKeepsRetryingAfterOfferingTheSenderRole() {
        nodes.subList(1, 3).clear();
        refusal = Optional.of(Duration.ZERO);
        pass(30, failing("feed", 1));
        refusal = Optional.empty();

        pass(60, failing("feed", 1));

        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void senderAdoptsStoredIncidentsWhenAStoreRecovers() {
        wanted = problem -> problem.is(ProblemKind.FAILING);
        pass(10, Problem.warning(ProblemKind.STORE_DOWN, "mysql", "MySQL is down.", ""));
        IncidentStore otherSide = new IncidentStore(records, "abc");
        otherSide.incidents().restore(List.of(Incident.detected(failing("feed", 1), now)));
        answer(otherSide.save(now));

        pass(20);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void successorSendsARiseInSeverity() {
        pass(10, Problem.warning(ProblemKind.HUNG, "feed", "feed hangs.", ""));
        nodes.remove(0);

        pass(60, Problem.critical(ProblemKind.HUNG, "feed", "feed hangs.", ""));

        assertThat(messages()).containsExactly("opened feed", "opened feed");
    }
}
