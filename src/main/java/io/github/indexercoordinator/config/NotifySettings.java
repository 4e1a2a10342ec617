package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;

/**
 * When and where problems are reported.
 *
 * @param failures the number of consecutive failures after which a job is reported
 * @param remind the interval between reminders of an open problem; zero disables reminders
 */
public record NotifySettings(int failures, Duration remind, List<Target> targets) {
    /** The defaults, which notify no one. */
    public static final NotifySettings DEFAULT = new NotifySettings(1, Duration.ofHours(24), List.of());

    public NotifySettings {
        targets = List.copyOf(targets);
    }

    /** A destination for notifications. */
    public sealed interface Target {}

    /** An HTTP endpoint that receives each notification as JSON. */
    public record Webhook(Secret url) implements Target {}

    /** A Slack incoming webhook. */
    public record Slack(Secret url) implements Target {}

    /** Mail sent through the server at {@code smtp[s]://[user:password@]host[:port]}. */
    public record Mail(Secret uri, String from, List<String> to) implements Target {}

    /** A program that receives the webhook's JSON on standard input. */
    public record Command(List<String> arguments) implements Target {}
}
