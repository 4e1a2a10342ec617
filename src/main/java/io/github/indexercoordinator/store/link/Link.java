package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to one server, with health checks and automatic reconnection. It runs on its own event-loop context
 * and is thread-safe. Futures complete on the caller's context, and fail with a {@link LinkFailure}.
 *
 * <p>A command that is sent during the first attempt to connect, or just after the connection was lost, waits up to the
 * command timeout for the connection. After a failed attempt, commands fail immediately until a later attempt succeeds,
 * so that a caller can use a different store.
 *
 * @param <S> the protocol's session type
 */
final class Link<S extends Link.Session> {
    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_LOGGED_FAULTS = 20;

    private final Vertx vertx;
    private final Context context;
    private final CloseFuture clients = new CloseFuture();
    private final Server<S> server;
    private final LinkListener listener;
    private final Backoff backoff;
    private final Set<String> faults = new HashSet<>();
    private Promise<S> opening = Promise.promise();
    private Runnable abandon = () -> {};
    private @Nullable S session;
    private volatile @Nullable S latestSession;
    private long connectedAtNanos;
    private long retryTimer = -1;
    private String reportedFault = "";
    private boolean down;
    private boolean closed;
    private volatile boolean up;
    private volatile boolean confirmedDown;

    /** When this connection last followed its host name to a different server, by {@link System#nanoTime}. */
    private volatile Optional<Long> movedAt = Optional.empty();

    /** Whether an operation has failed and no thorough health check has passed since. */
    private boolean suspect;

    /**
     * One connection from its handshake to its loss. A session is never reused. Use it only on the context of its
     * {@link Link}.
     */
    abstract static class Session {
        /** Why the session was closed; null while it is open. */
        @Nullable
        LinkFailure lost;

        private Handler<LinkFailure> onLost = cause -> {};

        /** The server's name in messages: {@code Redis at host:port}. */
        abstract String title();

        /** The server's IP address; empty for a Unix socket. May be called from any thread. */
        abstract Optional<InetAddress> peer();

        /** The pause between routine health checks. */
        Duration checkInterval() {
            return CHECK_INTERVAL;
        }

        /** Closes the socket and fails the commands in flight. */
        abstract void close(LinkFailure cause);

        /** Closes the session and reports the loss. Idempotent. */
        final void lose(LinkFailure cause) {
            if (lost == null) {
                lost = cause;
                close(cause);
                onLost.handle(cause);
            }
        }

        /** Sets the handler for the loss. It is called once, and immediately if the session is already lost. */
        final void onLost(Handler<LinkFailure> handler) {
            onLost = handler;
            if (lost != null) {
                handler.handle(lost);
            }
        }
    }

    /**
     * How to connect to a server and interpret its errors.
     *
     * @param title the server's name in messages: {@code Redis at host:port}
     * @param name the client name under which the server lists the connection
     * @param timeout the limit for one command
     * @param open resolves the server's address, and then starts a connection attempt
     * @param failure converts an error of the client library
     */
    record Server<S extends Session>(
            String title,
            String name,
            Duration timeout,
            Supplier<Future<Opening<S>>> open,
            HealthCheck<S> health,
            Function<Throwable, LinkFailure> failure,
            LinkAdvice advice) {}

    /** A connection attempt, and the action that cancels it. */
    record Opening<S extends Session>(Future<S> session, Runnable abandon) {
        /** Adds a setup step to this attempt. If the step fails, the session is closed. */
        Opening<S> afterSetup(Function<S, Future<Void>> setup, Function<Throwable, LinkFailure> failure) {
            Future<S> ready =
                    session.compose(opened -> setup.apply(opened).map(opened).recover(cause -> {
                        opened.lose(failure.apply(cause));
                        return Future.failedFuture(cause);
                    }));
            return new Opening<>(ready, abandon);
        }
    }

