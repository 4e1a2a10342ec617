package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Configures many idle jobs, and gives each the ledger of a job that has run for a long time. */
record AgedJobs(String ledger) {
    /** Enough runs to fill a ledger, which grows until it holds the ids of 50 triggers. */
    static final int RUNS_TO_AGE = 60;

    enum Stores {
        REDIS("Redis"),
        MYSQL("MySQL"),
        BOTH("Redis and MySQL");

        final String label;

        Stores(String label) {
            this.label = label;
        }
    }

    static AgedJobs fromRealRuns(Site site) throws Exception {
        site.startNodes(BenchNodes.settings(site), "aging");
        BenchNodes.runJob(site, RUNS_TO_AGE);
        site.stopNodes();
        try (RespConnection redis = new RespConnection(site.redis().port())) {
            return new AgedJobs(BenchNodes.ask(redis, "HGET", "{indexer_lock:catalog_product_price}:ledger", "ledger")
                    .toString());
        }
    }

    static String settings(RedisProcess redis, Stores stores, String mysqlUri, int jobs, String retries) {
        return """
                redis: { %s }
                %s
                defaults: { command: ["true"], directory: /, retries: %s }
                indexers: { %s }
                """.formatted(
                stores == Stores.MYSQL
                        ? "topology: none"
                        : "waitAfterStart: false, uris: [\"%s\"]".formatted(redis.uri()),
                stores == Stores.REDIS ? "" : "mysql: { uri: \"%s\" }".formatted(mysqlUri),
                retries,
                IntStream.range(0, jobs).mapToObj(job -> "idle" + job + ": {}").collect(Collectors.joining(", ")));
    }

    /** Starts a node that shares no store with another node, and whose jobs have {@code retries}. */
    NodeProcess startNode(Site site, String name, Path jar, Stores stores, int jobs) throws Exception {
        String uri = MariadbProcess.shared().uri(name);
        RedisProcess server = stores == Stores.MYSQL ? site.redis() : site.anotherRedis();
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe mysql = new MysqlProbe(vertx, uri);
                RespConnection redis = new RespConnection(server.port())) {
            NodeProcess node = site.startNode(name, settings(server, stores, uri, jobs, "[1m]"), jar);
            node.awaitReady();
            seed(redis, mysql, stores, jobs);
            return node;
        } finally {
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }

    /** Stores the ledgers. A node must have created the MySQL table. */
    void seed(RespConnection redis, MysqlProbe mysql, Stores stores, int jobs) throws Exception {
        String database = mysql.query("SELECT DATABASE()");
        for (int job = 0; job < jobs; job++) {
            String lock = "indexer_lock:idle" + job;
            JsonObject own = ledgerOf(job);
            if (stores != Stores.MYSQL) {
                BenchNodes.ask(redis, "HSET", "{" + lock + "}:ledger", "ledger", own.encode());
            }
            if (stores != Stores.REDIS) {
                byte[] tagged = own.put("database", database).encode().getBytes(StandardCharsets.UTF_8);
                mysql.query("REPLACE INTO indexer_lock (name, ledger) VALUES ('%s', X'%s')"
                        .formatted(lock, HexFormat.of().formatHex(tagged)));
            }
        }
    }

    /**
     * Gives each job its own trigger ids, because a node could share equal strings between jobs and so use less memory.
     */
    private JsonObject ledgerOf(int job) {
        JsonObject own = new JsonObject(ledger);
        JsonObject ids = new JsonObject();
        String prefix = "%04x".formatted(job);
        own.getJsonObject("ids").forEach(id -> ids.put(prefix + id.getKey().substring(prefix.length()), id.getValue()));
        return own.put("ids", ids);
    }
}
