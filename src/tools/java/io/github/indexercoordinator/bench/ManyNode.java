package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.cli.log.LogSetup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.NodeVertx;
import io.github.indexercoordinator.testing.Eventually;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Runs a complete node that only simulates its commands. It holds many leases for about half a minute, and prints the
 * results as JSON.
 */
public final class ManyNode {
    private static final int HOLD_SECONDS = 35;

    /** The mode without additional load. */
    static final String QUIET = "quiet";
    /** The mode in which clients scrape the metrics. */
    static final String SCRAPED = "scraped";
    /** The mode in which a {@link Flood} of connections and triggers hits the node. */
    static final String FLOODED = "flooded";

    private final PrometheusMeterRegistry metrics = NodeRegistry.ofThisProcess();
    private final Vertx vertx = NodeVertx.start(metrics);
    private int port;
    private final JsonObject result = new JsonObject();
    private final Beats beats = new Beats(ManyPart.TTL_MILLIS / 3);

    private ManyNode() {}

    /**
     * Runs one measurement.
     *
     * @param args the configuration file and the mode
     */
    public static void main(String[] args) throws Exception {
        Path file = Path.of(args[0]);
        Configuration configuration =
                ConfigurationLoader.ofProcess(MagentoInstallations.ofProcess()).load(file);
        LogSetup.forNode("logfmt", configuration.log().level());
        try {
            new ManyNode().measure(configuration, file, args[1]);
            System.exit(0);
        } catch (Exception failed) {
            failed.printStackTrace();
            System.exit(1); // The node's threads would keep the process alive.
        }
    }

    private void measure(Configuration configuration, Path file, String mode) throws Exception {
        vertx.eventBus().<JsonObject>localConsumer("indexer.events", event -> beats.add(event.body()));
        String deployment = start(configuration);
        result.put("heldAfterMs", millis(this::triggerAll));
        if (mode.equals(SCRAPED)) {
            result.mergeIn(new Scrapes(port).during(HOLD_SECONDS));
        } else if (mode.equals(FLOODED)) {
            int redis = URI.create(configuration.redis().uris().get(0)).getPort();
            result.mergeIn(new Flood(port, redis, file).during(HOLD_SECONDS));
        } else {
            TimeUnit.SECONDS.sleep(HOLD_SECONDS);
        }
        result.put("beats", beats.count()).put("late", beats.late()).put("latestMs", beats.longestDelayMillis());
        result.put("lost", beats.lost());
        result.put("heapBytes", heap());
        result.put("stoppedAfterMs", millis(() -> vertx.undeploy(deployment).await(30, TimeUnit.SECONDS)));
        LogSetup.close();
        System.out.println(result.encode());
    }

    private String start(Configuration configuration) throws Exception {
        HostResources host = new HostResources(
                new NanoClock(), Clock.systemUTC(), new NoProcesses(), metrics, HostResources.StatusPage.NONE);
        NodeVerticle node =
                new NodeVerticle(configuration, host, configuration.http().token());
        String deployment = vertx.deployVerticle(node).await(30, TimeUnit.SECONDS);
        port = node.httpPort();
        URI ready = URI.create("http://127.0.0.1:" + port + "/health/ready");
        Eventually.eventually(
                "ready", () -> ((HttpURLConnection) ready.toURL().openConnection()).getResponseCode() == 200);
        result.put(
                "readyMs",
                System.currentTimeMillis()
                        - ManagementFactory.getRuntimeMXBean().getStartTime());
        return deployment;
    }

    /**
     * Triggers the jobs and waits until all hold their locks. Counts events rather than replies, because a trigger
     * whose reply has timed out can still win its lock.
     */
    private void triggerAll() throws Exception {
        Set<String> held = ConcurrentHashMap.newKeySet();
        Promise<Void> allHeld = Promise.promise();
        vertx.eventBus().<JsonObject>localConsumer("indexer.events", event -> {
            if ("lock-won".equals(event.body().getString("event"))) {
                held.add(event.body().getString("indexer"));
            }
            if (held.size() == ManyPart.HELD) {
                allHeld.tryComplete();
            }
        });
        IntStream.range(0, ManyPart.HELD)
                .forEach(number -> trigger(ManyPart.indexer(number), held).onFailure(allHeld::tryFail));
        try {
            allHeld.future().await(60, TimeUnit.SECONDS);
        } catch (TimeoutException late) {
            throw new IllegalStateException("only " + held.size() + " leases were acquired", late);
        }
    }

    /** Triggers the job, and repeats the trigger if an overloaded store has left it undecided. */
    private Future<Void> trigger(String job, Set<String> held) {
        return vertx.eventBus().<JsonObject>request("indexer.trigger", job).compose(reply -> {
            boolean undecided = reply.body().containsKey("error")
                    || "unavailable".equals(reply.body().getString("reason"));
            return undecided && !held.contains(job) ? trigger(job, held) : Future.succeededFuture();
        });
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    private static long millis(Step step) throws Exception {
        long begun = System.nanoTime();
        step.run();
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }
}
