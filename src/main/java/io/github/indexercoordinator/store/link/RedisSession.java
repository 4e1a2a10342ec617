package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.connectLimit;

import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import io.vertx.redis.client.ResponseType;
import io.vertx.redis.client.impl.PooledRedisConnection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a Redis primary. A command's timeout starts when the previous command is answered. A timeout closes
 * the connection, because later replies are blocked too. The connection is also closed when the server is demoted to a
 * replica, because Redis would keep its clients connected. Used only on the connection's context.
 *
 * <p>Replies on a subscribed connection have no deadline, because messages can delay them. Such a connection is closed
 * when it has received no bytes for two keep-alive intervals plus the timeout.
 */
final class RedisSession extends Link.Session {
    private static final Logger LOG = LoggerFactory.getLogger(RedisSession.class);
    /** How often the server's role is checked, which also shows that it is reachable. */
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(2);
    /** Error codes of a server that is or is becoming a replica, or whose cluster slot has moved. */
    private static final Set<String> DEMOTED = Set.of("READONLY", "MASTERDOWN", "LOADING", "MOVED");

    private final Vertx vertx;
    private final RedisAddress address;
    private final Redis client;
    private final RedisConnection connection;
    private final DeadlineQueue sent;
    private final RepeatingTimer keepAlives;
    private final Deque<Promise<Long>> awaitedNumbers = new ArrayDeque<>();
    private Handler<Response> onPush = push -> {};
    private Handler<LinkFailure> onError = error -> {};
    private boolean subscribed;
    private long receivedAtNanos;
    private boolean paused;
    private boolean clustered;
    private String version = "";

    private RedisSession(Vertx vertx, RedisAddress address, Redis client, RedisConnection connection) {
        this.vertx = vertx;
        this.address = address;
        this.client = client;
        this.connection = connection;
        this.sent = new DeadlineQueue(vertx, address.timeout(), () -> lose(noResponse(address.timeout())));
        this.keepAlives = RepeatingTimer.of(
                new VertxTimers(vertx), "the Redis keep-alive", () -> KEEP_ALIVE_INTERVAL, this::keepAlive);
        keepAlives.start();
        connection
                .handler(this::received)
                .exceptionHandler(cause -> lose(LinkFailure.unknown("connection to " + address.hostAndPort() + " lost: "
                        + FailureText.describe(FailureText.rootCause(cause)))))
                .endHandler(end -> ended());
    }

    /**
     * Starts a connection attempt, which fails with a {@link LinkFailure}. Each attempt has its own client, because
     * only closing the client frees a stuck socket.
     */
    static Link.Opening<RedisSession> open(Vertx vertx, RedisAddress address) {
        Future<Redis> client = ConnectionSettings.read(vertx, () -> RedisClient.options(address, idleLimit(address)))
                .compose(options ->
                        address.lookUp(vertx).map(host -> RedisClient.create(vertx, address, host, options)));
        Runnable close = () -> client.onSuccess(RedisSession::closeQuietly);
        Future<RedisSession> session = client.compose(created -> created.connect()
                        .compose(RedisSession::requirePing)
                        .timeout(connectLimit(address.timeout()).toMillis(), TimeUnit.MILLISECONDS))
                .map(connection -> new RedisSession(vertx, address, client.result(), connection))
                .recover(cause -> {
                    close.run();
                    return Future.failedFuture(connectFailure(address, cause));
                });
        return new Link.Opening<>(session, close);
    }

    private static Duration idleLimit(RedisAddress address) {
        return KEEP_ALIVE_INTERVAL.multipliedBy(2).plus(address.timeout());
    }

    /** Runs an operation on a temporary connection. */
    static <T> Future<T> once(Vertx vertx, RedisAddress address, Function<RedisSession, Future<T>> operation) {
        return open(vertx, address)
                .session()
                .compose(session -> operation
                        .apply(session)
                        .onComplete(asked -> session.lose(LinkFailure.notSent("the session is no longer needed"))));
    }

    // Sends a PING, because the handshake succeeds even if a required password is missing or the server is loading. The
    // command must be short: Redis disconnects an unauthenticated client that sends a long one.
    private static Future<RedisConnection> requirePing(RedisConnection connection) {
        return connection.send(Request.cmd(Command.PING)).map(connection);
    }

