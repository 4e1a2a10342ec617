package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the dashboard's run pages and its view of last night, with 30 jobs. The tests share a fleet, and use separate
 * jobs.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DashboardRunPageIT {
    private static final String READY = "document.body.dataset.ready === 'true'";

    private final RedisProcess redis = new RedisProcess();
    private final Fleet fleet = new Fleet(redis);
    private int visits;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private Chromium browser;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private BrowserPage page;

    @BeforeAll
    void start() throws Exception {
        browser = Chromium.start();
        page = browser.page();
        redis.start();
        writeHistory();
        fleet.start(2, settings());
    }

    /** Returns the settings of 30 jobs. Only a node in its own process really runs the command of {@code verbose}. */
    private static String settings() {
        String[] jobs = Stream.concat(
                        Stream.of("weekly", "orders", "backup", "invoices", "verbose", "live", "stubbed"),
                        IntStream.range(0, 23).mapToObj(number -> "export-" + number))
                .toArray(String[]::new);
        return Fleet.settings("30s", jobs).replace("verbose: {", "verbose: { command: [seq, -f, 'line %g', '60000']");
    }

    /** Writes past runs to the history, most of them last night in the browser's time zone. */
    private void writeHistory() throws Exception {
        Instant evening = Instant.parse(
                String.valueOf(
                        page.value(
                                "{ const day = new Date(); day.setDate(day.getDate() - 1); day.setHours(19, 0, 0, 0); day.toISOString() }")));
        writeRun("weekly", "old", evening.minus(Duration.ofDays(6)), 7);
        writeRun("backup", "backup1", evening, 0);
        // The overview and the timeline load only recent runs at first, so the failed run is one of the oldest.
        for (int number = 1; number <= 40; number++) {
            writeRun("orders", "orders" + number, evening.plusSeconds(120L * number), number == 2 ? 3 : 0);
        }
    }

    private void writeRun(String job, String runId, Instant start, int exitCode) throws Exception {
        JsonObject run = JsonObject.of("v", 1, "indexer", job, "node", "web7", "runId", runId, "source", "schedule")
                .mergeIn(JsonObject.of("owner", "web7:1:" + runId, "fence", start.toEpochMilli()))
                .mergeIn(JsonObject.of("locks", List.of(job), "stores", List.of("redis")));
        write(
                start,
                JsonObject.of("event", "lock-won", "reason", "trigger", "ttlMs", 30_000)
                        .mergeIn(run));
        write(
                start.plusSeconds(90),
                JsonObject.of("event", "released", "outcome", exitCode == 0 ? "succeeded" : "failed")
                        .mergeIn(JsonObject.of("exitCode", exitCode, "durationMs", 90_000, "heldMs", 90_000))
                        .mergeIn(run));
    }

    private void write(Instant at, JsonObject event) throws Exception {
        String json = event.put("at", at.toString()).encode();
        fleet.probe().command("XADD", "indexer:history", at.toEpochMilli() + "-0", "event", json);
    }

    @BeforeEach
    void useDesktop() {
        page.size(1280, 900);
    }

    @AfterAll
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
            fleet.stop();
            redis.close();
        }
    }

    @Test
    void lastNightViewListsItsJobsAndLinksToAPastFailure() throws Exception {
        open("");
        page.click("#last-night");
        page.awaitText("#timeline-absent", "no recorded run: ");
        assertThat(page.text("#timeline-labels span").lines()).containsSubsequence("orders", "backup");
        assertThat(page.text("#timeline-summary")).contains("18:00:00 to ", " runs: ", " failed");
        assertThat(page.text("#timeline-summary"))
                .as("Redis has started since")
                .contains("The history may lack runs before ");
        assertThat(page.text("#timeline-absent")).doesNotContain("backup");

        page.click("#runs-table-box summary");
        page.awaitText("#runs-table", "backup");
        page.click("#runs-unsuccessful");
        assertThat(page.text("#runs-table")).contains("failed, exit code 3").doesNotContain("succeeded");

        Object position = page.value("scrollY");
        page.click("#timeline-labels a[aria-label^='orders: 1 failed']");
        page.awaitText(fact("Run"), "orders2");
        assertThat(page.text(fact("Exit code"))).isEqualTo("3");
        page.run("history.back()");
        page.await("location.hash === '#/night' && !document.getElementById('overview').hidden");
        assertThat(page.value("scrollY")).isNotEqualTo(0).isEqualTo(position);

        page.reload();
        page.awaitText("#timeline-absent", "no recorded run: ");
        page.run("{ const by = document.getElementById('rows-by'); by.value = 'node';"
                + " by.dispatchEvent(new Event('change')); null }");
        assertThat(page.text("#timeline-labels span").lines()).contains("web7").doesNotContain("orders");
    }

    @Test
    void dashboardShowsAFailureOnceAndLinksToItsRun() throws Exception {
        String runId = finishedRun("invoices", 4, List.of("<img src=x onerror=alert(1)>", "connection refused"));
        open("");
        enterToken("#token-button");
        page.awaitText("[data-subject=invoices]", "invoices failed on web2: connection refused");
        expandProblems();
        assertThat(String.valueOf(page.value("document.body.innerText")))
                .containsOnlyOnce("invoices failed")
                .containsOnlyOnce("connection refused");

        page.click("[data-subject=invoices] .problem-run");
        page.awaitText("#run .output", "<img src=x onerror=alert(1)>");
        assertThat(page.value("document.querySelectorAll('#run img').length")).isEqualTo(0);
        assertThat(page.value("location.hash")).isEqualTo("#/jobs/invoices/runs/" + runId);

        page.reload();
        page.awaitText(fact("Outcome"), "failed");
        assertThat(page.text("#run dd").lines()).contains("invoices", "web2", "4", "eventbus, id invoices-1", runId);
        assertThat(page.text("#run .output")).isBlank();
        enterToken("#run .output-locked");
        page.awaitText("#run .output", "connection refused");
    }

    @Test
    void runPageShowsTheErrorLineAfterTheJobHasRecovered() throws Exception {
        List<String> output = Stream.concat(
                        Stream.of("error: no such table"),
                        IntStream.range(0, 30).mapToObj(Integer::toString))
                .toList();
        String runId = finishedRun("export-22", 1, output);
        fleet.node("web2").request("export-22", "again");
        fleet.node("web2").command("export-22").exit(0);
        open("");
        page.awaitText("[data-indexer=export-22] .badge[data-state=ok]", "idle");

        open("#/jobs/export-22/runs/" + runId);
        enterToken("#run .output-locked");
        page.awaitText("#run .run-reason", "error: no such table");
    }

    @Test
    void phoneShowsJobsOnItsFirstScreenWhileSixProblemsAreOpen() throws Exception {
        for (int number = 0; number < 6; number++) {
            var unused = finishedRun("export-" + number, 1, List.of("error: the upload was refused. ".repeat(6)));
        }
        page.size(390, 844);
        open("");
        enterToken("#token-button");
        page.await("document.querySelectorAll('[data-subject^=export]').length === 6");
        page.awaitText("[data-subject^=export]", "the upload was refused");

        // A browser's own bars take about 180 of the 844 pixels.
        assertThat(page.value("document.querySelectorAll('#row-group .row')[1].getBoundingClientRect().bottom < 660"))
                .isEqualTo(true);
        assertThat(page.value("document.documentElement.scrollWidth")).isEqualTo(390);
        assertThat(page.text("#more-problems")).contains(" more: ", "(failing)");
        expandProblems();
        assertThat(page.value("[...document.querySelectorAll('#attention-list button')]"
                        + ".every((button) => button.checkVisibility())"))
                .isEqualTo(true);

        page.click("[data-subject=export-5] .problem-run");
        page.awaitText("#run .output", "the upload was refused");
        assertThat(page.value("document.documentElement.scrollWidth")).isEqualTo(390);
    }

    @Test
    void runPageFollowsARunUntilItEnds() throws Exception {
        Node node = fleet.node("web1");
        node.request("live", "live-1");
        Command command = node.command("live");
        command.print("step one");
        open("#/jobs/live/runs/" + node.events().first("lock-won", "live").getString("runId"));
        page.awaitText(fact("Outcome"), "running");
        enterToken("#token-button");
        page.awaitText("#run .output", "step one");

        command.print("step two");
        page.awaitText("#run .output", "step two");
        command.exit(0);
        page.awaitText(fact("Outcome"), "succeeded");
        page.awaitText("#run .moments", "live succeeded");
        page.awaitText("#run .output-part", "step one\nstep two");
    }

    @Test
    void oldRunIsLoadedByItsLinkAndSaysWhyItHasNoOutput() throws Exception {
        open("#/jobs/weekly/runs/old");
        page.awaitText(fact("Exit code"), "7");
        assertThat(page.text("#run dd").lines()).contains("weekly", "web7", "1 min 30 s", "failed", "schedule");
        enterToken("#run .output-locked");
        page.awaitText("#run .output-note", "The output of run old is unavailable: ");
    }

    @Test
    void malformedRunLinkIsExplained() throws Exception {
        open("#/jobs/weekly/runs/%E0");
        page.awaitText("#run .error", "%E0");
        page.click("#run a[href='#/']");
        page.await("document.getElementById('indexers').checkVisibility()");
    }

    @Test
    void fullOutputOfAnotherNodeIsPagedAndDownloaded(@TempDir Path folder, @TempDir Path downloads) throws Exception {
        RealNode web3 = RealNode.start(
                "web3",
                folder,
                "redis: { waitAfterStart: false, uris: ['%s/0'] }%n".formatted(redis.uri()) + settings());
        try {
            web3.awaitReady();
            open("");
            assertThat(web3.status("POST", "/api/triggers/verbose")).isEqualTo(202);
            page.awaitText("[data-indexer=verbose] .badge[data-state=ok]", "idle");
            page.click("[data-indexer=verbose] .name");
            page.click("#details td a");
            enterToken("#run .output-locked");
            page.awaitText("#run .output-tail", "line 60000");
            assertThat(page.text("#run .output-part")).startsWith("line 1\n").doesNotContain("line 60000");

            page.downloadTo(downloads);
            page.click("#run .output-download");
            Path file = downloads.resolve("verbose-" + page.text(fact("Run")) + ".log");
            eventually("the file is saved", () -> Files.exists(file) && Files.size(file) > 0);
            assertThat(Files.readAllLines(file))
                    .isEqualTo(IntStream.rangeClosed(1, 60_000)
                            .mapToObj(number -> "line " + number)
                            .toList());
            assertThat(page.value("performance.getEntries().some((entry) => entry.name.includes('not-a-secret'))"))
                    .isEqualTo(false);
        } finally {
            web3.process().close();
        }
    }

    /** The responses are stubbed, because a real node cannot be made to fail at a chosen chunk. */
    @Test
    void runPageExplainsPartialOutputAndAFailedDownload(@TempDir Path downloads) throws Exception {
        String runId = finishedRun("stubbed", 0, List.of("the end"));
        open("");
        page.downloadTo(downloads);
        page.run("""
                globalThis.chunks = { 0: { text: 'first\\n', next: 17 }, 17: { text: 'second\\n', partial: 'The disk was full.' } };
                const real = fetch;
                globalThis.fetch = async (url, options) => {
                  if (!url.pathname.endsWith('/full-output')) return real(url, options);
                  const chunk = chunks[url.searchParams.get('offset')];
                  return Response.json(chunk ?? { detail: 'web2 is unreachable.' }, { status: chunk ? 200 : 404 });
                };
                location.hash = '#/jobs/stubbed/runs/%s';
                null""".formatted(runId));
        enterToken("#run .output-locked");
        page.awaitText("#run .output-tail", "the end");
        page.click("#run .output-next");
        page.awaitText("#run .output-note", "Partial output: The disk was full.");
        assertThat(page.text("#run .output-part")).isEqualTo("second\n");
        page.click("#run .output-previous");
        page.awaitText("#run .output-part", "first");

        page.click("#run .output-download");
        page.awaitText("#run .output-progress", "The disk was full.");
        Path file = downloads.resolve("stubbed-" + runId + "-partial.log");
        eventually("the file is saved", () -> Files.exists(file) && Files.size(file) > 0);
        assertThat(file).hasContent("first\nsecond\n");

        page.run("delete chunks[17]; null");
        page.click("#run .output-download");
        page.awaitText("#run .output-progress", "no file was saved: web2 is unreachable.");
        page.click("#run .output-next");
        page.awaitText("#run .output-note", "web2 is unreachable.");
    }

    /** Runs a job on web2, and returns the run's id. */
    private String finishedRun(String job, int exitCode, List<String> output) throws Exception {
        Node node = fleet.node("web2");
        node.request(job, job + "-1");
        Command command = node.command(job);
        output.forEach(command::print);
        command.exit(exitCode);
        return node.events().first("released", job).getString("runId");
    }

    /** Opens the dashboard of web1. A unique query string forces a page load, which discards the token. */
    private void open(String fragment) throws Exception {
        String query = "?visit=" + ++visits;
        page.open(fleet.node("web1").url() + "/" + query + fragment);
        page.await("performance.getEntriesByType('navigation')[0]?.name.includes('%s') && %s".formatted(query, READY));
    }

    private void enterToken(String button) throws Exception {
        page.await("Boolean(document.querySelector('%s')?.checkVisibility())".formatted(button));
        page.click(button);
        page.awaitText("#ask-title", "token");
        page.type("not-a-secret");
        page.press("Enter");
    }

    private void expandProblems() throws Exception {
        page.click("#more-problems");
    }

    private static String fact(String name) {
        return "#run [data-fact='" + name + "']";
    }
}
