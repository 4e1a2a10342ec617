package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A connection to Redis that reconnects automatically. Thread-safe. Futures complete on the caller's context, and fail
 * with a {@link LinkFailure} when the server exceeds the command timeout, or immediately while it is down.
 */
public final class RedisLink {
    private final Link<RedisSession> link;
    private final PrimaryWitness witness;
    private final Optional<RedisSubscription> watch;
    /** The address of the newest connection or attempt. */
    private volatile @Nullable RedisAddress target;

    private Future<RedisAddress> locating = Future.failedFuture("the server has not been located yet");
    private volatile boolean relocationPending;

    /** Runs scripts on one connection. */
    @FunctionalInterface
    public interface Scripts {
        Future<@Nullable Response> run(RedisScript script, List<String> keys, List<String> arguments);
    }

    /** Opens the connection, and keeps it open until {@link #close()}. */
    public RedisLink(Vertx vertx, RedisServer server, RandomGenerator random, LinkListener listener) {
        this(vertx, server, random, listener, RedisSession::requireScripts);
    }

    /**
     * Opens a lock store's connection, which is up only while it passes a health check. The {@link ServerRun} inspects
     * the server on each new connection, to detect restarts. The check's scripts run as in {@link #runConfirmed}.
     */
    public RedisLink(
            Vertx vertx,
            RedisServer server,
            RandomGenerator random,
            LinkListener listener,
            ServerRun run,
            HealthCheck<Scripts> health) {
        this(
                vertx,
                server,
                random,
                listener,
                session -> session.requireScripts().compose(fit -> run.inspect(session)),
                server instanceof SentinelGroup group ? new SentinelWitness(vertx, group, random) : PrimaryWitness.NONE,
                witness -> health.through(session -> confirmedScripts(session, witness)));
    }

    /** @param setup what must succeed on a new connection before it counts as up */
    RedisLink(
            Vertx vertx,
            RedisServer server,
            RandomGenerator random,
            LinkListener listener,
            Function<RedisSession, Future<Void>> setup) {
        this(vertx, server, random, listener, setup, HealthCheck.none());
    }

    RedisLink(
            Vertx vertx,
            RedisServer server,
            RandomGenerator random,
            LinkListener listener,
            Function<RedisSession, Future<Void>> setup,
            HealthCheck<RedisSession> health) {
        this(vertx, server, random, listener, setup, PrimaryWitness.NONE, none -> health);
    }

    private RedisLink(
            Vertx vertx,
            RedisServer server,
            RandomGenerator random,
            LinkListener listener,
            Function<RedisSession, Future<Void>> setup,
            PrimaryWitness witness,
            Function<PrimaryWitness, HealthCheck<RedisSession>> health) {
        this.witness = witness;
        Link.Server<RedisSession> linkServer = new Link.Server<>(
                server.title(),
                server.name(),
                server.timeout(),
                () -> open(vertx, server, setup),
                health.apply(witness),
                RedisErrors::of,
                LinkAdvice.REDIS);
        link = new Link<>(vertx, linkServer, random, listener);
        watch = server.watch(vertx, random, () -> relocate(vertx, server));
    }

    /** Checks whether the server has moved. Any number of calls during a check cause one more check. */
    private synchronized void relocate(Vertx vertx, RedisServer server) {
        if (!relocationPending) {
            relocationPending = true;
            locating = locating.transform(located -> {
                relocationPending = false;
                return server.locate(vertx).onSuccess(this::follow);
            });
        }
    }

    private void follow(RedisAddress now) {
        if (!hostAndPort().isEmpty() && !hostAndPort().equals(now.hostAndPort())) {
            link.restart(LinkFailure.unknown("the primary is now at " + now.hostAndPort()));
        }
    }

