package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TargetNotifierTest extends NotifierFixture {
    @Test
    void deliveryFaultStaysWhileAnAlertIsUndelivered() {
        nodes.subList(1, nodes.size()).clear();
        filtered = problem -> problem.subject().equals("feed");
        pass(60, failing("feed", 1));

        for (int second = 0; second < 300; second++) {
            pass(1, failing("feed", 1), failing("backup", 1));
            assertThat(faults()).hasSize(1);
        }
        assertThat(messages()).containsExactly("opened backup");

        filtered = problem -> false;
        pass(130, failing("feed", 1), failing("backup", 1));
        assertThat(messages()).containsExactly("opened backup", "opened feed");
        assertThat(faults()).isEmpty();
    }

    @Test
    void recoveryMailDoesNotClaimThatTheStoreWasDown() {
        pass(
                48,
                Problem.critical(ProblemKind.STORE_DOWN, "redis", "redis is unavailable to web2", "")
                        .withSince(now));
        pass(60);

        assertThat(RecordingNotifier.TEXT.forMail(received.get(1)))
                .contains("Resolved: access to redis is restored after 48 s.")
                .doesNotContain("is back");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageThatEachNodeWordsDifferentlyIsSentOnce(boolean quorumLost) {
        pass(5);
        for (int second = 0; second < 90; second++) {
            for (int i = 0; i < nodes.size(); i++) {
                Problem own = Problem.critical(ProblemKind.STORE_DOWN, "redis", "redis is unavailable to web" + i, "");
                nodes.get(i).update(report(List.of(own), Set.of(), quorumLost), wanted, remind);
            }
            now = now.plusSeconds(1);
            if (second == 30 && !quorumLost) {
                nodes.remove(0);
                nodes.add(node("web4"));
            }
        }
        pass(60);

        assertThat(messages()).containsExactly("opened redis", "resolved redis");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void onlyProgramsAreNotifiedThatAProblemWasReplaced(boolean readByPeople, int resolved) {
        nodes.clear();
        nodes.add(node("web1", readByPeople));
        resolution = Resolution.REPLACED;
        pass(10, Problem.warning(ProblemKind.HUNG, "feed", "feed hangs.", ""));
        pass(60, failing("feed", 1));
        assertThat(messages()).filteredOn("resolved feed"::equals).hasSize(resolved);

        resolution = Resolution.RECOVERED;
        pass(60);
        assertThat(messages()).filteredOn("resolved feed"::equals).hasSize(resolved + 1);
    }

    @Test
    void recoveryIsSentIfTheReplacementProblemWasNeverSent() {
        nodes.clear();
        nodes.add(node("web1", /* readByPeople= */ true));
        wanted = problem -> problem.is(ProblemKind.HUNG);
        resolution = Resolution.REPLACED;
        pass(10, Problem.warning(ProblemKind.HUNG, "feed", "feed hangs.", ""));
        pass(60, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");

        resolution = Resolution.RECOVERED;
        pass(60);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void unrelatedWarningOfTheSameJobDoesNotReplaceAProblem() {
        nodes.clear();
        nodes.add(node("web1", /* readByPeople= */ true));
        Problem output = Problem.warning(ProblemKind.UNEXPECTED_OUTPUT, "feed", "feed printed output.", "");
        resolution = Resolution.REPLACED;
        pass(10, output, Problem.warning(ProblemKind.HUNG, "feed", "feed hangs.", ""));
        pass(60, output);

        resolution = Resolution.RECOVERED;
        pass(60, output);

        assertThat(messages()).containsOnlyOnce("resolved feed");
    }

    @ParameterizedTest
    @CsvSource({"60", "0"})
    @Tag("gate")
    void unexpectedOutputInEverySecondRunIsDampedAsFlapping(int secondsShown) {
        for (int run = 0; run < 25; run++) {
            Problem output = Problem.warning(ProblemKind.UNEXPECTED_OUTPUT, "feed", "feed printed output.", "")
                    .withSince(now);
            pass(secondsShown, afterEvent(output, output));
            pass(120 - secondsShown, afterEvent(output));
        }

        assertThat(messages()).startsWith("opened feed").endsWith("opened feed").hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void briefProblemIsNotSentUnlessItIsAFailure() {
        pass(10);
        pass(1, Problem.warning(ProblemKind.NODE_GONE, "web4", "web4 is gone.", "Start it."), failing("feed", 1));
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
    void failuresBelowTheThresholdAndQuietProblemsAreNotSent() throws Exception {
        requireThreeFailures();
        pass(60, failing("feed", 2), failing("mail", 3).withQuiet(true));
        assertThat(received).isEmpty();
        pass(60, failing("feed", 3));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void failureFirstSeenAboveTheThresholdGetsAnAlertAndAReminder() throws Exception {
        requireThreeFailures();
        remind = Duration.ofMinutes(1);
        pass(10, failing("feed", 4));
        pass(60, failing("feed", 5));
        assertThat(messages()).containsExactly("opened feed", "reminder feed");
    }

    @Test
    void alertIsSentOnceAlthoughItsIncidentCannotBeStored() {
        store.refuseWrites("notify-abc"::equals);
        pass(60, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void alertIsSentAlthoughTheSilencesCannotBeRead() {
        store.refuseReads(kind -> !kind.startsWith("notify-"));
        pass(10, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void openProblemIsRepeatedAtTheReminderInterval() {
        remind = Duration.ofMinutes(10);
        pass(25 * 60, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed", "reminder feed", "reminder feed");
    }

    @Test
    void overlapIsSentOnceEvenIfBothSidesRecordIt() {
        remind = Duration.ofMinutes(10);
        Problem overlap = Problem.critical(ProblemKind.OVERLAP, "feed", "feed ran twice.", "Check it.");
        pass(60, overlap.withSince(now));
        pass(25 * 60, overlap.withSince(now));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void burstIsSentAsOneMessage() {
        pass(2, failing("job0", 1));
        pass(60, IntStream.range(0, 40).mapToObj(i -> failing("job" + i, 1)).toArray(Problem[]::new));
        pass(60);
        assertThat(received)
                .hasSize(2)
                .allSatisfy(message -> assertThat(message.problems()).hasSize(40));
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
        pass(300, report(List.of(), Set.of("failing"), /* quorumLost= */ false));
        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void successorOfADeadSenderResolvesWithoutReopening() {
        pass(10, failing("feed", 1));
        nodes.remove(0);
        pass(60, failing("feed", 1));
        pass(60);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
        assertThat(senders).containsExactly("web1", "web2");
    }

    @Test
    void incidentOfAnUnknownKindSurvivesASenderChange() {
        JsonObject json = JsonObject.of("kind", "disk-full", "subject", "web9", "summary", "The disk is full");
        Problem newer = Problem.fromJson(json).orElseThrow();
        pass(10, newer);
        nodes.remove(0);
        pass(120);
        assertThat(messages()).containsExactly("opened web9", "resolved web9");
        assertThat(received).flatExtracting(Notification::problems).containsOnly(newer);
        assertThat(senders).containsExactly("web1", "web2");
    }

    @Test
    void incidentDuringATargetOutageSurvivesASenderChange() {
        refusal = Optional.of(Duration.ZERO);
        pass(10, failing("feed", 1));
        pass(60);
        assertThat(faults()).containsExactly("web1: Node web3 could not deliver a notification (hook: refused).");
        nodes.remove(2);
        refusal = Optional.empty();
        pass(120);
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
    @Tag("gate")
    void openedAndResolvedMessagesAreRetriedUntilTheyArrive() {
        remind = Duration.ZERO;
        refusal = Optional.of(Duration.ZERO);
        pass(5 * 3600, failing("feed", 1));
        assertThat(attempts).hasSizeLessThan(5 * 60 * 6);
        refusal = Optional.empty();
        pass(130, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");

        refusal = Optional.of(Duration.ZERO);
        pass(5 * 3600);
        refusal = Optional.empty();
        pass(130);
        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @ParameterizedTest
    @CsvSource({"web1, web2, 60", "web1 web2, web3, 100"})
    @Tag("gate")
    void senderWhoseRelayTimesOutHandsOver(String broken, String successor, int seconds) {
        brokenRelays.addAll(List.of(broken.split(" ")));
        pass(seconds, failing("feed", 1));
        assertThat(senders).containsExactly(successor);

        pass(600, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
        assertThat(faults())
                .singleElement()
                .asString()
                .endsWith("(hook: no response). A different node has delivered it.");
        pass(3600, failing("feed", 1));
        assertThat(faults()).isEmpty();
    }

    @Test
    void targetOutageIsOneProblemUntilADeliverySucceeds() {
        refusal = Optional.of(Duration.ZERO);
        pass(30, failing("feed", 1));
        assertThat(nodes.get(0).problems()).singleElement().matches(Problem::quiet);
        assertThat(nodes.get(0).problems().get(0).remedy()).contains("as the node's user", "notify test");
        pass(30, failing("feed", 1));
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.problems())
                        .singleElement()
                        .matches(
                                problem -> !problem.quiet() && problem.subject().equals("web1")));

        refusal = Optional.empty();
        pass(120, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
        assertThat(faults()).isEmpty();
    }

    @Test
    void retryAfterDelaysEveryMessageAndEveryNode() {
        refusal = Optional.of(Duration.ofSeconds(90));
        pass(10, failing("feed", 1));
        pass(200, failing("feed", 1), failing("mail", 1));

        assertThat(attempts.stream().distinct())
                .containsExactly(
                        attempts.get(0),
                        attempts.get(0).plusSeconds(90),
                        attempts.get(0).plusSeconds(180));
    }

    @Test
    void rejectedRecipientIsNamedUntilAMailReachesEveryone() {
        rejected = Optional.of("the server rejected left@example.com");
        pass(60, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed");
        assertThat(faults()).singleElement().asString().contains("left@example.com");

        rejected = Optional.empty();
        pass(60);
        assertThat(faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void resolvedMessageIsSentAlthoughTheStoreLostItsData(int offset) {
        pass(10 + offset, failing("feed", 1));
        Collections.reverse(nodes);
        store.forget();
        pass(120);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    @Tag("gate")
    void riseInSeverityIsSentAtOnceButNotRepeatedWhileItFlaps() {
        Problem warning = Problem.warning(ProblemKind.FAILING, "feed", "feed fails on web2.", "Read the log.");
        pass(60, warning);
        pass(2, failing("feed", 1));
        assertThat(messages()).containsExactly("opened feed", "opened feed");

        pass(60, warning);
        pass(60, failing("feed", 1));
        assertThat(messages()).hasSize(2);
        pass(3600, warning);
        pass(2, failing("feed", 1));
        assertThat(messages()).hasSize(3);
    }

    @Test
    void briefReturnOfAProblemKeepsItsFlapCount() {
        Problem down = Problem.warning(ProblemKind.NODE_GONE, "web4", "web4 is gone.", "Start it.");
        pass(20, down);
        pass(20);
        pass(1, down);
        pass(20);
        pass(20, down);
        pass(50);

        assertThat(messages()).containsExactly("opened web4", "resolved web4", "opened web4");
    }

    @Test
    void problemThatOutlastsItsSilenceIsSentAgain() {
        remind = Duration.ofMinutes(10);
        pass(10, failing("feed", 1));
        pass(3600, silenced("feed"), silenced("mail"));
        nodes.remove(0);
        pass(60, silenced("feed"), silenced("mail"));
        assertThat(messages()).containsExactly("opened feed");

        pass(10, failing("feed", 1), failing("mail", 1));
        assertThat(messages()).containsExactly("opened feed", "opened feed", "opened mail");
    }

    @Test
    void storedSilenceAppliesBeforeTheHealthReportIncludesIt() {
        pass(10);
        storeSilence("feed");
        pass(9, failing("feed", 1), failing("mail", 1));
        pass(51, silenced("feed"), failing("mail", 1));
        assertThat(messages()).containsExactly("opened mail");

        pass(5, failing("feed", 1), failing("mail", 1));
        assertThat(messages()).containsExactly("opened mail", "opened feed");
    }

    @Test
    void silenceMissingFromTheReportMutesBriefFailuresAndEvents() {
        pass(10);
        storeSilence("feed");
        storeSilence("mail");
        Problem event = failing("mail", 1).withSince(now);
        pass(1, failing("feed", 1));
        pass(9, afterEvent(event));
        pass(120);

        assertThat(received).isEmpty();
    }

    @Test
    void onlyAnOpenedProblemIsResolvedDuringASilence() {
        pass(10, failing("feed", 1));
        pass(60, silenced("feed"), silenced("mail"));
        pass(60);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void allNodesReportATwoMinuteTotalOutageAndOneNodeResolvesIt() {
        pass(10);
        Problem down = Problem.critical(ProblemKind.STORE_DOWN, "redis", "Redis is down.", "Start it.");
        pass(120, report(List.of(down), Set.of(), /* quorumLost= */ true));
        pass(120);
        assertThat(messages()).containsExactly("opened redis", "opened redis", "opened redis", "resolved redis");
        assertThat(senders).containsExactly("web1", "web2", "web3", "web1");
    }

    @Test
    void changeOfEnvPhpIsSentWithTheOutageThatItCauses() {
        pass(10);
        Problem down = Problem.critical(ProblemKind.STORE_DOWN, "mysql", "MySQL is down.", "Start it.");
        Problem moved = Problem.critical(ProblemKind.RESTART_REQUIRED, "web1", "The database has moved.", "");

        pass(40, report(List.of(down, moved), Set.of(), /* quorumLost= */ true));

        assertThat(messages()).containsExactlyInAnyOrder("opened mysql", "opened web1");
    }

    @Test
    void secondDeliveryFaultOfANodeSendsAnotherMessage() {
        List<Problem> mail = DeliveryFaults.NONE
                .delivered("web1", Optional.of("the server rejected left"), now)
                .problems("mail", now);
        pass(600, DeliveryFaults.merge(mail).get(0));
        List<Problem> both = new ArrayList<>(mail);
        both.addAll(DeliveryFaults.NONE.failed("web1", "HTTP status 500", now).problems("pager", now.plusSeconds(60)));

        pass(600, DeliveryFaults.merge(both).get(0));
        pass(600, DeliveryFaults.merge(mail).get(0));

        assertThat(messages()).containsExactly("opened web1", "opened web1");
        assertThat(received.get(1).problems().get(0).summary()).contains("pager: HTTP status 500", "rejected left");
    }
}
