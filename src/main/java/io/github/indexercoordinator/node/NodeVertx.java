package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.concurrent.CompletableFuture;

/**
 * Creates a node's Vert.x instances, configured so that requests from external clients cannot starve heartbeats of CPU
 * time.
 */
public final class NodeVertx {
    private static final int EVENT_LOOPS = 8;
    /** The size of the worker pool for metrics and files, which any client may request. Jobs have their own threads. */
    private static final int WORKERS = 2;

    private NodeVertx() {}

    /** Starts the instance of a standalone node, which records its metrics in the given registry. */
    public static Vertx start(PrometheusMeterRegistry registry) {
        // By default, Netty runs queued tasks for up to a second before it handles timers and I/O.
        System.setProperty("io.netty.eventLoop.maxTaskProcessingQuantumMs", "100");
        return NodeRegistry.vertxWithMetrics(options(), registry);
    }

    /** Starts the instance of an embedded node. Its workers also run the callbacks of Java jobs. */
    public static Vertx embedded() {
        return Vertx.vertx(options().setWorkerPoolSize(VertxOptions.DEFAULT_WORKER_POOL_SIZE));
    }

    /** Starts a separate instance for the local socket, with one event loop and one worker thread. */
    static Vertx ofLocalSocket() {
        VertxOptions one = options().setEventLoopPoolSize(1).setWorkerPoolSize(1);
        // Vert.x logs a warning if an instance is created on a Vert.x thread.
        return CompletableFuture.supplyAsync(() -> Vertx.vertx(one), task -> DaemonThreads.start("socket-setup", task))
                .join();
    }

    private static VertxOptions options() {
        return options(DnsSearch.ofThisHost());
    }

    static VertxOptions options(DnsSearch search) {
        return new VertxOptions()
                .setEventLoopPoolSize(Math.max(EVENT_LOOPS, VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE))
                .setWorkerPoolSize(WORKERS)
                // Nothing is served from files, and a killed node would leave the cache directory behind.
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false))
                // A server's address may change, so each new connection resolves it again. The hosts period is in
                // nanoseconds, the DNS cache TTL in seconds.
                .setAddressResolverOptions(
                        search.resolverOptions().setHostsRefreshPeriod(1).setCacheMaxTimeToLive(0));
    }
}
