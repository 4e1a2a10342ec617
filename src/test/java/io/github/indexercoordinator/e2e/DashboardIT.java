package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard in a browser: its content, its actions, accessibility and the token. */
@Tag("slow")
final class DashboardIT {
    private static final String PRICE = "[data-indexer=price]";
    private static final String PRICE_PROBLEM = "#attention-list [data-subject=price]";
    private static final String CANCEL_PRICE = PRICE + " [aria-label='Cancel price']";

    private final RedisProcess redis = new RedisProcess();
    private final Fleet fleet = new Fleet(redis);

    @SuppressWarnings("NullAway.Init") // set before each test
    private Chromium browser;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Node node;

    @SuppressWarnings("NullAway.Init") // set before each test
    private BrowserPage page;

    @BeforeEach
    void start() throws Exception {
        browser = Chromium.start();
        redis.start();
        node = fleet.start("web1", Fleet.settings("3s", "price", "stock"));
        page = browser.page();
    }

    @AfterEach
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
            fleet.stop();
            redis.close();
        }
    }

    private void open() throws Exception {
        open(node.url());
    }

    private void open(String url) throws Exception {
        page.open(url);
        page.await("document.body.dataset.ready === 'true'");
    }

    @Test
    void dashboardIsUsableWithTheKeyboardAlone() throws Exception {
        open();
        tabTo("document.activeElement.textContent === 'price'");
        page.press("Enter");
        page.await("document.getElementById('details').open");
        page.press("Escape");
        page.await("!document.getElementById('details').open && document.activeElement.textContent === 'price'");
        page.await("location.hash === ''");
        page.press("Enter");
        page.await("document.getElementById('details').open");
        tabTo("document.activeElement.textContent === 'Trigger…'");
        page.press("Enter");
        page.awaitText("#ask-title", "Run price now?");
        page.press("Enter");
        page.awaitText("#details .toast", "price has started on web1.");
        page.awaitText(PRICE + " .badge", "running on web1");
        page.press("Escape");
        page.await("!document.getElementById('details').open");
        tabTo("document.activeElement.id === 'timeline'");
        page.press("ArrowRight");
        page.awaitText("#timeline-said", "price on web1");
        page.press("Enter");
        page.awaitText("#run [data-fact=Outcome]", "running");
        assertThat(page.value("document.activeElement.textContent")).isEqualTo("Run of price");
        page.run("history.back()");
        page.await("document.activeElement.id === 'timeline'");
        assertEquals(List.of(), page.problems());
    }

    private void tabTo(String focusCondition) throws Exception {
        for (int i = 0; i < 60 && !Boolean.TRUE.equals(page.value(focusCondition)); i++) {
            page.press("Tab");
        }
        assertEquals(true, page.value(focusCondition), focusCondition);
    }

    @Test
    void dashboardFitsAPhoneAndFollowsTheColorScheme() throws Exception {
        page.size(360, 740);
        open();
        node.request("price", "t-1");
        page.awaitText(PRICE + " .badge", "running on web1");
        assertEquals(true, page.value("document.documentElement.scrollWidth <= 360"), "it scrolls sideways");
        assertEquals(
                true,
                page.value("document.querySelector('" + PRICE + "').getBoundingClientRect().bottom < 370"),
                "the first job is not on the upper half of the first screen");
        Object light = page.value("getComputedStyle(document.body).backgroundColor");
        page.prefer("dark");
        assertNotEquals(light, page.value("getComputedStyle(document.body).backgroundColor"));
        page.click(PRICE + " .name");
        page.await("document.getElementById('details').open");
        assertEquals(
                true,
                page.value("document.getElementById('details').scrollWidth"
                        + " <= document.getElementById('details').clientWidth"),
                "the dialog scrolls sideways");
        assertEquals(List.of(), page.problems());
    }

    @Test
    void everyJobAndRunHasItsOwnUrl() throws Exception {
        node.request("price", "t-1");
        Command command = node.command("price");
        command.print("no space left on device");
        command.exit(1);
        String run = node.events().first("released", "price").getString("runId");

        open(node.url() + "/#/jobs/price");
        page.awaitText("#details", "price failed on web1");
        page.click("#details td a");
        page.await("location.hash === '#/jobs/price/runs/%s'".formatted(run));
        page.awaitText("#run [data-fact=Outcome]", "failed");
        assertThat(page.value("document.getElementById('details').open")).isEqualTo(false);
        page.awaitText("#run .moments", "web1 started price");
        page.click("#run .output-locked");
        page.type("not the token");
        page.press("Enter");
        page.awaitText("#ask", "This is not the token of web1.");
        page.run("document.querySelector('#ask input').select()");
        page.type("not-a-secret");
        page.press("Enter");
        page.awaitText("#run .output", "no space left on device");

        page.run("history.back()");
        page.awaitText("#details[open] .output", "no space left on device");
        page.press("Escape");
        page.await("location.hash === '' && !document.getElementById('details').open");
    }

    @Test
    void runMissedInARedisOutageIsShownUntilTheJobRuns() throws Exception {
        open();
        redis.kill();
        page.awaitText("#attention-list", "redis is unavailable to");
        assertEquals("unavailable", node.request("price", "t-1").getString("reason"));
        redis.start();
        page.awaitText(PRICE_PROBLEM, "missed a run");
        page.await("document.querySelector('" + PRICE + " .tag') !== null");
        page.await("document.querySelector('[data-kind=store-down]') === null");
        node.request("price", "t-2");
        page.awaitText(PRICE + " .badge", "running on web1");
        page.await("document.querySelector('" + PRICE + " .tag') === null");
    }

    @Test
    void dashboardExplainsAHiddenReasonAndAPrefixedLineAndChartsASingleRun() throws Exception {
        node.request("price", "t-1");
        node.command("price").exit(1);
        open();
        page.awaitText(PRICE_PROBLEM, "Enter the token to see the reason.");

        page.run("""
                Promise.all([import('./dashboard/schedule.js'), import('./dashboard/times.js')]).then(([schedule, times]) => {
                  document.body.dataset.schedule = schedule.scheduleText({ after: [], lock: { startable: false } });
                  document.body.dataset.labels = new Set(times.axisTimes(null, [0, 86400, 172800])).size;
                })""");
        page.await("document.body.dataset.labels === '3'");
        assertThat(page.value("document.body.dataset.schedule")).isEqualTo("started by cron or exec");
        page.click(PRICE + " .name");
        page.await("document.querySelector('#details .chart canvas') !== null");
        assertEquals(List.of(), page.problems());
    }

    @Test
    void collapsedProblemOnAPhoneOmitsTheTokenHint() throws Exception {
        node.request("price", "t-1");
        node.command("price").exit(1);
        open();
        page.awaitText(PRICE_PROBLEM, "Enter the token");

        page.size(390, 740);

        page.await("!document.querySelector('#attention-list').innerText.includes('Enter the token')");
    }

    @Test
    void runThatEndedDuringARedisOutageIsNotBlamedOnItsNode() throws Exception {
        open();
        page.run("""
                Promise.all([import('./dashboard/runs.js'), import('./dashboard/words.js')]).then(([runs, words]) => {
                  const all = [['redis'], ['redis', 'mysql'], ['mysql']].map((stores, start) => ({ stores, start }));
                  runs.closeFollowed(new Map(all.entries()));
                  document.body.dataset.outcomes = all.map((run) => words.outcome(run)).join();
                })""");
        page.await("'outcomes' in document.body.dataset");
        assertThat(page.value("document.body.dataset.outcomes")).isEqualTo("its node died,result unknown,running");
    }

    @Test
    void failingJobIsStillShownWhileRedisIsDown() throws Exception {
        open();
        node.request("price", "t-1");
        node.command("price").exit(1);
        page.awaitText(PRICE_PROBLEM, "price failed on web1");
        redis.kill();
        page.awaitText(PRICE + " .badge", "unknown");
        page.awaitText(PRICE + " .sub", "last run on web1: failed");
        assertThat(page.text(PRICE_PROBLEM)).startsWith("price failed on web1");
        assertThat(page.text(PRICE + " .tag")).isEqualTo("failing");
        redis.start();
        page.awaitText(PRICE + " .badge", "failing");
    }

    @Test
    void twoHundredJobsAreCollapsedAndTheRunningCountFiltersThem() throws Exception {
        String[] many = IntStream.range(0, 200).mapToObj(i -> "export-" + i).toArray(String[]::new);
        Node big = fleet.start("web2", Fleet.settings("3s", many));
        big.request("export-99", "t-1");
        open(big.url());
        page.click("[data-count=running]");
        page.awaitText("#row-group .row:only-child", "export-99");
        page.click("[data-count=total]");
        assertEquals(true, page.value("document.documentElement.scrollHeight < 3000"), "the page is too long");
        page.click("#more");
        page.await("document.querySelectorAll('#row-group .row').length === 200");
        page.await("document.activeElement.matches('#row-group .row:nth-child(41) .name')");
    }

    @Test
    void axeFindsNoSeriousAccessibilityViolation() throws Exception {
        page.bypassContentSecurityPolicy();
        open();
        node.request("price", "t-1");
        node.request("price", "t-2");
        page.awaitText(PRICE + " .badge", "running on web1");
        node.request("stock", "t-3");
        node.command("stock").exit(0);
        page.awaitText("[data-indexer=stock] .badge[data-state=ok]", "idle");
        page.click("#runs-table-box summary");
        page.run(axe() + "; null");
        for (String scheme : List.of("light", "dark")) {
            page.prefer(scheme);
            assertEquals("[]", violations(), scheme);
        }
        page.click(PRICE + " .name");
        page.await("document.getElementById('details').open");
        assertEquals("[]", violations(), "details");
        page.click("#details td a");
        page.awaitText("#run .moments", "web1 started price");
        assertThat(violations()).as("the run's page").isEqualTo("[]");
    }

    private @Nullable Object violations() {
        return page.value("axe.run().then((found) => JSON.stringify(found.violations"
                + ".filter((each) => ['serious', 'critical'].includes(each.impact))"
                + ".map((each) => [each.id, each.nodes.map((node) => node.html)])))");
    }

    private static String axe() throws IOException {
        try (InputStream in =
                DashboardIT.class.getResourceAsStream("/META-INF/resources/webjars/axe-core/4.6.3/axe.min.js")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void pauseAndReleaseUseTheTokenWithoutSendingOrStoringIt() throws Exception {
        open();
        node.request("price", "t-1");
        page.awaitText(PRICE + " .badge", "running on web1");
        var unused = page.value(
                "sent = '', real = fetch, fetch = (path, options) => (sent += JSON.stringify(options), real(path, options)), 0");
        page.click(PRICE + " .name");
        page.click("#details .dialog-actions button:nth-child(2)");
        page.click("#ask form button");
        page.awaitText("#ask-title", "token");
        page.type("not-a-secret");
        page.press("Enter");
        page.await("!" + isHidden("[aria-label='Resume price']"));
        page.click("[aria-label='Resume price']");
        page.await(isHidden("[aria-label='Resume price']"));

        page.click("#details .dialog-actions button:nth-child(4)");
        page.awaitText("#ask-title", "Release the lock of price?");
        page.click("#ask form .dialog-actions button");
        exitWhenStopped(node.command("price"));
        page.awaitText("#details td", "cancelled by http@127.0.0.1");
        // The token is neither sent nor stored: while the node is down, any process on its host could answer the next
        // request or serve the next page.
        assertEquals(true, page.value("sent.includes('Proof ') && !sent.includes('not-a-secret')"));
        assertEquals(0, page.value("localStorage.length + sessionStorage.length"));
        // The browser itself logs the 401 response that asked for the token.
        assertTrue(page.problems().stream().allMatch(problem -> problem.contains("401")), page.problems()::toString);
    }

    @Test
    void tokenIsRememberedOnlyWhileTheUserWantsIt() throws Exception {
        open(node.url() + "/#/jobs/price");
        page.click("#token-button");
        page.click("#ask [type=checkbox]");
        page.type("wrong");
        page.press("Enter");
        page.awaitText("#ask", "This is not the token of web1.");
        assertThat(page.value("localStorage.length")).isEqualTo(0);
        page.run("document.querySelector('#ask input').select()");
        page.type("not-a-secret");
        page.press("Enter");
        page.await("localStorage.length === 1");

        page.reload();
        page.awaitText("#details [data-fact=Command]", "true");
        page.click("#token-button");
        page.click("#ask [type=checkbox]");
        page.click("#ask form button");
        page.await("localStorage.length === 0");
        page.reload();
        page.awaitText("#details [data-fact=Command]", "hidden until you enter the token");
    }

    @Test
    void healthyJobIsGreenAndShowsItsSchedule() throws Exception {
        Node scheduled = startNodeWith("schedule: '0 3 29 2 *', scheduleZone: Asia/Tokyo, timeout: 2h");
        assertThat(page.text(PRICE + " .badge")).as("before its first run").isEqualTo("idle");
        scheduled.request("price", "t-1");
        scheduled.command("price").exit(0);

        page.awaitText(PRICE + " .badge[data-state=ok]", "idle");
        assertThat(page.text(PRICE + " .cell-schedule"))
                .startsWith("0 3 29 2 * (Asia/Tokyo)")
                .containsPattern("next \\d{4}-02-2[89] \\d\\d:\\d\\d:00 \\(your time\\)$");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Timeout]", "2 h");
        assertThat(page.value(isHidden("#details [data-fact=Settings]"))).isEqualTo(true);
        assertThat(dialogActions()).contains("Trigger");
    }

    @Test
    void jobThatNoNodeCanStartOffersNoTrigger() throws Exception {
        var unused = startNodeWith("command: [], expectSchedule: '@daily'");
        page.awaitText(PRICE + " .cell-schedule", "expected @daily");
        assertThat(page.text(PRICE + " .cell-schedule")).contains("next ~");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Triggers]", "no live node can start this job");
        assertThat(dialogActions()).contains("Pause").doesNotContain("Trigger");
    }

    @Test
    void jobRowOffersTriggerAndPauseOnAPhone() throws Exception {
        page.size(390, 740);
        open();
        assertThat(page.value(isHidden(".key-fallback")))
                .as("the legend's entry for MySQL is hidden")
                .isEqualTo(true);
        assertThat(page.value(isHidden("[aria-label='Pause price']"))).isEqualTo(false);
        page.click("[aria-label='Trigger price']");
        page.click("#ask form button");
        page.awaitText(PRICE + " .badge", "running on web1");
        page.click("[aria-label='Pause price']");
        page.awaitText("#ask-title", "Pause price");
    }

    @Test
    void runStartedFromAStoredTriggerIsNotLabeledQueued() throws Exception {
        open();
        assertThat(page.value("import('./dashboard/words.js')"
                        + ".then((words) => words.whyStarted({ reason: 'queued', source: 'schedule' }))"))
                .isEqualTo("source: schedule");
    }

    @Test
    void stoppedRunThatKeepsItsLockIsShownAsStoppingWithoutCancel() throws Exception {
        open();
        assertThat(page.value("""
                Promise.all([import('./dashboard/state.js'), import('./dashboard/cancel.js')]).then(([state, cancel]) => {
                  const lock = { held: true, holder: 'web1', state: 'running', stopping: true, maintenanceSession: 42 };
                  const job = { lock, runs: [], queued: [] };
                  return [...state.stateWords(job, Date), cancel.canCancel(job)].join('|');
                })"""))
                .isEqualTo("stopping|on web1; waiting for table maintenance in MySQL session 42|false");
    }

    @Test
    void displayedCommandKeepsItsQuotes() throws Exception {
        var unused = startNodeWith("command: \"set -a; . ./.env; bin/feed 'a b' c\"");
        page.click("#token-button");
        page.type("not-a-secret");
        page.press("Enter");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Command]", "bin/feed");
        assertThat(page.text("#details [data-fact=Command]"))
                .isEqualTo("/bin/sh -c 'set -a; . ./.env; bin/feed '\\''a b'\\'' c'");
    }

    @Test
    void disabledJobShowsItsDescriptionAndAllSchedules() throws Exception {
        Node disabled = startNodeWith("enabled: false, description: '<b>Prices</b>',"
                + " schedule: ['0,30 6 * * *', '@weekly'], scheduleZone: Asia/Tokyo");
        assertThat(page.text(PRICE + " .badge")).isEqualTo("disabled");
        assertThat(page.text(PRICE + " .description")).isEqualTo("<b>Prices</b>");
        assertThat(page.text(PRICE + " .cell-schedule")).isEqualTo("0,30 6 * * * and @weekly (Asia/Tokyo)");

        disabled.request("price", "t-1");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Description]", "<b>Prices</b>");
        page.click("#details summary");
        page.awaitText("#details", "it was disabled");
        assertThat(dialogActions()).doesNotContain("Trigger");
    }

    @Test
    void eightJobsFitOnALaptopBelowFourProblems() throws Exception {
        String[] jobs =
                IntStream.range(0, 15).mapToObj(i -> "nightly-export-" + i).toArray(String[]::new);
        fleet.stop(node);
        Node busy = fleet.start("web2", Fleet.settings("30s", jobs).replace(": {}", ": { schedule: '0 3 29 2 *' }"));
        for (String job : List.of(jobs).subList(0, 4)) {
            busy.request(job, "t-1");
            Command command = busy.command(job);
            command.print("error: the upload was refused. ".repeat(6));
            command.exit(1);
        }
        page.size(1366, 768);
        open(busy.url());
        page.click("#token-button");
        page.type("not-a-secret");
        page.press("Enter");
        page.await("[...document.querySelectorAll('#attention-list li')]"
                + ".filter((item) => item.innerText.includes('was refused')).length === 4");

        // A browser's own bars take about 110 of the 768 pixels.
        assertThat((Integer) page.value(
                        "Math.ceil(document.querySelectorAll('#row-group .row')[7].getBoundingClientRect().bottom)"))
                .isLessThanOrEqualTo(658);
        assertThat(page.text("#row-group .name").lines()).hasSize(15);
    }

    private static void exitWhenStopped(Command command) throws Exception {
        command.stopped().await(30, TimeUnit.SECONDS);
        command.exit(143);
    }

    private String dialogActions() {
        return String.valueOf(page.value("document.querySelector('#details .dialog-actions').innerText"));
    }

    @Test
    void dashboardCancelStopsTheRunAndDropsTheQueuedTriggerAfterConfirmation() throws Exception {
        Node queueing = startNodeWith("whenBusy: queue");
        assertThat(page.value(isHidden(CANCEL_PRICE))).isEqualTo(true);
        queueing.request("price", "t-1");
        queueing.request("price", "t-2");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Waiting]", "another run of this job");
        page.press("Escape");

        page.click(CANCEL_PRICE);
        page.awaitText("#ask", "This stops the run on web2 and drops the pending run.");
        page.click("#ask .dialog-actions .quiet");
        page.await("!document.getElementById('ask').open");
        assertThat(page.text(PRICE + " .badge")).isEqualTo("running on web2");

        confirmCancellation();
        page.awaitText("#toasts", "price: stopping the run on web2; dropped the pending run.");
        page.awaitText(PRICE + " .badge", "idle");
        exitWhenStopped(queueing.command("price"));
        page.awaitText(PRICE + " .cell-state", "on web2: cancelled");
        page.await(isHidden(CANCEL_PRICE));
        assertThat(fleet.count("lock-won", "price")).isEqualTo(1);
    }

    @Test
    void dashboardCancelDropsAPendingRetry() throws Exception {
        Node retrying = startNodeWith("retries: [1h]");
        retrying.request("price", "t-1");
        retrying.command("price").exit(1);
        page.awaitText(PRICE + " .cell-state", "for its retry");

        confirmCancellation();
        page.awaitText("#toasts", "price: dropped the pending retry.");
        page.awaitText(PRICE + " .badge", "failing");
        page.await(isHidden(CANCEL_PRICE));
    }

    /** Edits the node's responses in the browser, so this test covers only the page. */
    @Test
    void removedJobIsMarkedAndCanOnlyBeCancelled() throws Exception {
        open();
        node.request("price", "t-1");
        page.run("""
                const real = fetch;
                globalThis.fetch = async (url, options) => {
                  const response = await real(url, options);
                  if (!/api.(status|overview)$/.test(url.pathname)) return response;
                  const json = await response.json();
                  json.indexers.find((job) => job.indexer === 'price').removed = true;
                  return Response.json(json, { headers: response.headers });
                };
                null""");
        page.awaitText(PRICE + " .tag", "not in this configuration");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Configuration]", "was removed, or only other nodes define it");
        assertThat(dialogActions()).contains("Cancel").doesNotContain("Trigger", "Pause");
        page.press("Escape");

        assertThat(page.value(isHidden(CANCEL_PRICE))).isEqualTo(false);
        confirmCancellation();
        page.awaitText("#toasts", "price: stopping the run on web1");
    }

    @Test
    void silencedProblemIsCollapsedUntilTheSilenceIsEnded() throws Exception {
        String problem = PRICE_PROBLEM;
        node.request("price", "t-1");
        node.command("price").exit(1);
        open();
        page.awaitText(problem, "critical · failing");

        page.click(problem + " button");
        page.awaitText("#ask-title", "Silence price");
        page.press("Tab");
        page.type("supplier <b>is</b> down");
        page.press("Enter");
        page.awaitText("#ask-title", "token");
        page.type("not-a-secret");
        page.press("Enter");
        page.awaitText(problem + "[data-tone=dim]", "by http:127.0.0.1: supplier <b>is</b> down");
        assertThat(page.value(isHidden(problem))).isEqualTo(true);
        assertThat(page.text("#more-problems")).startsWith("1 silenced: price (failing)");
        page.click("#more-problems");
        assertThat(page.text(problem)).contains("critical · failing", "Silenced until", "End silence");

        tabTo("document.activeElement.textContent === 'End silence'");
        page.press("Enter");
        page.awaitText(problem + "[data-tone=bad]", "critical · failing");
        assertThat(page.text(problem)).doesNotContain("Silenced until");
        assertThat(page.value("document.activeElement.getAttribute('aria-label')"))
                .isEqualTo("Silence price");
    }

    /** Replaces the node with one whose job {@code price} has this setting, and opens its dashboard. */
    private Node startNodeWith(String setting) throws Exception {
        fleet.stop(node);
        Node replacement = fleet.start("web2", Fleet.settings("3s", "price").replace("price: {", "price: {" + setting));
        open(replacement.url());
        return replacement;
    }

    private void confirmCancellation() throws Exception {
        page.click(CANCEL_PRICE);
        page.awaitText("#ask-title", "Cancel price?");
        page.click("#ask .danger");
        page.awaitText("#ask-title", "token");
        page.type("not-a-secret");
        page.press("Enter");
    }

    private static String isHidden(String selector) {
        return "!document.querySelector(\"" + selector + "\").checkVisibility()";
    }

    @Test
    void deploymentIsShownSeparatelyFromJobResults(@TempDir Path folder) throws Exception {
        Files.writeString(
                folder.resolve("deploy.yaml"),
                "node: ci\nredis: { waitAfterStart: false, uris: ['%s'] }\n".formatted(redis.uri())
                        + Fleet.settings("30s", "price", "stock"));
        node.request("price", "t-1");
        var running = node.command("price");
        open();

        try (CoordinatorProcess deployment = CoordinatorProcess.start(
                folder, "-c", "deploy.yaml", "exec", "--all", "--wait=1m", "--", "sh", "-c", "read line; exit 3")) {
            page.awaitText("#deployment", "A deployment on ci is waiting for running jobs.");
            running.exit(0);
            page.awaitText(PRICE + " .cell-state", "last run");
            page.awaitText("#deployment", "Deployment in progress: exec --all on ci. ");
            assertThat(page.text("#row-group .badge").lines()).containsExactly("idle", "idle");
            assertThat(page.value(isHidden(CANCEL_PRICE))).isEqualTo(true);
            node.request("stock", "t-2");
            page.awaitText("[data-indexer=stock] .cell-state", "for the deployment");
            page.await("!" + isHidden("[aria-label='Cancel stock']"));
            deployment.type("\n");
            assertThat(deployment.exitCode()).isEqualTo(3);
        }
        page.await("document.getElementById('deployment').textContent === ''");
        page.awaitText("[data-indexer=stock] .badge", "running on web1");
        assertFailedDeploymentIsShownApart();
        open(node.url() + "/?reloaded");
        assertFailedDeploymentIsShownApart();
        assertThat(page.problems()).isEmpty();
    }

    private void assertFailedDeploymentIsShownApart() throws Exception {
        page.awaitText("[data-kind=exec-failed]", "The deployment (exec --all) failed on ci");
        page.awaitText(PRICE + " .badge[data-state=ok]", "idle");
        assertThat(page.value("document.querySelector('" + PRICE + " .strip').getAttribute('aria-label')"))
                .isEqualTo("recent runs: 1 succeeded");
        page.click("#runs-table-box summary");
        page.awaitText("#runs-table", "deployment (exec --all)");
    }

    @Test
    void pageOfAPastRunExplainsItsSkips() throws Exception {
        Instant then = Instant.now().minus(6, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS);
        write("indexer:history", then.minusSeconds(300), event("lock-won", "web7", then.minusSeconds(300)));
        write("indexer:history:skips", then, skip(then));
        write(
                "indexer:history",
                then.plusSeconds(60),
                event("released", "web7", then.plusSeconds(60))
                        .put("outcome", "succeeded")
                        .put("durationMs", 360_000));
        open(node.url() + "/#/jobs/price/runs/r7");

        page.awaitText("#run .moments", "web8 skipped price");
        page.awaitText("#run .moments", "web7 was running it, 5 min into its run; 42 s left on its lease");
        assertThat(page.text("#run [data-fact=Started]"))
                .isEqualTo(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss")
                        .format(then.minusSeconds(300).atZone(ZoneId.systemDefault())));
        assertEquals(List.of(), page.problems());
    }

    private void write(String stream, Instant at, JsonObject event) throws Exception {
        fleet.probe().command("XADD", stream, at.toEpochMilli() + "-0", "event", event.encode());
    }

    private static JsonObject event(String name, String node, Instant at) {
        return new JsonObject()
                .put("v", 1)
                .put("event", name)
                .put("indexer", "price")
                .put("node", node)
                .put("at", at.toString())
                .put("runId", "r7");
    }

    private static JsonObject skip(Instant at) {
        JsonObject skip = event("skipped", "web8", at)
                .put("reason", "held")
                .put("holder", "web7")
                .put("remainingMs", 42_000)
                .put("intoRunMs", 300_000);
        skip.remove("runId");
        return skip;
    }

    @Test
    void markupInEventsIsShownAsPlainText() throws Exception {
        open();
        String markup = "<img src=x onerror=alert(1)>";
        JsonObject event =
                event("released", markup, Instant.now()).put("indexer", markup).put("outcome", markup);
        fleet.probe().command("PUBLISH", "indexer:events:released:price", event.encode());
        JsonObject down =
                event("store-down", markup, Instant.now()).put("store", markup).put("error", markup);
        fleet.probe().command("PUBLISH", "indexer:events:store-down", down.encode());
        page.click("#runs-table-box summary");
        page.awaitText("#runs-table", markup);
        page.awaitText("#said", markup + " cannot use " + markup);
        assertEquals(0, page.value("document.querySelectorAll('main img, #said img').length"));
        assertEquals(List.of(), page.problems());
    }

    @Test
    void dashboardReportsALostConnectionAndCatchesUpAfterReconnecting() throws Exception {
        int port = URI.create(node.url()).getPort();
        FaultProxy proxy = new FaultProxy("127.0.0.1", port);
        try {
            open("http://127.0.0.1:" + proxy.port());
            page.awaitText("#connection", "live");
            proxy.refuse(true);
            proxy.reset();
            page.awaitText("#stale", "Last updated at");
            node.request("price", "t-1");
            proxy.refuse(false);
            page.awaitText("#connection", "live");
            page.awaitText(PRICE + " .badge", "running on web1");
            page.await("document.getElementById('stale').hidden");
        } finally {
            proxy.close();
        }
    }
}
