package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.link.CauseText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The connection to one notification target.
 *
 * @param id the same on every node that has this target; reveals no secret
 * @param name identifies the target in messages; reveals no secret
 * @param smallestBatch the number of simultaneous problems from which they share one message
 * @param transport completes within {@link #TIMEOUT}, successfully only if the target accepted the message
 */
record Channel(String id, String name, int smallestBatch, Function<Notification, Future<Void>> transport) {
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Programs track problems one by one, so they receive a batch only for a real burst. */
    private static final int PROGRAM_BATCH = 5;

    static Channel to(NotifySettings.Target target, Vertx vertx) {
        if (target instanceof NotifySettings.Webhook webhook) {
            String url = webhook.url().value();
            return new Channel(
                    idOf("webhook " + url),
                    "webhook " + Redactor.webhook(url),
                    PROGRAM_BATCH,
                    message -> HttpPost.send(vertx, url, message.toJson()));
        }
        if (target instanceof NotifySettings.Slack slack) {
            String url = slack.url().value();
            return new Channel(
                    idOf("slack " + url),
                    "slack " + Redactor.webhook(url),
                    1,
                    message -> HttpPost.send(vertx, url, slackPayload(message)));
        }
        if (target instanceof NotifySettings.Mail mail) {
            // Nodes may use their own relay and sender address for the same recipients.
            String name = "mail to " + String.join(", ", mail.to());
            return new Channel(idOf(name), name, 1, new MailTransport(vertx, mail)::send);
        }
        List<String> command = ((NotifySettings.Command) target).arguments();
        return new Channel(
                idOf("command " + command),
                "command " + Redactor.excerpt(command.get(0)),
                PROGRAM_BATCH,
                new CommandTransport(vertx, command)::send);
    }

    /** Never throws. A failure's message is one line for the operator. */
    Future<Void> send(Notification message) {
        return Future.succeededFuture(message).compose(transport).recover(cause -> Future.failedFuture(explain(cause)));
    }

    static String explain(Throwable cause) {
        return CauseText.printable(CauseText.words(CauseText.rootOf(cause)));
    }

    /** Slack reads angle brackets as links and mentions even where formatting is off. */
    private static JsonObject slackPayload(Notification message) {
        String text = message.text().replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        return JsonObject.of("text", text, "mrkdwn", false, "unfurl_links", false, "unfurl_media", false);
    }

    private static String idOf(String address) {
        return Digest.hex("SHA-256", address).substring(0, 16);
    }
}
