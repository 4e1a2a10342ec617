package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.NotifySettings.MailTls;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.SmtpServer;
import io.github.indexercoordinator.testing.SmtpServer.Mode;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests mail delivery with combinations of TLS settings and SMTP server modes. The mail transport treats the loopback
 * address 127.0.0.2 as a remote host.
 */
@Tag("gate")
final class MailTransportIT {
    private final Configuration configuration = Fleet.configuration("web1", "");
    private static final Map<String, SelfSigned> CERTIFICATES = new HashMap<>();

    private final Vertx vertx = Vertx.vertx();

    @BeforeAll
    static void createCertificates(@TempDir Path folder) throws Exception {
        for (String host : List.of("localhost", "127.0.0.2")) {
            CERTIFICATES.put(host, SelfSigned.of(host, folder));
        }
    }

    MailTransportIT() throws Exception {}

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # server,      certificate, uri,                   tls,        ca,    transport
            IMPLICIT,      localhost,   smtps://u:p@localhost, AUTO,       true,  tls
            IMPLICIT,      localhost,   smtps://u:p@127.0.0.2, UNVERIFIED, false, tls
            STARTTLS,      127.0.0.2,   smtp://u:p@127.0.0.2,  AUTO,       true,  tls
            STARTTLS,      127.0.0.2,   smtp://127.0.0.2,      AUTO,       true,  tls
            STARTTLS,      localhost,   smtp://127.0.0.2,      UNVERIFIED, false, tls
            STARTTLS,      localhost,   smtp://u:p@127.0.0.2,  NONE,       false, plain
            STARTTLS,      localhost,   smtp://u:p@localhost,  AUTO,       false, plain
            STARTTLS_ONLY, localhost,   smtp://u:p@localhost,  REQUIRED,   true,  tls
            PLAIN,         localhost,   smtp://127.0.0.2,      AUTO,       false, plain
            """)
    void mailIsDeliveredWithEachCompatibleTlsSetting(
            Mode mode, String certificate, URI uri, MailTls tls, boolean ca, String transport) throws Exception {
        SelfSigned identity = Objects.requireNonNull(CERTIFICATES.get(certificate));
        try (SmtpServer server = new SmtpServer(uri.getHost(), mode, identity)) {
            assertThat(error(
                            uri + ":" + server.port(),
                            tls,
                            ca ? identity.certificate().toString() : "",
                            ""))
                    .isEmpty();
            assertThat(server.transcript()).contains(transport + " DATA").doesNotContain("XOAUTH2");
            assertThat(server.transcript().contains(transport + " AUTH PLAIN")).isEqualTo(uri.getUserInfo() != null);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # server,      certificate, uri,                   tls,        ca,    advice
            IMPLICIT,      127.0.0.2,   smtps://u:p@localhost, AUTO,       true,  host name in uri
            STARTTLS,      localhost,   smtp://u:p@127.0.0.2,  AUTO,       true,  host name in uri
            STARTTLS,      127.0.0.2,   smtp://u:p@localhost,  REQUIRED,   true,  host name in uri
            IMPLICIT,      localhost,   smtps://u:p@localhost, AUTO,       false, set ca
            STARTTLS,      127.0.0.2,   smtp://127.0.0.2,      AUTO,       false, set ca
            STARTTLS,      localhost,   smtps://u:p@localhost, AUTO,       true,  write smtp://
            STARTTLS_ONLY, localhost,   smtp://localhost,      AUTO,       false, set tls: required
            PLAIN,         localhost,   smtp://u:p@127.0.0.2,  AUTO,       false, set tls: none
            PLAIN,         localhost,   smtp://localhost,      REQUIRED,   false, set tls: none
            PLAIN,         localhost,   smtp://localhost,      UNVERIFIED, false, set tls: none
            """)
    void tlsMismatchFailsBeforeThePasswordIsSentAndNamesTheRemedy(
            Mode mode, String certificate, URI uri, MailTls tls, boolean ca, String advice) throws Exception {
        SelfSigned identity = Objects.requireNonNull(CERTIFICATES.get(certificate));
        try (SmtpServer server = new SmtpServer(uri.getHost(), mode, identity)) {
            assertThat(error(
                            uri + ":" + server.port(),
                            tls,
                            ca ? identity.certificate().toString() : "",
                            ""))
                    .contains(advice);
            assertThat(server.transcript()).doesNotContain("AUTH", "DATA");
        }
    }

    @Test
    void smtpGreetingUsesTheConfiguredName() throws Exception {
        try (SmtpServer server =
                new SmtpServer("localhost", Mode.PLAIN, Objects.requireNonNull(CERTIFICATES.get("localhost")))) {
            String uri = "smtp://localhost:" + server.port();
            assertThat(error(uri, MailTls.AUTO, "", "web1.example.com")).isEmpty();
            assertThat(server.transcript()).contains("EHLO web1.example.com");
            assertThat(error(uri, MailTls.AUTO, "", "unqualified")).contains("504", "set helo");
        }
    }

    @Test
    void errorNamesTheCaSettingIfItsFileHasNoCertificate() throws Exception {
        SelfSigned identity = Objects.requireNonNull(CERTIFICATES.get("localhost"));
        try (SmtpServer server = new SmtpServer("localhost", Mode.IMPLICIT, identity)) {
            assertThat(error(
                            "smtps://localhost:" + server.port(),
                            MailTls.AUTO,
                            identity.key().toString(),
                            ""))
                    .contains("set ca to a PEM file");
        }
    }

    @Test
    void uriWithAnOptionContactsNoServer() throws Exception {
        try (SmtpServer server = plainServer()) {
            String uri = "smtp://u:p@localhost:%1$d?from=cron@localhost:%1$d".formatted(server.port());
            Configuration loaded = Fleet.configuration(
                    "web1", "notify: { targets: [mail: { uri: '" + uri + "', from: a@h, to: b@h }] }");
            NotifySettings.Target target = loaded.notifications().targets().get(0);

            assertThat(answer(TestDelivery.send(vertx, target, loaded)).error().orElse(""))
                    .contains("the option ?from=", "%3F");
            assertThat(server.transcript()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Shop, Inc. <a@h>     | "Shop, Inc." <a@h>
        cron@web1: [a] <a@h> | "cron@web1: [a]" <a@h>
        "A", B <a@h>         | "\\"A\\", B" <a@h>
        "Shop, Inc." <a@h>   | "Shop, Inc." <a@h>
        Shop <a@h>           | Shop <a@h>
        Café, Inc <a@h>      | a@h (=?UTF-8?Q?Caf=C3=A9,_Inc?=)
        a@h                  | a@h
        """)
    void displayNameAndAddressFormOneMailbox(String from, String header) throws Exception {
        try (SmtpServer server = plainServer()) {
            var target = new NotifySettings.Mail(
                    new Secret("smtp://localhost:" + server.port()),
                    from,
                    List.of("Doe, Jo <b@h>"),
                    NotifySettings.MailTls.AUTO,
                    "",
                    "",
                    NotifySettings.Filter.ALL);

            assertThat(answer(TestDelivery.send(vertx, target, configuration)).error())
                    .isEmpty();
            assertThat(server.content()).contains("From: " + header, "To: b@h (Doe, Jo)");
        }
    }

    private static SmtpServer plainServer() throws Exception {
        return new SmtpServer("localhost", Mode.PLAIN, Objects.requireNonNull(CERTIFICATES.get("localhost")));
    }

    private String error(String uri, MailTls tls, String ca, String helo) {
        var target = new NotifySettings.Mail(
                new Secret(uri), "a@example.com", List.of("b@example.com"), tls, ca, helo, NotifySettings.Filter.ALL);
        return answer(TestDelivery.send(vertx, target, configuration)).error().orElse("");
    }
}
