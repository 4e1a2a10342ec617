package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.CurrentStatus;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;

/** Three node processes on one lock store, observed through the command line and web1's HTTP interface. */
final class MonitoredFleet implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    final String store;
    final Site site = new Site("nights");
    final BrowserPage page;
    private final NotificationSink sink = new NotificationSink();
    private final List<String> expectedNotifications = new ArrayList<>();
    private final FaultProxy storeProxy;
    private final String storeSettings;

    /** The exit code and output of a command. */
    record Result(int exitCode, String text) {}

    private MonitoredFleet(String store, int port, IntFunction<String> settings, BrowserPage page) throws IOException {
        this.store = store;
        this.page = page;
        storeProxy = new FaultProxy("127.0.0.1", port);
        storeSettings = sink.settings() + settings.apply(storeProxy.port());
    }

    static MonitoredFleet onRedis(RedisProcess redis, BrowserPage page) throws IOException {
        return new MonitoredFleet(
                "redis",
                redis.port(),
                "redis: { waitAfterStart: false, uris: [\"redis://127.0.0.1:%d\"], commandTimeout: 3s }"::formatted,
                page);
    }

    static MonitoredFleet onMysql(MariadbProcess mysql, BrowserPage page) throws IOException {
        return new MonitoredFleet(
                "mysql",
                mysql.port(),
                port -> "redis: { topology: none }\nmysql: { uri: \"%s\", commandTimeout: 3s }"
                        .formatted(MariadbProcess.uri(port, "shop")),
                page);
    }

    /** Starts the nodes and opens the dashboard with the token. Each node runs {@code sitemap} in its own directory. */
    void start() throws Exception {
        Files.createDirectory(file("web1"));
        site.startNodes(this::settings, "web1", "web2", "web3");
        page.bringToFront();
        page.open(url("web1"));
        page.await("document.body.dataset.ready === 'true'");
        page.click("#token-button");
        page.type("not-a-secret");
        page.press("Enter");
    }

    private String settings(String node) {
        return """
                %s
                lock: { ttl: 30s, heartbeat: 2s, killGrace: 1s, minInterval: 0s }
                defaults: { command: ["true"], directory: "%s" }
                indexers:
                  invoices: { command: [sh, -c, "test -e fixed || { cat error.txt; exit 1; }"] }
                  erp_sync: { command: [sh, -c, "while test -e stuck; do sleep 1; done"], hungAfter: 1m }
                  sitemap: { directory: "%s" }
                  stock: { expectEvery: 25s }
                """.formatted(storeSettings, site.folder(), file(node));
    }

    Path file(String name) {
        return site.folder().resolve(name);
    }

    void setStoreDown(boolean down) {
        storeProxy.refuse(down);
        if (down) {
            storeProxy.reset();
        }
    }

    /** Sends a trigger to one node, which therefore runs the job. */
    void trigger(String node, String job) throws Exception {
        URI address = URI.create(url(node) + "/api/triggers/" + job + "?id=" + UUID.randomUUID());
        HttpResponse<String> answer = HTTP.send(
                HttpRequest.newBuilder(address)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
    }

    /** Runs a job on one node and waits for its end. */
    void run(String node, String job) throws Exception {
        Object before = new JsonObject(get("/api/indexers/" + job)).getValue("fence");
        trigger(node, job);
        eventually(job + " has run", () -> {
            JsonObject now = new JsonObject(get("/api/indexers/" + job));
            return !Objects.equals(before, now.getValue("fence")) && Boolean.FALSE.equals(now.getValue("held"));
        });
    }

    /** Waits for a problem, and checks that every interface shows the same one. */
    @CanIgnoreReturnValue
    Problem awaitProblem(String kind, String subject, String summaryPart) throws Exception {
        Problem.Key key = new Problem.Key(kind, subject);
        eventually(
                store + " reports " + key,
                LIMIT,
                () -> problems().stream()
                        .anyMatch(problem ->
                                problem.key().equals(key) && problem.summary().contains(summaryPart)));
        Problem problem = problems().stream()
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow();

        assertThat(problemsIn(command("status", "--json").text()))
                .filteredOn(each -> each.key().equals(key))
                .singleElement()
                .returns(problem.severity(), Problem::severity)
                .returns(problem.remedy(), Problem::remedy);
        assertThat(command("status").text()).containsIgnoringWhitespaces(summaryPart, problem.remedy());
        assertThat(command("doctor").text()).contains(summaryPart);
        Result check = command("status", "--check");
        assertThat(check.text()).contains("[" + kind + "] " + subject);
        assertThat(check.exitCode()).isBetween(problem.severity() == Problem.Severity.CRITICAL ? 2 : 1, 2);
        awaitGauge(kind, 1);
        page.bringToFront();
        page.awaitText(selector(kind, subject), summaryPart);
        expectNotification("opened", kind, subject);
        awaitNotifications("opened");
        // Waits separately for the mail. A different node may send it, and that node's outage reaches the 30 s
        // notification threshold a little later.
        long opened = expectedNotifications.stream()
                .filter(message -> message.startsWith("opened"))
                .count();
        eventually(store + " mails " + kind + " " + subject, () -> countInMails("Next step: ") >= opened);
        return problem;
    }

    /** Waits until no interface shows the problem. */
    void awaitResolved(String kind, String subject) throws Exception {
        Problem.Key key = new Problem.Key(kind, subject);
        eventually(
                store + " resolves " + key,
                () -> problems().stream().map(Problem::key).noneMatch(key::equals));
        eventually("status agrees", () -> !command("status", "--check").text().contains("[" + kind + "] " + subject));
        awaitGauge(kind, 0);
        page.bringToFront();
        page.await("document.querySelector('" + selector(kind, subject) + "') === null");
        expectNotification("resolved", kind, subject);
    }

    private void expectNotification(String status, String kind, String subject) {
        expectedNotifications.add(status + " " + kind + " " + subject);
    }

    /** Waits for the expected notifications with this status. */
    void awaitNotifications(String status) throws Exception {
        for (String message : expectedNotifications) {
            if (message.startsWith(status)) {
                int count = Collections.frequency(expectedNotifications, message);
                eventually(
                        store + " notifies " + message,
                        () -> Collections.frequency(webhookMessages(), message) >= count);
            }
        }
    }

    private List<String> webhookMessages() {
        return sink.requests("/hook").stream()
                .map(NotificationSink.Request::body)
                .flatMap(body -> problemsIn(body.encode()).stream()
                        .map(problem -> body.getString("status") + " " + problem.kind() + " " + problem.subject()))
                .toList();
    }

    /** The number of lines in all mails that start with the text. */
    private long countInMails(String text) throws Exception {
        long count = 0;
        for (MimeMessage mail : sink.mails()) {
            count += mail.getContent()
                    .toString()
                    .lines()
                    .filter(line -> line.startsWith(text))
                    .count();
        }
        return count;
    }

    /** Checks that each target received the awaited notifications and nothing else. One mail may list several. */
    void assertNoOtherNotifications() throws Exception {
        assertThat(webhookMessages()).containsExactlyInAnyOrderElementsOf(expectedNotifications);
        assertThat(countInMails("Next step: ")).isEqualTo(expectedNotifications.size() / 2);
        int removed = 2; // These two problems ended without a recovery: the forgotten node and the cancelled run.
        assertThat(countInMails("No longer applies")).isEqualTo(1);
        assertThat(countInMails("Cancelled by ")).isEqualTo(1);
        assertThat(countInMails("Resolved")).isEqualTo(expectedNotifications.size() / 2 - removed);
    }

    /** Stops a node cleanly and starts it again. */
    void restart(String node) throws Exception {
        site.node(node).process().destroy();
        assertThat(site.node(node).awaitExit()).isZero();
        site.end(site.node(node));
        site.startNodes(this::settings, node);
    }

    private void awaitGauge(String kind, int count) throws Exception {
        String sample = "indexer_problems{kind=\"" + kind + "\"} " + count + ".0";
        eventually(sample, () -> get("/metrics").contains(sample));
    }

    private static String selector(String kind, String subject) {
        return "#attention-list [data-kind=" + kind + "][data-subject=" + subject + "]";
    }

    /** The problems in a report that is newer than this call. */
    List<Problem> problems() throws Exception {
        return problemsIn(CurrentStatus.read(() -> get("/api/status")).encode());
    }

    private static List<Problem> problemsIn(String status) {
        return new JsonObject(status)
                .getJsonArray("problems").stream()
                        .map(json -> Problem.fromJson((JsonObject) json).orElseThrow())
                        .toList();
    }

    /** Reads from web1 without the token. */
    String get(String path) throws Exception {
        return HTTP.send(
                        HttpRequest.newBuilder(URI.create(url("web1") + path)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String url(String node) {
        return "http://127.0.0.1:" + site.node(node).port();
    }

    /** Runs a command with web1's configuration. */
    Result command(String... arguments) {
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), site.folder(), List.of(), () -> "web1");
        CliEnvironment host = new CliEnvironment(
                () -> Duration.ofNanos(System.nanoTime()), Map.of("PATH", "/usr/bin:/bin"), ScriptedLauncher::new);
        StringWriter text = new StringWriter();
        int exitCode = CommandLines.create(named -> loader.load(file("web1.yaml")), configuration -> 0, host)
                .setOut(new PrintWriter(text, true))
                .setErr(new PrintWriter(text, true))
                .execute(arguments);
        return new Result(exitCode, text.toString());
    }

    @Override
    public void close() throws IOException {
        site.close();
        storeProxy.close();
        sink.close();
    }
}
