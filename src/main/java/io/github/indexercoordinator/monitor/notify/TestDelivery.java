package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of sending a test message to one target.
 *
 * @param target the target's name, without secrets
 * @param error empty if the target accepted the message for all recipients
 */
public record TestDelivery(String target, Optional<String> error) {
    /** Sends the message once. The future never fails. */
    public static Future<TestDelivery> send(Vertx vertx, NotifySettings.Target target, Configuration configuration) {
        Channel channel = Channel.to(
                target,
                vertx,
                () -> MessageText.of(configuration),
                new Redactor(configuration, System.getenv())::redact);
        Problem sample = Problem.warning(
                ProblemKind.TEST, configuration.node(), "This is a test notification.", "No action is needed.");
        return channel.send(Notification.opened(sample))
                .map(rejected -> Stream.concat(
                                rejected.stream(), channel.mail().flatMap(MailDelivery::deferred).stream())
                        .reduce((first, second) -> first + "; " + second))
                .map(refused -> new TestDelivery(
                        channel.name(), refused.map(names -> names + "; the other recipients received it")))
                .otherwise(cause -> new TestDelivery(channel.name(), Optional.of(String.valueOf(cause.getMessage()))));
    }
}
