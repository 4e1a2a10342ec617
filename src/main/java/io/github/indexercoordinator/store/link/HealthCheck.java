package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tests whether a server accepts the operations that a connection is used for. Any failure closes the connection,
 * whatever its error code, and the server counts as down until a new connection passes the test.
 *
 * @param routine runs on new connections and then about every two seconds, so it must normally change nothing
 * @param thorough replaces {@code routine} after a real operation has failed, until it passes. It distinguishes a
 *     failing server from one bad request.
 * @param <S> the connection type
 */
public record HealthCheck<S>(Function<S, Future<?>> routine, Function<S, Future<?>> thorough) {
    /** Uses one test for both purposes. */
    public static <S> HealthCheck<S> of(Function<S, Future<?>> test) {
        return new HealthCheck<>(test, test);
    }

    /** Returns this check without the routine test, for a connection that might never write. */
    public HealthCheck<S> onlyAfterFailures() {
        return new HealthCheck<>(session -> Future.succeededFuture(), thorough);
    }

    /**
     * Derives the check for a store's read connection from this write check. The derived check fails only if the read
     * connection's server rejects writes while the write connection's server accepts them, which indicates a failover.
     * Reads therefore continue while no server accepts writes.
     *
     * @param checkWriter runs the routine test on the write connection
     */
    public HealthCheck<S> forReader(BooleanSupplier writerIsUp, Supplier<Future<?>> checkWriter) {
        return of(session -> {
            if (!writerIsUp.getAsBoolean()) {
                return Future.succeededFuture();
            }
            return routine.apply(session)
                    .<Void>mapEmpty()
                    .recover(refusal -> checkWriter
                            .get()
                            .transform(writer ->
                                    writer.succeeded() ? Future.failedFuture(refusal) : Future.succeededFuture()));
        });
    }

    /** Runs another test first. */
    public HealthCheck<S> after(Function<S, Future<?>> first) {
        return new HealthCheck<>(
                session -> first.apply(session).compose(passed -> routine.apply(session)),
                session -> first.apply(session).compose(passed -> thorough.apply(session)));
    }

    /** Adds a test to the end of the thorough check. */
    public HealthCheck<S> withThoroughStep(Function<S, Future<?>> last) {
        return new HealthCheck<>(routine, session -> thorough.apply(session).compose(passed -> last.apply(session)));
    }

    <T> HealthCheck<T> through(Function<T, S> adapter) {
        return new HealthCheck<>(routine.compose(adapter), thorough.compose(adapter));
    }

    /** Always passes. */
    public static <S> HealthCheck<S> none() {
        return of(session -> Future.succeededFuture());
    }
}
