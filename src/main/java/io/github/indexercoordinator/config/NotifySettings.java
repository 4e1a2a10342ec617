package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;
import java.util.Set;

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

    /**
     * Mail sent through the server at {@code smtp[s]://[user:password@]host[:port]}.
     *
     * @param ca a PEM file with the only certificates to trust; empty for those of the system and the JVM
     * @param helo the name with which the node greets the server; empty for the host's name
     */
    public record Mail(Secret uri, String from, List<String> to, MailTls tls, String ca, String helo)
            implements Target {
        private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "[::1]");

        public Mail(Secret uri, String from, List<String> to) {
            this(uri, from, to, MailTls.AUTO, "", "");
        }

        public ServerUri server() {
            return ServerUri.parse(uri.value());
        }

        /** Whether the connection starts with TLS, instead of switching to it with STARTTLS. */
        public boolean implicitTls() {
            return server().scheme().equals("smtps");
        }

        /** Whether TLS is never used. That is the default for a local relay, whose certificate is rarely valid. */
        public boolean plainText() {
            return !implicitTls()
                    && (tls == MailTls.NONE || (tls == MailTls.AUTO && LOCAL_HOSTS.contains(server().host())));
        }
    }

    /** How the connection to a mail server is protected. */
    public enum MailTls {
        /** Verified TLS. STARTTLS is optional without a user, and is not used for localhost. */
        AUTO,
        /** Always verified TLS. */
        REQUIRED,
        /** Always TLS, with any certificate. */
        UNVERIFIED,
        /** No encryption, even for the password. */
        NONE
    }

    /** A program that receives the webhook's JSON on standard input. */
    public record Command(List<String> arguments) implements Target {}
}
