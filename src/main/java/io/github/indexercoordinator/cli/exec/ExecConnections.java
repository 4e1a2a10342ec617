package io.github.indexercoordinator.cli.exec;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.MysqlLink;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The store connections of one {@code exec}, across all of its tries. The main thread creates and closes this object,
 * and the tries use it on the command's event loop.
 */
public final class ExecConnections implements AutoCloseable {
    private final CommandLoop loop;
    private final Configuration configuration;
    private final BootClock clock;
    private final Duration firstConnectionWait;
    private final Optional<Runnable> endHandshakeLimit;
    private final boolean isGracePeriod;
    private @Nullable Servers servers;
    private boolean hasWaited;

    /**
     * Creates the object without connecting. The first try opens the connections.
     *
     * @param firstConnectionWait how long the call waits for its first connection; zero if it does not wait
     * @param isGracePeriod whether that wait is the grace period of a slot, and not the value of {@code --wait}
     */
    public ExecConnections(
            CommandLoop loop,
            Configuration configuration,
            BootClock clock,
            Duration firstConnectionWait,
            boolean isGracePeriod) {
        this.loop = loop;
        this.configuration = configuration;
        this.clock = clock;
        this.isGracePeriod = isGracePeriod;
        this.firstConnectionWait = firstConnectionWait;
        endHandshakeLimit = configuration
                .mysql()
                .filter(settings -> !firstConnectionWait.isZero())
                .map(settings -> new StoreAddresses(configuration).mysql(settings, "cli"))
                .map(address -> MysqlLink.limitHandshakes(address, firstConnectionWait));
    }

    CommandLoop loop() {
        return loop;
    }

    boolean awaitsFirstConnection() {
        return !firstConnectionWait.isZero();
    }

    Servers beginTry() {
        if (servers == null) {
            servers = Servers.ofCommand(loop.vertx(), configuration, clock);
        }
        return servers;
    }

    /**
     * Records the result of a try's first connection attempts. A call that has waited for Redis during its grace period
     * can connect before other holders have restored any locks that Redis has lost. The call must therefore treat a
     * recently started server as restarted.
     */
    void noteFirstAttempts(boolean connected) {
        hasWaited |= !connected;
        if (hasWaited && isGracePeriod && servers != null) {
            servers.stores().redis().countEarlierStarts();
        }
    }

    /**
     * Disconnects, unless MySQL is down. New connections for each try could then exceed MySQL's
     * {@code max_connect_errors}.
     */
    Future<Void> endTry() {
        if (servers != null
                && servers.stores().health().error(MysqlLockStore.NAME).isPresent()) {
            return Future.succeededFuture();
        }
        return disconnect();
    }

    /**
     * Lifts the limit on MySQL login attempts. A running command's lease may come to depend on MySQL, so the logins
     * must continue.
     */
    void endWait() {
        endHandshakeLimit.ifPresent(Runnable::run);
    }

    private Future<Void> disconnect() {
        Servers open = servers;
        servers = null;
        if (open == null) {
            return Future.succeededFuture();
        }
        return open.close();
    }

    @Override
    public void close() {
        Promise<Void> closed = Promise.promise();
        loop.hop(() -> disconnect().onComplete(closed));
        closed.future().toCompletionStage().toCompletableFuture().join();
        endWait();
    }
}