    private Future<Link.Opening<RedisSession>> open(
            Vertx vertx, RedisServer server, Function<RedisSession, Future<Void>> setup) {
        return server.locate(vertx).recover(this::lastAddress).map(address -> {
            target = address;
            witness.prepare();
            return RedisSession.open(vertx, address)
                    .afterSetup(RedisSession::requirePrimary, RedisErrors::of)
                    .afterSetup(
                            session ->
                                    server instanceof ClusterSlot ? Future.succeededFuture() : session.requireAllKeys(),
                            RedisErrors::of)
                    .afterSetup(setup, RedisErrors::of);
        });
    }

    /** While the sentinels are down, the last primary is tried again if the witness can confirm it. */
    private Future<RedisAddress> lastAddress(Throwable cause) {
        RedisAddress last = target;
        return last != null && witness instanceof SentinelWitness
                ? Future.succeededFuture(last)
                : Future.failedFuture(cause);
    }

    /** The address of the newest connection or attempt; empty before the first. */
    public String hostAndPort() {
        RedisAddress newest = target;
        return newest == null ? "" : newest.hostAndPort();
    }

    /** The server's IP address in the latest connection, even if that connection is lost. Empty for a Unix socket. */
    Optional<InetAddress> peer() {
        return link.peer();
    }

    void followName(LinkFailure cause) {
        link.followName(cause);
    }

    /** The time since a {@link NameWatch} moved this connection to a different server; empty if it never has. */
    public Optional<Duration> sinceMove() {
        return link.sinceMove();
    }

    /** Whether the connection is open and has passed its health check. */
    public boolean isUp() {
        return link.isUp();
    }

    /** Whether an attempt to connect has failed since the connection was last open. */
    public boolean isConfirmedDown() {
        return link.isConfirmedDown();
    }

    /** Sends a command. The future's result is null where Redis answers nil. */
    public Future<@Nullable Response> send(Request request) {
        return link.use(session -> session.send(request));
    }

    /** Sends a command with an integer reply on the connection of a subscription. */
    Future<Long> askWhileSubscribed(Request request) {
        return link.use(session -> session.askWhileSubscribed(request));
    }

    /** Runs a Lua script by its digest, and sends its text if the server does not have it. */
    public Future<@Nullable Response> run(RedisScript script, List<String> keys, List<String> arguments) {
        return link.use(session -> scripts(session).run(script, keys, arguments));
    }

    /**
     * Like {@link #run}, but fails afterwards if the server may have been replaced by a failover. Only a lock store's
     * connection to a Sentinel group can detect that.
     */
    public Future<@Nullable Response> runConfirmed(RedisScript script, List<String> keys, List<String> arguments) {
        return link.use(session -> confirmedScripts(session, witness).run(script, keys, arguments));
    }

    private static Scripts confirmedScripts(RedisSession session, PrimaryWitness witness) {
        return (script, keys, arguments) -> scripts(session)
                .run(script, keys, arguments)
                .compose(reply -> witness.confirm(session).map(reply));
    }

    private static Scripts scripts(RedisSession session) {
        return (script, keys, arguments) -> {
            List<Object> all = new ArrayList<>(keys.size() + arguments.size() + 1);
            all.add(keys.size());
            all.addAll(keys);
            all.addAll(arguments);
            return session.run(script, all.toArray());
        };
    }

    /** Reports a failed operation. The connection is reopened if the thorough health check fails too. */
    public void verify(Throwable cause) {
        link.verify(cause);
    }

    /** Closes the connection and fails the commands in flight. Idempotent, and never fails. */
    public Future<Void> close() {
        return Future.join(
                        link.close(),
                        witness.close(),
                        watch.map(RedisSubscription::close).orElseGet(Future::succeededFuture))
                .mapEmpty();
    }

    /** The server's version, which is known even if INFO is denied. Empty if the server reports none. */
    public Future<String> version() {
        return link.use(session -> Future.succeededFuture(session.version()));
    }

    /** Reads the server's clock. */
    public Future<Instant> time() {
        return send(Request.cmd(Command.TIME))
                .map(time -> time == null
                        ? Instant.now()
                        : Instant.ofEpochSecond(
                                time.get(0).toLong(), time.get(1).toLong() * 1000));
    }
}
