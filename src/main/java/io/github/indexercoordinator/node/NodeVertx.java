package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.concurrent.CompletableFuture;

/** The Vert.x of a node: what strangers ask for must not take the processor from heartbeats. */
public final class NodeVertx {
    private static final int EVENT_LOOPS = 8;
    /** For metrics and files, which anybody may ask for. Indexers have threads of their own. */
    private static final int WORKERS = 2;

    private NodeVertx() {}

    /** Starts it; it counts in a registry. */
    public static Vertx start(PrometheusMeterRegistry registry) {
        // Netty would go on with what is to be done for a whole second before it looks at timers and connections.
        System.setProperty("io.netty.eventLoop.maxTaskProcessingQuantumMs", "100");
        return NodeRegistry.counting(options(), registry);
    }

    /** Starts the instance of an embedded node. Its workers also run the callbacks of Java jobs. */
    public static Vertx embedded() {
        return Vertx.vertx(options().setWorkerPoolSize(VertxOptions.DEFAULT_WORKER_POOL_SIZE));
    }

    /** Another one with a single thread. */
    static Vertx ofDoor() {
        VertxOptions one = options().setEventLoopPoolSize(1).setWorkerPoolSize(1);
        // Vert.x warns when one of its own threads makes another.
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
                // Nothing is served from files; and a killed node would leave the cache's folder behind each time.
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false))
                // A server's address may move: each new connection asks for it, in /etc/hosts (ns) and in the network
                // (s).
                .setAddressResolverOptions(
                        search.resolverOptions().setHostsRefreshPeriod(1).setCacheMaxTimeToLive(0));
    }
}
