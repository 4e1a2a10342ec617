package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures how long a metrics scrape takes on a node with 1,000 jobs, and whether scrapes delay heartbeats. */
final class MetricsPart implements Bench.Part {

    @Override
    public void measure(Site site, Report report) throws Exception {
        Path file = Files.writeString(site.folder().resolve("metrics.yaml"), ManyPart.settings(site, "warn"));
        JsonObject result = ManyPart.result(file, ManyNode.SCRAPED);
        double slowest = result.getLong("scrapeMaxUs") / 1000.0;
        report.row(
                "%d jobs: a scrape (%d series)".formatted(ManyPart.INDEXERS, result.getLong("series")),
                "p50 %.1f ms, max of 20: %.1f ms".formatted(result.getLong("scrapeP50Us") / 1000.0, slowest));
        report.check(
                "… heartbeats of %d runs while 8 clients scrape continuously (%d scrapes)"
                        .formatted(ManyPart.HELD, result.getLong("storm")),
                "%d, of which %d more than a second late; longest delay %d ms"
                        .formatted(result.getLong("beats"), result.getLong("late"), result.getLong("latestMs")),
                "no lease lost",
                ManyPart.keptLeases(result));
    }
}
