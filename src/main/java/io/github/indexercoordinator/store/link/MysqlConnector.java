package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.ClosedConnectionException;
import io.vertx.sqlclient.SqlConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens the successive sessions of one {@link MysqlLink}, each with server-side time limits. Used only on that
 * connection's context.
 */
final class MysqlConnector implements LoginGate.Client {
    private static final Duration CLOSE_LIMIT = Duration.ofMillis(500);
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(2);
    private static final String ACCESS_DENIED = "1045";

    /**
     * The idle time after which the server drops a session whose client has vanished. It spans several health checks.
     */
    private static final long MAX_IDLE_SECONDS = 10;

    private final Vertx vertx;
    private final MysqlAddress address;
    private final Duration statementLimit;
    private final AbandonedStatements abandoned;
    private final LoginGate gate;
    private final RepeatingTimer lookups;
    private volatile Runnable retry = () -> {};
    private volatile Runnable cancelLongLogin = () -> {};
    private boolean stopped;
    private boolean triedPasswordCache;
    private volatile Future<Void> closing = Future.succeededFuture();

    /**
     * Creates a connector.
     *
     * @param statementLimit the server-side time limit for one statement; MySQL, unlike MariaDB, applies it only to
     *     SELECT
     */
    MysqlConnector(Vertx vertx, MysqlAddress address, Duration statementLimit, LoginGate gate) {
        this.vertx = vertx;
        this.address = address;
        this.statementLimit = statementLimit;
        this.gate = gate;
        abandoned = new AbandonedStatements(address);
        lookups = RepeatingTimer.of(
                new VertxTimers(vertx), "the lookup of MySQL's address", () -> LOOKUP_INTERVAL, this::lookUpAddress);
    }

    /**
     * Sets the action that makes the connection retry without waiting for its backoff. May be called from any thread.
     */
    void onRetry(Runnable action) {
        retry = action;
    }

    @Override
    public void retryNow() {
        try {
            cancelLongLogin.run();
            retry.run();
        } catch (RejectedExecutionException vertxClosed) {
            // This client's Vert.x instance is closed. That must not fail the caller's login on a different instance.
        }
    }

    /**
     * Starts a connection attempt, whose future fails with a {@link LinkFailure}. Do not use this connector again after
     * abandoning an attempt.
     */
    Link.Opening<MysqlSession> open() {
        try {
            return open(gate.admit(this));
        } catch (LinkFailure lastProbe) {
            return new Link.Opening<>(Future.failedFuture(lastProbe), this::stop);
        }
    }

    private Link.Opening<MysqlSession> open(Optional<Duration> longLimit) {
        MysqlHandshake handshake = new MysqlHandshake();
        MysqlClient client = MysqlClient.of(vertx, address, longLimit.orElse(Duration.ZERO), handshake);
        Future<SqlConnection> login = longLimit.isPresent() ? cancellable(client.logIn()) : client.logIn();
        Future<MysqlSession> session = login.recover(cause -> retryWithCachedPassword(client, cause))
                .map(connection -> {
                    triedPasswordCache = false;
                    gate.succeeded(this);
                    return new MysqlSession(vertx, address, () -> close(client), connection, abandoned.tag());
                })
                .recover(cause -> {
                    close(client);
                    return Future.failedFuture(failed(handshake, cause));
                });
        Runnable abandon = () -> {
            stop();
            close(client);
        };
        return new Link.Opening<>(session, abandon)
                .afterSetup(this::setLimits, MysqlErrors::of)
                .afterSetup(abandoned::kill, MysqlErrors::of);
    }

    private Future<SqlConnection> cancellable(Future<SqlConnection> login) {
        Promise<SqlConnection> result = Promise.promise();
        Context context = vertx.getOrCreateContext();
        cancelLongLogin = () -> context.runOnContext(hop -> result.tryFail(new CancellationException("no response")));
        login.onSuccess(result::tryComplete).onFailure(result::tryFail);
        return result.future();
    }