    /** Opens the connection, and keeps it open until {@link #close()}. */
    Link(Vertx vertx, Server<S> server, RandomGenerator random, LinkListener listener) {
        this.vertx = vertx;
        // A new context takes the next event loop of the pool, so with enough loops no connection waits while another
        // reads. The context is not tied to Vertx.close(), which would close the connection before the node has
        // released its locks.
        this.context = ((VertxInternal) vertx)
                .contextBuilder()
                .withThreadingModel(ThreadingModel.EVENT_LOOP)
                .withCloseFuture(clients)
                .withClassLoader(Thread.currentThread().getContextClassLoader())
                .build();
        this.server = server;
        this.listener = listener;
        this.backoff = backoff(random);
        context.runOnContext(start -> connect());
    }

    /** The pauses between connection attempts. */
    static Backoff backoff(RandomGenerator random) {
        return new Backoff(MIN_BACKOFF, MAX_BACKOFF, random);
    }

    boolean isUp() {
        return up;
    }

    boolean isConfirmedDown() {
        return confirmedDown;
    }

    /** The server's IP address in the latest session, even if that session is lost. Empty for a Unix socket. */
    Optional<InetAddress> peer() {
        return Optional.ofNullable(latestSession).flatMap(Session::peer);
    }

    /** Runs an action on this connection's context after a delay, unless {@link #close} is called first. */
    void after(Duration delay, Runnable action) {
        context.runOnContext(hop -> vertx.setTimer(delay.toMillis(), due -> {
            if (!closed) {
                action.run();
            }
        }));
    }

    /** Runs a command on the current session. */
    <T extends @Nullable Object> Future<T> use(Function<S, Future<T>> command) {
        // The promise belongs to the caller's context, so the reply is delivered there, as with Vert.x's own clients.
        Promise<T> promise = ((ContextInternal) vertx.getOrCreateContext()).promise();
        if (Vertx.currentContext() == context) {
            route(command, promise);
        } else {
            context.runOnContext(hop -> route(command, promise));
        }
        return promise.future();
    }

    private <T extends @Nullable Object> void route(Function<S, Future<T>> command, Promise<T> promise) {
        Future<T> answer = session != null ? command.apply(session) : awaited().compose(command);
        answer.onComplete(result -> settle(promise, result));
    }

    private Future<S> awaited() {
        Future<S> open = opening.future();
        return open.isComplete()
                ? open
                : open.timeout(server.timeout().toMillis(), TimeUnit.MILLISECONDS)
                        .recover(late -> Future.failedFuture(late instanceof LinkFailure ? late : notYet()));
    }

    private LinkFailure notYet() {
        return LinkFailure.notSent("no connection to " + server.title() + " within "
                + server.timeout().toMillis() + " ms");
    }

    private <T extends @Nullable Object> void settle(Promise<T> promise, AsyncResult<T> answer) {
        if (answer.failed()) {
            reportFault(server.failure().apply(answer.cause()));
        }
        try {
            promise.handle(answer);
        } catch (RejectedExecutionException gone) {
            // A caller whose worker was undeployed must not block the other callers' replies.
            LOG.debug("the caller is no longer waiting for this response");
        }
    }

    /**
     * Reports a failed operation. Runs the thorough health check, and reconnects if that check fails too. Does nothing
     * if the operation was never sent.
     */
    void verify(Throwable cause) {
        if (server.failure().apply(cause).kind() == Kind.NOT_SENT) {
            return;
        }
        context.runOnContext(hop -> {
            if (!suspect) {
                suspect = true;
                S current = session;
                if (current != null) {
                    check(current)
                            .onSuccess(passed -> reportRefusal(server.failure().apply(cause)))
                            .onFailure(refusal -> current.lose(server.failure().apply(refusal)));
                }
            }
        });
    }

