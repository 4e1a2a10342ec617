package io.github.indexercoordinator.link;

import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Tests whether a server accepts the operations that a connection exists for. Any failure closes the connection,
 * whatever its error code, and the link stays down until a new connection passes.
 *
 * @param routine runs on each new connection and every two seconds, so it must not change anything
 * @param thorough runs after a real operation has failed, to tell a failing server from one bad request
 * @param <S> the connection type
 */
public record HealthCheck<S>(Function<S, Future<?>> routine, Function<S, Future<?>> thorough) {
    /** Uses one test for both purposes. */
    public static <S> HealthCheck<S> of(Function<S, Future<?>> test) {
        return new HealthCheck<>(test, test);
    }

    /** The same without the routine test, for a connection that may only ever read. */
    public HealthCheck<S> onlyAfterFailures() {
        return new HealthCheck<>(session -> Future.succeededFuture(), thorough);
    }

    <T> HealthCheck<T> through(Function<T, S> adapter) {
        return new HealthCheck<>(routine.compose(adapter), thorough.compose(adapter));
    }

    /** Always passes. */
    public static <S> HealthCheck<S> none() {
        return of(session -> Future.succeededFuture());
    }
}
