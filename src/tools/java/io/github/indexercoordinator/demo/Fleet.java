package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The demo's three nodes and their jobs. */
final class Fleet {
    static final String INDEXER = "catalog_product_price";
    static final String QUEUEING = "customer_grid";
    static final String GROUP = "catalog";
    static final List<String> OF_GROUP = List.of("cataloginventory_stock", "catalogsearch_fulltext");
    static final long TTL_MILLIS = 4000;
    /** The file with the jobs, which every node's configuration includes. */
    static final String JOBS_FILE = "jobs.yaml";

    private final Site site;
    private final MariadbProcess mariadb;

    Fleet(Site site, MariadbProcess mariadb) {
        this.site = site;
        this.mariadb = mariadb;
    }

    /** Starts the nodes, and waits until all are ready. */
    void start() throws Exception {
        copyWork();
        Files.writeString(site.folder().resolve(JOBS_FILE), jobs());
        site.startNodes(settings(), "web1", "web2", "web3");
        // A node is ready as soon as it reaches MySQL, but misses published triggers until it has subscribed.
        eventually(
                "all nodes have subscribed",
                () -> site.redis()
                        .command("PUBSUB", "NUMSUB", "indexer:trigger")
                        .endsWith(" 3]"));
    }

    /** Starts a killed node again, and returns once it is ready. */
    void restart(String node) throws Exception {
        site.end(site.node(node));
        site.startNodes(settings(), node);
    }

    private void copyWork() throws IOException {
        try (InputStream work = Objects.requireNonNull(Fleet.class.getResourceAsStream("/demo/work.sh"))) {
            Files.copy(work, work());
        }
    }

    private Path work() {
        return site.folder().resolve("work.sh");
    }

    private String settings() {
        return """
                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 1500ms }
                mysql: { uri: "%s", commandTimeout: 1500ms }
                lock: { ttl: %dms, heartbeat: 1s, killGrace: 1s, minInterval: 1s }
                include: [%s]
                """.formatted(site.redis().uri(), mariadb.uri("shop"), TTL_MILLIS, JOBS_FILE);
    }

    private String jobs() {
        return """
                jobs:
                  %s: { command: [bash, "%s", "%s"], directory: "%s", timeout: 1m, onInterrupt: repeat }
                  %s: { command: [sleep, "2"], directory: /tmp, whenBusy: queue }
                  %s: { command: [sleep, "4"], directory: /tmp, group: %s }
                  %s: { command: [sleep, "1"], directory: /tmp, group: %s }
                """.formatted(
                        INDEXER,
                        work(),
                        site.folder(),
                        site.folder(),
                        QUEUEING,
                        OF_GROUP.get(0),
                        GROUP,
                        OF_GROUP.get(1),
                        GROUP);
    }

    /** The file to which a run's command writes its progress lines ("beats"). */
    Path beats(String runId) {
        return site.folder().resolve(runId + ".beats");
    }
}
