package io.github.indexercoordinator.e2e;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Records events in the order of their arrival, and lets a test wait for them. Thread-safe. */
final class EventLog {
    private static final long LIMIT_SECONDS = 30;

    @GuardedBy("this")
    private final List<JsonObject> all = new ArrayList<>();

    synchronized void add(JsonObject event) {
        all.add(event);
        notifyAll();
    }

    /** Returns the events of one kind so far for a job. A null job selects the events that belong to no job. */
    List<JsonObject> of(String kind, @Nullable String indexer) {
        return about(indexer).stream()
                .filter(event -> kind.equals(event.getString("event")))
                .toList();
    }

    private synchronized List<JsonObject> about(@Nullable String indexer) {
        return all.stream()
                .filter(event -> Objects.equals(indexer, event.getString("indexer")))
                .toList();
    }

    int count(String kind, @Nullable String indexer) {
        return of(kind, indexer).size();
    }

    /** Returns the first event of a kind, waiting for it if necessary. */
    @CanIgnoreReturnValue
    JsonObject first(String kind, @Nullable String indexer) throws InterruptedException {
        return await(1, kind, indexer).get(0);
    }

    /**
     * Waits until at least {@code count} events of a kind have arrived, and returns all of them.
     *
     * @throws AssertionError if they do not arrive within 30 s
     */
    @CanIgnoreReturnValue
    synchronized List<JsonObject> await(int count, String kind, @Nullable String indexer) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (count(kind, indexer) < count) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                throw new AssertionError("not " + count + " " + kind + " among " + about(indexer));
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return of(kind, indexer);
    }
}
