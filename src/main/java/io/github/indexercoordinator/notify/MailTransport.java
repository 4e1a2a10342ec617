package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.ServerUri;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.mail.MailClient;
import io.vertx.ext.mail.MailConfig;
import io.vertx.ext.mail.MailMessage;
import io.vertx.ext.mail.StartTLSOptions;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a notification as a plain-text mail. */
record MailTransport(Vertx vertx, NotifySettings.Mail target) {
    private static final Logger LOG = LoggerFactory.getLogger(MailTransport.class);
    private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "[::1]");

    Future<Void> send(Notification message) {
        MailMessage mail = new MailMessage()
                .setFrom(target.from())
                .setTo(target.to())
                .setSubject(message.title())
                .setText(message.text())
                .addHeader("Auto-Submitted", "auto-generated");
        MailClient client =
                MailClient.create(vertx, settings(ServerUri.parse(target.uri().value())));
        // Closing waits for the server's reply, which must not delay the result.
        return client.sendMail(mail)
                .timeout(Channel.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .onComplete(sent ->
                        client.close().onFailure(cause -> LOG.debug("the mail connection did not close", cause)))
                .mapEmpty();
    }

    private static MailConfig settings(ServerUri server) {
        boolean implicitTls = server.scheme().equals("smtps");
        MailConfig settings = new MailConfig()
                .setHostname(server.host())
                .setPort(server.portOr(implicitTls ? 465 : 25))
                .setSsl(implicitTls)
                .setStarttls(implicitTls ? StartTLSOptions.DISABLED : startTls(server))
                .setHostnameVerificationAlgorithm("HTTPS")
                .setConnectTimeout((int) Channel.TIMEOUT.toMillis())
                .setIdleTimeout((int) Channel.TIMEOUT.toSeconds())
                .setKeepAlive(false);
        return server.user().isEmpty()
                ? settings
                : settings.setUsername(server.user())
                        .setPassword(server.password().value());
    }

    /** A local relay usually has a self-signed certificate. A password never leaves the host unencrypted. */
    private static StartTLSOptions startTls(ServerUri server) {
        if (LOCAL_HOSTS.contains(server.host())) {
            return StartTLSOptions.DISABLED;
        }
        return server.user().isEmpty() ? StartTLSOptions.OPTIONAL : StartTLSOptions.REQUIRED;
    }
}
