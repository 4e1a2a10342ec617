package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.notify.MailTransport.Mail;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.SmtpServer;
import io.github.indexercoordinator.testing.SmtpServer.Mode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
final class DeferredMailIT extends NotifierFixture {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @Test
    void aDeferredRecipientGetsEachMailLaterAndTheOthersOnlyOnce(@TempDir Path folder) throws Exception {
        try (SmtpServer server = new SmtpServer("localhost", Mode.PLAIN, SelfSigned.of("localhost", folder))) {
            server.replyTo("grey@example.test", "450 greylisted");
            server.replyTo("left@example.test", "550 unknown user");
            MailDelivery delivery = deliveryThrough(server);

            assertThat(answer(delivery.send(new Mail("opened", "a"))))
                    .get()
                    .asString()
                    .contains("rejected left@", "550 unknown user");
            answer(delivery.send(new Mail("resolved", "b")));
            assertThat(delivery.deferred()).get().asString().contains("grey@example.test", "450 greylisted");
            assertThat(delivery.isRetryDue()).isFalse();

            server.replyTo("grey@example.test", "250 ok");
            now = now.plusSeconds(60);
            while (delivery.isRetryDue()) {
                assertThat(answer(delivery.retry())).isEmpty();
            }

            assertThat(delivery.deferred()).isEmpty();
            assertThat(server.deliveries())
                    .containsExactly(
                            "ops@example.test opened",
                            "ops@example.test resolved",
                            "grey@example.test opened",
                            "grey@example.test resolved");
        }
    }

    @Test
    void notifierRetriesADeferredMailWithoutAFurtherAlert(@TempDir Path folder) throws Exception {
        try (SmtpServer server = new SmtpServer("localhost", Mode.PLAIN, SelfSigned.of("localhost", folder))) {
            server.replyTo("grey@example.test", "450 greylisted");
            MailDelivery delivery = deliveryThrough(server);
            answer(delivery.send(new Mail("opened", "a")));
            Channel channel = new Channel(
                    "mail",
                    "mail",
                    /* readByPeople= */ true,
                    1,
                    message -> receive("web1", message),
                    Optional.of(delivery));
            nodes.add(new TargetNotifier(channel, records, Future::succeededFuture, "web1", () -> now));
            server.replyTo("grey@example.test", "250 ok");
            now = now.plusSeconds(60);

            pass(1);

            eventually("the mail arrives", () -> server.deliveries().contains("grey@example.test opened"));
        }
    }

    private MailDelivery deliveryThrough(SmtpServer server) throws Exception {
        NotifySettings.Target target = Fleet.configuration("web1", """
                            notify:
                              targets:
                                - mail:
                                    uri: smtp://localhost:%d
                                    from: cron@example.test
                                    to: [ops@example.test, grey@example.test, left@example.test]
                            """.formatted(server.port()))
                .notifications()
                .targets()
                .get(0);
        return new MailDelivery(new MailTransport(vertx, (NotifySettings.Mail) target), () -> now);
    }
}
