package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures one idle node for a minute: its requests to the lock stores, its bytes from MySQL, and its CPU time. */
final class IdlePart implements Bench.Part {
    private static final int WARM_UP_SECONDS = 30;
    /** The default TTL, so that each job polls once. */
    private static final int MEASURED_SECONDS = 60;

    private static final int MAX_REQUESTS = 600;
    /** Each job's poll reads its ledger once. The 20 or more rounds of batch reads must add little to that. */
    private static final int MAX_READS_OF_EACH_LEDGER = 4;
    /** A ledger grows until it has the ids of 50 triggers. */
    private static final int RUNS_TO_AGE = 60;

    private String agedLedger = "";

    private enum Stores {
        REDIS("Redis"),
        MYSQL("MySQL"),
        BOTH("Redis and MySQL");

        final String label;

        Stores(String label) {
            this.label = label;
        }
    }

    private record Load(long redisRequests, long mysqlRequests, long mysqlBytes, Duration cpu) {
        @Override
        public String toString() {
            return "%d requests to Redis, %d to MySQL, %d kB from MySQL, %d ms of CPU"
                    .formatted(redisRequests, mysqlRequests, mysqlBytes / 1000, cpu.toMillis());
        }
    }

    @Override
    public void measure(Site site, Report report) throws Exception {
        agedLedger = agedLedger(site);
        report.row("A ledger after %d runs".formatted(RUNS_TO_AGE), agedLedger.length() + " bytes");
        Load small = idleMinute(site, Stores.REDIS, 15, "[]");
        report.row("An idle minute with 15 jobs and Redis", small.toString());
        report.row("… 15 jobs, MySQL", idleMinute(site, Stores.MYSQL, 15, "[]").toString());
        long maxBytes = 150L * MAX_READS_OF_EACH_LEDGER * agedLedger.length();
        for (Stores stores : Stores.values()) {
            Load load = idleMinute(site, stores, 150, "[1m]");
            report.check(
                    "… 150 jobs with `retries`, " + stores.label,
                    load.toString(),
                    "≤ %d to each, ≤ %d kB".formatted(MAX_REQUESTS, maxBytes / 1000),
                    Math.max(load.redisRequests(), load.mysqlRequests()) <= MAX_REQUESTS
                            && load.mysqlBytes() <= maxBytes);
        }
        for (Stores stores : Stores.values()) {
            report.row(
                    "… 1,500 jobs with `retries`, " + stores.label,
                    idleMinute(site, stores, 1500, "[1m]").toString());
        }
    }

    private static String agedLedger(Site site) throws Exception {
        site.startNodes(BenchNodes.settings(site), "aging");
        try (RespConnection redis = new RespConnection(site.redis().port());
                EventFeed events = new EventFeed(new RespConnection(site.redis().port()), event -> {})) {
            for (int run = 0; run < RUNS_TO_AGE; run++) {
                BenchNodes.ask(redis, "PUBLISH", "indexer:trigger", BenchNodes.trigger("catalog_product_price"));
                events.next("released");
            }
            site.stopNodes();
            return BenchNodes.ask(redis, "HGET", "{indexer_lock:catalog_product_price}:ledger", "ledger")
                    .toString();
        }
    }

    private Load idleMinute(Site site, Stores stores, int jobs, String retries) throws Exception {
        String uri = MariadbProcess.shared().uri("idle");
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe mysql = new MysqlProbe(vertx, uri);
                RespConnection redis = new RespConnection(site.redis().port())) {
            site.startNodes(settings(site, stores, uri, jobs, retries), "idle");
            seedLedgers(redis, mysql, stores, jobs);
            Process node = site.node("idle").process();
            idle(node, WARM_UP_SECONDS);

            // The server buffers the monitor's output until it is read below.
            redis.ask("MONITOR");
            long mysqlBefore = mysqlRequests(mysql);
            long bytesBefore = mysqlBytes(mysql);
            Duration cpuBefore = node.info().totalCpuDuration().orElseThrow();
            idle(node, MEASURED_SECONDS);
            Duration cpu = node.info().totalCpuDuration().orElseThrow().minus(cpuBefore);
            long mysqlRequests = mysqlRequests(mysql) - mysqlBefore - 2; // Without the queries that count.
            long mysqlBytes = mysqlBytes(mysql) - bytesBefore;
            return new Load(monitoredRequests(site.redis(), redis), mysqlRequests, mysqlBytes, cpu);
        } finally {
            site.stopNodes();
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }

    /** Waits, and fails if the node exits meanwhile. */
    static void idle(Process node, int seconds) throws InterruptedException {
        if (node.waitFor(seconds, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the node exited with " + node.exitValue());
        }
    }

    private static String settings(Site site, Stores stores, String mysqlUri, int jobs, String retries) {
        return """
                redis: { %s }
                %s
                defaults: { command: ["true"], directory: /, retries: %s }
                indexers: { %s }
                """.formatted(
                stores == Stores.MYSQL
                        ? "topology: none"
                        : "uris: [\"%s\"]".formatted(site.redis().uri()),
                stores == Stores.REDIS ? "" : "mysql: { uri: \"%s\" }".formatted(mysqlUri),
                retries,
                IntStream.range(0, jobs).mapToObj(job -> "idle" + job + ": {}").collect(Collectors.joining(", ")));
    }

    /** Gives every job the ledger of a job that has run for a long time. */
    private void seedLedgers(RespConnection redis, MysqlProbe mysql, Stores stores, int jobs) throws Exception {
        for (int job = 0; job < jobs; job++) {
            String lock = "indexer_lock:idle" + job;
            BenchNodes.ask(redis, "HSET", "{" + lock + "}:ledger", "ledger", agedLedger);
            if (stores != Stores.REDIS) {
                mysql.tell("REPLACE INTO indexer_lock (name, ledger) VALUES ('%s', X'%s')"
                        .formatted(lock, HexFormat.of().formatHex(agedLedger.getBytes(StandardCharsets.UTF_8))));
            }
        }
    }

    /** {@code Questions} omits the preparation of a statement, which is a round trip too. */
    static long mysqlRequests(MysqlProbe mysql) throws Exception {
        return Long.parseLong(
                mysql.tell("SELECT CAST(SUM(variable_value) AS SIGNED) FROM information_schema.global_status"
                        + " WHERE variable_name IN ('QUESTIONS', 'COM_STMT_PREPARE')"));
    }

    private static long mysqlBytes(MysqlProbe mysql) throws Exception {
        return Long.parseLong(mysql.tell(
                "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'BYTES_SENT'"));
    }

    /** Counts the commands that clients have sent, without those that scripts have run. */
    static long monitoredRequests(RedisProcess server, RespConnection monitor) throws IOException {
        String end = "end-of-measurement";
        server.ask("ECHO", end);
        long requests = 0;
        for (String line = String.valueOf(monitor.read()); !line.contains(end); line = String.valueOf(monitor.read())) {
            if (!line.contains(" lua] ")) {
                requests++;
            }
        }
        return requests;
    }
}
