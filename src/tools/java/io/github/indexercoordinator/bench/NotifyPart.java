package io.github.indexercoordinator.bench;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Site;
import java.time.Duration;

/** Measures the time from a failure to the webhook call, with default settings. */
final class NotifyPart implements Bench.Part {
    @Override
    public void measure(Site site, Report report) throws Exception {
        try (NotificationSink sink = new NotificationSink()) {
            site.startNodes(sink.settings() + """
                    namespace: "notify:"
                    redis: { waitAfterStart: false, uris: ["%s"] }
                    indexers: { feed: { command: ["false"], directory: / } }
                    """.formatted(site.redis().uri()), "web1", "web2", "web3");
            var unused = site.redis().command("PUBLISH", "notify:indexer:trigger", "feed");
            report.row("Trigger of a failing job until its notification", timeUntil(sink, "failing"));

            String sender = sink.requests("/hook").get(0).body().getString("node");
            site.node(sender).process().destroyForcibly();
            report.row("Death of the sending node until its notification", timeUntil(sink, "node-gone"));
        }
    }

    private static String timeUntil(NotificationSink sink, String kind) throws Exception {
        long start = System.nanoTime();
        eventually(
                kind + " is notified",
                Duration.ofMinutes(3),
                () -> sink.requests("/hook").stream()
                        .anyMatch(request -> kind.equals(
                                request.body().getJsonObject("problem").getString("kind"))));
        return "%.1f s".formatted((System.nanoTime() - start) / 1e9);
    }
}
