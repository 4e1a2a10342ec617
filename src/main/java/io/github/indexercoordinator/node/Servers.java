package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Gives a command or a node access to the configured servers: the lock stores, the stored history and Magento's
 * database. Thread-safe.
 */
public final class Servers {
    /** A status page must not wait long for a node that is down. */
    private static final Duration STATUS_RELAY_TIMEOUT = Duration.ofSeconds(2);

    private final StoreConnections stores;
    private final HistoryFactory histories;
    private final MagentoModule magento;

    Servers(Vertx vertx, Configuration configuration, StoreConnections stores, MagentoModule magento) {
        this.stores = stores;
        histories = new HistoryFactory(vertx, configuration, stores);
        this.magento = magento;
    }

    /** Starts to connect. Wait for {@link StoreConnections#connected} before the first request. */
    public static Servers ofCommand(Vertx vertx, Configuration configuration, BootClock clock) {
        return of(vertx, configuration, StoreConnections.ofCommand(vertx, configuration, clock));
    }

    static Servers of(Vertx vertx, Configuration configuration, StoreConnections stores) {
        MagentoModule magento = new MagentoModule(vertx, () -> configuration, stores, InstantSource.system());
        return new Servers(vertx, configuration, stores, magento);
    }

    public StoreConnections stores() {
        return stores;
    }

    public MagentoModule magento() {
        return magento;
    }

    /** The fleet's events. Empty without Redis. */
    public Optional<FleetHistory> history() {
        return histories.inRedis(STATUS_RELAY_TIMEOUT);
    }

    /** The history from the stores and from the given local sources. */
    public FleetHistory history(FleetHistory.Local local) {
        return histories.fleet(() -> histories.configuration().indexers().keySet(), local);
    }

    /** Closes the connections. Never fails. */
    public Future<Void> close() {
        return Future.join(stores.close(), magento.close()).mapEmpty();
    }
}
