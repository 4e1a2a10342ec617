package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.EventJournal.Batch;
import io.github.indexercoordinator.event.FrequentRuns;
import io.github.indexercoordinator.monitor.history.redis.JournalPosition.Entry;
import io.github.indexercoordinator.monitor.history.redis.JournalPosition.Progress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the history streams as one {@link EventJournal}. It sends one request at a time, so that
 * subscribers cannot keep Redis from serving heartbeats. Must be used from a single Vert.x context.
 */
public final class RedisJournal implements EventJournal {
    private static final RedisScript READ = RedisScript.ofResource("/lua/history-after.lua");
    private static final int BATCH = 100;
    private static final int FIRST_STREAM_IN_REPLY = 4;
    private static final Comparator<Entry> ORDER = Comparator.<Entry>comparingLong(
                    entry -> entry.id().epochMillis())
            .thenComparing(Entry::stream)
            .thenComparing(Entry::id);

    private final RedisLink link;
    private final Supplier<List<String>> keys;
    private final int maxLength;
    private final Map<Optional<EventId>, Future<Batch>> pending = new HashMap<>();
    private Future<?> lastRequest = Future.succeededFuture();

    /**
     * Reads streams that are trimmed to about {@code maxLength} entries.
     *
     * @param frequentJob the job that has {@link FrequentRuns}, if any
     */
    public RedisJournal(RedisLink link, EventNames names, Supplier<Optional<String>> frequentJob, int maxLength) {
        this.link = link;
        this.keys = () -> keys(names, frequentJob.get());
        this.maxLength = maxLength;
    }

    /**
     * The Redis keys to read: the key that records gaps in the history, followed by the streams in the order of a
     * {@link JournalPosition}.
     */
    static List<String> keys(EventNames names, Optional<String> frequentJob) {
        List<String> keys = new ArrayList<>(List.of(names.completeness(), names.stream(), names.skips()));
        frequentJob.ifPresent(job -> keys.add(FrequentRuns.stream(names.stream(), job)));
        return keys;
    }

    @Override
    public Future<Batch> readAfter(Optional<EventId> position) {
        // Subscribers that are up to date have the same position and share one request.
        Future<Batch> shared = pending.get(position);
        if (shared != null) {
            return shared;
        }
        Future<Batch> request = lastRequest.transform(previous -> read(position.map(JournalPosition::of)));
        lastRequest = request;
        pending.put(position, request);
        return request.onComplete(done -> pending.remove(position));
    }

    private Future<Batch> read(Optional<JournalPosition> position) {
        List<String> arguments = List.of(
                position.map(known -> Long.toString(known.millis())).orElse(""),
                Integer.toString(BATCH),
                Integer.toString(Limits.EVENT_BYTES),
                Integer.toString(maxLength));
        return link.run(READ, keys.get(), arguments).map(reply -> {
            Response window = Objects.requireNonNull(reply);
            Batch batch = batch(window, position.orElse(JournalPosition.START));
            return position.isPresent() ? batch : new Batch(Optional.empty(), List.of(), batch.end(), false);
        });
    }

    private static Batch batch(Response window, JournalPosition requested) {
        JournalPosition position = requested.at(window.get(0).toLong());
        List<Entry> entries = new ArrayList<>();
        for (int index = 0; index < window.size() - FIRST_STREAM_IN_REPLY; index++) {
            StreamWindow stream = StreamWindow.of(window.get(FIRST_STREAM_IN_REPLY + index), index);
            long nextSequence = position.streams().get(index).nextSequence();
            position = position.with(index, new Progress(stream.hasOlder(), nextSequence));
            entries.addAll(stream.entries());
        }
        entries.removeIf(position::hasPassed);
        entries.sort(ORDER);

        List<EventEntry> events = new ArrayList<>();
        for (Entry entry : entries) {
            position = position.after(entry);
            EventId id = position.id();
            parse(entry.text()).ifPresent(event -> events.add(new EventEntry(id, event)));
        }
        long last = window.get(1).toLong();
        boolean more = window.get(2).toBoolean();
        // A requested position in the future comes from a different clock, for example that of a former Redis primary.
        // It is reported as a gap.
        long lostUntil =
                requested.millis() > last ? requested.millis() : window.get(3).toLong();
        Optional<Instant> gap =
                requested.millis() <= lostUntil ? Optional.of(Instant.ofEpochMilli(lostUntil)) : Optional.empty();
        // Moving the position past the gap keeps the next read from reporting that gap again.
        long next = more ? last + 1 : Math.max(position.millis(), Math.min(lostUntil + 1, last));
        EventId end = position.at(next).id();
        return new Batch(gap, events, end, more);
    }

    private record StreamWindow(boolean hasOlder, List<Entry> entries) {
        static StreamWindow of(Response stream, int index) {
            List<Entry> entries = stream.get(1).stream()
                    .map(entry -> new Entry(
                            EventId.parse(entry.get(0).toString()).orElseThrow(),
                            index,
                            entry.get(1).toString()))
                    .toList();
            return new StreamWindow(stream.get(0).toBoolean(), entries);
        }
    }

    /** Other programs can write to the streams, so an entry need not be an event. */
    private static Optional<JsonObject> parse(String text) {
        try {
            return Json.decodeValue(text) instanceof JsonObject event && event.getValue("event") instanceof String
                    ? Optional.of(DatabaseTag.removeFrom(event))
                    : Optional.empty();
        } catch (DecodeException malformed) {
            return Optional.empty();
        }
    }
}
