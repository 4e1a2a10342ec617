package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.testing.NotificationSink;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import jakarta.mail.internet.MimeMessage;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChannelIT {
    private static final String OUTPUT = "Größe \"x\" <!channel> *b* $(id)\r\nBcc: x@example.com";
    private static final Notification MESSAGE = Notification.opened(Problem.critical(
                    ProblemKind.FAILING, "feed\r\nBcc: y@example.com", "feed failed on web2.", "Run: logs feed")
            .withOutput(OUTPUT));

    private final Configuration configuration = Fleet.configuration("web1", "redis: { password: hunter2secret }");

    private final Vertx vertx = Vertx.vertx();
    private final NotificationSink sink = new NotificationSink();

    ChannelIT() throws Exception {}

    @AfterEach
    void close() {
        sink.close();
        answer(vertx.close());
    }

    @Test
    void webhookReceivesTheProblemAndBasicCredentials() {
        send(webhook(sink.url("/hook?key=a%20b").replace("//", "//u:p+%40@")));

        NotificationSink.Request request = sink.requests("/hook?key=a%20b").get(0);
        assertThat(request.authorization()).isEqualTo("Basic dTpwK0A=");
        assertThat(request.body().getString("status")).isEqualTo("opened");
        assertThat(request.body().getJsonObject("problem").getString("output")).isEqualTo(OUTPUT);
        assertThat(request.body().getString("text")).contains("feed failed on web2.", "Run: logs feed");
    }

    @Test
    void slackReceivesNoMarkup() {
        send(slack(sink.url("/slack")));

        JsonObject body = sink.requests("/slack").get(0).body();
        assertThat(body.getString("text")).contains("&lt;\u200b!channel&gt;").doesNotContain("<");
        assertThat(body.getBoolean("mrkdwn")).isFalse();
    }

    @Test
    void mailHeadersCannotBeInjected() throws Exception {
        send(mail(sink.smtpUri()));

        assertThat(sink.mails()).hasSize(1);
        MimeMessage mail = sink.mails().get(0);
        assertThat(mail.getHeader("Bcc")).isNull();
        assertThat(mail.getSubject())
                .startsWith("[indexer-coordinator] critical: feed")
                .doesNotContain("Größe");
        assertThat(mail.getContent()).asString().contains("Größe \"x\" <!channel>");
    }

    @Test
    void commandTargetReceivesTheJsonOnStandardInput(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("received");
        send(command("tee", file.toString()));

        assertThat(Files.readString(file))
                .isEqualTo(MessageText.of(configuration).forProgram(MESSAGE).encode() + "\n");
    }

    @Test
    void deliveryFailuresAreReportedWithoutSecrets() {
        assertFailure(webhook(sink.url("/broken/s3cret")), "HTTP status 500");
        assertFailure(slack(sink.url("/moved?s3cret")), "HTTP status 302");
        assertFailure(mail(sink.smtpUri().replace("a+b", "s3cret")), "535");
        assertFailure(command("sh", "-c", "echo s3cret; exit 3"), "exit code 3");
        assertFailure(command("/no/such/program", "s3cret"), "No such file");
    }

    @Test
    @Tag("slow")
    void unresponsiveTargetsTimeOut() throws Exception {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Future<TestDelivery>> deliveries = Stream.of(
                            webhook(sink.url("/silent")),
                            mail("smtp://127.0.0.1:" + mute.getLocalPort()),
                            command("sleep", "600"))
                    .map(target -> TestDelivery.send(vertx, target, configuration))
                    .toList();
            for (Future<TestDelivery> delivery : deliveries) {
                assertThat(delivery.await(40, TimeUnit.SECONDS).error()).isPresent();
            }
        }
    }

    @Test
    void errorOfAFailingCommandTargetIsReportedWithSecretsMasked() {
        assertFailure(
                command("sh", "-c", "echo first >&2; echo login hunter2secret refused >&2; exit 1"),
                "exit code 1: login *** refused");
    }

    @Test
    void errorReplyIsQuotedWithoutTheRequestsSecrets() throws Exception {
        HttpServer server = answer(vertx.createHttpServer()
                .requestHandler(request -> {
                    var unused = request.response()
                            .setStatusCode(429)
                            .putHeader("Retry-After", "30")
                            .end("<p>channel_is_archived\n" + request.uri() + " " + request.getHeader("X-Team") + "</p>"
                                    + "x".repeat(100_000));
                })
                .listen(0, "127.0.0.1"));
        NotifySettings.Webhook target = new NotifySettings.Webhook(
                new Secret("http://127.0.0.1:" + server.actualPort() + "/s3cret?k=s3cret2"),
                Map.of("x-team", new Secret("A s3cret3")),
                NotifySettings.Filter.ALL);

        Throwable failure = answer(Channel.to(target, vertx, () -> MessageText.of(configuration), text -> text)
                .send(MESSAGE)
                .transform(sent -> Future.succeededFuture(sent.cause())));

        assertThat(failure.getMessage())
                .startsWith("HTTP status 429: channel_is_archived /***?k=*** A *** xxx")
                .hasSizeLessThan(200);
        assertThat(DeliveryException.retryAfterOf(failure)).hasSeconds(30);
    }

    private void assertFailure(NotifySettings.Target target, String error) {
        assertThat(answer(TestDelivery.send(vertx, target, configuration)).toString())
                .contains(error)
                .doesNotContain("s3cret");
    }

    private void send(NotifySettings.Target target) {
        answer(Channel.to(target, vertx, () -> MessageText.of(configuration), text -> text)
                .send(MESSAGE));
    }

    private static NotifySettings.Mail mail(String uri) {
        return new NotifySettings.Mail(
                new Secret(uri),
                "sender@example.com",
                List.of("ops@example.com"),
                NotifySettings.MailTls.AUTO,
                "",
                "",
                NotifySettings.Filter.ALL);
    }

    private static NotifySettings.Target webhook(String url) {
        return new NotifySettings.Webhook(new Secret(url), Map.of(), NotifySettings.Filter.ALL);
    }

    private static NotifySettings.Target slack(String url) {
        return new NotifySettings.Slack(new Secret(url), NotifySettings.Filter.ALL);
    }

    private static NotifySettings.Target command(String... words) {
        return new NotifySettings.Command(List.of(words), NotifySettings.Filter.ALL);
    }
}
