package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.store.link.ConnectionSettings.connectLimit;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One live connection to a primary of Redis. Every command on it is answered or failed within the timeout, and a timeout ends the
 * connection: the answers behind it are stuck as well. It ends too when the server becomes a replica, for that keeps its clients. Used on
 * the link's context only.
 */
final class RedisSession extends Link.Session {
    private static final Logger LOG = LoggerFactory.getLogger(RedisSession.class);
    /** How often the server is asked for its role, and so whether it is there. */
    private static final Duration QUIET = Duration.ofSeconds(2);
    /** Refusals of a server that is a replica, or is becoming one, or whose slot is another's now. */
    private static final Set<String> DEMOTED = Set.of("READONLY", "MASTERDOWN", "LOADING", "MOVED");

    private final Vertx vertx;
    private final RedisAddress address;
    private final Redis client;
    private final RedisConnection connection;
    private final DeadlineQueue sent;
    private Handler<Response> onPush = push -> {};
    private boolean pushes;
    private boolean resting;
    private boolean clustered;
    private String version = "";
    private long quietTimer;

    private RedisSession(Vertx vertx, RedisAddress address, Redis client, RedisConnection connection) {
        this.vertx = vertx;
        this.address = address;
        this.client = client;
        this.connection = connection;
        this.sent = new DeadlineQueue(
                vertx,
                address.timeout(),
                () -> lose(LinkFailure.unknown("no response from Redis at " + address.hostAndPort() + " within "
                        + address.timeout().toMillis() + " ms")));
        connection
                .handler(this::pushed)
                .exceptionHandler(cause -> lose(LinkFailure.unknown("connection to " + address.hostAndPort() + " lost: "
                        + FailureText.describe(FailureText.rootCause(cause)))))
                .endHandler(end -> lose(LinkFailure.unknown("connection closed by " + address.hostAndPort())));
        this.quietTimer = vertx.setTimer(QUIET.toMillis(), id -> listen());
    }

    /** Opens a connection of its own client, for only the client's close frees a stuck socket. Fails with a {@link LinkFailure}. */
    static Link.Opening<RedisSession> open(Vertx vertx, RedisAddress address) {
        Future<Redis> client = ConnectionSettings.read(
                        vertx,
                        () -> RedisClient.options(address, QUIET.multipliedBy(2).plus(address.timeout())))
                .compose(options -> address.connectable(vertx)
                        .timeout(connectLimit(address.timeout()).toMillis(), TimeUnit.MILLISECONDS)
                        .map(target ->
                                Redis.createClient(vertx, options.setConnectionString(RedisClient.named(target)))));
        Runnable close = () -> client.onSuccess(RedisSession::closeQuietly);
        Future<RedisSession> session = client.compose(created -> created.connect()
                        .compose(RedisSession::admitted)
                        .timeout(connectLimit(address.timeout()).toMillis(), TimeUnit.MILLISECONDS))
                .map(connection -> new RedisSession(vertx, address, client.result(), connection))
                .recover(cause -> {
                    close.run();
                    return Future.failedFuture(unopened(address, cause));
                });
        return new Link.Opening<>(session, close);
    }

    /** Asks something on a connection of its own. */
    static <T> Future<T> once(Vertx vertx, RedisAddress address, Function<RedisSession, Future<T>> questions) {
        return open(vertx, address)
                .session()
                .compose(session -> questions
                        .apply(session)
                        .onComplete(asked -> session.lose(LinkFailure.notSent("the session is no longer needed"))));
    }

    // The handshake succeeds without a password where one is wanted, and while the server loads. Only an answer shows
    // that
    // it serves us; without a password Redis would drop us for a longer command without a word.
    private static Future<RedisConnection> admitted(RedisConnection connection) {
        return connection.send(Request.cmd(Command.PING)).map(connection);
    }

    private static LinkFailure unopened(RedisAddress address, Throwable cause) {
        LinkFailure failure = unfit(address, RedisErrors.of(cause));
        if (failure.isMisconfiguration()) {
            return failure;
        }
        LinkFailure.Kind kind = failure.code().isEmpty() ? LinkFailure.Kind.NOT_SENT : failure.kind();
        // A server without TLS takes the handshake for an incomplete command, and waits for the rest.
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

    /** Takes what the server sends unasked. */
    void onPush(Handler<Response> handler) {
        onPush = handler;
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
        // The connection knows of its end before its handlers say so, or they never do.
        if (failure.code().isEmpty() || DEMOTED.contains(failure.code())) {
            lose(failure);
        }
    }

    /** Runs a script by its digest; where the server does not know that, by its text. */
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

    /** Sends a command whose answers come as pushes. */
    Future<Void> subscribe(Request request) {
        return connection.send(request).mapEmpty();
    }

    private void pushed(Response push) {
        pushes = true;
        rest();
        onPush.handle(push);
    }

    /** Between two pieces of what anybody may publish others have their turn on this event loop: it fires the timers of heartbeats too. */
    private void rest() {
        if (!resting) {
            resting = true;
            connection.pause();
            vertx.runOnContext(rested -> {
                resting = false;
                connection.resume();
            });
        }
    }

    private void listen() {
        quietTimer = vertx.setTimer(QUIET.toMillis(), id -> listen());
        requirePrimary().onFailure(cause -> LOG.debug("a keep-alive failed", cause));
        pushes = false;
    }

    /** Fails, and ends the connection, if the server is a replica. */
    Future<Void> requirePrimary() {
        // Every user may ask this, whatever his rights.
        Request question = Request.cmd(Command.HELLO).arg("3");
        // Behind what is published an answer may come late, and the connection is alive all the same.
        return (pushes ? connection.send(question) : send(question)).compose(this::judge);
    }

    private Future<Void> judge(@Nullable Response server) {
        String role = told(server, "role");
        version = told(server, "version");
        clustered = told(server, "mode").equals("cluster");
        return role.isEmpty() || role.equals("master")
                ? Future.succeededFuture()
                : refused(new LinkFailure(
                        LinkFailure.Kind.REFUSED, "READONLY", title() + " is a replica, and locks need the primary"));
    }

    /** The version that the server reported to {@link #requirePrimary}, or empty. */
    String version() {
        return version;
    }

    /** Fails if the server is part of a cluster: it has some of the keys only. */
    Future<Void> requireAllKeys() {
        return clustered
                ? refused(new LinkFailure(
                        LinkFailure.Kind.FAULT,
                        LinkFailure.UNFIT,
                        title() + " is in cluster mode, which needs redis.topology: cluster"))
                : Future.succeededFuture();
    }

    private static String told(@Nullable Response server, String what) {
        return server == null || !server.containsKey(what)
                ? ""
                : server.get(what).toString();
    }

    private Future<Void> refused(LinkFailure cause) {
        lose(cause);
        return Future.failedFuture(cause);
    }

    /** Fails if the server cannot keep locks. */
    Future<Void> requireScripts() {
        return send(Request.cmd(Command.EVAL).arg("return 1").arg("0"))
                .recover(cause -> Future.failedFuture(unfit(address, RedisErrors.of(cause))))
                .mapEmpty();
    }

    /** A sentinel has none of the commands that a connection begins with, or that locks need. */
    private static LinkFailure unfit(RedisAddress address, LinkFailure cause) {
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
        vertx.cancelTimer(quietTimer);
        closeQuietly(client);
        sent.fail(LinkFailure.unknown(String.valueOf(cause.getMessage())));
    }
}