    private Future<Void> check(S checked) {
        Future<?> passed = suspect
                ? server.health().thorough().apply(checked).andThen(result -> suspect = result.failed())
                : server.health().routine().apply(checked);
        return passed.<Void>mapEmpty()
                .recover(cause ->
                        Future.failedFuture(server.failure().apply(cause).from(checked.title())));
    }

    private RepeatingTimer startChecks(S checked) {
        RepeatingTimer checks = new RepeatingTimer(
                new VertxTimers(vertx),
                "the health check of " + checked.title(),
                checked::checkInterval,
                () -> check(checked).recover(cause -> {
                    checked.lose(server.failure().apply(cause));
                    return Future.succeededFuture();
                }));
        checks.start();
        return checks;
    }

    private void connect() {
        if (closed) {
            return;
        }
        // An exception, such as for an unreadable password or certificate, is a failed attempt too.
        Future.succeededFuture()
                .compose(now -> server.open().get())
                .onSuccess(this::opening)
                .onFailure(cause -> failed(unopened(server.failure().apply(cause))));
    }

    private LinkFailure unopened(LinkFailure cause) {
        return cause.reworded(cause.kind(), "no connection to " + server.title() + ": " + cause.getMessage());
    }

    private void opening(Opening<S> next) {
        abandon = next.abandon();
        if (closed) {
            abandon.run();
        }
        next.afterSetup(this::check, server.failure())
                .session()
                .onSuccess(this::connected)
                .onFailure(cause -> failed(server.failure().apply(cause)));
    }

    private void connected(S opened) {
        if (closed) {
            opened.lose(LinkFailure.notSent("closed"));
            return;
        }
        session = opened;
        latestSession = opened;
        connectedAtNanos = System.nanoTime();
        up = true;
        confirmedDown = false;
        if (down) {
            LOG.info("connected to {} as {}", opened.title(), server.name());
        } else {
            // A node opens several connections to each store, and logs one line for all of them.
            LOG.debug("connected to {} as {}", opened.title(), server.name());
        }
        faults.clear();
        reportUp();
        if (!opening.tryComplete(opened)) {
            opening = Promise.promise();
            opening.complete(opened);
        }
        RepeatingTimer checks = startChecks(opened);
        opened.onLost(cause -> {
            checks.cancel();
            lost(cause);
        });
    }

    private void lost(LinkFailure cause) {
        session = null;
        up = false;
        opening = Promise.promise();
        // Only a connection that outlived the longest backoff resets the backoff. A server that accepts connections and
        // drops them immediately would otherwise cause a tight loop.
        if (System.nanoTime() - connectedAtNanos > MAX_BACKOFF.toNanos()) {
            backoff.reset();
        }
        if (!closed) {
            retry();
            reportDown(cause);
        }
    }

    private void failed(LinkFailure cause) {
        if (closed) {
            return;
        }
        confirmedDown = true;
        // Schedule the retry first, so that a listener that throws cannot prevent it.
        retry();
        fail(cause.beforeSending());
        listener.attemptFailed(cause);
        reportDown(cause);
    }

    private void fail(LinkFailure cause) {
        if (!opening.tryFail(cause)) {
            opening = Promise.promise();
            opening.fail(cause);
        }
    }

    private void retry() {
        retryTimer = vertx.setTimer(backoff.next().toMillis(), id -> connect());
    }

    private void reportUp() {
        reportedFault = "";
        down = false;
        listener.up();
    }

    /** Logs once per outage, and once more for each new fault that an operator must fix. */
    private void reportDown(LinkFailure cause) {
        String fault = cause.kind() == Kind.FAULT ? cause.code() : "";
        if (cause.isLookupTimeout()) {
            fault = ResolvedHost.TIMED_OUT;
        }
        if (!down || !reportedFault.equals(fault)) {
            reportedFault = fault;
            log(cause);
        }
        if (!down) {
            down = true;
            listener.down(cause);
        }
    }

    /** Logs a command's failure if an operator must fix it. Each distinct message is logged once per session. */
    private void reportFault(LinkFailure cause) {
        if (cause.kind() == Kind.FAULT && up && noteFault(cause)) {
            log(cause);
        }
    }

