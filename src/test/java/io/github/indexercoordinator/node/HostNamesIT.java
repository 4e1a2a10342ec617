package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.Main;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.config.NotifySettings.MailTls;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.monitor.notify.TestDelivery;
import io.github.indexercoordinator.store.link.ClusterSlot;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.SentinelGroup;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.SmtpServer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connections by host name, on a host where DNS queries in the search domain get no response. */
@Tag("slow")
final class HostNamesIT {
    private static final String HOST = "store.shop.test";
    private static final String CONNECTED = "connected";

    private final NameServer names = new NameServer();
    private final Vertx vertx = names.vertx(new DnsSearch(List.of(NameServer.DEAD_DOMAIN), 5));
    private final int port = Ports.free();
    private Duration timeout = Duration.ofSeconds(2);
    private TlsSettings tls = TlsSettings.STANDARD;

    @TempDir
    Path folder;

    HostNamesIT() throws Exception {
        names.address = 1;
    }

    @AfterEach
    void close() {
        answer(vertx.close());
        names.close();
    }

    @ParameterizedTest
    @CsvSource({"redis, standalone", "rediss, standalone", "redis, sentinel", "redis, cluster", "mysql, standalone"})
    void connectionErrorNamesAPendingDnsLookup(String scheme, String topology) {
        assertThat(connect(scheme + "://test@" + HOST + ":" + port + "/0", topology))
                .contains("DNS", "final dot", HOST + ".")
                .doesNotContain("TLS");
    }

    @Test
    void shortNameIsNotTriedAsWrittenAfterTheResolversTimeout() {
        timeout = Duration.ofSeconds(50);

        assertThat(connect("redis://" + HOST + ":" + port)).contains("DNS", "final dot");
        assertThat(names.queried).containsExactly(HOST + "." + NameServer.DEAD_DOMAIN);
    }

