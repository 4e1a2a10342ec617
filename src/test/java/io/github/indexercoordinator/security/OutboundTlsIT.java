package io.github.indexercoordinator.security;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.indexercoordinator.security.Installation.Form;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.SmtpServer;
import io.github.indexercoordinator.testing.SmtpServer.Mode;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests outbound TLS connections. By default, they trust the system's CA bundle and verify the server's host name. */
@Tag("slow")
final class OutboundTlsIT {
    private static final String HOST = "127.0.0.1";
    private static final String JOB = "indexers: { feed: { command: ['true'] } }\n";
    private static final String NO_REDIS = "redis: { topology: none }\n";
    private static final int REDIS_PORT = Ports.free();

    private static SelfSigned genuine;
    private static SelfSigned unrelated;

    @AutoClose
    private static RedisProcess redis;

    @AutoClose
    private static MariadbProcess mariadb;

    @AutoClose
    private final Installation installation;

    private final List<HttpsServer> webServers = new ArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    OutboundTlsIT(@TempDir Path folder) throws IOException {
        installation = new Installation(folder);
        Path bundle = Files.writeString(
                folder.resolve("bundle.pem"),
                Files.readString(genuine.certificate()) + Files.readString(unrelated.certificate()));
        installation.environment().put("SSL_CERT_FILE", bundle.toString());
    }

