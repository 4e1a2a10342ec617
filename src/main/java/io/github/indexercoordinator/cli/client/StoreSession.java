package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A command's connections to the lock stores, with blocking methods to query them. Use it on the command's own thread,
 * never on its event loop.
 */
public final class StoreSession implements AutoCloseable {
    /** One connection each for lock writes, lock reads and Magento's tables. */
    private static final int MYSQL_CONNECTIONS = 3;

    private final CommandLoop loop;
    private final Servers servers;

    private StoreSession(Configuration configuration, BootClock clock) throws Exception {
        loop = new CommandLoop(connectionLoops(configuration));
        servers = loop.await(() -> Future.succeededFuture(Servers.ofCommand(loop.vertx(), configuration, clock)));
    }

    /**
     * Returns how many extra event loops the store connections get. MySQL statements are sent one at a time. On the
     * command's own loop, queued statements would time out while the command loads the classes to process an earlier
     * response.
     */
    private static int connectionLoops(Configuration configuration) {
        return configuration.mysql().isPresent() ? configuration.redis().uris().size() + MYSQL_CONNECTIONS : 0;
    }

    /**
     * Opens a session without waiting for its connections. The first query waits for them.
     *
     * @throws CommandFailure if the configuration has no shared lock store
     */
    public static StoreSession open(Configuration configuration, BootClock clock) throws Exception {
        if (!StoreConnections.hasSharedStore(configuration)) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "this command needs a shared lock store, but neither Redis nor MySQL is configured; configure one,"
                            + " or use the node's HTTP API to silence a problem or release a lock");
        }
        return new StoreSession(configuration, clock);
    }

    /**
     * Runs a query once the stores are connected, and blocks until it completes.
     *
     * @throws CommandFailure if no store responds, or if the query fails
     */
    public <T> T ask(Function<Servers, Future<T>> query) throws Exception {
        return loop.await(() ->
                servers.stores().connected().compose(up -> query.apply(servers)).recover(StoreSession::asUnavailable));
    }

    /**
     * Like {@link #ask}, but runs the query even if no store responds. The query must handle that case itself.
     *
     * @throws ConfigurationException if the Redis servers cannot work as configured
     */
    public <T> T askEvenIfDown(Function<Servers, Future<T>> query) throws Exception {
        return loop.await(() -> servers.stores()
                .redis()
                .checkSetup()
                .compose(fit -> servers.stores().connected().transform(tried -> query.apply(servers))));
    }

    /** Starts work on the session's event loop, and returns without waiting for it. */
    public <T> Future<T> start(Function<Vertx, Future<T>> work) {
        Promise<T> result = Promise.promise();
        loop.hop(() -> Future.succeededFuture()
                .compose(start -> work.apply(loop.vertx()))
                .onComplete(result));
        return result.future();
    }

    private static <T> Future<T> asUnavailable(Throwable cause) {
        return Future.failedFuture(
                cause instanceof CommandFailure || cause instanceof ConfigurationException
                        ? cause
                        : new CommandFailure(ExitCode.UNAVAILABLE, LockOperations.explain(cause)));
    }

    @Override
    public void close() {
        // Close the connections first. Otherwise they would treat the loop's shutdown as a connection loss and
        // reconnect.
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.hop(() -> servers.close().onComplete(done -> closed.complete(null)));
        closed.join();
        loop.close();
    }
}
