package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.monitor.history.SampleRun;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job's record in the dashboard. The test leaves screenshots of the dialog in {@code target}. */
@Tag("slow")
final class DashboardRecordIT {
    private static final List<Integer> SIZES = List.of(1, 30, 400);

    private final Random random = new Random(1);

    @Test
    void dialogListsAndChartsResultsOfAnyAge(@TempDir Path state) throws Exception {
        try (Chromium browser = Chromium.start();
                TestStores stores = new TestStores()) {
            String yaml = stores.yaml(Setup.BOTH);
            RedisConnections redis = stores.connect(yaml).stores().redis();
            SIZES.forEach(nights -> addNights(redis, nights));
            Node node = new Node(
                    Fleet.configuration("web1", yaml + Fleet.settings("30s", "backup1", "backup30", "backup400")));
            node.storeRunsIn(state);
            node.deploy();
            try {
                node.awaitReady();
                pollSlowly(
                        "the node has seen the history",
                        () -> stores.redis()
                                .command("hexists", "indexer:history:completeness", "created")
                                .equals("1"));
                stores.redis().command("del", "indexer:history");
                BrowserPage page = browser.page();
                node.httpWithToken("PUT", "/api/pauses/backup30?by=alice&reason=storage%20migration");
                node.request("backup30", "tonight");
                for (int nights : SIZES) {
                    showsAllResults(page, node, nights);
                }
                fitsAPhone(page, node);
                opensAnExpiredRun(page);
                staysTruthfulWithoutRedis(page, node, stores);
            } finally {
                node.stop();
            }
        }
    }

    private static void showsAllResults(BrowserPage page, Node node, int nights) throws Exception {
        page.size(1100, 1100);
        for (String theme : List.of("light", "dark")) {
            page.prefer(theme);
            open(page, node, "backup" + nights);
            page.awaitText("#record .record-summary", (nights - nights / 23) + " succeeded");
            page.await("document.querySelector('#record .chart canvas') !== null");
            page.screenshot(Path.of("target", "record-%d-%s.png".formatted(nights, theme)));
        }
        page.run("document.querySelector('#record button:not([hidden])')?.click()");
        page.await("document.querySelectorAll('#record tbody a').length === " + nights);
        assertThat(page.text("#record .record-caveat")).contains("may be missing");
    }

    private static void fitsAPhone(BrowserPage page, Node node) throws Exception {
        page.size(390, 844);
        open(page, node, "backup30");
        page.awaitText("#record tbody", "paused by alice: storage migration");
        page.run("void document.querySelector('#record').scrollIntoView()");
        page.screenshot(Path.of("target", "record-phone.png"));
        assertThat(page.value(
                        "((box) => box.scrollWidth <= box.clientWidth)(document.querySelector('#record .scroll'))"))
                .isEqualTo(true);
    }

    private static void opensAnExpiredRun(BrowserPage page) throws Exception {
        page.click("#record button");
        page.click("#record tbody tr:nth-child(24) a");
        page.awaitText("#run [data-fact=Outcome]", "failed");
        page.awaitText("#run [data-fact='Exit code']", "1");
        page.click("#run .output-locked");
        page.awaitText("#ask-title", "token");
        page.type("not-a-secret");
        page.press("Enter");
        page.awaitText("#run", "it has expired on web1");
    }

    private static void staysTruthfulWithoutRedis(BrowserPage page, Node node, TestStores stores) throws Exception {
        stores.redisServer().saveAndStop();
        node.awaitOutageOfAllNodes();
        open(page, node, "backup1");
        page.awaitText("#record .record-caveat", "Redis is unavailable");
        node.publish("backup1");
        node.command("backup1").exit(0);
        page.awaitText("#record tbody", "web1 (MySQL only)");

        stores.redisServer().start();

        page.awaitText("#record .record-summary", "2 succeeded");
        assertThat(page.text("#record .record-caveat")).doesNotContain("unavailable");
    }

    private static void open(BrowserPage page, Node node, String job) throws Exception {
        page.open("about:blank");
        page.open(node.url() + "/#/jobs/" + job);
    }

    /** Publishes a nightly job that slows down over time, and fails every 23rd night. */
    private void addNights(RedisConnections redis, int nights) {
        Instant tonight = Instant.now().truncatedTo(ChronoUnit.DAYS).minus(Duration.ofHours(22));
        for (int ago = 1; ago <= nights; ago++) {
            Instant start = tonight.minus(Duration.ofDays(ago));
            boolean fails = ago % 23 == 0;
            SampleRun run = new SampleRun(
                    "backup" + nights, nights * 1000 - ago, start, fails ? "failed" : "succeeded", "schedule");
            long millis = fails ? 40_000 : 900_000 - ago * 1000L + random.nextInt(60_000);
            JsonObject end = SampleRun.JSON
                    .write(run.released())
                    .put("at", EventJson.timestamp(start.plusMillis(millis)))
                    .put("durationMs", millis)
                    .put("heldMs", millis);
            answer(redis.publishOnce(
                    EventReader.read(end, CoordinatorEvent.Released.class).orElseThrow(), () -> {}));
        }
    }
}
