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
import io.vertx.core.Promise;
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
    void deferredMailIsRetriedInOrderAndOnlyForTheDeferredRecipient(@TempDir Path folder) throws Exception {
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

    @Test
    void mailThatIsDeferredTwiceStillArrives(@TempDir Path folder) throws Exception {
        try (SmtpServer server = new SmtpServer("localhost", Mode.PLAIN, SelfSigned.of("localhost", folder))) {
            server.replyTo("grey@example.test", "450 greylisted");
            MailDelivery delivery = deliveryThrough(server);
            answer(delivery.send(new Mail("opened", "a")));
            now = now.plusSeconds(60);
            answer(delivery.retry());
            assertThat(delivery.isRetryDue()).isFalse();

            server.replyTo("grey@example.test", "250 ok");
            now = now.plusSeconds(60);
            answer(delivery.retry());

            assertThat(server.deliveries()).containsOnlyOnce("grey@example.test opened");
        }
    }

    @Test
    void mailIsSentAlthoughEveryRecipientHasWaitingMails(@TempDir Path folder) throws Exception {
        try (SmtpServer server = new SmtpServer("localhost", Mode.PLAIN, SelfSigned.of("localhost", folder))) {
            // All recipients can have waiting mails only if two deliveries overlap. The clock is read just before a
            // deferral is recorded, so the first read starts the second delivery.
            Promise<Void> clockRead = Promise.promise();
            MailDelivery delivery = new MailDelivery(new MailTransport(vertx, targetAt(server)), () -> {
                if (!clockRead.future().isComplete()) {
                    clockRead.complete();
                }
                return now;
            });
            Future<Optional<String>> overlapping = clockRead.future().compose(read -> {
                server.replyTo("grey@example.test", "250 ok");
                server.replyTo("ops@example.test", "450 greylisted");
                return delivery.send(new Mail("second", "b"));
            });
            server.replyTo("grey@example.test", "450 greylisted");
            server.replyTo("left@example.test", "450 greylisted");
            answer(delivery.send(new Mail("first", "a")));
            answer(overlapping);
            assertThat(delivery.deferred()).get().asString().contains("ops@", "grey@", "left@");

            answer(delivery.send(new Mail("third", "c")));

            assertThat(server.deliveries()).contains("grey@example.test third");
        }
    }

    @Test
    void mailChannelExposesItsWaitingMailsForRetries(@TempDir Path folder) throws Exception {
        try (SmtpServer server = new SmtpServer("localhost", Mode.PLAIN, SelfSigned.of("localhost", folder))) {
            server.replyTo("grey@example.test", "450 greylisted");
            Channel channel = Channel.to(targetAt(server), vertx, () -> RecordingNotifier.TEXT, reply -> reply);

            answer(channel.send(Notification.opened(failing("feed", 1))));

            assertThat(channel.mail().flatMap(MailDelivery::deferred))
                    .get()
                    .asString()
                    .contains("grey@example.test");
        }
    }

    private MailDelivery deliveryThrough(SmtpServer server) throws Exception {
        return new MailDelivery(new MailTransport(vertx, targetAt(server)), () -> now);
    }

    private static NotifySettings.Mail targetAt(SmtpServer server) throws Exception {
        return (NotifySettings.Mail) Fleet.configuration("web1", """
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
    }
}
