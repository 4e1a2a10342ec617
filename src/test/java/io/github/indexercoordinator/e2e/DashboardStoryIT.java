package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's dashboard shows what happens in a fleet with two stores, without a reload of the page. */
@Tag("slow")
final class DashboardStoryIT {
    private final RedisProcess redis = new RedisProcess();
    private final MariadbProcess mariadb = new MariadbProcess();
    private final Fleet fleet = new Fleet(redis);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        redis.start();
        fleet.stop();
        redis.close();
        mariadb.close();
    }

    @Test
    void dashboardShowsRaceSkipCrashTakeoverAndFallback() throws Exception {
        try (Chromium browser = Chromium.start()) {
            redis.start();
            mariadb.start();
            String settings = settings();
            Node web1 = fleet.start("web1", settings);
            RealNode web2 = RealNode.start("web2", folder, redisPart() + settings);
            try {
                web2.awaitReady();
                BrowserPage page = browser.page();
                page.open(web1.url());
                page.await("document.body.dataset.ready === 'true'");
                page.click("#runs-table-box summary");

                showRaceAndSkip(page, web1, web2);
                showCrashAndTakeover(page, web1, web2);
                showStoreOutage(page, web1);

                assertEquals(List.of(), page.problems());
            } finally {
                web2.process().close();
            }
        }
    }

    private void showRaceAndSkip(BrowserPage page, Node web1, RealNode web2) throws Exception {
        fleet.trigger("stock", "t-1");
        page.awaitText(row("stock") + " .badge", "running on web");
        awaitSkip(page, "stock", "web");

        assertEquals(202, web2.status("POST", "/api/triggers/price?id=t-2"));
        page.awaitText(row("price") + " .badge", "running on web2");
        page.awaitText(row("price") + " .cell-state", "for ");
        assertEquals("skipped", web1.request("price", "t-3").getString("event"));
        awaitSkip(page, "price", "web1: web2");
    }

    private static void awaitSkip(BrowserPage page, String job, String nodes) throws Exception {
        page.click(row(job) + " .name");
        page.awaitText("#details[open] [data-fact='Skips in 24 h']", " on " + nodes);
        page.awaitText("#details[open] [data-fact=Lease]", "renewed");
        page.click("#details .dialog-head button");
        page.await("location.hash === ''");
    }

    private static void showCrashAndTakeover(BrowserPage page, Node web1, RealNode web2) throws Exception {
        // Records all screen reader announcements, because each replaces the last, and web1 may take over stock too.
        page.run("""
                window.announced = '';
                const said = document.querySelector('#said');
                new MutationObserver(() => window.announced += said.textContent).observe(said, { childList: true });
                """);
        web2.process().close();
        page.awaitText(row("price") + " .badge", "running on web1");
        page.awaitText("#runs-table", "its node died");
        page.awaitText("#runs-table", "taken over from web2");
        page.await("window.announced.includes('web1 runs price: taken over from web2')");
        web1.command("price").exit(0);
        page.awaitText(row("price") + " .badge[data-state=ok]", "idle");
    }

    private void showStoreOutage(BrowserPage page, Node web1) throws Exception {
        redis.kill();
        page.awaitText("[data-store=redis]", "redis: down");
        // Until the killed node counts as gone, its last heartbeat reports both stores as up, and web1 would delay its
        // own runs in favor of that node.
        pollSlowly(
                "web1 knows that no node has both stores",
                () -> web1.http("GET", "/api/status").body().contains("redis is unavailable to"));
        page.awaitText("#attention-list", "redis is unavailable to");
        web1.request("search", "t-4");
        page.awaitText(row("search") + " .badge", "running on web1");
        page.awaitText("#runs-table", "MySQL only");
        redis.start();
        page.awaitText("[data-store=redis]", "redis: up");
        page.await("document.querySelector('[data-kind=store-down]') === null");
    }

    private static String row(String indexer) {
        return "[data-indexer=" + indexer + "]";
    }

    private String redisPart() {
        return "redis: { waitAfterStart: false, uris: [\"%s/0\"], commandTimeout: 500ms }%n".formatted(redis.uri());
    }

    private String settings() {
        return """
                mysql: { uri: "%s", commandTimeout: 500ms }
                lock: { ttl: 3s, heartbeat: 300ms, killGrace: 200ms }
                defaults: { command: [sleep, "60"], directory: /tmp, onInterrupt: repeat }
                indexers: { price: {}, stock: {}, search: {} }
                """.formatted(mariadb.uri("shop"));
    }
}
