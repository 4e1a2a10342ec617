package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.NotificationSink.FILTERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.SmtpServer;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A receiver that refuses job output, or some recipients, still gets each alert once. */
@Tag("gate")
final class RefusedMessageIT {
    private static final Notification FAILURES = new Notification(
            Notification.Status.OPENED, List.of(failure("feed", FILTERED), failure("backup", "disk full")));

    private final Vertx vertx = Vertx.vertx();
    private final Path folder;

    RefusedMessageIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private static Notification.Item failure(String job, String output) {
        FailedRun run = new FailedRun("ab12", Duration.ofSeconds(1), Optional.of(3), List.of(output));
        return new Notification.Item(
                NotifierFixture.failing(job, 1).withOutput(output), Optional.empty(), Optional.of(run));
    }

    private Channel channel(String target) throws Exception {
        NotifySettings settings = Fleet.configuration("web1", "notify: { targets: [" + target + "] }")
                .notifications();
        return Channel.to(settings.targets().get(0), vertx, () -> RecordingNotifier.TEXT, text -> text);
    }

    private Channel mail(SmtpServer server, String recipients) throws Exception {
        return channel(
                "mail: { uri: 'smtp://localhost:%d', from: a@h, to: [%s] }".formatted(server.port(), recipients));
    }

    private SmtpServer mailServer() throws Exception {
        return new SmtpServer("localhost", SmtpServer.Mode.PLAIN, SelfSigned.of("localhost", folder));
    }

    @Test
    void mailThatAContentFilterRefusesArrivesWithoutOutput() throws Exception {
        try (SmtpServer server = mailServer()) {
            server.refuseContent(FILTERED);

            answer(mail(server, "ops@h").send(FAILURES));

            assertThat(server.deliveries()).hasSize(1);
            assertThat(String.join("\n", server.content()))
                    .contains("feed failed", "backup failed", "omitted")
                    .doesNotContain("disk full");
        }
    }

    @Test
    void webhookBehindAFirewallReceivesTheProblemsWithoutOutput() throws Exception {
        try (NotificationSink sink = new NotificationSink()) {
            answer(channel("webhook: '" + sink.url("/firewall") + "'").send(FAILURES));

            assertThat(sink.requests("/firewall"))
                    .singleElement()
                    .satisfies(request ->
                            assertThat(request.body().getJsonArray("problems")).hasSize(2));
        }
    }

    @Test
    void commandThatFailsReceivesTheProblemsWithoutOutput() throws Exception {
        Path received = folder.resolve("received");
        Path filter = Files.writeString(folder.resolve("filter"), "grep -v " + FILTERED + " >" + received);

        answer(channel("command: [sh, '" + filter + "']").send(FAILURES));

        assertThat(received).content().contains("feed failed", "backup failed");
    }

    @Test
    @Tag("slow")
    void deadMailboxesOnASlowServerRepeatNoMail() throws Exception {
        try (SmtpServer server = mailServer()) {
            // Together, the refusals exceed a delivery's 15 s. Each alone is far below the 5 s of a single recipient.
            server.delayRefusals(Duration.ofMillis(2_250));
            List<String> dead = List.of("a@h", "b@h", "c@h", "d@h", "e@h", "f@h", "g@h", "h@h");
            dead.forEach(to -> server.replyTo(to, "550 5.1.1 user unknown"));

            Optional<String> rejected = mail(server, String.join(", ", dead) + ", ops@h")
                    .send(FAILURES)
                    .await(1, TimeUnit.MINUTES);

            assertThat(rejected).get().asString().contains("a@h (", "d@h (", "h@h (", "user unknown");
            assertThat(server.deliveries()).singleElement().asString().startsWith("ops@h");
        }
    }

    @Test
    void errorHasTheServersReasonIfAllRecipientsAreRefused() throws Exception {
        try (SmtpServer server = mailServer()) {
            List.of("a@h", "b@h").forEach(to -> server.replyTo(to, "554 5.7.1 relay access denied"));
            Channel channel = mail(server, "a@h, b@h");

            assertThatThrownBy(() -> answer(channel.send(FAILURES))).hasMessageContaining("relay access denied");
        }
    }
}
