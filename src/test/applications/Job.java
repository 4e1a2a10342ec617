package example;

import io.github.indexercoordinator.EmbeddedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The part that all applications share. */
final class Job {
    static final String REDIS_URL = System.getenv("REDIS_URL");

    private Job() {}

    /** Starts a node, waits until a job has succeeded under a Redis lock, and stops the node. */
    static void run(EmbeddedNode.Builder builder) throws Exception {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        EmbeddedNode node = builder.redis(REDIS_URL)
                .set("redis.commandTimeout", "10s")
                .set("http.port", 0)
                .set("http.token", "not-a-secret")
                .job("report", "@every 5s", context -> context.log("writing the report"))
                .onEvent(event -> {
                    if (event.getString("event").equals("released")) {
                        outcome.complete(event.getString("outcome"));
                    }
                })
                .start()
                .await();
        try {
            expect("the job's outcome", outcome.get(2, TimeUnit.MINUTES), "succeeded");
            expect("the node's metrics", get(node.httpPort(), "/metrics"), "indexer_runs_active");
        } finally {
            node.stop();
        }
    }

    static String get(int port, String path) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static void expect(String subject, String actual, String part) {
        if (!actual.contains(part)) {
            throw new IllegalStateException("expected " + part + " in " + subject + ", but found: " + actual);
        }
        System.out.println("verified " + subject + ": " + part);
    }
}