    /** Logs the error with which a healthy server has refused an operation, because no outage will report it. */
    private void reportRefusal(LinkFailure cause) {
        if (cause.kind() == Kind.REFUSED && noteFault(cause)) {
            LOG.warn("{} refused a lock operation: {} ({})", server.title(), cause.getMessage(), server.name());
        }
    }

    /** Returns whether the message is new in this session. */
    private boolean noteFault(LinkFailure cause) {
        return faults.size() < MAX_LOGGED_FAULTS && faults.add(String.valueOf(cause.getMessage()));
    }

    private void log(LinkFailure cause) {
        if (RefusedLogin.isReportedIn(String.valueOf(cause.getMessage()))) {
            RefusedLogin.log(cause);
        } else if (cause.kind() == Kind.FAULT) {
            LOG.error(
                    "{} ({}); {}",
                    cause.getMessage(),
                    server.name(),
                    server.advice().on(cause));
        } else {
            // Not a warning, because each of a node's connections would repeat it. The code that uses the store reports
            // the outage.
            LOG.info("{} ({}); reconnecting", cause.getMessage(), server.name());
        }
    }

    /** Drops the connection or the attempt, because the server has moved, and reconnects soon. */
    void restart(LinkFailure cause) {
        context.runOnContext(hop -> {
            backoff.reset();
            if (session != null) {
                session.lose(cause);
            } else if (vertx.cancelTimer(retryTimer)) {
                retry();
            } else {
                abandon.run();
            }
        });
    }

    /** Like {@link #restart}, for a move to a server that may lack the old one's data. */
    void followName(LinkFailure cause) {
        movedAt = Optional.of(System.nanoTime());
        restart(cause);
    }

    /** The time since the last call of {@link #followName}; empty if there was none. */
    Optional<Duration> sinceMove() {
        return movedAt.map(nanos -> Duration.ofNanos(System.nanoTime() - nanos));
    }

    /** If the next attempt to connect is waiting for its backoff, starts it now. */
    void retryNow() {
        context.runOnContext(hop -> {
            if (vertx.cancelTimer(retryTimer)) {
                backoff.reset();
                connect();
            }
        });
    }

    /** Closes the connection and fails the commands in flight. Idempotent, and never fails. */
    Future<Void> close() {
        Promise<Void> done = ((ContextInternal) vertx.getOrCreateContext()).promise();
        context.runOnContext(hop -> {
            shut();
            // The event loops must outlive the sockets, but an unresponsive server must not delay a shutdown.
            long limit = vertx.setTimer(CLOSE_TIMEOUT.toMillis(), due -> done.tryComplete());
            clients.close().onComplete(ended -> {
                vertx.cancelTimer(limit);
                done.tryComplete();
            });
        });
        return done.future();
    }

    private void shut() {
        closed = true;
        LinkFailure cause = LinkFailure.notSent("the connection to " + server.title() + " is closed");
        vertx.cancelTimer(retryTimer);
        abandon.run();
        if (session != null) {
            session.lose(cause);
        }
        fail(cause);
    }

    /** Resolves a host name with the non-blocking resolver that Vert.x uses for its own connections. */
    static Future<InetAddress> resolve(Vertx vertx, String host) {
        return ((VertxInternal) vertx).nameResolver().resolve(host);
    }

    /** Like {@link #resolve}, but returns all of the host's addresses. */
    static Future<List<InetAddress>> resolveAll(Vertx vertx, String host) {
        Promise<List<InetSocketAddress>> answers = Promise.promise();
        // Vert.x 5.0 lacks the variant that returns a future.
        ((VertxInternal) vertx).nameResolver().resolveAll(host, answers::handle);
        return answers.future()
                .map(all -> all.stream().map(InetSocketAddress::getAddress).toList());
    }
}
