package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A session with MySQL or MariaDB that reconnects automatically. Thread-safe. Futures complete on the caller's context,
 * and fail with a {@link LinkFailure} when the server exceeds the command timeout, or immediately while it is down.
 */
public final class MysqlLink {
    private final Link<MysqlSession> link;
    private final MysqlAddress address;
    private final MysqlConnector connector;

    /** The order in which waiting operations start. */
    public enum Priority {
        RENEWAL,
        /**
         * A release is urgent because its lease is no longer renewed. If the lease expires first, the run is repeated.
         */
        RELEASE,
        NORMAL
    }

    /**
     * Opens the session, and keeps it open until {@link #close()}.
     *
     * @param setup what must succeed in a new session before it counts as up
     */
    public MysqlLink(
            Vertx vertx,
            MysqlAddress address,
            RandomGenerator random,
            LinkListener listener,
            Function<MysqlSession, Future<Void>> setup) {
        this(vertx, address, random, listener, setup, HealthCheck.of(MysqlLink::ping));
    }

    /** Opens a session that counts as up only while it passes a health check. */
    public MysqlLink(
            Vertx vertx,
            MysqlAddress address,
            RandomGenerator random,
            LinkListener listener,
            Function<MysqlSession, Future<Void>> setup,
            HealthCheck<MysqlSession> health) {
        this(vertx, address, address.timeout(), random, listener, setup, health);
    }

    /** @param statementLimit how long the server may work on one statement */
    MysqlLink(
            Vertx vertx,
            MysqlAddress address,
            Duration statementLimit,
            RandomGenerator random,
            LinkListener listener,
            Function<MysqlSession, Future<Void>> setup,
            HealthCheck<MysqlSession> health) {
        this.address = address;
        connector = new MysqlConnector(vertx, address, statementLimit, LoginGate.of(address));
        Link.Server<MysqlSession> server = new Link.Server<>(
                address.title(),
                address.name(),
                address.timeout(),
                () -> Future.succeededFuture(connector.open().afterSetup(setup, MysqlErrors::of)),
                health,
                MysqlErrors::of,
                LinkAdvice.MYSQL);
        link = new Link<>(vertx, server, random, listener);
        connector.onRetry(link::retryNow);
    }

    static Future<?> ping(MysqlSession session) {
        // A Galera member without quorum rejects DO, but still answers a SELECT that reads no table.
        return session.query("DO 0");
    }

    public MysqlAddress address() {
        return address;
    }

    void followName(LinkFailure cause) {
        link.followName(cause);
    }

    /** The time since a {@link NameWatch} moved this connection to a different server; empty if it never has. */
    public Optional<Duration> sinceMove() {
        return link.sinceMove();
    }

    /** Whether the session is open and has passed its health check. */
    public boolean isUp() {
        return link.isUp();
    }

    /** The server's IP address in the latest session, even if that session is lost. Empty for a Unix socket. */
    Optional<InetAddress> peer() {
        return link.peer();
    }

    /**
     * Runs an action after a delay, even if the caller's verticle is undeployed, unless {@link #close} is called first.
     */
    void after(Duration delay, Runnable action) {
        link.after(delay, action);
    }

    /** Sends one statement without parameters. */
    public Future<RowSet<Row>> query(String sql) {
        return use(session -> session.query(sql));
    }

    /** Sends prepared statements in order, each as its own transaction. */
    public Future<List<RowSet<Row>>> run(List<MysqlSession.Statement> statements) {
        return use(session -> session.run(statements));
    }

    /** Sends one prepared statement that changes data. Fails without sending it if the server is read-only. */
    public Future<RowSet<Row>> change(MysqlSession.Statement statement) {
        return use(session -> session.requireWritable().compose(writable -> session.run(statement)));
    }

    /**
     * Runs an operation of several statements on the connection's context. No other operation runs between the
     * statements.
     */
    public <T> Future<T> use(Function<MysqlSession, Future<T>> operation) {
        return use(Priority.NORMAL, operation);
    }

    /** Like {@link #use(Function)}, but runs ahead of the waiting operations that have a lower priority. */
    public <T> Future<T> use(Priority priority, Function<MysqlSession, Future<T>> operation) {
        return link.use(session -> session.operations().submit(priority, () -> operation.apply(session)));
    }

    /**
     * Requests an immediate login, if unfinished handshakes have slowed down this process's attempts to log in. The
     * number of such extra logins per day is limited.
     */
    public void retryLogin() {
        LoginGate.of(address).probeNow();
    }

    /**
     * Makes this process's lock store leave at most four handshakes unfinished while it waits for its first login.
     *
     * @return an action that ends the limit
     */
    public static Runnable limitHandshakes(MysqlAddress address, Duration wait) {
        LoginGate gate = LoginGate.of(address);
        gate.limit(wait);
        return gate::endLimit;
    }

    /**
     * Keeps this process's sessions with the server from logging in again after a TLS error.
     *
     * @return an action that allows logins again
     */
    public static Runnable stopAfterTlsError(MysqlAddress address) {
        LoginGate gate = LoginGate.of(address);
        gate.stopAfterTlsError();
        return gate::retryTlsErrors;
    }

    /** Reports a failed operation. The session is reopened if the thorough health check fails too. */
    public void verify(Throwable cause) {
        link.verify(cause);
    }

    /** Closes the session and fails the statements in flight. Idempotent, and never fails. */
    public Future<Void> close() {
        return link.close().compose(shut -> connector.closed());
    }
}