    @Test
    void finalDotIsNotSuggestedTwice() {
        assertThat(connect("redis://" + NameServer.DEAD_DOMAIN + ".:" + port))
                .contains("DNS")
                .doesNotContain("final dot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "mysql"})
    void slowServerIsNotBlamedOnDns(String scheme) throws Exception {
        try (ServerSocket slow = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            assertThat(connect(scheme + "://test@" + HOST + ".:" + slow.getLocalPort() + "/0"))
                    .contains("no response")
                    .doesNotContain("DNS");
        }
    }

    @Test
    void notificationErrorsNameAPendingDnsLookup() throws Exception {
        Future<String> mail = send(mail("smtp://" + HOST + ":" + port));
        Future<String> webhook = send(webhook(HOST));

        assertThat(List.of(answer(mail), answer(webhook)))
                .allSatisfy(error -> assertThat(error).contains("DNS", "final dot"));
    }

    @Test
    void redisCertificateIsVerifiedWithoutTheFinalDot() throws Exception {
        SelfSigned identity = trustedIdentity();
        try (RedisProcess redis = new RedisProcess(
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                tls.ca(),
                "--tls-key-file",
                identity.key().toString(),
                "--tls-auth-clients",
                "no")) {
            redis.start();

            assertThat(connect("rediss://" + HOST + ".:" + port)).isEqualTo(CONNECTED);
            assertThat(connect("rediss://other.test.:" + port)).contains("No subject alternative");
        }
    }

    @Test
    void mysqlCertificateIsVerifiedWithoutTheFinalDot() throws Exception {
        SelfSigned identity = trustedIdentity();
        try (MariadbProcess mysql =
                new MariadbProcess("--ssl-cert=" + tls.ca(), "--ssl-key=" + identity.key()).start()) {
            String rest = ".:" + mysql.port() + "/information_schema";

            assertThat(connect("mysqls://test@" + HOST + rest)).isEqualTo(CONNECTED);
            assertThat(connect("mysqls://test@other.test" + rest)).contains("No subject alternative");
        }
    }

    @ParameterizedTest
    @CsvSource({"smtps, IMPLICIT", "smtp, STARTTLS_ONLY"})
    void mailCertificateIsVerifiedWithoutTheFinalDot(String scheme, SmtpServer.Mode mode) throws Exception {
        try (SmtpServer server = new SmtpServer("127.0.0.1", mode, trustedIdentity())) {
            assertThat(answer(send(mail(scheme + "://" + HOST + ".:" + server.port()))))
                    .isEmpty();
            assertThat(answer(send(mail(scheme + "://other.test.:" + server.port()))))
                    .contains("No subject alternative");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rediss", "smtps", "smtp"})
    void sniHostNameOmitsTheFinalDot(String scheme) throws Exception {
        Promise<String> indicated = Promise.promise();
        NetServerOptions options = new NetServerOptions()
                .setSsl(!scheme.equals("smtp"))
                .setSni(true)
                .setKeyCertOptions(keys(trustedIdentity()));
        answer(vertx.createNetServer(options)
                .connectHandler(socket -> {
                    Future<Void> encrypted = socket.isSsl() ? Future.succeededFuture() : startTls(socket);
                    encrypted
                            .map(done -> indicated.tryComplete(String.valueOf(socket.indicatedServerName())))
                            .eventually(socket::close)
                            .onFailure(indicated::tryFail);
                })
                .listen(port, "127.0.0.1"));
        String uri = scheme + "://" + HOST + ".:" + port;

        String error = scheme.equals("rediss") ? connect(uri) : answer(send(mail(uri)));

        assertThat(indicated.future().result()).as(error).isEqualTo(HOST);
    }

    private static Future<Void> startTls(NetSocket socket) {
        Promise<Void> encrypted = Promise.promise();
        socket.handler(command -> {
            if (command.toString().startsWith("STARTTLS")) {
                socket.upgradeToSsl(Buffer.buffer("220 ready\r\n")).onComplete(encrypted);
            } else {
                socket.write("250-hello\r\n250 STARTTLS\r\n").onFailure(encrypted::tryFail);
            }
        });
        return socket.write("220 ready\r\n").compose(greeted -> encrypted.future());
    }

    @Test
    void webhookSniAndCertificateCheckOmitTheFinalDot() throws Exception {
        SelfSigned identity = trustedIdentity();
        Promise<String> indicated = Promise.promise();
        answer(vertx.createHttpServer(
                        new HttpServerOptions().setSsl(true).setSni(true).setKeyCertOptions(keys(identity)))
                .requestHandler(request -> request.response()
                        .end()
                        .map(String.valueOf(request.connection().indicatedServerName()))
                        .onComplete(indicated))
                .listen(port, "127.0.0.1"));
        Properties before = (Properties) System.getProperties().clone();
        System.setProperty("javax.net.ssl.trustStore", identity.keyStore().toString());
        System.setProperty("javax.net.ssl.trustStorePassword", "changeit");
        try {
            assertThat(answer(send(webhook(HOST + ".")))).isEmpty();
            assertThat(answer(indicated.future())).isEqualTo(HOST);
            assertThat(answer(send(webhook("other.test.")))).contains("No subject alternative");
        } finally {
            System.setProperties(before);
        }
    }

    @Test
    void webhookReachesANameWithOnlyAnIpv6Address() throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "needs IPv6");
        Path hosts = Files.writeString(folder.resolve("hosts"), "::1 " + HOST + "\n");
        Path file = Files.writeString(folder.resolve("c.yaml"), """
                redis: { topology: none }
                jobs: { feed: {} }
                notify: { targets: [{ webhook: "http://%s:%d/hook" }] }
                """.formatted(HOST, port));
        Promise<String> header = Promise.promise();
        answer(vertx.createHttpServer()
                .requestHandler(request ->
                        request.response().end().map(request.getHeader("Host")).onComplete(header))
                .listen(port, "::1"));
        // The node's resolver ignores IPv6 if only loopback has it, so this test runs a CLI command, which uses the
        // JVM's resolver.
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "notify",
                "test",
                "--config=" + file);
        command.environment().clear();

        try (BufferedReader output = command.redirectErrorStream(true).start().inputReader()) {
            assertThat(output.lines()).anyMatch(line -> line.endsWith(": ok"));
        }
        assertThat(answer(header.future())).isEqualTo(HOST + ":" + port);
    }

    private SelfSigned trustedIdentity() throws Exception {
        SelfSigned identity = SelfSigned.of(HOST, folder);
        tls = new TlsSettings(identity.certificate().toString(), "", "", /* verifyHost= */ true);
        timeout = Duration.ofSeconds(30);
        return identity;
    }

    private static PemKeyCertOptions keys(SelfSigned identity) {
        return new PemKeyCertOptions()
                .setCertPath(identity.certificate().toString())
                .setKeyPath(identity.key().toString());
    }

    private NotifySettings.Target mail(String uri) {
        return new NotifySettings.Mail(
                new Secret(uri),
                "a@example.com",
                List.of("b@example.com"),
                MailTls.AUTO,
                tls.ca(),
                "",
                NotifySettings.Filter.ALL);
    }

    private NotifySettings.Target webhook(String host) {
        return new NotifySettings.Webhook(
                new Secret("https://" + host + ":" + port + "/hook"), Map.of(), NotifySettings.Filter.ALL);
    }

    /** Sends a test notification, and returns its error or an empty string. */
    private Future<String> send(NotifySettings.Target target) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), "{ redis: { topology: none }, jobs: { feed: {} } }");
        return TestDelivery.send(
                        vertx, target, new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file))
                .map(delivery -> delivery.error().orElse(""));
    }

    private String connect(String uri) {
        return connect(uri, "standalone");
    }

    /** Returns the error of the first connection attempt, or {@link #CONNECTED}. */
    private String connect(String uri, String topology) {
        Promise<String> result = Promise.promise();
        LinkListener listener = new LinkListener() {
            @Override
            public void up() {
                result.tryComplete(CONNECTED);
            }

            @Override
            public void down(LinkFailure cause) {
                result.tryComplete(String.valueOf(cause.getMessage()));
            }
        };
        if (uri.startsWith("mysql")) {
            MysqlAddress address = new MysqlAddress(uri, () -> "", tls, timeout, Duration.ofMinutes(1), "test");
            MysqlLink link = new MysqlLink(
                    vertx, address, RandomGenerator.getDefault(), listener, session -> Future.succeededFuture());
            return answer(result.future().eventually(link::close));
        }
        RedisAddress address = new RedisAddress(uri, "", () -> "", tls, timeout, "test");
        RedisServer server =
                switch (topology) {
                    case "sentinel" -> new SentinelGroup(List.of(address), "shop", address);
                    case "cluster" -> new ClusterSlot(List.of(address), "key");
                    default -> address;
                };
        RedisLink link = new RedisLink(vertx, server, RandomGenerator.getDefault(), listener);
        return answer(result.future().eventually(link::close));
    }
}
