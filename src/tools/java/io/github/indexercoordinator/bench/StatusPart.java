package io.github.indexercoordinator.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Measures {@code GET /api/status} with 2,000 jobs, and whether evaluating their health delays a heartbeat. */
final class StatusPart implements Bench.Part {
    private static final int JOBS = 2000;
    private static final int RUNNING = 10;
    private static final int REQUESTS = 40;

    private final HttpClient http = HttpClient.newHttpClient();

    @Override
    public void measure(Site site, Report report) throws Exception {
        seedLedgers(site);
        site.startNodes(settings(site), "status");
        String url = "http://127.0.0.1:" + site.node("status").port();
        for (int job = 0; job < RUNNING; job++) {
            send("POST", url + "/api/triggers/job" + job);
        }
        JsonObject status = new JsonObject(send("GET", url + "/api/status"));
        assertThat(status.getJsonArray("indexers")).hasSize(JOBS);
        assertThat(status.getJsonArray("missing")).isEmpty();

        double[] millis = new double[REQUESTS];
        for (int i = 0; i < REQUESTS; i++) {
            long started = System.nanoTime();
            send("GET", url + "/api/status");
            millis[i] = (System.nanoTime() - started) / 1e6;
        }
        Samples times = Samples.of(millis);
        report.row(
                "%d jobs, %d problems: `GET /api/status`"
                        .formatted(JOBS, status.getJsonArray("problems").size()),
                times.spread("%.0f") + " ms");

        String metrics = send("GET", url + "/metrics");
        double all = sum(metrics, "indexer_lock_heartbeat_seconds_count");
        double late = sum(metrics, "indexer_lock_heartbeat_late_total");
        report.check(
                "… heartbeats of %d runs meanwhile".formatted(RUNNING),
                "%.0f, of which %.0f late".formatted(all, late),
                "no lease lost",
                all > 0 && sum(metrics, "indexer_lock_lost_total") == 0);
    }

    /** Gives every job a last run. One in ten has failed. */
    private static void seedLedgers(Site site) throws IOException {
        long now = System.currentTimeMillis();
        try (RespConnection redis = new RespConnection(site.redis().port())) {
            for (int job = 0; job < JOBS; job++) {
                JsonObject last = JsonObject.of(
                        "node", "status", "startedAt", now - 1000, "endedAt", now, "outcome", "succeeded");
                if (job % 10 == 0) {
                    last.put("outcome", "failed").put("failures", 1).put("failingSince", now);
                }
                JsonObject ledger = JsonObject.of("fence", 1, "wanted", 1, "settled", 1, "last", last);
                BenchNodes.ask(redis, "HSET", "{indexer_lock:job" + job + "}:ledger", "ledger", ledger.encode());
            }
        }
    }

    private static String settings(Site site) {
        StringBuilder yaml = new StringBuilder("""
                redis: { waitAfterStart: false, uris: ["%s"] }
                lock: { heartbeat: 1s }
                defaults: { command: [sleep, "300"], directory: "%s", scheduleZone: Europe/Berlin, onInterrupt: repeat }
                indexers:
                """.formatted(site.redis().uri(), site.folder()));
        for (int job = 0; job < JOBS; job++) {
            yaml.append("  job%d: { schedule: \"%d %d * * *\" }\n".formatted(job, job % 60, job / 60 % 24));
        }
        return yaml.toString();
    }

    private static double sum(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @CanIgnoreReturnValue
    private String send(String method, String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(url).isBetween(200, 202);
        return response.body();
    }
}
