package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.store.link.FailureText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The connection to one notification target.
 *
 * @param id the same on every node that has this target; reveals no secret
 * @param name identifies the target in messages; reveals no secret
 * @param readByPeople true for mail and chat, and false for webhooks and commands
 * @param smallestBatch the minimum number of simultaneous problems that are combined into one message; fewer are sent
 *     separately
 * @param transport sends a message, and succeeds only if the target accepted it. An attempt times out after
 *     {@link #TIMEOUT}. The result names the recipients that the target rejected, if any.
 * @param mail present for a mail target; keeps the mails that the server has deferred
 */
record Channel(
        String id,
        String name,
        boolean readByPeople,
        int smallestBatch,
        Function<Notification, Future<Optional<String>>> transport,
        Optional<MailDelivery> mail) {
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /**
     * The timeout for a DNS lookup. It expires before the delivery times out, so that the error can name DNS as the
     * cause.
     */
    static final Duration LOOKUP_TIMEOUT = TIMEOUT.minusSeconds(1);

    /**
     * The smallest batch for webhooks and commands. Their receivers track problems individually, so only a large burst
     * is combined into one message.
     */
    private static final int PROGRAM_BATCH = 5;

    /** Creates a channel to a webhook or a command. */
    Channel(String id, String name, int smallestBatch, Function<Notification, Future<Optional<String>>> transport) {
        this(id, name, /* readByPeople= */ false, smallestBatch, transport, Optional.empty());
    }

    /** @param mask hides the known secrets in a target's reply */
    static Channel to(
            NotifySettings.Target target, Vertx vertx, Supplier<MessageText> text, UnaryOperator<String> mask) {
        HttpPost http = new HttpPost(vertx, new Proxies(System.getenv()), mask);
        if (target instanceof NotifySettings.Webhook webhook) {
            String url = webhook.url().value();
            return new Channel(
                    idOf("webhook " + url),
                    "webhook " + Redactor.webhook(url),
                    PROGRAM_BATCH,
                    message -> http.send(url, webhook.headers(), text.get().forProgram(message))
                            .map(Optional.empty()));
        }
        if (target instanceof NotifySettings.Slack slack) {
            String url = slack.url().value();
            return new Channel(
                    idOf("slack " + url),
                    "slack " + Redactor.webhook(url),
                    /* readByPeople= */ true,
                    1,
                    message -> http.send(url, Map.of(), text.get().forSlack(message))
                            .map(Optional.empty()),
                    Optional.empty());
        }
        if (target instanceof NotifySettings.Mail mail) {
            // The id depends only on the recipients, because nodes may use their own relay and sender address for the
            // same target.
            String name = "mail to " + String.join(", ", mail.to());
            MailDelivery delivery = new MailDelivery(new MailTransport(vertx, mail), InstantSource.system());
            return new Channel(
                    idOf(name),
                    name,
                    /* readByPeople= */ true,
                    1,
                    message -> delivery.send(
                            new MailTransport.Mail(message.title(), text.get().forMail(message))),
                    Optional.of(delivery));
        }
        List<String> command = ((NotifySettings.Command) target).arguments();
        return new Channel(
                idOf("command " + command),
                "command " + Redactor.excerpt(command.get(0)),
                PROGRAM_BATCH,
                message -> new CommandTransport(vertx, command, mask)
                        .send(text.get().forProgram(message))
                        .map(Optional.empty()));
    }

    /**
     * Returns this channel with an id that distinguishes it from other targets with the same address, such as targets
     * that differ only in their filter. The first such target keeps its id.
     *
     * @param earlier the number of preceding targets with the same address
     */
    Channel repeated(int earlier) {
        return earlier == 0
                ? this
                : new Channel(idOf(id + earlier), name, readByPeople, smallestBatch, transport, mail);
    }

    /**
     * Sends a message. If the target refuses it, sends it again without job output, which a content filter may have
     * rejected. Never throws; the future fails with a {@link DeliveryException}.
     */
    Future<Optional<String>> send(Notification message) {
        return attempt(message).recover(cause -> {
            Notification bare = message.withoutOutput();
            if (DeliveryException.isRefusal(cause) && !bare.equals(message)) {
                return attempt(bare);
            }
            return Future.failedFuture(cause);
        });
    }

    private Future<Optional<String>> attempt(Notification message) {
        return Future.succeededFuture(message)
                .compose(transport)
                .recover(cause -> Future.failedFuture(DeliveryException.reworded(cause, explain(cause))));
    }

    static String explain(Throwable cause) {
        return FailureText.printable(FailureText.describe(FailureText.rootCause(cause)));
    }

    private static String idOf(String address) {
        return Digest.hex("SHA-256", address).substring(0, 16);
    }
}
