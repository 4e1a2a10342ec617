package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.Postfix;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.testing.Tinyproxy;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests real nodes that notify through a real mail server and a real proxy. */
@Tag("slow")
final class RealServicesIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Site site = new Site("alerts");
    private final NotificationSink sink = new NotificationSink();
    private final Vertx vertx = Vertx.vertx();
    private final Map<String, String> environment = new HashMap<>(Map.of("no_proxy", "", "SUDO_USER", "alice"));
    private final List<CoordinatorProcess> nodes = new ArrayList<>();

    /** The HTTP port of the node that started last. */
    private int port;

    RealServicesIT() throws IOException {}

    @AfterEach
    void close() {
        nodes.forEach(CoordinatorProcess::close);
        site.close();
        sink.close();
        answer(vertx.close());
    }

    @Test
    void alertArrivesAlthoughARelayIsDownAndARecipientIsUnknown() throws Exception {
        Files.setPosixFilePermissions(site.folder(), PosixFilePermissions.fromString("rwxr-xr-x"));
        SelfSigned identity = SelfSigned.of(Tinyproxy.HOST, site.folder());
        List<JsonObject> pages = new CopyOnWriteArrayList<>();
        String pager = "https://" + Tinyproxy.HOST + ":" + startPager(identity, pages) + "/page";
        try (Postfix postfix = new Postfix(site.folder());
                Tinyproxy proxy = new Tinyproxy(site.folder())) {
            environment.putAll(Map.of(
                    "https_proxy",
                    proxy.url(),
                    "http_proxy",
                    proxy.url(),
                    "SSL_CERT_FILE",
                    identity.certificate().toString()));
            String settings =
                    """
        notify:
          targets:
            - mail: { uri: "RELAY", from: node@example.test, to: [left@example.test, "Ops <%s>"] }
            - webhook: %s
              headers: { X-Api-Key: pager-s3cret }
              severity: critical
        indexers:
          feed:
            command: [sh, -c, 'seq 30; echo "error: rejected $API_KEY"; exit 3']
            env: { API_KEY: feed-s3cret }
            directory: /
            ping: %s
        """.formatted(Postfix.RECIPIENT, pager, sink.url("/ping").replace("127.0.0.1", Tinyproxy.HOST));
            site.startRedis();
            startNode("web1", settings.replace("RELAY", "smtp://127.0.0.1:" + Ports.free()));
            eventually(
                    "web1 is the sender",
                    LIMIT,
                    () -> site.redis().command("KEYS", "*").contains("notify-sender"));
            startNode("web2", settings.replace("RELAY", postfix.uri()));

            assertThat(run(1, "trigger", "--wait", "feed")).contains("failed");

            eventually(
                    "both delivery faults are mailed",
                    LIMIT,
                    () -> postfix.mails().contains("A different node has delivered it")
                            && postfix.mails().contains("the server rejected left@example.test"));
            assertThat(postfix.mails())
                    .containsOnlyOnce("Exit code: 3")
                    .contains(
                            "Duration: ",
                            "| 12\n",
                            "| error: rejected ***",
                            "Dashboard: https://ops.example.test/#/jobs/feed/runs/",
                            "Next step: sudo indexer-coordinator -c ",
                            "Sent by node web2")
                    .doesNotContain("| 11\n", "s3cret");
            assertThat(pages)
                    .singleElement()
                    .extracting(page -> page.getJsonObject("problem").getString("kind"))
                    .isEqualTo("failing");
            assertThat(sink.requests("").stream().map(NotificationSink.Request::uri))
                    .hasSize(2)
                    .last()
                    .asString()
                    .endsWith("/ping/fail");
            assertThat(run(69, "notify", "test"))
                    .contains("rejected left@example.test (", "550 ", "; the other recipients received it", "/***: ok");
        }
    }

    @Test
    void brokenPingIsAProblemThatCanBeSilenced() throws Exception {
        site.startRedis();
        startNode("web2", """
        notify: { targets: [{ webhook: "%s" }] }
        indexers: { feed: { command: ["true"], directory: /, ping: "%s" } }
        """.formatted(sink.url("/hook"), sink.url("/broken/s3cret")));
        assertThat(run(0, "trigger", "--wait", "feed")).contains("succeeded");
        eventually("the ping is reported", LIMIT, () -> sink.requests("/hook").size() == 1);
        assertThat(run(1, "status", "--check", "-t", "60"))
                .contains("[ping-failed]", "HTTP status 500")
                .doesNotContain("s3cret");

        assertThat(run(64, "silence", "fed", "--for", "2h")).contains("Subjects with problems: feed");
        assertThat(run(0, "silence", "feed", "--for", "2h", "--reason", "new URL ordered"))
                .contains("silenced for 2 h (ping-failed)");
        assertThat(run(0, "status", "--check"))
                .startsWith("OK: no problems (1 silenced)")
                .contains("by alice@web2 (new URL ordered)");
        eventually("the node has seen the silence", LIMIT, () -> statusOfNode().contains("alice@web2"));

        assertThat(run(0, "silence", "feed", "--clear")).contains("no longer silenced");
        eventually("it is notified again", LIMIT, () -> sink.requests("/hook").size() == 2);
        assertThat(sink.requests("/hook"))
                .allMatch(request -> request.body().getString("status").equals("opened"));
        assertThat(run(3, "status", "--check", "--unknown")).startsWith("UNKNOWN: ");
    }

    /** Starts an HTTPS server that requires an API key header, and returns its port. */
    private int startPager(SelfSigned identity, List<JsonObject> pages) {
        PemKeyCertOptions keys = new PemKeyCertOptions()
                .setCertPath(identity.certificate().toString())
                .setKeyPath(identity.key().toString());
        return answer(vertx.createHttpServer(
                                new HttpServerOptions().setSsl(true).setKeyCertOptions(keys))
                        .requestHandler(request -> request.bodyHandler(body -> {
                            boolean known = "pager-s3cret".equals(request.getHeader("X-Api-Key"))
                                    && pages.add(body.toJsonObject());
                            var unused = request.response()
                                    .setStatusCode(known ? 200 : 401)
                                    .end();
                        }))
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    private void startNode(String name, String settings) throws Exception {
        port = Ports.free();
        Files.writeString(
                site.folder().resolve(name + ".yaml"),
                """
        node: %s
        http: { port: %d, token: not-a-secret, publicUrl: "https://ops.example.test" }
        redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 10s }
        """.formatted(name, port, site.redis().uri()) + settings);
        nodes.add(start(name, "run"));
        eventually(name + " listens", LIMIT, () -> Ports.isListening(port));
    }

    private String statusOfNode() throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + "/api/status").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String run(int exitCode, String... arguments) throws Exception {
        try (CoordinatorProcess command = start("web2", arguments)) {
            assertThat(command.exitCode())
                    .as(() -> command.out() + command.err())
                    .isEqualTo(exitCode);
            return command.out() + command.err();
        }
    }

    private CoordinatorProcess start(String node, String... arguments) throws IOException {
        return CoordinatorProcess.start(
                site.folder(),
                builder -> builder.environment().putAll(environment),
                Stream.concat(Stream.of("-c", node + ".yaml"), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
