package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.node.http.TokenProof;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.SelfSigned;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with one token behind nginx, which terminates TLS and sends each request to the next node. */
@Tag("slow")
final class LoadBalancerIT {
    private static final String TOKEN = "token-of-the-fleet";
    private static final String LOOPBACK = "127.0.0.1";

    /**
     * Loopback in IPv4-mapped form. A node that listens here requires the token for every request, as in a container,
     * but other hosts cannot reach it.
     */
    private static final String PROTECTED = "::ffff:127.0.0.1";

    @TempDir
    private Path folder;

    private final int port = Ports.free();
    private final RedisProcess redis = new RedisProcess();
    private final List<Node> nodes = new ArrayList<>();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    private void startFleet(String host) throws Exception {
        started.push(redis.start());
        Files.writeString(folder.resolve("coordinator.yaml"), """
                redis: { waitAfterStart: false, uris: ["%s"] }
                http: { host: "%s", port: 0, token: %s, publicUrl: "https://127.0.0.1:%d/" }
                jobs: { price: { command: [export], directory: /tmp, nodes: [web1] } }
                """.formatted(redis.uri(), host, TOKEN, port));
        for (String name : List.of("web1", "web2", "web3")) {
            nodes.add(startNode(name));
        }
    }

    private Node startNode(String name) throws Exception {
        Node node = new Node(new ConfigurationLoader(Map.of(), folder, List.of(), () -> name)
                .load(folder.resolve("coordinator.yaml")));
        node.deploy();
        started.push(node::stop);
        node.awaitReady();
        return node;
    }

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable part : started) {
            part.close();
        }
    }

    @Test
    void dashboardTriggersAndFollowsARunThroughALoadBalancer() throws Exception {
        startFleet(PROTECTED);
        BrowserPage page = openDashboard();
        enterToken(page);
        page.click("[aria-label='Trigger price']");
        page.click("#ask form button");
        ScriptedLauncher.Command command = nodes.get(0).command("price");
        page.awaitText("[data-indexer=price]", "running on web1");
        page.click("[data-indexer=price] .name");
        command.print("disk full");
        page.awaitText("#details .output", "disk full");
        command.exit(1);

        page.awaitText("[data-subject=price]", "failed on web1: disk full");
        page.awaitText("#connection", "live");
    }

    @Test
    void everyNodeAcceptsTheTokenChallengesOfAllNodesWhileRedisIsDown() throws Exception {
        startFleet(PROTECTED);
        redis.kill();

        for (Node challenger : nodes) {
            for (Node node : nodes) {
                assertThat(prove(challenger, node, TOKEN, "/api/runs/x/output").statusCode())
                        .isEqualTo(404);
                assertThat(prove(challenger, node, "a guess", "/api/runs/x/output")
                                .statusCode())
                        .isEqualTo(401);
            }
        }
    }

    @Test
    void requestKeepsItsBodyWhileAnUnknownChallengeKeyIsLookedUp() throws Exception {
        startFleet(PROTECTED);
        assertThat(redis.command("del", "indexer:history:records:challenge-key"))
                .contains("1");
        String proof = TokenProof.answer(new Secret(TOKEN), challengeOf(startNode("web4")), "PUT /api/pauses/price");
        HttpRequest request = HttpRequest.newBuilder(URI.create(nodes.get(0).url() + "/api/pauses/price"))
                .header("Authorization", proof)
                .PUT(HttpRequest.BodyPublishers.ofString(
                        JsonObject.of("reason", "stocktaking").encode()))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("stocktaking");
    }

    @Test
    void everyNodeFindsOutputByTheRunIdAlone() throws Exception {
        startFleet(PROTECTED);
        String path = "/api/runs/" + finishRun() + "/output";

        for (Node node : nodes) {
            assertThat(prove(node, node, TOKEN, path).body()).contains("42 products");
        }
    }

    @Test
    void dashboardShowsAndRetriesFailedLoadsOfTheOverview() throws Exception {
        startFleet(LOOPBACK);
        Path fault = fail("/api/overview", 401);
        BrowserPage page = openDashboard();
        page.awaitText("#stale", "401");
        assertThat(page.text("#connection")).isNotEqualTo("live");
        assertThat(page.text("#timeline-summary")).doesNotContain("No recorded runs");
        Files.delete(fault);
        page.awaitText("#connection", "live");
        assertThat(page.text("#rows")).contains("price");

        for (String path : List.of("/api/status", "/api/locks")) {
            fault = fail(path, 502);
            page.awaitText("#stale", "502");
            assertThat(page.text("#connection")).isNotEqualTo("live");
            Files.delete(fault);
            page.awaitText("#connection", "live");
        }
    }

    @Test
    void refusedEventStreamIsRetriedWithTheSameToken() throws Exception {
        startFleet(PROTECTED);
        BrowserPage page = openDashboard();
        enterToken(page);
        Path fault = fail("/api/events", 401);
        page.run("dispatchEvent(new Event('online')); null");
        page.awaitText("#connection", "token required");
        Files.delete(fault);

        page.awaitText("#connection", "live");
        assertThat(page.value("document.getElementById('ask').open")).isEqualTo(false);
    }

    @Test
    void dashboardShowsAndRetriesAFailedScriptLoad() throws Exception {
        startFleet(LOOPBACK);
        Path fault = fail("/dashboard/model.js", 502);
        BrowserPage page = openDashboard();
        page.awaitAcrossReloads("document.getElementById('stale').textContent.includes('could not be loaded')");
        Files.delete(fault);

        page.awaitAcrossReloads("document.getElementById('connection').textContent === 'live'");
    }

    @Test
    void dashboardShowsAndRetriesFailedLoadsOfRuns() throws Exception {
        startFleet(PROTECTED);
        String run = finishRun();
        BrowserPage page = openDashboard();
        enterToken(page);
        Path history = fail("/api/history", 502);
        page.click("#last-night");
        page.awaitText("#timeline-summary", "could not be loaded");
        Path output = fail("/api/runs/" + run + "/full-output", 502);
        page.run("location.hash = '#/jobs/price/runs/" + run + "'; null");
        page.awaitText("#run", "The output could not be loaded");
        page.awaitText("#run", "The events could not be loaded");
        Files.delete(history);
        Files.delete(output);

        page.await("!document.getElementById('run').textContent.includes('could not be loaded')");
        page.click("#run a[href='#/']");
        page.await("!document.getElementById('timeline-summary').textContent.includes('could not be loaded')");
    }

    private String finishRun() throws Exception {
        Node node = nodes.get(0);
        String run = node.request("price", "first").getString("runId");
        ScriptedLauncher.Command command = node.command("price");
        command.print("42 products");
        command.exit(0);
        eventually("the run ends", () -> !node.events().of("released", "price").isEmpty());
        return run;
    }

    private static String challengeOf(Node node) throws Exception {
        return node.http("GET", "/api/runs/x/output")
                .headers()
                .allValues("WWW-Authenticate")
                .get(1);
    }

    private static HttpResponse<String> prove(Node challenger, Node node, String token, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + path))
                .header("Authorization", TokenProof.answer(new Secret(token), challengeOf(challenger), "GET " + path))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static void enterToken(BrowserPage page) throws Exception {
        page.await("document.body.dataset.ready === 'true' || document.getElementById('ask').open");
        page.run("document.getElementById('token-button').click(); null");
        page.run("document.querySelector('#ask input[type=password]').focus()");
        page.type(TOKEN);
        page.click("#ask input[type=checkbox]");
        page.click("#ask form button");
        page.await("localStorage.length === 1"); // Only an accepted token is remembered.
        page.reload();
        page.await("document.body.dataset.ready === 'true'");
    }

    /** Makes nginx answer a path with this status until the returned file is deleted. */
    private Path fail(String path, int status) throws IOException {
        Path marker = folder.resolve(status + path);
        Files.createDirectories(marker.resolveSibling(""));
        return Files.createFile(marker);
    }

    private BrowserPage openDashboard() throws Exception {
        Nginx.assumeInstalled();
        SelfSigned tls = SelfSigned.of("127.0.0.1", folder);
        String servers = nodes.stream()
                .map(node -> "server " + URI.create(node.url()).getAuthority() + ";")
                .collect(Collectors.joining());
        started.push(Nginx.start(folder, """
                upstream nodes { %s }
                server {
                  listen 127.0.0.1:%d ssl;
                  ssl_certificate %s;
                  ssl_certificate_key %s;
                  root %s;
                  if (-f $document_root/401$uri) { return 401; }
                  if (-f $document_root/502$uri) { return 502; }
                  location / {
                    proxy_pass http://nodes;
                    proxy_http_version 1.1;
                    proxy_set_header Host $http_host;
                  }
                }
                """.formatted(servers, port, tls.certificate(), tls.key(), folder)));
        Chromium browser = Chromium.start();
        started.push(browser);
        BrowserPage page = browser.page();
        page.acceptAnyCertificate();
        page.open("https://127.0.0.1:" + port + "/");
        return page;
    }
}
