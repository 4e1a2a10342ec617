package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.magento.MagentoModule;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Updates a node's jobs when {@link MagentoModule} suspects that Magento's indexers have changed. Asking Magento can
 * take half a minute, so it happens on a daemon thread, which delays neither Vert.x nor a shutdown.
 */
final class Rediscovery extends VerticleBase {
    private final Reloader reloader;
    private final ConfigurationLoader loader;
    /** Queues at most one request, because further requests would find the same indexers. */
    private final ThreadPoolExecutor executor = DaemonThreads.queue("discovery", /* threads= */ 1, /* capacity= */ 1);

    Rediscovery(Reloader reloader, ConfigurationLoader loader) {
        this.reloader = reloader;
        this.loader = loader;
    }

    @Override
    public Future<?> start() {
        return vertx.eventBus()
                .localConsumer(MagentoModule.DISCOVER, request -> executor.execute(() -> reloader.rediscover(loader)))
                .completion();
    }

    @Override
    public Future<?> stop() {
        executor.getQueue().clear();
        executor.shutdown();
        return Future.succeededFuture();
    }
}
