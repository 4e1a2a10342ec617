package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.testing.SqlProxy;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures a node with 1,000 jobs, half of which run at once. The node has its own process, so that its heap contains
 * nothing else.
 */
final class ManyPart implements Bench.Part {
    static final int INDEXERS = 1000;
    static final int HELD = 500;
    static final long TTL_MILLIS = 10_000;
    private static final int MAX_HEAP_MB = 128;

    @Override
    public void measure(Site site, Report report) throws Exception {
        Path file = Files.writeString(site.folder().resolve("many.yaml"), settings(site, "warn"));
        JsonObject result = result(file, ManyNode.QUIET);
        double ready = result.getLong("readyMs") / 1000.0;
        report.row("%d jobs: JVM start → ready".formatted(INDEXERS), "%.1f s".formatted(ready));
        report.row(
                "… %d triggered at once: time until all are locked".formatted(HELD),
                result.getLong("heldAfterMs") + " ms");
        report.check(
                "… their heartbeats at ttl %d s".formatted(TTL_MILLIS / 1000),
                "%d, of which %d more than a second late; longest delay %d ms"
                        .formatted(result.getLong("beats"), result.getLong("late"), result.getLong("latestMs")),
                "no lease lost",
                keptLeases(result));
        double heap = result.getLong("heapBytes") / 1e6;
        report.check(
                "… heap after GC while they are held",
                "%.0f MB".formatted(heap),
                "< %d MB".formatted(MAX_HEAP_MB),
                heap < MAX_HEAP_MB);
        report.row("… all released after a stop", result.getLong("stoppedAfterMs") + " ms");
        measureOnMysql(site, report);
    }

    static boolean keptLeases(JsonObject result) {
        return result.getLong("beats") >= HELD && result.getLong("lost") == 0;
    }

    /** Uses only MySQL, so that a renewal in Redis cannot hide a late one in MySQL. */
    private static void measureOnMysql(Site site, Report report) throws Exception {
        try (MariadbProcess mariadb = new MariadbProcess().start();
                SqlProxy proxy = new SqlProxy(mariadb.port())) {
            String stores = "redis: { topology: none }\nmysql: { uri: \"%s\" }"
                    .formatted(MariadbProcess.uri(proxy.port(), "shop"));
            String settings = settings(site, "error").replaceFirst("redis: .*", stores);
            JsonObject result =
                    result(Files.writeString(site.folder().resolve("many-mysql.yaml"), settings), ManyNode.QUIET);
            report.check(
                    "%d leases in MySQL alone, through a proxy without pipelining: heartbeats".formatted(HELD),
                    "%d, of which %d more than a second late; longest delay %d ms; %d leases lost"
                            .formatted(
                                    result.getLong("beats"),
                                    result.getLong("late"),
                                    result.getLong("latestMs"),
                                    result.getLong("lost")),
                    "none lost, no pipelining",
                    keptLeases(result) && proxy.pipelined() == 0);
        }
    }

    static String settings(Site site, String logLevel) {
        String indexers = IntStream.range(0, INDEXERS)
                .mapToObj(i -> "  %s: {}%n".formatted(indexer(i)))
                .collect(Collectors.joining());
        return """
                node: web1
                redis: { waitAfterStart: false, uris: ["%s"] }
                lock: { ttl: %dms, killGrace: 1s }
                http: { port: 0, token: not-a-secret }
                log: { level: %s }
                defaults: { command: ["true"], directory: "%s", onInterrupt: repeat }
                indexers:
                """.formatted(site.redis().uri(), TTL_MILLIS, logLevel, site.folder()) + indexers;
    }

    static String indexer(int number) {
        return "indexer%03d".formatted(number);
    }

    /** Runs a {@link ManyNode} in this mode, and returns the JSON that it prints last. */
    static JsonObject result(Path file, String mode) throws IOException, InterruptedException {
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        NodeProcess.LAUNCHER_MAX_HEAP,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ManyNode.class.getName(),
                        file.toString(),
                        mode)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = node.waitFor();
        String last = output.lines().reduce("", (before, line) -> line);
        if (code != 0 || !last.startsWith("{")) {
            throw new IOException("the node with many indexers ended with " + code + " after: " + last);
        }
        return new JsonObject(last);
    }
}
