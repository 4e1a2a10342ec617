package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IncidentsTest extends NotifierFixture {
    private static final Problem HUNG = Problem.warning(ProblemKind.HUNG, "feed", "feed hangs.", "");

    private static Incident announced(Problem problem, Instant at) {
        Incident incident = Incident.detected(problem, at);
        incident.delivered(Notification.Status.OPENED, problem, at);
        return incident;
    }

    @ParameterizedTest
    @CsvSource({"first, second, 1", "'', '', 1", "first, first, 0"})
    void unsentFailureSurvivesAReloadUnlessItsRunWasSent(String sentRun, String unsentRun, int due) {
        Incidents incidents = new Incidents();
        incidents.restore(List.of(Incident.detected(failing("feed", 1).withRun(unsentRun), now)));

        incidents.restore(List.of(announced(failing("feed", 1).withRun(sentRun), now.minusSeconds(60))));

        assertThat(incidents.due(Notification.Status.OPENED, now.plusSeconds(5), remind))
                .hasSize(due);
    }

    @Test
    void unsentIncidentIsStoredForDays() {
        IncidentStore first = new IncidentStore(records, "abc");
        first.incidents().restore(List.of(Incident.detected(failing("feed", 1), now)));
        answer(first.save(now));
        now = now.plus(Duration.ofDays(2));

        pass(20);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void incidentThatTheStoreHasLostIsStoredAgain() {
        pass(5);
        refusal = Optional.of(Duration.ofMinutes(1));
        pass(5, failing("feed", 1));
        store.forget();
        pass(10);

        nodes.remove(0);
        refusal = Optional.empty();
        pass(60);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void dueAlertIsSentAlthoughItsProblemFallsBelowTheThreshold() throws Exception {
        requireThreeFailures();
        pass(5);
        pass(1, failing("feed", 3));

        pass(10, failing("feed", 1));

        assertThat(received).flatExtracting(Notification::problems).containsExactly(failing("feed", 3));
    }

    @Test
    void pendingRecoveryIsNotSentIfTheProblemsStateBecomesUnknown() {
        pass(10, failing("feed", 1));
        pass(1);

        pass(60, report(List.of(), Set.of("failing"), /* quorumLost= */ false));

        assertThat(messages()).containsExactly("opened feed");
    }

    @Test
    void unsentReplacementProblemDoesNotHideTheRecovery() {
        nodes.clear();
        nodes.add(node("web1", /* readByPeople= */ true));
        resolution = Resolution.REPLACED;
        pass(10, HUNG);
        pass(1, failing("feed", 1));
        pass(10, silenced("feed"));

        resolution = Resolution.RECOVERED;
        pass(10);

        assertThat(messages()).containsExactly("opened feed", "resolved feed");
    }

    @Test
    void problemThatKeepsReturningIsSentEachTime() {
        nodes.subList(1, 3).clear();
        for (int i = 0; i < 4; i++) {
            pass(10, failing("feed", 1));
            pass(31 * 60);
        }

        assertThat(messages()).hasSize(8).endsWith("opened feed", "resolved feed");
    }

    @Test
    void excessiveStoredFlapCountDoesNotBlockNotifications() {
        JsonObject stored = announced(HUNG, now).toJson().put("flaps", 9);
        answer(records.put("notify-abc", "hung:feed", stored, Duration.ofDays(1)));

        pass(10, failing("mail", 1));

        assertThat(messages()).containsExactly("opened mail");
    }

    @Test
    void incidentThatVersion02AnnouncedIsNotAnnouncedAgain() {
        JsonObject stored = new JsonObject("""
                {"problem":{"kind":"failing","severity":"critical","subject":"feed","since":"%s",
                "summary":"feed failed on web1","remedy":"indexer-coordinator logs feed --run=cjdktgaog1ques8i",
                "output":"no such file","failures":1,"quiet":false},"phase":"OPEN","phaseAt":%d,"flaps":0}""".formatted(now, now.toEpochMilli()));
        answer(records.put("notify-abc", "failing:feed", stored, Duration.ofDays(1)));

        pass(60, failing("feed", 1));
        assertThat(messages()).isEmpty();

        pass(60);
        assertThat(messages()).containsExactly("resolved feed");
    }

    @Test
    void malformedSenderRecordDoesNotBlockNotifications() {
        answer(records.put("notify-sender", "abc", JsonObject.of("instance", 7), Duration.ofDays(1)));

        pass(10, failing("feed", 1));

        assertThat(messages()).containsExactly("opened feed");
    }
}
