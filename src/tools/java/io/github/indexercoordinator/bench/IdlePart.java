package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.bench.AgedJobs.Stores;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Measures one idle node for a minute: its requests to the lock stores, its bytes from MySQL, and its CPU time. */
final class IdlePart implements Bench.Part {
    static final int WARM_UP_SECONDS = 30;
    /** The default TTL, so that each job polls once. */
    static final int MEASURED_SECONDS = 60;

    private static final int MAX_REQUESTS = 600;
    /** Each job's poll reads its ledger once. The 20 or more batch reads in the same minute must add little to that. */
    private static final int MAX_READS_OF_EACH_LEDGER = 4;

    private record Load(long redisRequests, long mysqlRequests, long mysqlBytes, Duration cpu) {
        @Override
        public String toString() {
            return "%d requests to Redis, %d to MySQL, %d kB from MySQL, %d ms of CPU"
                    .formatted(redisRequests, mysqlRequests, mysqlBytes / 1000, cpu.toMillis());
        }
    }

    @Override
    public void measure(Site site, Report report) throws Exception {
        AgedJobs aged = AgedJobs.fromRealRuns(site);
        report.row(
                "A ledger after %d runs".formatted(AgedJobs.RUNS_TO_AGE),
                aged.ledger().length() + " bytes");
        Load small = idleMinute(site, aged, Stores.REDIS, 15, "[]");
        report.row("An idle minute with 15 jobs and Redis", small.toString());
        report.row(
                "… 15 jobs, MySQL",
                idleMinute(site, aged, Stores.MYSQL, 15, "[]").toString());
        long maxBytes = 150L * MAX_READS_OF_EACH_LEDGER * aged.ledger().length();
        for (Stores stores : Stores.values()) {
            Load load = idleMinute(site, aged, stores, 150, "[1m]");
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
                    idleMinute(site, aged, stores, 1500, "[1m]").toString());
        }
    }

    private static Load idleMinute(Site site, AgedJobs aged, Stores stores, int jobs, String retries) throws Exception {
        String uri = MariadbProcess.shared().uri("idle");
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe mysql = new MysqlProbe(vertx, uri);
                RespConnection redis = new RespConnection(site.redis().port())) {
            site.startNodes(AgedJobs.settings(site.redis(), stores, uri, jobs, retries), "idle");
            aged.seed(redis, mysql, stores, jobs);
            Process node = site.node("idle").process();
            idle(node, WARM_UP_SECONDS);

            // The server buffers the monitor's output until it is read below.
            redis.command("MONITOR");
            long mysqlBefore = mysqlRequests(mysql);
            long bytesBefore = mysqlBytes(mysql);
            Duration cpuBefore = node.info().totalCpuDuration().orElseThrow();
            idle(node, MEASURED_SECONDS);
            Duration cpu = node.info().totalCpuDuration().orElseThrow().minus(cpuBefore);
            long mysqlRequests = mysqlRequests(mysql) - mysqlBefore - 2; // Excludes the measurement's own queries.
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

    /**
     * The number of requests to the server so far. Adds the preparations of statements, which are round trips that
     * {@code Questions} omits.
     */
    static long mysqlRequests(MysqlProbe mysql) throws Exception {
        return Long.parseLong(
                mysql.query("SELECT CAST(SUM(variable_value) AS SIGNED) FROM information_schema.global_status"
                        + " WHERE variable_name IN ('QUESTIONS', 'COM_STMT_PREPARE')"));
    }

    private static long mysqlBytes(MysqlProbe mysql) throws Exception {
        return Long.parseLong(mysql.query(
                "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'BYTES_SENT'"));
    }

    /** Counts the commands that clients have sent, without those that scripts have run. */
    static long monitoredRequests(RedisProcess server, RespConnection monitor) throws IOException {
        String end = "end-of-measurement";
        server.command("ECHO", end);
        long requests = 0;
        for (String line = String.valueOf(monitor.read()); !line.contains(end); line = String.valueOf(monitor.read())) {
            if (!line.contains(" lua] ")) {
                requests++;
            }
        }
        return requests;
    }
}
