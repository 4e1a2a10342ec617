package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.fleet.Problem;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;

/**
 * The result of sending a test message to one target.
 *
 * @param target the target's name, without secrets
 * @param error empty if the target accepted the message
 */
public record TestDelivery(String target, Optional<String> error) {
    /** Sends the message once. The future never fails. */
    public static Future<TestDelivery> send(Vertx vertx, NotifySettings.Target target, String node) {
        Channel channel = Channel.to(target, vertx);
        Problem sample = Problem.warning("test", node, "This is a test notification.", "No action is needed.");
        return channel.send(new Notification(Notification.Status.OPENED, List.of(sample), node))
                .map(new TestDelivery(channel.name(), Optional.empty()))
                .otherwise(cause -> new TestDelivery(channel.name(), Optional.of(String.valueOf(cause.getMessage()))));
    }
}