    @BeforeAll
    static void startStores(@TempDir Path folder) throws Exception {
        genuine = SelfSigned.of(HOST, folder);
        unrelated = SelfSigned.of("unrelated.example", folder);
        redis = new RedisProcess(
                "--tls-port", Integer.toString(REDIS_PORT),
                "--tls-cert-file", genuine.certificate().toString(),
                "--tls-key-file", genuine.key().toString(),
                "--tls-auth-clients", "no");
        redis.start();
        mariadb = new MariadbProcess("--ssl-cert=" + genuine.certificate(), "--ssl-key=" + genuine.key()).start();
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe database = new MysqlProbe(vertx, mariadb.uri("shop"))) {
            database.query("DO 0");
        } finally {
            answer(vertx.close());
        }
    }

    @AfterEach
    void stopWebServers() {
        webServers.forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @EnumSource
    void onlyServersWithAMatchingCertificateReceiveNotifications(Form form) throws Exception {
        try (SmtpServer relay = new SmtpServer(HOST, Mode.IMPLICIT, genuine);
                SmtpServer wrongRelay = new SmtpServer(HOST, Mode.IMPLICIT, unrelated)) {
            CoordinatorProcess process = installation.start(
                    form,
                    NO_REDIS + """
                    indexers: { feed: { command: ['false'], ping: '%1$s/ping' } }
                    notify:
                      targets:
                        - webhook: %1$s/hook
                        - webhook: %2$s/wrong
                        - mail: { uri: 'smtps://u:hunter2@127.0.0.1:%3$d', from: a@example.com, to: b@example.com }
                        - mail: { uri: 'smtps://u:hunter2@127.0.0.1:%4$d', from: a@example.com, to: c@example.com }
                    """.formatted(serve(genuine), serve(unrelated), relay.port(), wrongRelay.port()),
                    "notify",
                    "test");
            if (form != Form.COMMAND) {
                installation.trigger("feed");
                eventually("the ping arrives", () -> requests.contains("/ping/fail"));
            }

            eventually(
                    "the messages arrive",
                    () -> requests.contains("/hook") && relay.transcript().contains("tls DATA"));
            for (String target : List.of("webhook", "c@example.com")) {
                eventually(target + " is refused", () -> hasLine(process, target, "No subject alternative names"));
            }
            assertThat(wrongRelay.transcript()).isEmpty();
            assertThat(requests).doesNotContain("/wrong");
        }
    }

    @ParameterizedTest
    @EnumSource
    void storesWithATrustedCertificateAreAccepted(Form form) throws Exception {
        String job = form.name().toLowerCase(Locale.ROOT);
        CoordinatorProcess process = installation.start(
                form, redis(HOST) + mysql(HOST) + JOB.replace("feed", job), "exec", job, "--", "true");
        if (form == Form.COMMAND) {
            assertThat(process.exitCode()).as(process::err).isZero();
        } else {
            installation.trigger(job);
        }
    }

    @Test
    void commandRefusesStoresWhoseCertificateNamesADifferentHost() throws Exception {
        assertRefused(redis("localhost"), "No name matching localhost");
        assertRefused(NO_REDIS + mysql("localhost"), "No name matching localhost");
    }

    @ParameterizedTest
    @EnumSource(names = "COMMAND", mode = EnumSource.Mode.EXCLUDE)
    void nodeRefusesStoresWhoseCertificateNamesADifferentHost(Form form) throws Exception {
        CoordinatorProcess node = installation.start(form, redis("localhost") + mysql("localhost") + JOB);

        for (String store : List.of("Redis", "MySQL")) {
            eventually(store + " is refused", () -> hasLine(node, store, "No name matching localhost"));
        }
        assertThat(node.out() + node.err()).doesNotContain("connected to");
    }

    @Test
    void verifyHostFalseAcceptsADifferentNameButNoUntrustedCertificate() throws Exception {
        installation.environment().put("COORDINATOR_REDIS_TLS_VERIFY_HOST", "false");
        installation.environment().put("COORDINATOR_MYSQL_TLS_VERIFY_HOST", "false");
        CoordinatorProcess exec = installation.start(
                Form.COMMAND, redis("localhost") + mysql("localhost") + JOB, "exec", "feed", "--", "true");
        assertThat(exec.exitCode()).as(exec::err).isZero();

        Files.writeString(installation.file("bundle.pem"), Files.readString(unrelated.certificate()));
        installation.environment().remove("COORDINATOR_MYSQL_TLS_VERIFY_HOST");
        assertRefused(redis("localhost"), "certification path");

        installation.environment().remove("COORDINATOR_REDIS_TLS_VERIFY_HOST");
        installation.environment().put("COORDINATOR_MYSQL_TLS_VERIFY_HOST", "false");
        assertRefused(NO_REDIS + mysql("localhost"), "certification path");
    }

    @ParameterizedTest
    @EnumSource(names = "COMMAND", mode = EnumSource.Mode.EXCLUDE)
    void caAddedToTheBundleIsTrustedWithoutARestart(Form form) throws Exception {
        Files.writeString(installation.file("bundle.pem"), Files.readString(unrelated.certificate()));
        CoordinatorProcess node = installation.start(form, NO_REDIS + """
                indexers: { feed: { command: ['false'] } }
                notify: { targets: [webhook: '%s/hook'] }
                """.formatted(serve(genuine)));
        installation.trigger("feed");
        eventually("the webhook is refused", () -> hasLine(node, "webhook", "certification path"));

        Files.writeString(installation.file("bundle.pem"), Files.readString(genuine.certificate()));

        eventually("the message arrives", () -> requests.contains("/hook"));
    }

    @Test
    void explicitCaReplacesTheBundle() throws Exception {
        installation
                .environment()
                .put("COORDINATOR_MYSQL_TLS_CA", unrelated.certificate().toString());
        assertRefused(NO_REDIS + mysql(HOST), "certification path");
    }

    @Test
    void explicitTrustStoreReplacesTheBundle() throws Exception {
        useTrustStore(unrelated.keyStore());
        assertRefused(redis(HOST), "certification path");

        useTrustStore(genuine.keyStore());
        assertThat(installation.command("status").exitCode()).isZero();
    }

    @Test
    void errorForAPemFileAsTrustStoreNamesSslCertFile() throws Exception {
        useTrustStore(genuine.certificate());
        assertRefused(redis(HOST), "SSL_CERT_FILE");
    }

    @Test
    void commandVerifiesANodeBehindATlsProxy() throws Exception {
        CoordinatorProcess refused =
                installation.start(Form.COMMAND, NO_REDIS + JOB, "trigger", "feed", "--node", serve(unrelated));
        assertThat(refused.exitCode()).isNotZero();
        assertThat(requests).isEmpty();

        installation.start(Form.COMMAND, NO_REDIS + JOB, "trigger", "feed", "--node", serve(genuine));
        eventually("the request arrives", () -> !requests.isEmpty());
    }

    private void useTrustStore(Path file) {
        installation
                .environment()
                .put(
                        "JDK_JAVA_OPTIONS",
                        "-Djavax.net.ssl.trustStorePassword=changeit -Djavax.net.ssl.trustStore=" + file);
    }

    private void assertRefused(String stores, String reason) throws Exception {
        CoordinatorProcess status = installation.start(Form.COMMAND, stores + JOB, "status");
        assertThat(status.exitCode()).isNotZero();
        assertThat(status.out() + status.err()).contains(reason);
    }

    private static boolean hasLine(CoordinatorProcess process, String subject, String reason) throws Exception {
        return (process.out() + process.err())
                .lines()
                .anyMatch(line -> line.contains(subject) && line.contains(reason));
    }

    private static String redis(String host) {
        return "redis: { waitAfterStart: false, uris: ['rediss://%s:%d'], required: true, commandTimeout: 5s }\n"
                .formatted(host, REDIS_PORT);
    }

    private static String mysql(String host) {
        return "mysql: { uri: 'mysqls://test@%s:%d/shop', required: true, commandTimeout: 5s }\n"
                .formatted(host, mariadb.port());
    }

    private String serve(SelfSigned identity) throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(identity.serverContext()));
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        webServers.add(server);
        return "https://" + HOST + ":" + server.getAddress().getPort();
    }
}
