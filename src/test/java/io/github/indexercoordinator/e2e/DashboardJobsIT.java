package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the dashboard shows slow, paused and missing jobs among many. The tests share two nodes, and use separate
 * jobs.
 */
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DashboardJobsIT {
    private final RedisProcess redis = new RedisProcess();
    private final Fleet fleet = Fleet.withLongTimeout(redis);
    private Instant historyTime = Instant.now().minus(Duration.ofHours(2));

    @SuppressWarnings("NullAway.Init") // set before the first test
    private Chromium browser;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private BrowserPage page;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private Node node;

    @BeforeAll
    void start() throws Exception {
        browser = Chromium.start();
        page = browser.page();
        redis.start();
        writeRuns("slowed", "succeeded", 4000, 4100, 35_000);
        writeRuns("quick", "succeeded", 12, 340, 45);
        writeRuns("crashed", "succeeded", 60_000);
        writeRuns("crashed", "failed", 20);
        writeOldPause();
        node = fleet.start(2, settings()).get(0);
        pauseTwice();
        open(node);
        page.click("#token-button");
        page.click("#ask [type=checkbox]");
        page.type("not-a-secret");
        page.press("Enter");
        page.await("localStorage.length === 1");
    }

    private static String settings() {
        int farMonth = Instant.now().atZone(ZoneOffset.UTC).plusMonths(6).getMonthValue();
        return """
                lock: { ttl: 30s, minInterval: 0s, killGrace: 200ms }
                defaults: { command: ["true"], directory: /tmp }
                jobs:
                  slowed: {}
                  quick: {}
                  crashed: {}
                  gaps: {}
                  feed: {}
                  prices: {}
                  mail: {}
                  orders: {}
                  report: {}
                  stock: { group: erp }
                  tax: { group: erp }
                  archive: { schedule: '@hourly', enabled: false }
                  upload: { expectSchedule: '@hourly' }
                  verify: { after: [upload] }
                  warmup: { expectEvery: 2h }
                """
                + IntStream.range(0, 12)
                        .mapToObj(number -> "  audit-%d: { schedule: '0 0 1 %d *' }%n".formatted(number, farMonth))
                        .collect(Collectors.joining());
    }

    private void writeRuns(String job, String outcome, int... durationsMs) throws Exception {
        for (int duration : durationsMs) {
            historyTime = historyTime.plusSeconds(120);
            JsonObject event = JsonObject.of("event", "released", "indexer", job, "node", "web1", "outcome", outcome)
                    .put("runId", UUID.randomUUID().toString())
                    .put("at", historyTime.toString())
                    .put("durationMs", duration);
            fleet.probe()
                    .command("XADD", "indexer:history", historyTime.toEpochMilli() + "-0", "event", event.encode());
        }
    }

    /** Writes the skip counters of an old pause, which are all that remains once its events have been trimmed. */
    private void writeOldPause() throws Exception {
        String hour = Instant.now().minus(Duration.ofHours(9)).toString().split(":", 2)[0];
        for (String name : List.of("web1", "web2")) {
            fleet.probe()
                    .command(
                            "HSET",
                            "indexer:history:skips:" + hour + "Z",
                            JsonArray.of("gaps", name, "paused", "").encode(),
                            "25");
        }
    }

    private void pauseTwice() throws Exception {
        for (int triggers : List.of(3, 2)) {
            pause(node, "gaps");
            for (int number = 0; number < triggers; number++) {
                String id = UUID.randomUUID().toString();
                node.request("gaps", id);
                fleet.node("web2").request("gaps", id);
            }
            assertThat(node.httpWithToken("DELETE", "/api/pauses/gaps")).contains("gaps");
            run("gaps", 0);
        }
        String lastId = node.events().of("lock-won", "gaps").get(1).getString("triggerId");
        for (int routine = 0; routine < 12; routine++) {
            fleet.node("web2").request("gaps", lastId);
        }
        eventually(
                "all skips are stored",
                () -> fleet.probe().command("XLEN", "indexer:history:skips").equals("22"));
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
    void jobRowShowsRunDurationsOnADesktopAndAPhone() throws Exception {
        open(node);
        assertThat(page.text(row("slowed"))).contains("took 35 s");
        List<Integer> slowed = heights("slowed");
        assertThat(slowed.get(2)).isGreaterThan(5 * slowed.get(1));
        assertThat(heights("quick"))
                .hasSize(3)
                .containsOnly(heights("quick").get(0))
                .allMatch(height -> height < slowed.get(2) / 2);
        assertThat(heights("crashed").get(1)).isGreaterThan(slowed.get(2) / 2);

        for (int width : List.of(390, 800, 1366)) {
            page.size(width, 800);
            page.await(element(row("slowed") + " .strip") + ".checkVisibility()");
            page.await("document.documentElement.scrollWidth <= " + width);
        }
    }

    @Test
    void jobDialogShowsRunResultsOnAPhoneWithoutScrollingSideways() throws Exception {
        open(node);
        page.size(390, 800);
        try {
            page.click(row("slowed") + " .name");
            page.awaitText("#details td:nth-child(2)", "succeeded");
            assertThat(page.value("""
                    document.querySelector('#details td:nth-child(2)').getBoundingClientRect().right
                      <= document.querySelector('#details table').parentElement.getBoundingClientRect().right""")).isEqualTo(true);
        } finally {
            page.size(1366, 800);
        }
    }

    @Test
    void jobDialogListsPastPausesAndIsNotReloadedByRoutineEvents() throws Exception {
        open(node);
        countAndBypassCachedReports();
        page.click(row("gaps") + " .name");
        page.awaitText("#skips", "The job was paused");
        assertThat(page.text("#skips li .muted").lines())
                .containsExactly("2 triggers skipped", "3 triggers skipped", "at least 25 triggers skipped");
        assertThat(page.text("#skips li .num").lines()).allMatch(time -> time.matches(".*\\d\\d:\\d\\d:\\d\\d"));
        assertThat(page.text("#skips")).contains("between ", "The history before ");

        page.awaitText("#skips", "Covers the 24 hours");
        page.run("loads = 0; null");
        skipReloadInterval();
        run("gaps", 0);
        page.await("document.querySelectorAll('#details tbody a').length === 3");
        assertThat(page.value("loads")).isEqualTo(0);
    }

    @Test
    void openJobDialogExplainsANewPauseAtOnceAndThenCountsItsSkips() throws Exception {
        open(node);
        countAndBypassCachedReports();
        page.run("globalThis.frozenTime = Date.now(); Date.now = () => frozenTime; null");
        page.click(row("prices") + " .name");
        page.awaitText("#skips", "None recorded.");

        pause(node, "prices");
        trigger("prices");
        assertThat(node.httpWithToken("DELETE", "/api/pauses/prices")).contains("prices");
        run("prices", 0);
        page.awaitText("#details tbody", "succeeded");
        assertThat(page.text("#skips")).contains("Updating", "paused").doesNotContain("None recorded");

        eventually(
                "the skip is stored",
                () -> fleet.probe()
                        .command("XRANGE", "indexer:history:skips", "-", "+")
                        .contains("prices"));
        page.run("frozenTime += 3000; null");
        page.awaitText("#skips", "1 trigger skipped");
    }

    @Test
    void missedSlotOrBriefDeploymentOutdatesTheSkipReportButLostRaceDoesNot() throws Exception {
        open(node);
        page.run("""
                import(new URL('contention.js', document.querySelector('script[type=module]').src)).then(({ outdatesReport }) => {
                  const at = new Date().toISOString();
                  const job = { runs: [{ triggerId: 'slot-1' }], queued: [{ at, reason: 'deployment' }] };
                  const skip = { event: 'skipped', reason: 'held', holder: 'web1', source: 'schedule', intoRunMs: 4900 };
                  const events = [{ ...skip, triggerId: 'slot-2' }, { event: 'lock-won', at }, { ...skip, triggerId: 'slot-1' }];
                  globalThis.outdated = events.map((event) => outdatesReport(event, job)).join();
                });
                null""");
        page.await("'outdated' in globalThis");
        assertThat(page.value("outdated")).isEqualTo("true,true,false");
    }

    @ParameterizedTest
    @CsvSource({"upload, exec are recorded only during a pause", "archive, slots of a disabled job are not recorded"})
    void jobDialogNamesTheKindsOfSkipsThatAreNotRecorded(String job, String caveat) throws Exception {
        open(node);
        countAndBypassCachedReports();
        page.click(row(job) + " .name");
        page.awaitText("#skips", "None recorded.");
        assertThat(page.text("#skips")).contains(caveat);
    }

    @Test
    void jobDialogSaysThatTheHistoryIsPartialWithoutRedis() throws Exception {
        Node alone =
                new Node(Fleet.configuration("solo", "redis: { topology: none }\n" + Fleet.settings("30s", "gaps")));
        alone.deploy();
        try {
            alone.awaitReady();
            pause(alone, "gaps");
            alone.request("gaps", "t-1");
            open(alone);
            page.click(row("gaps") + " .name");
            page.awaitText("#skips", "The history is partial.");
            assertThat(page.text("#skips li")).contains("The job was paused", "1 trigger skipped");
        } finally {
            alone.stop();
        }
    }

    @Test
    void jobRowMovesUpAfterALongWaitButNotForAShortRunOrWait() throws Exception {
        run("report", 1);
        open(node);
        page.awaitText("#attention-list", "report failed");
        List<String> jobs = List.of("report", "audit-0", "stock", "tax");
        assertThat(names()).containsSubsequence(jobs);

        List.of("report", "stock", "tax").forEach(this::trigger);
        page.awaitText(row("report") + " .badge", "running");
        page.awaitText(row("report") + " .cell-state .sub", "running for ");
        page.awaitText(row("tax") + " .badge", "waiting");
        assertThat(names()).containsSubsequence(jobs);

        // Advancing the browser's clock would not work, because each load of the overview corrects the page's time.
        page.run("""
                const realFetch = fetch;
                globalThis.fetch = async (url, options) => {
                  if (url.pathname !== '/api/status') return realFetch(url, options);
                  const status = await (await realFetch(url, options)).json();
                  const { waiting } = status.indexers.find(({ indexer }) => indexer === 'tax');
                  if (waiting) waiting.since = new Date(Date.now() - 120000).toISOString();
                  return Response.json(status);
                };
                null""");
        eventually("the long wait moves up", () -> names().indexOf("tax") < names().indexOf("audit-0"));
    }

    @Test
    void countButtonsAndSearchTextFilterJobsByState() throws Exception {
        pause(node, "feed");
        open(node);
        page.awaitText("#counts", "1 paused");
        focus("#filter");
        page.type("Paused");
        assertThat(names()).containsExactly("feed");
        activate("[data-count=total]");
        assertThat(names()).hasSize(27);

        activate("[data-count=paused]");
        assertThat(names()).containsExactly("feed");
        assertThat(page.text("#counts [aria-pressed=true]")).isEqualTo("1 paused");

        activate("[aria-label='Resume feed']");
        page.awaitText("#counts [aria-pressed=true]", "0 paused");
        assertThat(names()).isEmpty();
        awaitFocus("[data-count=paused]");
        page.press("Enter");
        assertThat(names()).hasSize(27);
        awaitFocus("[data-count=paused]");
    }

    @Test
    void focusMovesToTheButtonThatReplacesTheActivatedOne() throws Exception {
        open(node);
        page.size(1366, 400);
        activate("[aria-label='Pause mail']");
        activate("#ask form button");
        awaitFocus("[aria-label='Resume mail']");
        page.await("document.activeElement.getBoundingClientRect().top >= 0");
        page.press("Enter");
        awaitFocus("[aria-label='Pause mail']");

        activate("[aria-label='Trigger mail']");
        trigger("mail");
        page.awaitText(row("mail") + " .badge", "running");
        page.press("Escape");
        awaitFocus("[aria-label='Cancel mail']");
        node.command("mail").exit(0);
        awaitFocus("[aria-label='Trigger mail']");
    }

    @Test
    void focusedLinksKeepTheFocusWhenTheDashboardUpdates() throws Exception {
        run("orders", 1);
        open(node);
        for (String link : List.of("[data-subject=orders] .problem-run", "#timeline-labels a[title^=orders]")) {
            focus(link);
            run("orders", 1);
            List<JsonObject> runs = node.events().of("released", "orders");
            awaitFocus(link + "[href$='" + runs.get(runs.size() - 1).getString("runId") + "']");
        }

        activate("[data-subject=orders] .problem-text a");
        focus("#details tr:last-child a");
        run("orders", 0);
        page.awaitText("#details tbody", "succeeded");
        awaitFocus("#details tr:last-child a");

        focus("#details .output-download");
        run("orders", 0);
        page.await("document.querySelectorAll('#details tbody tr').length === 5");
        awaitFocus("#details .output-download");

        page.await(element("[data-subject=orders]") + " === null");
        page.press("Escape");
        awaitFocus("#overall *");
    }

    @Test
    void lastNightViewListsDueJobsWithoutARunBeforeJobsThatWereNotDue() throws Exception {
        open(node);
        page.click("#last-night");
        page.awaitText("#timeline-absent", "recorded run");
        assertThat(page.text("#timeline-absent").strip())
                .startsWith("Due, but no recorded run: upload, verify, and warmup.")
                .contains("Not due: archive, audit-0")
                .endsWith("and 3 more.");
    }

    private void open(Node server) throws Exception {
        String visit = "?" + UUID.randomUUID();
        page.open(server.url() + "/" + visit);
        page.awaitAcrossReloads("location.search === '" + visit + "' && document.body?.dataset.ready === 'true'");
    }

    /**
     * Counts the page's requests for contention reports, and bypasses the node's cache. The node caches one report for
     * each period, and keeps it longer on a slow machine.
     */
    private void countAndBypassCachedReports() {
        page.run("""
                const realFetch = fetch;
                globalThis.loads = 0;
                globalThis.fetch = (url, options) => {
                  if (url.pathname === '/api/contention' && url.search) {
                    loads++;
                    url.searchParams.set('since', new Date(new Date() - 86400000).toISOString());
                  }
                  return realFetch(url, options);
                };
                null""");
    }

    private void skipReloadInterval() {
        page.run("{ const real = Date.now; Date.now = () => real() + 3000; null }");
    }

    private static void pause(Node server, String job) throws Exception {
        assertThat(server.httpWithToken("PUT", "/api/pauses/" + job)).contains("remainingMs");
    }

    private void trigger(String job) {
        node.request(job, UUID.randomUUID().toString());
    }

    private void run(String job, int exitCode) throws Exception {
        int before = fleet.count("released", job);
        trigger(job);
        node.command(job).exit(exitCode);
        eventually(job + " has ended", () -> fleet.count("released", job) > before);
    }

    private List<String> names() {
        return page.text("#row-group .name").lines().toList();
    }

    private List<Integer> heights(String job) {
        Object heights = page.value(
                "[...%s.querySelectorAll('rect:not(.mark-none)')].map((mark) => mark.getAttribute('height')).join('\\n')"
                        .formatted(element(row(job))));
        return String.valueOf(heights).lines().map(Integer::valueOf).toList();
    }

    private void focus(String selector) throws Exception {
        page.await(element(selector) + "?.checkVisibility()");
        page.run(element(selector) + ".focus()");
    }

    private void activate(String selector) throws Exception {
        focus(selector);
        page.press("Enter");
    }

    private void awaitFocus(String selector) throws Exception {
        page.await("document.activeElement.matches(\"" + selector + "\") && document.activeElement.checkVisibility()");
    }

    private static String element(String selector) {
        return "document.querySelector(\"" + selector + "\")";
    }

    private static String row(String job) {
        return "[data-indexer=" + job + "]";
    }
}
