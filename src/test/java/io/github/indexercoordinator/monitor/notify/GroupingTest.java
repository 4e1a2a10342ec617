package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how mail and chat targets hold related problems for up to a minute, and then send them in one message. */
final class GroupingTest extends NotifierFixture {
    private static final Problem FIRST = failing("first", 1);
    private static final Problem HELD = failing("held", 1);

    GroupingTest() {
        useTarget(/* readByPeople= */ true);
    }

    private void useTarget(boolean readByPeople) {
        nodes.clear();
        nodes.add(node("web1", readByPeople));
        nodes.add(node("web2", readByPeople));
        pass(5);
    }

    private List<String> batches() {
        return received.stream()
                .map(message -> message.status().label() + " "
                        + message.problems().stream().map(Problem::subject).collect(Collectors.joining(" ")))
                .toList();
    }

    private void holdOne() {
        pass(10, FIRST);
        pass(10, FIRST, HELD);
        assertThat(batches()).containsExactly("opened first");
    }

    /**
     * Fails the jobs one after another within {@code spread} seconds, each for {@code duration} seconds. The health
     * report is updated every three seconds.
     */
    private void failAndRecover(int jobs, int spread, int duration) {
        for (int second = 0; second < spread + duration + 130; second += 3) {
            int at = second;
            pass(
                    3,
                    IntStream.range(0, jobs)
                            .filter(job -> at >= job * spread / jobs && at < job * spread / jobs + duration)
                            .mapToObj(job -> failing("job" + job, 1))
                            .toArray(Problem[]::new));
        }
    }

    private List<String> subjects(Notification.Status status) {
        return received.stream()
                .filter(message -> message.status() == status)
                .flatMap(message -> message.problems().stream())
                .map(Problem::subject)
                .toList();
    }

    @Test
    void firstFailureIsSentAtOnceAndFurtherFailuresAfterAMinute() {
        pass(3, FIRST);
        assertThat(batches()).containsExactly("opened first");
        pass(30, FIRST, HELD);
        pass(29, FIRST, HELD, failing("third", 1));
        assertThat(received).hasSize(1);

        pass(1, FIRST, HELD, failing("third", 1));
        assertThat(batches()).containsExactly("opened first", "opened held third");
    }

    @ParameterizedTest
    @CsvSource({"20, 60, 6", "20, 60, 30", "20, 60, 60", "20, 60, 200", "200, 60, 45", "20, 30, 20"})
    void jobsThatFailAndRecoverWithinAMinuteSendAtMostFourMails(int jobs, int spread, int duration) {
        failAndRecover(jobs, spread, duration);

        assertThat(received).hasSizeLessThanOrEqualTo(4);
        assertThat(subjects(Notification.Status.OPENED)).doesNotHaveDuplicates();
        assertThat(subjects(Notification.Status.RESOLVED)).hasSize(jobs).doesNotHaveDuplicates();
    }

    @Test
    void burstThatIsOverWithinTwoSecondsSendsTwoMails() {
        pass(1, FIRST);
        pass(1, FIRST, HELD);
        pass(130);

        assertThat(batches()).containsExactly("opened first held", "resolved first held");
    }

    @Test
    void recoveriesInTwoSuccessiveReportsShareOneMail() {
        pass(30, FIRST, HELD);
        pass(3, HELD);
        pass(130);

        assertThat(batches()).containsExactly("opened first held", "resolved first held");
    }

    @Test
    void jobThatRecoveredWhileHeldAppearsOnceWithItsError() {
        pass(10, FIRST);
        pass(10, FIRST, HELD.withOutput("connection refused"));
        pass(40, FIRST);
        assertThat(received).hasSize(1);
        pass(130, FIRST);

        assertThat(batches()).containsExactly("opened first", "resolved held");
        assertThat(RecordingNotifier.TEXT.forMail(received.get(1)))
                .contains("Failed and recovered. The problem was: held failed.", "Output: connection refused");
    }

    @Test
    void jobThatRecoversJustBeforeTheMinuteEndsIsNotSentAsOpen() {
        holdOne();
        pass(41, FIRST, HELD);
        pass(130, FIRST);

        assertThat(batches()).containsExactly("opened first", "resolved held");
    }

