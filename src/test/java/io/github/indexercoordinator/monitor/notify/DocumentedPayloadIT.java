package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.NotificationSink;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sample payload and the PagerDuty script in docs/reference/notifications.md. */
final class DocumentedPayloadIT {
    private static final Problem FAILURE = Problem.critical(
                    ProblemKind.FAILING, "feed", "feed failed on web2", "indexer-coordinator logs feed --run=ab12")
            .withSince(Instant.parse("2027-01-04T03:10:42Z"))
            .withOutput("connection refused")
            .withFailures(1)
            .withRun("ab12");

    private final MarkdownPage page = MarkdownPage.read(Path.of("docs/reference/notifications.md"));
    private final MessageText text = new MessageText(
            "web1",
            "https://ops.example.com/coordinator/",
            Map.of("feed", ""),
            new NextStep("root", Path.of("/c.yaml")));
    private final Vertx vertx = Vertx.vertx();
    private final NotificationSink sink = new NotificationSink();
    private final Path folder;

    DocumentedPayloadIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
    }

    @AfterEach
    void close() {
        sink.close();
        answer(vertx.close());
    }

    @Test
    void documentedSamplePayloadMatchesARealPayload() {
        FailedRun run = new FailedRun(
                "ab12", Duration.ofSeconds(42), Optional.of(3), List.of("connecting", "connection refused"));
        JsonObject real = text.forProgram(new Notification(
                Notification.Status.OPENED,
                List.of(new Notification.Item(FAILURE, Optional.empty(), Optional.of(run)))));
        JsonObject sample = new JsonObject(page.codeBlocks("json").get(0));

        assertThat(real.getString("text")).startsWith(sample.getString("text").replace("…", ""));
        sample.put("text", real.getString("text")).put("problems", JsonArray.of(sample.getJsonObject("problem")));
        assertThat(real).isEqualTo(sample);
    }

    @Test
    void pagerDutyScriptOpensAndResolvesOneAlertPerProblem() throws Exception {
        Problem hung =
                Problem.warning(ProblemKind.HUNG, "export", "export \"Größe\" \\ $(id)\nis slow", "Read the log");
        runScript(
                "/enqueue",
                new Notification(
                        Notification.Status.OPENED,
                        List.of(item(FAILURE, Optional.empty()), item(hung, Optional.empty()))));
        runScript(
                "/enqueue",
                new Notification(
                        Notification.Status.RESOLVED, List.of(item(FAILURE, Optional.of(Resolution.RECOVERED)))));

        assertThat(sink.requests("/enqueue"))
                .map(NotificationSink.Request::body)
                .allSatisfy(event -> assertThat(event.getString("routing_key")).isEqualTo("the-key"))
                .extracting(
                        event -> event.getString("event_action"),
                        event -> event.getString("dedup_key"),
                        event -> event.getJsonObject("payload").getString("severity"),
                        event -> event.getJsonObject("payload").getString("summary"))
                .containsExactlyInAnyOrder(
                        tuple("trigger", "failing/feed", "critical", FAILURE.summary()),
                        tuple("trigger", "hung/export", "warning", hung.summary()),
                        tuple("resolve", "failing/feed", "critical", FAILURE.summary()));
    }

    @Test
    void pagerDutyScriptDeliversALargeBatchInTime() throws Exception {
        List<Notification.Item> overdue = IntStream.range(0, 60)
                .mapToObj(job -> Problem.critical(ProblemKind.OVERDUE, "job" + job, "It is overdue.", "Check cron"))
                .map(problem -> item(problem, Optional.empty()))
                .toList();

        runScript("/slow", new Notification(Notification.Status.OPENED, overdue));

        assertThat(sink.requests("/slow"))
                .map(request -> request.body().getString("dedup_key"))
                .hasSize(60)
                .doesNotHaveDuplicates();
    }

    @Test
    void pagerDutyScriptFailsIfOneEventIsRefused() {
        assumeTools();
        Problem refused = Problem.critical(ProblemKind.FAILING, "a", NotificationSink.FILTERED, "Read the log");
        List<Notification.Item> items = List.of(item(refused, Optional.empty()), item(FAILURE, Optional.empty()));

        assertThatThrownBy(() -> runScript("/firewall", new Notification(Notification.Status.OPENED, items)))
                .hasStackTraceContaining("exit code 22");
        assertThat(sink.requests("/firewall")).hasSize(1);
    }

    @Test
    void pagerDutyScriptFailsOnAnHttpError() {
        assumeTools();
        assertThatThrownBy(() -> runScript("/broken/enqueue", Notification.opened(FAILURE)))
                .hasStackTraceContaining("exit code 22");
    }

    private static Notification.Item item(Problem problem, Optional<Resolution> resolution) {
        return new Notification.Item(
                problem,
                resolution.map(
                        how -> new Notification.Ending(Instant.EPOCH, how, Optional.empty(), /* unannounced= */ false)),
                Optional.empty());
    }

    private static void assumeTools() {
        assumeTrue(
                Files.exists(Path.of("/usr/bin/jq")) && Files.exists(Path.of("/usr/bin/curl")),
                "skipped: jq or curl is not installed");
    }

    private void runScript(String path, Notification message) throws Exception {
        assumeTools();
        String source = page.codeBlocks("bash").stream()
                .filter(block -> block.contains("notify-pagerduty"))
                .findFirst()
                .orElseThrow();
        Path script = Files.writeString(folder.resolve("notify-pagerduty"), source);
        Path key = Files.writeString(folder.resolve("key"), "the-key\n");
        List<String> command = List.of("env", "no_proxy=*", "bash", script.toString(), sink.url(path), key.toString());
        answer(new CommandTransport(vertx, command, line -> line).send(text.forProgram(message)));
    }
}