    private static LinkFailure connectFailure(RedisAddress address, Throwable cause) {
        LinkFailure failure = explainUnknownCommand(address, RedisErrors.of(cause));
        if (failure.isMisconfiguration()) {
            return failure;
        }
        LinkFailure.Kind kind = failure.code().isEmpty() ? LinkFailure.Kind.NOT_SENT : failure.kind();
        // A server without TLS treats the handshake as an incomplete command, and waits for the rest.
        Throwable root = FailureText.rootCause(cause);
        boolean mayLackTls = address.encrypted()
                && (root instanceof TimeoutException || root instanceof SslHandshakeTimeoutException);
        String message = "no connection to Redis at " + address.hostAndPort() + ": " + failure.getMessage()
                + (mayLackTls ? " (if the server does not use TLS, write redis:// instead of rediss://)" : "");
        return failure.reworded(kind, message);
    }

    private static void closeQuietly(Redis client) {
        client.close().onFailure(cause -> LOG.debug("closing a Redis client failed", cause));
    }

    @Override
    String title() {
        return address.title();
    }

    String hostAndPort() {
        return address.hostAndPort();
    }

    /** Uses the client's internals, because there is no public way to read a connection's address. */
    @Override
    Optional<InetAddress> peer() {
        SocketAddress remote = ((PooledRedisConnection) connection).actual().remoteAddress();
        return Optional.ofNullable(remote)
                .map(SocketAddress::hostAddress)
                .map(NetUtil::createInetAddressFromIpAddressString);
    }

    private LinkFailure noResponse(Duration limit) {
        return LinkFailure.unknown("no response from " + title() + " within " + limit.toMillis() + " ms");
    }

    /** Vert.x reports its own idle timeout as an ordinary end of the connection. */
    private boolean hasReachedIdleLimit() {
        return subscribed
                && System.nanoTime() - receivedAtNanos >= idleLimit(address).toNanos();
    }

    private void ended() {
        if (hasReachedIdleLimit()) {
            lose(noResponse(idleLimit(address)));
        } else {
            lose(LinkFailure.unknown("connection closed by " + address.hostAndPort()));
        }
    }

    /** @param onError receives the errors of a subscribed connection, which cannot be matched to their commands */
    void onPush(Handler<Response> onPush, Handler<LinkFailure> onError) {
        this.onPush = onPush;
        this.onError = onError;
    }

    Future<@Nullable Response> send(Request request) {
        if (lost != null) {
            return Future.failedFuture(lost.beforeSending());
        }
        Promise<@Nullable Response> answer = Promise.promise();
        sent.add(answer);
        connection.send(request).onComplete(result -> {
            if (result.succeeded()) {
                answer.tryComplete(result.result());
            } else {
                failed(answer, RedisErrors.of(result.cause()));
            }
        });
        return answer.future();
    }

    private void failed(Promise<?> answer, LinkFailure failure) {
        answer.tryFail(failure);
        loseIfFatal(failure);
    }

    private void loseIfFatal(LinkFailure failure) {
        // A command can fail on a closed connection before the end or exception handler is called, if either ever is.
        if (failure.code().isEmpty() || DEMOTED.contains(failure.code())) {
            lose(failure);
        }
    }

    /** Runs a script by its digest, and sends its text if the server has not cached it. */
    Future<@Nullable Response> run(RedisScript script, Object... arguments) {
        return send(call(Command.EVALSHA, script.sha(), arguments))
                .recover(cause ->
                        cause instanceof LinkFailure failure && failure.code().equals("NOSCRIPT")
                                ? send(call(Command.EVAL, script.text(), arguments))
                                : Future.failedFuture(cause));
    }

    private static Request call(Command command, String script, Object... arguments) {
        Request request = Request.cmd(command).arg(script);
        for (Object argument : arguments) {
            request.arg(argument.toString());
        }
        return request;
    }

    /** Sends a command whose replies arrive as pushes. Do not call {@link #send} afterwards. */
    Future<Void> subscribe(Request request) {
        subscribed = true;
        receivedAtNanos = System.nanoTime();
        return connection.send(request).mapEmpty();
    }

    /**
     * Sends a command with an integer reply on a subscribed connection. The reply can wait behind many messages, so a
     * timeout fails only the future.
     */
    Future<Long> askWhileSubscribed(Request request) {
        Promise<Long> number = Promise.promise();
        awaitedNumbers.addLast(number);
        sendWhileSubscribed(request);
        return number.future().timeout(idleLimit(address).toMillis(), TimeUnit.MILLISECONDS);
    }

    private void sendWhileSubscribed(Request request) {
        connection.send(request).onSuccess(this::received).onFailure(this::failedWhileSubscribed);
    }