    @Test
    void mailNamesEveryJobOfALargeBatch() {
        pass(10, FIRST);
        pass(10, IntStream.range(0, 200).mapToObj(i -> failing("job" + i, 1)).toArray(Problem[]::new));
        pass(130);

        String mails = received.stream().map(RecordingNotifier.TEXT::forMail).collect(Collectors.joining());
        assertThat(IntStream.range(0, 200)).allMatch(i -> mails.contains("job" + i + " "));
    }

    @ParameterizedTest
    @CsvSource({"false, opened held", "true, resolved held"})
    void successorOfADeadSenderSendsTheHeldMessages(boolean recovers, String expected) {
        holdOne();
        nodes.remove(0);
        pass(130, recovers ? new Problem[] {FIRST} : new Problem[] {FIRST, HELD});

        assertThat(batches()).containsExactly("opened first", expected);
        assertThat(senders).containsExactly("web1", "web2");
    }

    @Test
    void successorSendsAHeldResolvedMessage() {
        pass(10, FIRST, HELD);
        pass(10, HELD);
        pass(10);
        assertThat(batches()).containsExactly("opened first held", "resolved first");
        answer(nodes.remove(0).close());
        pass(20);

        assertThat(batches()).containsExactly("opened first held", "resolved first", "resolved held");
    }

    @Test
    void heldMessageIsSentByTheStoppingSenderAndNotByItsSuccessor() {
        holdOne();
        TargetNotifier stopping = nodes.remove(0);

        answer(stopping.sendHeld());
        assertThat(batches()).containsExactly("opened first", "opened held");

        answer(stopping.close());
        pass(130, FIRST, HELD);
        assertThat(received).hasSize(2);
    }

    @Test
    void heldMessageSurvivesAStoreThatLosesItsData() {
        holdOne();
        store.forget();
        pass(130, FIRST);

        assertThat(batches()).containsExactly("opened first", "resolved held");
    }

    @Test
    void criticalProblemIsNotHeldBehindAWarningOrADifferentKind() {
        Problem warning = Problem.warning(ProblemKind.FAILING, "warned", "It fails on web2.", "");
        Problem overdue = Problem.critical(ProblemKind.OVERDUE, "late", "It is overdue.", "");
        pass(5, warning);
        pass(3, warning, FIRST);
        pass(3, warning, FIRST, HELD, overdue);

        assertThat(batches()).containsExactly("opened warned", "opened first", "opened late");
    }

    @Test
    void heldWarningIsSentAtOnceWhenItBecomesCritical() {
        Problem warning = Problem.warning(ProblemKind.FAILING, "warned", "It fails on web2.", "");
        pass(5, warning);
        pass(5, warning, Problem.warning(ProblemKind.FAILING, "held", "It fails on web2.", ""));
        pass(1, warning, HELD);

        assertThat(batches()).containsExactly("opened warned", "opened held");
    }

    @Test
    void heldRiseInSeverityIsNotSentAsOpenAfterTheRecovery() {
        Problem warning = Problem.warning(ProblemKind.FAILING, "held", "It fails on web2.", "");
        pass(5, warning);
        pass(5, warning, FIRST);
        pass(5, HELD, FIRST);
        pass(130, FIRST);

        assertThat(batches()).containsExactly("opened held", "opened first", "resolved held");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silenceMutesAHeldMessage(boolean recovers) {
        holdOne();
        pass(10, FIRST, silenced("held"));
        pass(130, recovers ? new Problem[] {FIRST} : new Problem[] {FIRST, silenced("held")});

        assertThat(batches()).containsExactly("opened first");
    }

    @Test
    void filteredOutProblemDoesNotDelayOtherProblems() {
        wanted = problem -> problem.subject().equals("held");
        pass(10, FIRST);
        pass(3, FIRST, HELD);

        assertThat(batches()).containsExactly("opened held");
    }

    @Test
    void programsReceiveEachProblemAtOnce() {
        answer(nodes.get(0).close());
        useTarget(/* readByPeople= */ false);
        pass(10, FIRST);
        pass(3, FIRST, HELD);
        pass(6, FIRST);
        pass(6);

        assertThat(batches()).containsExactly("opened first", "opened held", "resolved held", "resolved first");
    }
}