    private LinkFailure failed(MysqlHandshake handshake, Throwable cause) {
        LinkFailure failure =
                loginFailure(handshake.refusal().map(Throwable.class::cast).orElse(cause));
        if (stopped) {
            return failure;
        }
        LinkFailure reported = gate.failed(this, handshake.classify(cause), failure);
        lookups.startNow();
        return reported;
    }

    /**
     * Polls DNS while this connector is the gate's prober, so that a failover through DNS need not wait for the next
     * probe.
     */
    private void lookUpAddress() {
        if (gate.isProber(this) && address.socket().isEmpty()) {
            Link.resolve(vertx, address.host()).onSuccess(gate::resolved);
        } else {
            lookups.cancel();
        }
    }

    private void stop() {
        stopped = true;
        gate.leave(this);
    }

    private void close(MysqlClient client) {
        Future<Void> closed = client.close()
                .timeout(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
        closing = closing.compose(earlier -> closed);
    }

    /**
     * Completes when the sessions that are being closed are gone. Stopping Vert.x earlier makes Netty log errors. May
     * be called from any thread.
     */
    Future<Void> closed() {
        return closing;
    }

    /**
     * Retries a login that was denied. The Vert.x client fails the first caching_sha2_password login on a Unix socket,
     * and on a server with a different default plugin. One login over TLS fills the server's password cache, after
     * which the configured login works.
     */
    private Future<SqlConnection> retryWithCachedPassword(MysqlClient client, Throwable cause) {
        if (triedPasswordCache
                || address.encrypted()
                || !MysqlErrors.of(cause).code().equals(ACCESS_DENIED)) {
            return Future.failedFuture(cause);
        }
        triedPasswordCache = true;
        MysqlClient temporary = MysqlClient.preferringTls(vertx, address);
        return temporary.logIn().transform(login -> {
            close(temporary);
            if (login.cause() instanceof TimeoutException) {
                triedPasswordCache = false;
                // Report the timeout, so that the gate counts this unfinished handshake.
                return Future.failedFuture(login.cause());
            }
            return login.succeeded() ? client.logIn() : Future.failedFuture(cause);
        });
    }

    private LinkFailure loginFailure(Throwable cause) {
        LinkFailure failure = MysqlErrors.of(cause);
        Optional<LinkFailure> refused = RefusedLogin.of(failure, address);
        if (refused.isPresent()) {
            return refused.get();
        }
        String reason = String.valueOf(failure.getMessage());
        if (cause instanceof ClosedConnectionException
                || cause instanceof IndexOutOfBoundsException
                || reason.startsWith("minimumReadableBytes")) {
            reason =
                    "the server refused the connection; it may have reached max_connections, be shutting down, or not allow this host";
        }
        LinkFailure.Kind kind =
                failure.kind() == LinkFailure.Kind.FAULT ? LinkFailure.Kind.FAULT : LinkFailure.Kind.NOT_SENT;
        return failure.reworded(kind, "no session with " + address.title() + ": " + reason);
    }

    private Future<Void> setLimits(MysqlSession session) {
        // Behind a proxy, the version in the handshake is the proxy's own.
        return session.query("SELECT VERSION()")
                .compose(version ->
                        session.query(settings(version.iterator().next().getString(0))))
                .mapEmpty();
    }

    private String settings(String version) {
        long idleSeconds = Math.min(MAX_IDLE_SECONDS, address.idleSeconds());
        // lock_wait_timeout covers table and backup locks. Its default is a year on MySQL and a day on MariaDB.
        String common = "SET SESSION autocommit = 1, sql_safe_updates = 0, lock_wait_timeout = 1,"
                + " innodb_lock_wait_timeout = 1, wait_timeout = " + idleSeconds + ", net_write_timeout = "
                + MAX_IDLE_SECONDS;
        if (version.contains("MariaDB")) {
            return common + ", max_statement_time = " + statementLimit.toMillis() / 1000.0;
        }
        // By default, MySQL 8 serves information_schema from table statistics that are up to a day old.
        String freshStatistics = version.startsWith("5.") ? "" : ", information_schema_stats_expiry = 0";
        return common + ", max_execution_time = " + statementLimit.toMillis() + freshStatistics;
    }
}
