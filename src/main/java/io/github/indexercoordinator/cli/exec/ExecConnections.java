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
    private final Duration explicitWait;
    private final Optional<Runnable> endHandshakeLimit;
    private @Nullable Servers servers;

    /** @param explicitWait the value of {@code --wait}; zero if the call does not wait for its first connection */
    public ExecConnections(CommandLoop loop, Configuration configuration, BootClock clock, Duration explicitWait) {
        this.loop = loop;
        this.configuration = configuration;
        this.clock = clock;
        this.explicitWait = explicitWait;
        endHandshakeLimit = configuration
                .mysql()
                .filter(settings -> !explicitWait.isZero())
                .map(settings -> new StoreAddresses(configuration).mysql(settings, "cli"))
                .map(address -> MysqlLink.limitHandshakes(address, explicitWait));
    }

    CommandLoop loop() {
        return loop;
    }

    boolean awaitsFirstConnection() {
        return !explicitWait.isZero();
    }

    Servers beginTry() {
        if (servers == null) {
            servers = Servers.ofCommand(loop.vertx(), configuration, clock);
        }
        return servers;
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
