package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks whether a flood from external clients delays heartbeats, or keeps a node from responding to health probes and
 * to {@code status}.
 */
final class FloodPart implements Bench.Part {
    @Override
    public void measure(Site site, Report report) throws Exception {
        Path file = Files.writeString(site.folder().resolve("flood.yaml"), ManyPart.settings(site, "info"));
        JsonObject result = ManyPart.result(file, ManyNode.FLOODED);
        long latest = result.getLong("latestMs");
        report.check(
                "%d leases at ttl %d s, 400 connections held open, 50,000 triggers published in %d ms: longest heartbeat delay"
                        .formatted(ManyPart.HELD, ManyPart.TTL_MILLIS / 1000, result.getLong("publishedMs")),
                "%d ms (%d heartbeats)".formatted(latest, result.getLong("beats")),
                "no lease lost",
                ManyPart.keptLeases(result));
        long unanswered = result.getLong("unanswered");
        report.check(
                "… `/health/live`, polled ten times a second during the flood",
                "%d of %d unanswered; the slowest after %d ms"
                        .formatted(unanswered, result.getLong("asked"), result.getLong("slowestMs")),
                "all answered before the probe times out",
                unanswered == 0);
        int status = result.getInteger("status");
        report.check("… `status` during the flood", "exit code " + status, "0", status == 0);
    }
}
