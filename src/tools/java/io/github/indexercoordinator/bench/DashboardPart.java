package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the browser's CPU load for an open dashboard with 200 jobs and ten events a second, and the delay until an
 * event is shown.
 */
final class DashboardPart implements Bench.Part {
    private static final int INDEXERS = 200;
    private static final Duration WARMING = Duration.ofSeconds(20);
    private static final Duration MEASURED = Duration.ofSeconds(60);
    // Each trigger causes three events: one node wins the lock, the other skips, and the run ends.
    private static final Duration BETWEEN_TRIGGERS = Duration.ofMillis(300);

    private static final String LISTEN = """
            globalThis.seen = [];
            new MutationObserver((changes) => changes.forEach(
              ({ target }) => seen.push(Date.now() - target.dataset.changedAt)))
              .observe(document.getElementById('row-group'), { subtree: true, attributeFilter: ['data-changed-at'] });
            null""";

    private int triggers;

    @Override
    public void measure(Site site, Report report) throws Exception {
        if (!Chromium.present()) {
            report.row("dashboard", "not measured: no Chromium");
            return;
        }
        site.startNodes(settings(site), "web1", "web2");
        try (RespConnection redis = new RespConnection(site.redis().port());
                Chromium browser = Chromium.start()) {
            BrowserPage page = browser.page();
            page.open("http://127.0.0.1:" + site.node("web1").port());
            page.await("document.body.dataset.ready === 'true'");
            trigger(redis, WARMING);
            page.run(LISTEN);
            Used before = Used.by(browser, page);
            trigger(redis, MEASURED);
            printRows(report, before, Used.by(browser, page), latencies(page));
        }
    }

    /** A sample of the clock, the page's CPU time and the browser's CPU time, all in seconds. */
    private record Used(double clock, double page, double browser) {
        static Used by(Chromium browser, BrowserPage page) {
            return new Used(System.nanoTime() / 1e9, page.mainThreadSeconds(), browser.processorMillis() / 1e3);
        }
    }

    private static void printRows(Report report, Used before, Used after, Samples latencies) {
        double clock = after.clock - before.clock;
        double page = 100 * (after.page - before.page) / clock;
        double browser = 100 * (after.browser - before.browser) / clock;
        report.row(
                "dashboard, %d jobs, 10 events/s: page CPU".formatted(INDEXERS), "%.1f %% of a core".formatted(page));
        report.row("… all browser processes, with software rendering", "%.1f %% of a core".formatted(browser));
        double slowest = latencies.quantile(1);
        report.row(
                "… an event's `at` → visible on the page",
                "p50 %.0f ms, p95 %.0f ms, max %.0f ms"
                        .formatted(latencies.median(), latencies.quantile(0.95), slowest));
    }

    private static Samples latencies(BrowserPage page) {
        JsonArray seen = new JsonArray(String.valueOf(page.value("JSON.stringify(seen)")));
        return Samples.of(
                seen.stream().mapToDouble(each -> ((Number) each).doubleValue()).toArray());
    }

    private void trigger(RespConnection redis, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < end) {
            String indexer = indexer(triggers++ % INDEXERS);
            BenchNodes.ask(redis, "PUBLISH", "indexer:trigger", BenchNodes.trigger(indexer));
            LockSupport.parkNanos(BETWEEN_TRIGGERS.toNanos());
        }
    }

    private static String indexer(int number) {
        return "indexer%03d".formatted(number);
    }

    private static String settings(Site site) {
        String indexers = IntStream.range(0, INDEXERS)
                .mapToObj(i -> "  %s: { group: group%d }%n".formatted(indexer(i), i))
                .collect(Collectors.joining());
        return """
                redis: { waitAfterStart: false, uris: ["%s"] }
                lock: { ttl: 60s, minInterval: 0s, killGrace: 500ms }
                log: { level: warn }
                defaults: { command: [sleep, "10"], directory: "%s", onInterrupt: repeat }
                indexers:
                """.formatted(site.redis().uri(), site.folder()) + indexers;
    }
}
