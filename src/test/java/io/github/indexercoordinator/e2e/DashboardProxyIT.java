package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nginx recipe in docs/dashboard.md, with a login and a path prefix, in a browser. */
@Tag("slow")
final class DashboardProxyIT {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");

    /** Browsers resolve names under localhost to the loopback address themselves. */
    private static final String PUBLIC_HOST = "ops.localhost";

    @TempDir
    private Path folder;

    private final int port = Ports.free();

    @Test
    void documentedRecipeServesTheDashboardBehindALogin() throws Exception {
        assumeTrue(Files.isExecutable(NGINX), "nginx is not installed");
        Node node = startNode();
        Process nginx = startNginx(node);
        try (Chromium browser = Chromium.start()) {
            String direct = "http://127.0.0.1:" + port + "/coordinator/";
            assertThat(Eventually.persistently(() -> status(HttpRequest.newBuilder(URI.create(direct + "api/status")))))
                    .isEqualTo(401);
            assertThat(status(HttpRequest.newBuilder(URI.create(node.url() + "/api/status"))
                            .header("Origin", "http://other.localhost")))
                    .isEqualTo(403);

            BrowserPage page = browser.page();
            page.open("http://alice:secret@" + PUBLIC_HOST + ":" + port + "/coordinator/");
            page.await("document.body.dataset.ready === 'true'");
            page.click("[aria-label='Trigger price']");
            page.awaitText("#ask-title", "Run price now?");
            assertThat(node.events().of("lock-won", "price")).isEmpty();
            page.click("#ask form button");
            page.awaitText("#feed", "web1 started price");

            ScriptedLauncher.Command command = node.command("price");
            command.print("\033[31mdisk full\033[0m " + Character.toString(0x202e) + "abc");
            command.exit(1);
            page.click("[aria-label='Pause price']");
            page.click("#ask form button");
            page.awaitText("#ask-title", "token");
            page.run(
                    "new MutationObserver(() => window.wasStale ||= !stale.hidden).observe(stale, {attributes: true})");
            page.type("not-a-secret");
            page.press("Enter");
            page.awaitText("[data-indexer=price] .badge", "paused");
            page.awaitText("[data-subject=price]", "disk full \\u202eabc");
            assertThat(page.value("Boolean(window.wasStale)")).isEqualTo(false);

            page.click("[data-indexer=price] .name");
            page.awaitText("#details [data-fact=Command]", "export --password=***");
            page.click("#details td a");
            page.awaitText("#run .output", "disk full \\u202eabc");
            page.reload();
            page.awaitText("#run [data-fact=Outcome]", "failed");
            assertThat(page.value("location.pathname")).isEqualTo("/coordinator/");
            assertThat(node.http("GET", "/api/status").body()).doesNotContain("--password");
        } finally {
            nginx.destroy();
            nginx.waitFor();
            node.stop();
        }
    }

    private Node startNode() throws Exception {
        Path file = Files.writeString(folder.resolve("coordinator.yaml"), """
                redis: { topology: none }
                http: { port: 0, token: not-a-secret, publicUrl: "http://%s:%d/coordinator/" }
                indexers: { price: { command: [export, --password=hunter2], directory: /tmp } }
                """.formatted(PUBLIC_HOST, port));
        Node node = new Node(new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file));
        node.deploy();
        return node;
    }

    private Process startNginx(Node node) throws IOException {
        Matcher recipe =
                Pattern.compile("(?s)```nginx\n(.*?)```").matcher(Files.readString(Path.of("docs/dashboard.md")));
        assertThat(recipe.find()).isTrue();
        Path users = Files.writeString(folder.resolve("users"), "alice:{PLAIN}secret\n");
        String location = recipe.group(1)
                .replace("http://127.0.0.1:8085", node.url())
                .replace("/etc/nginx/coordinator.htpasswd", users.toString());
        Path file = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path temp;
                  proxy_temp_path temp;
                  fastcgi_temp_path temp;
                  uwsgi_temp_path temp;
                  scgi_temp_path temp;
                  server {
                    listen 127.0.0.1:%d;
                    %s
                  }
                }
                """.formatted(port, location));
        return new ProcessBuilder(NGINX.toString(), "-e", "stderr", "-p", folder.toString(), "-c", file.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static int status(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
