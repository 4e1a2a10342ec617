package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard claims only what it knows, recovers after an outage, and acts only on what the operator saw. */
@Tag("slow")
final class DashboardAccuracyIT {
    private static final String PRICE = "[data-indexer=price]";
    private static final String FORM_ERROR = "#ask[open] .error";

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @SuppressWarnings("NullAway.Init") // set before each test
    private Chromium browser;

    @SuppressWarnings("NullAway.Init") // set before each test
    private BrowserPage page;

    @BeforeEach
    void start() throws Exception {
        browser = Chromium.start();
        redis.start();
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

    @Test
    void outageShowsAKilledRunAndFailedActionsAndLeavesNoStaleText() throws Exception {
        String settings = Fleet.settings("12s", "price", "stock", "feed").replace("stock: {", "stock: { ttl: 5m");
        Node node = fleet.start("web1", settings.replace("onInterrupt: repeat", "onInterrupt: fail"));
        node.request("price", "t-1");
        node.httpWithToken("PUT", "/api/pauses/feed");
        page.size(390, 740);
        open(node.url() + "/#/jobs/feed");
        enterToken();
        page.awaitText(PRICE + " .badge", "running on web1");

        redis.kill();
        exitWhenStopped(node.command("price"));
        // The node keeps trying to release the lock for one more TTL.
        page.awaitText(PRICE + " .strip title", "lock lost");
        assertThat(page.text(PRICE + " .cell-state")).startsWith("unknownlast run on web1: lock lost");
        assertThat(page.value("document.querySelector(\"[aria-label='Cancel price']\").hidden"))
                .isEqualTo(true);
        JsonObject status = new JsonObject(node.http("GET", "/api/status").body());
        assertThat(status.getJsonArray("indexers").getJsonObject(0).getMap())
                .containsEntry("indexer", "price")
                .containsEntry("state", "unknown")
                .containsEntry("held", null);

        clickInDialog("Resume");
        page.awaitText(".toast[role=alert]", "Could not resume feed: no lock store responds");
        page.await(isOnTop(".toast[role=alert] button"));
        page.click(".toast[role=alert] button");

        page.run("location.hash = '#/jobs/stock'; null");
        page.awaitText("#details-title", "stock");
        clickInDialog("Pause…");
        submit();
        page.awaitText(FORM_ERROR, "Could not pause stock: no lock store responds");
        page.await(isOnTop(FORM_ERROR));

        open(node.url() + "/?reloaded");
        page.awaitText("#foot", "Redis is unavailable");
        redis.start();
        page.awaitText("#stores", "redis: up");
        page.await("!document.getElementById('foot').textContent.includes('Redis is unavailable')");
        assertThat(node.request("stock", "t-2").getString("reason")).isEqualTo("recovery");
        open(node.url() + "/?again");
        page.awaitText("[data-indexer=stock] .cell-state", "for a restarted lock store, which grants locks in 4 min");
    }

    @Test
    void undecidedTriggerIsReportedAndRepeatedWithItsId() throws Exception {
        fleet.stop();
        fleet = new Fleet(redis, Duration.ofSeconds(20));
        Node node = fleet.start("web1", Fleet.settings("2m", "price"));
        open(node.url());
        page.click("[aria-label='Trigger price']");

        fleet.redisLink(node).holdRequests();
        submit();
        page.awaitText(FORM_ERROR, "The trigger of price is not confirmed, and the job may still run.");
        fleet.redisLink(node).deliver();
        node.command("price").exit(0);
        page.awaitText(PRICE + " .badge[data-state=ok]", "idle");

        submit();
        page.awaitText("#toasts", "No further run of price was started. Your earlier attempt may have");
        assertThat(fleet.count("lock-won", "price")).isEqualTo(1);
        page.click(PRICE + " .name");
        page.click("#details h3 a");
        page.awaitText("#run [data-fact=Trigger]", "by http:127.0.0.1");
    }

    @Test
    void outputAndRunPageReturnAfterAnOutage() throws Exception {
        // The page loads the newest events at its start, so the first of these runs is not among them.
        for (int number = 0; number < 25; number++) {
            writeCancelledRun("old" + number, Instant.now().minus(Duration.ofHours(72 - number)));
        }
        Node web1 = fleet.start(2, Fleet.settings("2m", "price")).get(0);
        Node web2 = fleet.node("web2");
        web2.request("price", "t-1");
        Command command = web2.command("price");
        command.print("10%\r99%");
        String link =
                "#/jobs/price/runs/" + web2.events().first("lock-won", "price").getString("runId");
        open(web1.url() + "/" + link);
        enterToken();
        page.awaitText("#run .output-tail", "99%");

        cutOff(fleet.redisLink(web2));
        page.await("/unavailable|Partial/.test(document.querySelector('#run .output-note').textContent)");
        page.await("document.querySelector('#run .output-box').innerText.includes('99%')");
        fleet.redisLink(web2).refuse(false);
        fleet.awaitListening();
        command.exit(0);
        page.await("document.querySelector('#run .output-part').textContent === '99%\\n'");

        cutOff(fleet.redisLink(web2));
        open(web1.url() + "/?reloaded" + link);
        enterToken();
        page.awaitText("#run .output-note", "Loading…");
        page.await("/unavailable|Partial/.test(document.querySelector('#run .output-note').textContent)");
        fleet.redisLink(web2).refuse(false);
        page.await("document.querySelector('#run .output-note').textContent === ''");
        page.awaitText("#run .output-part", "99%");

        cutOff(fleet.redisLink(web1));
        page.run("location.hash = '#/jobs/price/runs/old0'; null");
        page.awaitText("#run .error", "Redis is unavailable");
        fleet.redisLink(web1).refuse(false);
        page.awaitText("#run [data-fact=Outcome]", "cancelled by ann");
        page.awaitText("#run .moments", "web7: price cancelled by ann");
    }

    @Test
    void actionsApplyOnlyToTheRunOrPauseThatTheOperatorSaw() throws Exception {
        Node node = fleet.start(
                "web1", Fleet.settings("30s", "price").replace("price: {", "price: { schedule: '0 3 29 2 *'"));
        node.request("price", "t-1");
        open(node.url() + "/#/jobs/price");
        enterToken();

        clickInDialog("Cancel…");
        startNextRun(node, "t-2");
        submit();
        page.awaitText(FORM_ERROR, "Could not cancel price: the run has changed");
        page.click("#ask .quiet");
        clickInDialog("Release lock…");
        startNextRun(node, "t-3");
        submit();
        page.awaitText(FORM_ERROR, "Could not release the lock of price: the run has changed");
        page.click("#ask .quiet");
        assertThat(fleet.count("lock-revoked", "price")).isZero();

        clickInDialog("Pause…");
        node.httpWithToken("PUT", "/api/pauses/price?for=7d&by=ann&reason=migration");
        submit();
        page.awaitText(FORM_ERROR, "the job is now paused by ann for 7 d: migration");
        page.click("#ask .quiet");
        assertThat(node.http("GET", "/api/indexers/price").body()).contains("\"reason\":\"migration\"");

        clickInDialog("Cancel…");
        submit();
        exitWhenStopped(node.command("price"));
        page.awaitText("#details td", "cancelled by http@127.0.0.1");
        assertThat(page.text("#details td")).doesNotContain("lock lost");

        // The page asks for the token after the click, which leaves time for a change.
        page.reload();
        clickInDialog("Resume");
        page.awaitText("#ask-title", "token");
        node.httpWithToken("PUT", "/api/pauses/price?for=6d&by=bob");
        page.type("not-a-secret");
        page.press("Enter");
        page.awaitText(".toast[role=alert]", "Could not resume price: the pause has changed");
    }

    @Test
    void silenceOutlastsItsProblemAndUncheckedTokenIsNotTrusted() throws Exception {
        Node node = fleet.start("web1", Fleet.settings("30s", "price"));
        node.request("price", "t-1");
        node.command("price").exit(1);
        try (FaultProxy proxy =
                new FaultProxy("127.0.0.1", URI.create(node.url()).getPort())) {
            open("http://127.0.0.1:" + proxy.port());
            page.click("#token-button");
            page.click("#ask [type=checkbox]");
            page.type("wrong");
            cutOff(proxy);
            page.press("Enter");
            page.awaitText(FORM_ERROR, "The token could not be checked");
            page.await("localStorage.length === 0");
            page.click("#ask .quiet");
            proxy.refuse(false);
            node.request("price", "t-2");
            node.command("price").exit(1);
            page.awaitText("#attention-list", "2 times");
            page.awaitText("#attention-list", "Enter the token to see the reason.");
        }

        open(node.url());
        enterToken();
        page.click("[aria-label='Silence price']");
        submit();
        page.awaitText("#more-problems", "1 silenced: price (failing)");
        node.request("price", "t-3");
        node.command("price").exit(0);
        page.awaitText(PRICE + " .badge[data-state=ok]", "idle");
        page.awaitText(PRICE + " .tag", "silenced");
        page.await("document.getElementById('more-problems').textContent.startsWith('1 silenced: price')");
        page.awaitText("#attention-list [data-subject=price]", "End silence");
        page.click(PRICE + " .name");
        page.awaitText("#details [data-fact=Silenced]", "by http:127.0.0.1");
        clickInDialog("End silence");
        page.await("!document.querySelector('#attention-list li, " + PRICE + " .tag')");
    }

    @Test
    void navigationFollowsTheAddressAndOldCancellationsAreNamed() throws Exception {
        writeCancelledRun("first", Instant.now().minus(Duration.ofHours(20)));
        Node node = fleet.start(
                "web1",
                Fleet.settings("30s", "price", "stock", "feed").replace("feed: {", "feed: { schedule: '@daily'"));
        node.httpWithToken("PUT", "/api/pauses/feed?for=2d");
        for (int number = 0; number < 31; number++) {
            node.request("stock", "t-" + number);
            node.command("stock").exit(number == 30 ? 1 : 0);
            awaitReleases(node, "stock", number + 1);
        }
        open(node.url());
        page.awaitText(PRICE + " .cell-state", "on web7: cancelled by ann");
        page.awaitText("[data-indexer=feed] .cell-schedule", "skips ");

        page.run(
                "document.getElementById('timeline').dispatchEvent(new KeyboardEvent('keydown', { key: 'Home' })); null");
        page.awaitText("#timeline-said", "succeeded");

        page.click("#last-night");
        page.await("document.getElementById('range').value === 'night'");
        page.run("history.back()");
        page.await("document.getElementById('range').value === '0'");

        page.run("location.hash = '#/jobs/price/runs/first'; null");
        page.awaitText(".skip-link", "Skip to the run");
        page.run("document.querySelector('.skip-link').focus()");
        page.press("Enter");
        page.await("document.activeElement.textContent === 'Run of price' && location.hash.endsWith('first')");
    }

    /** Writes the events of a cancelled run as release 1.2.0 does, where only lock-revoked names the operator. */
    private void writeCancelledRun(String runId, Instant start) throws Exception {
        String owner = "web7:1:" + runId;
        JsonObject run = JsonObject.of("runId", runId, "owner", owner, "source", "schedule", "fence", 1);
        write(start, JsonObject.of("event", "lock-won", "reason", "trigger").mergeIn(run));
        write(
                start.plusSeconds(5),
                JsonObject.of("event", "lock-revoked", "by", "ann", "holder", "web7", "holderOwner", owner));
        write(
                start.plusSeconds(9),
                JsonObject.of("event", "released", "outcome", "lock-lost", "durationMs", 9000)
                        .mergeIn(run));
    }

    private void write(Instant at, JsonObject event) throws Exception {
        event.mergeIn(JsonObject.of("v", 1, "indexer", "price", "node", "web7", "at", at.toString()));
        fleet.probe().command("XADD", "indexer:history", at.toEpochMilli() + "-0", "event", event.encode());
    }

    /** Ends the run of price, starts another, and waits until the job's dialog follows it. */
    private void startNextRun(Node node, String triggerId) throws Exception {
        int ended = fleet.count("released", "price");
        node.command("price").exit(0);
        awaitReleases(node, "price", ended + 1);
        String runId = node.request("price", triggerId).getString("runId");
        page.await("document.querySelector('#details h3 a').href.endsWith('%s')".formatted(runId));
    }

    private static void awaitReleases(Node node, String job, int count) throws Exception {
        eventually(job + " has ended", () -> node.events().of("released", job).size() == count);
    }

    private static void exitWhenStopped(Command command) throws Exception {
        command.stopped().await(30, TimeUnit.SECONDS);
        command.exit(143);
    }

    private static void cutOff(FaultProxy link) {
        link.refuse(true);
        link.reset();
    }

    private void open(String url) throws Exception {
        page.open(url);
        page.await("document.body.dataset.ready === 'true'");
    }

    private void enterToken() throws Exception {
        page.click("#token-button");
        page.type("not-a-secret");
        page.press("Enter");
    }

    private void submit() throws Exception {
        page.click("#ask form .dialog-actions button");
    }

    private void clickInDialog(String label) throws Exception {
        String button = "[...document.querySelectorAll('#details .dialog-actions button')]"
                + ".find((button) => !button.hidden && button.textContent === '%s')".formatted(label);
        page.await("Boolean(%s)".formatted(button));
        page.run(button + "?.click()");
    }

    /** Whether a finger could touch the element. */
    private static String isOnTop(String selector) {
        return """
                [...document.querySelectorAll('%s')].some((node) => {
                  const { x, y, width, height } = node.getBoundingClientRect();
                  return document.elementFromPoint(x + width / 2, y + height / 2) === node;
                })""".formatted(selector);
    }
}
