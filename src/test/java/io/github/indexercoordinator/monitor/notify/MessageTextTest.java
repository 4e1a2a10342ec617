package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MessageTextTest {
    private final MessageText text = new MessageText(
            "web1",
            "https://ops.example.com/jobs/",
            Map.of("feed", ""),
            new NextStep("www-data", Path.of("/etc/indexer-coordinator/coordinator.yaml")));

    @Test
    void mailForARunWithoutOutputDoesNotShowTheExitCodeAsOutput() {
        Problem problem = Problem.critical(ProblemKind.FAILING, "feed", "feed failed", "Retry")
                .withOutput("exit code 1");
        FailedRun run = new FailedRun("ab12", Duration.ofSeconds(1), Optional.of(1), List.of());
        Notification message = new Notification(
                Notification.Status.OPENED,
                List.of(new Notification.Item(problem, Optional.empty(), Optional.of(run))));

        assertThat(text.forMail(message)).contains("Exit code: 1").doesNotContain("Output:");
        assertThat(text.forProgram(message).getJsonObject("problem").getString("output"))
                .isEqualTo("exit code 1");
    }

    @Test
    void failureMailHasTheRunDetailsDashboardLinkAndNextStep() {
        Problem problem = Problem.critical(
                        ProblemKind.FAILING, "feed", "feed failed on web2", "indexer-coordinator logs feed --run=ab12")
                .withRun("ab12");
        FailedRun run = new FailedRun("ab12", Duration.ofSeconds(42), Optional.of(3), List.of("connecting", "refused"));

        assertThat(text.forMail(new Notification(
                        Notification.Status.OPENED,
                        List.of(new Notification.Item(problem, Optional.empty(), Optional.of(run))))))
                .isEqualTo("""
        [indexer-coordinator] critical: feed (failing)

        feed failed on web2
        Severity: critical
        Duration: 42 s
        Exit code: 3
        Dashboard: https://ops.example.com/jobs/#/jobs/feed/runs/ab12
        Next step: sudo -u www-data indexer-coordinator logs feed --run=ab12
        Last lines of output:
        | connecting
        | refused

        Sent by node web1.""");
    }

    @Test
    void eachCommandOfANextStepCanBePasted() {
        assertThat(
                        new NextStep("root", Path.of("/srv/my shop/c.yaml"))
                                .lines(
                                        "On web2: systemctl status indexer-coordinator. If it was retired: indexer-coordinator forget web2"))
                .containsExactly(
                        "On web2: sudo systemctl status indexer-coordinator",
                        "If it was retired: sudo indexer-coordinator -c '/srv/my shop/c.yaml' forget web2");
    }

    @ParameterizedTest
    @CsvSource({"11, 11", "60, 60", "3000, 60"})
    @Tag("gate")
    void chatMessageFitsDiscordAndNamesAsManyJobsAsItCan(int jobs, int named) {
        Notification message = new Notification(
                Notification.Status.OPENED,
                IntStream.range(0, jobs)
                        .mapToObj(job -> Problem.critical(
                                        ProblemKind.FAILING,
                                        "indexer" + job,
                                        "indexer" + job + " failed on web2",
                                        "Read the log")
                                .withOutput("<&>".repeat(60)))
                        .map(problem -> new Notification.Item(problem, Optional.empty(), Optional.empty()))
                        .toList());

        assertThat(text.forSlack(message).getString("text"))
                .hasSizeLessThan(2000)
                .contains("indexer" + (named - 1));
        assertThat(text.forProgram(message).getJsonArray("problems")).hasSize(jobs);
    }

    @Test
    void jobDescriptionIsSentAsOneLineOfPlainText() throws Exception {
        MessageText described = MessageText.of(
                Fleet.configuration("web1", "indexers: { feed: { description: \"Prices for\\n@channel\\n\" } }"));
        Notification message =
                Notification.opened(Problem.critical(ProblemKind.FAILING, "feed", "feed failed", "Retry"));

        assertThat(described.forMail(message)).contains("feed failed\nDescription: Prices for @channel\nSeverity");
        assertThat(described.forSlack(message).getString("text"))
                .contains("Prices for")
                .doesNotContain("@channel");
    }

    @Test
    void jobOutputCannotCreateMentionsOrLinksInChat() {
        Notification message =
                Notification.opened(Problem.critical(ProblemKind.FAILING, "feed", "feed failed", "Read the log")
                        .withOutput("@channel x.@all <!here> [click](https://example.com) <https://example.com|a>"));

        assertThat(List.of(text.forSlack(message), text.forProgram(message)))
                .allSatisfy(json -> assertThat(json.getString("text"))
                        .contains("channel")
                        .doesNotContain("@channel", "@all", "<!", "](", "<http"));
    }

    @ParameterizedTest
    @CsvSource({
        "RECOVERED, Resolved. The problem was: feed",
        "EXPIRED, not known to be fixed. The problem was: feed",
        "REPLACED, Replaced by",
        "REMOVED, No longer applies"
    })
    void resolvedMessageStatesHowTheProblemEnded(Resolution resolution, String words) {
        Problem problem = Problem.warning(ProblemKind.HUNG, "feed", "feed hangs", "Cancel it");
        JsonObject json = text.forProgram(new Notification(
                Notification.Status.RESOLVED,
                List.of(new Notification.Item(
                        problem,
                        Optional.of(new Notification.Ending(
                                Instant.EPOCH, resolution, Optional.empty(), /* unannounced= */ false)),
                        Optional.empty()))));

        assertThat(json.getString("status")).isEqualTo("resolved");
        assertThat(json.getString("resolution")).isEqualTo(resolution.label());
        assertThat(json.getString("text")).contains(words);
    }
}
