package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * When and where problems are reported.
 *
 * @param failures the number of consecutive failures after which a job is reported
 * @param remind the interval between reminders of an open problem; zero disables reminders
 * @param targets the destinations
 */
public record NotifySettings(int failures, Duration remind, List<Target> targets) {
    /** The defaults, which notify no one. */
    public static final NotifySettings DEFAULT = new NotifySettings(1, Duration.ofHours(24), List.of());

    /**
     * Copies the targets.
     *
     * @param failures the number of consecutive failures after which a job is reported
     * @param remind the interval between reminders of an open problem; zero disables reminders
     * @param targets the destinations
     */
    public NotifySettings {
        targets = List.copyOf(targets);
    }

    /** A destination for notifications. */
    public sealed interface Target {
        /** {@return which problems it receives} */
        default Filter filter() {
            return Filter.ALL;
        }
    }

    /**
     * Selects the problems of a target.
     *
     * @param jobs names or globs; if there are any, only the problems of these jobs are sent
     * @param onlyCritical whether warnings are left out
     */
    public record Filter(List<String> jobs, boolean onlyCritical) {
        /** Selects every problem. */
        public static final Filter ALL = new Filter(List.of(), false);

        /**
         * Copies the jobs.
         *
         * @param jobs names or globs; if there are any, only the problems of these jobs are sent
         * @param onlyCritical whether warnings are left out
         */
        public Filter {
            jobs = List.copyOf(jobs);
        }

        /**
         * {@return whether {@link #jobs} selects this job}
         *
         * @param job the job's name
         */
        public boolean selects(String job) {
            return jobs.isEmpty() || jobs.stream().anyMatch(glob -> Glob.matches(glob, job));
        }
    }

    /**
     * An HTTP endpoint that receives each notification as JSON.
     *
     * @param url the endpoint
     * @param headers additional request headers
     * @param filter which problems it receives
     */
    public record Webhook(Secret url, Map<String, Secret> headers, Filter filter) implements Target {
        /**
         * Copies the headers.
         *
         * @param url the endpoint
         * @param headers additional request headers
         * @param filter which problems it receives
         */
        public Webhook {
            headers = Map.copyOf(headers);
        }
    }

    /**
     * A Slack incoming webhook.
     *
     * @param url the endpoint
     * @param filter which problems it receives
     */
    public record Slack(Secret url, Filter filter) implements Target {}

    /**
     * Mail sent through the server at {@code smtp[s]://[user:password@]host[:port]}.
     *
     * @param uri the server and its login
     * @param from the sender's address
     * @param to the recipients' addresses
     * @param tls how the connection is protected
     * @param ca a PEM file with the only certificates to trust; empty for those of the system and the JVM
     * @param helo the name with which the node greets the server; empty for the host's name
     * @param filter which problems it receives
     */
    public record Mail(Secret uri, String from, List<String> to, MailTls tls, String ca, String helo, Filter filter)
            implements Target {
        private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "[::1]");

        /** {@return the parsed URI} */
        public ServerUri server() {
            return ServerUri.parse(uri.value());
        }

        /** {@return whether the connection starts with TLS, instead of switching to it with STARTTLS} */
        public boolean implicitTls() {
            return server().scheme().equals("smtps");
        }

        /** {@return whether TLS is never used, which is the default for a relay on localhost} */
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

    /**
     * A program that receives the webhook's JSON on standard input.
     *
     * @param arguments the program and its arguments
     * @param filter which problems it receives
     */
    public record Command(List<String> arguments, Filter filter) implements Target {}
}
