package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the dashboard in a browser, behind the shipped conf/nginx.conf with a path prefix, a login and two nodes. */
@Tag("slow")
final class DashboardProxyIT {
    /** Browsers resolve names under localhost to the loopback address themselves. */
    private static final String PUBLIC_HOST = "ops.localhost";

    private static final String PREFIX = "/coordinator/";

    @TempDir
    private Path folder;

    private final int port = Ports.free();

    @Test
    void proxyLoginAllowsReadingAndControllingAJobOnAnotherNode() throws Exception {
        Nginx.assumeInstalled();
        try (Chromium browser = Chromium.start();
                RedisProcess redis = new RedisProcess()) {
            redis.start();
            Node web1 = startNode("web1", redis);
            Node web2 = startNode("web2", redis);
            Nginx nginx = startNginx(web1);
            try {
                BrowserPage page = browser.page();
                assertThat(Eventually.retryUntilSuccess(() -> status(throughProxy("api/status"))))
                        .isEqualTo(401);
                page.open("http://alice:secret@" + PUBLIC_HOST + ":" + port + PREFIX);
                page.await("document.body.dataset.ready === 'true'");
                assertThat(page.text("#user")).isEqualTo("alice");
                assertThat(page.value("document.getElementById('token-button').hidden"))
                        .isEqualTo(true);

                triggerAndReadTheFailure(page, web2);
                silence(page);
                assertProxyOverwritesClientHeaders(page);
                assertThat(web1.http("GET", "/api/status").body()).doesNotContain("--password");
            } finally {
                nginx.close();
                web1.stop();
                web2.stop();
            }
        }
    }

    private static void triggerAndReadTheFailure(BrowserPage page, Node web2) throws Exception {
        page.click("[data-indexer=price] .name");
        page.awaitText("#details [data-fact=Command]", "export --password=***");
        page.await("document.querySelector('#details .dialog-actions button').checkVisibility()");
        page.click("#details .dialog-actions button");
        page.awaitText("#ask-title", "Run price now?");
        assertThat(web2.events().of("lock-won", "price")).isEmpty();
        page.click("#ask form button");
        ScriptedLauncher.Command command = web2.command("price");
        command.print("\033[31mdisk full\033[0m " + Character.toString(0x202e) + "abc");
        page.awaitText("#details .output", "disk full");
        command.exit(1);

        page.awaitText("[data-subject=price]", "failed on web2: disk full \\u202eabc");
        page.awaitText("#record tbody", "http:alice");
        assertThat(page.text("#record")).doesNotContain("could not be loaded");
        page.click("[data-subject=price] .problem-run");
        page.reload();
        page.awaitText("#run .output", "disk full \\u202eabc");
        page.awaitText("#run .run-reason", "disk full \\u202eabc");
        page.awaitText("#run [data-fact=Trigger]", "http:alice");
        page.click("#run a[href='#/']");
    }

    private static void silence(BrowserPage page) throws Exception {
        page.click("[aria-label='Silence price']");
        page.click("#ask form button");
        page.awaitText("[data-subject=price] .silence", " by alice");
    }

    private void assertProxyOverwritesClientHeaders(BrowserPage page) throws Exception {
        assertThat(page.value("""
                fetch(location.origin + location.pathname + 'api/pauses/price',
                  { method: 'PUT', headers: { 'Coordinator-User': 'bob', 'Coordinator-Authorization': 'Bearer wrong' } })
                  .then((response) => response.json()).then(({ paused }) => paused.by)""")).isEqualTo("alice");
        String login = "Basic " + Base64.getEncoder().encodeToString("alice:secret".getBytes(StandardCharsets.UTF_8));
        assertThat(status(throughProxy("api/status").header("Authorization", login)))
                .as("a different host name")
                .isEqualTo(421);
    }

    private HttpRequest.Builder throughProxy(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + PREFIX + path));
    }

    /** Each node has its own token, and only web2 runs the job. */
    private Node startNode(String name, RedisProcess redis) throws Exception {
        Path file = Files.writeString(
                folder.resolve(name + ".yaml"), """
                redis: { waitAfterStart: false, uris: ["%s"] }
                http: { port: 0, token: token-of-%s, publicUrl: "http://%s:%d%s" }
                jobs: { price: { command: [export, --password=hunter2], directory: /tmp, nodes: [web2] } }
                """.formatted(redis.uri(), name, PUBLIC_HOST, port, PREFIX));
        Node node = new Node(new ConfigurationLoader(Map.of(), folder, List.of(), () -> name).load(file));
        node.deploy();
        node.awaitReady();
        return node;
    }

    private Nginx startNginx(Node node) throws Exception {
        Path users = Files.writeString(folder.resolve("users"), "alice:{PLAIN}secret\n");
        Path token = Files.writeString(
                folder.resolve("token.conf"), "proxy_set_header Coordinator-Authorization \"Bearer token-of-web1\";\n");
        String location = Files.readString(Path.of("conf/nginx.conf"))
                .replace("location / ", "location " + PREFIX + " ")
                .replace("/etc/nginx/coordinator-token.conf", token.toString())
                .replace("http://127.0.0.1:8085", node.url())
                .replace("/etc/nginx/coordinator.htpasswd", users.toString());
        return Nginx.start(folder, "server { listen 127.0.0.1:%d;\n%s }".formatted(port, location));
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
