package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.handler.HttpException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Limits concurrent history reads: each takes megabytes, and any local client can start one and disconnect. The newest
 * request runs first, so that a single request does not wait behind a flood. Used on the HTTP verticle's context only.
 */
final class HistoryReadLimiter {
    private final Deque<Read<?>> waiting = new ArrayDeque<>();
    private int running;

    private record Read<T>(Supplier<Future<T>> work, Promise<T> result) {}

    /** Queues a read. Fails with status 503 if too many newer reads are waiting. */
    <T> Future<T> submit(Supplier<Future<T>> work) {
        Read<T> read = new Read<>(work, Promise.promise());
        waiting.addFirst(read);
        if (waiting.size() > Limits.HISTORY_WAITING) {
            waiting.removeLast().result().fail(new HttpException(503));
        }
        startNext();
        return read.result().future();
    }

    private void startNext() {
        if (running < Limits.HISTORY_READERS && !waiting.isEmpty()) {
            running++;
            begin(waiting.removeFirst());
        }
    }

    private <T> void begin(Read<T> read) {
        read.work().get().onComplete(done -> {
            running--;
            read.result().handle(done);
            startNext();
        });
    }
}