    /**
     * Handles everything that a subscribed connection receives. Vert.x discards the oldest waiting request for each
     * push, so a reply can reach its own request, a later one, or the push handler.
     */
    private void received(Response response) {
        receivedAtNanos = System.nanoTime();
        if (response instanceof Throwable error) {
            receivedError(error);
        } else if (response.type() == ResponseType.PUSH) {
            yieldEventLoop();
            onPush.handle(response);
        } else if (response.type() == ResponseType.NUMBER) {
            Optional.ofNullable(awaitedNumbers.pollFirst()).ifPresent(number -> number.complete(response.toLong()));
        } else {
            checkHello(response).onFailure(RedisSession::logFailedKeepAlive);
        }
    }

    private void receivedError(Throwable error) {
        LinkFailure failure = RedisErrors.of(error);
        // The error may be the reply to one of these requests, which would then receive the reply to a later request.
        while (!awaitedNumbers.isEmpty()) {
            awaitedNumbers.removeFirst().fail(failure);
        }
        onError.handle(failure);
        loseIfFatal(failure);
    }

    /** Yields between batches of messages, so that a flood cannot delay the heartbeat timers on this event loop. */
    private void yieldEventLoop() {
        if (!paused) {
            paused = true;
            connection.pause();
            vertx.runOnContext(later -> {
                paused = false;
                connection.resume();
            });
        }
    }

    private void keepAlive() {
        if (subscribed) {
            sendWhileSubscribed(hello());
        } else {
            requirePrimary().onFailure(RedisSession::logFailedKeepAlive);
        }
    }

    /** When a connection ends, Vert.x fails its waiting requests before it calls the end handler. */
    private void failedWhileSubscribed(Throwable cause) {
        boolean serverReplied = !RedisErrors.of(cause).code().isEmpty();
        if (!serverReplied && hasReachedIdleLimit()) {
            ended();
        } else {
            receivedError(cause);
        }
    }

    private static void logFailedKeepAlive(Throwable cause) {
        LOG.debug("a keep-alive failed", cause);
    }

    /** Fails, and closes the connection, if the server is a replica. */
    Future<Void> requirePrimary() {
        return send(hello()).compose(this::checkHello);
    }

    /** HELLO needs no ACL permission. */
    private static Request hello() {
        return Request.cmd(Command.HELLO).arg("3");
    }

    private Future<Void> checkHello(@Nullable Response server) {
        String role = field(server, "role");
        version = field(server, "version");
        clustered = field(server, "mode").equals("cluster");
        return role.isEmpty() || role.equals("master")
                ? Future.succeededFuture()
                : refused(new LinkFailure(
                        LinkFailure.Kind.REFUSED, "READONLY", title() + " is a replica, and locks need the primary"));
    }

    /** The version that the server reported to {@link #requirePrimary}, or empty. */
    String version() {
        return version;
    }

    /** Fails if the server is part of a cluster, where it holds only some of the keys. */
    Future<Void> requireAllKeys() {
        return clustered
                ? refused(new LinkFailure(
                        LinkFailure.Kind.FAULT,
                        LinkFailure.UNFIT,
                        title() + " is in cluster mode, which needs redis.topology: cluster"))
                : Future.succeededFuture();
    }

    private static String field(@Nullable Response server, String name) {
        return server == null || !server.containsKey(name)
                ? ""
                : server.get(name).toString();
    }

    private Future<Void> refused(LinkFailure cause) {
        lose(cause);
        return Future.failedFuture(cause);
    }

    /** Fails if the server cannot run Lua scripts, which locks require. */
    Future<Void> requireScripts() {
        return send(Request.cmd(Command.EVAL).arg("return 1").arg("0"))
                .recover(cause -> Future.failedFuture(explainUnknownCommand(address, RedisErrors.of(cause))))
                .mapEmpty();
    }

    /**
     * Reports "unknown command" as a misconfiguration. The server is either a sentinel, which lacks the commands for
     * connection setup and locks, or it has renamed commands.
     */
    private static LinkFailure explainUnknownCommand(RedisAddress address, LinkFailure cause) {
        return String.valueOf(cause.getMessage()).contains("unknown command")
                ? new LinkFailure(
                        LinkFailure.Kind.FAULT,
                        LinkFailure.UNFIT,
                        address.title()
                                + " is a sentinel, which needs redis.topology: sentinel, or has commands renamed: "
                                + cause.getMessage())
                : cause;
    }

    @Override
    void close(LinkFailure cause) {
        keepAlives.cancel();
        closeQuietly(client);
        sent.fail(LinkFailure.unknown(String.valueOf(cause.getMessage())));
    }
}
