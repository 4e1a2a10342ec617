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
 * The store connections of one {@code exec}, through all of its tries. The main thread creates and closes it, and the
 * tries use it on the command's event loop.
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
     * @param firstConnectionWait zero if the call does not wait for its first connection
     * @param isGracePeriod whether that is the grace period of a slot, and not the value of {@code --wait}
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
     * Call it when the first attempts to connect have ended. A call that has waited for Redis reaches it before the
     * holders of any lost locks do, so it must take a young server for a restarted one.
     */
    void noteFirstAttempts(boolean connected) {
        hasWaited |= !connected;
        if (hasWaited && isGracePeriod && servers != null) {
            servers.stores().redis().countEarlierStarts();
        }
    }

    /** Disconnects, unless MySQL is down: new sessions for each try could exceed its {@code max_connect_errors}. */
    Future<Void> endTry() {
        if (servers != null
                && servers.stores().health().error(MysqlLockStore.NAME).isPresent()) {
            return Future.succeededFuture();
        }
        return disconnect();
    }

    /** A running command's lease may come to depend on MySQL, so its logins must continue. */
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
