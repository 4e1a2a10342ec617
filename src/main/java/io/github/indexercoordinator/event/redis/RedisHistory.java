package io.github.indexercoordinator.event.redis;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.FrequentRuns;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.LiveEvent;
import io.github.indexercoordinator.link.RedisScript;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link RedisPublisher} and the lock store write: the streams in pieces that do not hold the server up, and the hourly counters
 * of skips, which are kept longer. Never waits.
 *
 * @param redis sends a command; should not be the locks' connection, for the answers are large
 */
public record RedisHistory(Function<Request, Future<@Nullable Response>> redis, EventNames names) implements History {
    private static final RedisScript READ = RedisScript.ofResource("/lua/history.lua");
    private static final int PIECE = 500;
    private static final int MOST_PIECES = 100;

    /**
     * How much was replayed.
     *
     * @param whole false when more may have happened
     * @param runs how many events of runs
     */
    public record Coverage(boolean whole, long runs) {}

    /**
     * How often an indexer was skipped on a node within an hour, for one reason.
     *
     * @param hour when the hour began (UTC)
     * @param holder the node that was in the way; empty: nobody, or another program
     */
    public record SkipCount(
            Instant hour, String indexer, String node, String reason, Optional<String> holder, long count) {}

    @Override
    public Future<Page> read(Query query) {
        return read(query, Integer.MAX_VALUE);
    }

    /** Also marks the page as incomplete if a stream of this maximum length was trimmed within the period. */
    public Future<Page> read(Query query, int maxLength) {
        Found runs = new Found(query);
        Found skips = new Found(query);
        String newest = query.before().map(place -> "(" + place).orElse("+");
        Future<Boolean> runsRead = walk(
                query.indexer().filter(LockKeys::isChosen).isPresent() ? names.locks() : names.stream(),
                newest,
                query.since(),
                runs);
        Future<Boolean> skipsRead =
                query.skips() ? walk(names.skips(), newest, query.since(), skips) : Future.succeededFuture(true);
        // Frequent runs would fill a page that is meant to show all jobs.
        Found frequent = new Found(query);
        Future<Boolean> frequentRead = query.indexer()
                .map(job -> walk(FrequentRuns.stream(names.stream(), job), newest, query.since(), frequent))
                .orElseGet(() -> Future.succeededFuture(true));
        List<Found> streams = List.of(runs, skips, frequent);
        return Future.all(runsRead, skipsRead, frequentRead)
                .map(read -> page(
                        query,
                        !read.list().contains(false) && streams.stream().allMatch(found -> found.scanned < maxLength),
                        streams));
    }

    /**
     * Tells once more what has happened since a moment, piece by piece, so that nobody has to hold all of it: the newest first among the
     * events of runs, and among skips and rejections.
     *
     * @param reader called before the answer completes, on the context of the caller
     */
    public Future<Coverage> replay(Instant since, Consumer<JsonObject> reader) {
        Told runs = new Told(reader);
        Told skips = new Told(reader);
        Future<Boolean> runsRead = walk(names.stream(), "+", since, runs);
        Future<Boolean> skipsRead = walk(names.skips(), "+", since, skips);
        return Future.all(runsRead, skipsRead)
                .map(both -> new Coverage(runsRead.result() && skipsRead.result(), runs.count));
    }

    /** The skips from the hour of one moment to that of another: one command for each hour, all in one round trip. */
    public Future<List<SkipCount>> skipCounts(Instant since, Instant until) {
        Instant first = since.truncatedTo(ChronoUnit.HOURS);
        List<Future<List<SkipCount>>> hours = Stream.iterate(
                        first, hour -> !hour.isAfter(until), hour -> hour.plus(Duration.ofHours(1)))
                .map(this::skipCounts)
                .toList();
        return Future.all(hours)
                .map(all ->
                        hours.stream().flatMap(hour -> hour.result().stream()).toList());
    }

    private Future<List<SkipCount>> skipCounts(Instant hour) {
        Request request = Request.cmd(Command.HGETALL).arg(names.skipCounts(hour));
        return redis.apply(request).map(counters -> {
            List<SkipCount> counts = new ArrayList<>();
            if (counters != null) {
                counters.getKeys()
                        .forEach(who ->
                                skipCount(hour, who, counters.get(who).toLong()).ifPresent(counts::add));
            }
            return counts;
        });
    }

    /** Empty for what is counted for nobody in particular. */
    private static Optional<SkipCount> skipCount(Instant hour, String field, long count) {
        try {
            JsonArray who = new JsonArray(field);
            Optional<String> holder = Optional.ofNullable(who.getString(3));
            return Optional.of(
                    new SkipCount(hour, who.getString(0), who.getString(1), who.getString(2), holder, count));
        } catch (DecodeException | IndexOutOfBoundsException | ClassCastException others) {
            return Optional.empty();
        }
    }

    private Future<Boolean> walk(String stream, String from, Instant since, Predicate<LiveEvent> reader) {
        return new Walk(stream, since, reader).read(from, MOST_PIECES);
    }

    /** Keeps what fits, until it is one more than was asked for, which tells that there are older ones. */
    private static final class Found implements Predicate<LiveEvent> {
        private final Query query;
        private final List<LiveEvent> events = new ArrayList<>();

        private int scanned;

        Found(Query query) {
            this.query = query;
        }

        @Override
        public boolean test(LiveEvent event) {
            scanned++;
            if (query.fits(event)) {
                events.add(event);
            }
            return events.size() <= query.limit();
        }
    }

    /** Passes everything on. */
    private static final class Told implements Predicate<LiveEvent> {
        private final Consumer<JsonObject> reader;
        private long count;

        Told(Consumer<JsonObject> reader) {
            this.reader = reader;
        }

        @Override
        public boolean test(LiveEvent event) {
            count++;
            reader.accept(event.json());
            return true;
        }
    }

    private static Page page(Query query, boolean whole, List<Found> streams) {
        List<LiveEvent> all = new ArrayList<>();
        streams.forEach(found -> all.addAll(found.events));
        all.sort(Comparator.comparing(LiveEvent::id).reversed());
        return Page.of(whole, all, query.limit());
    }

    /** Goes back through one stream until its reader has enough. */
    private final class Walk {
        private final String stream;
        private final Instant since;
        private final Predicate<LiveEvent> reader;

        /** @param reader says whether it wants more */
        Walk(String stream, Instant since, Predicate<LiveEvent> reader) {
            this.stream = stream;
            this.since = since;
            this.reader = reader;
        }

        /** Whether all was read that was wanted. */
        Future<Boolean> read(String from, int pieces) {
            if (pieces == 0) {
                return Future.succeededFuture(false);
            }
            Request request = Request.cmd(Command.EVAL)
                    .arg(READ.text())
                    .arg(1)
                    .arg(stream)
                    .arg(from)
                    .arg(Long.toString(since.toEpochMilli()))
                    .arg(PIECE)
                    .arg(Limits.EVENT_BYTES);
            return redis.apply(request).compose(entries -> took(entries, pieces));
        }

        private Future<Boolean> took(@Nullable Response entries, int pieces) {
            if (entries == null || entries.size() == 0) {
                return Future.succeededFuture(true);
            }
            boolean more = true;
            for (int i = 0; more && i < entries.size(); i++) {
                more = event(entries.get(i)).map(reader::test).orElse(true);
            }
            String last = entries.get(entries.size() - 1).get(0).toString();
            return more && entries.size() == PIECE ? read("(" + last, pieces - 1) : Future.succeededFuture(true);
        }
    }

    /** Others may write to the stream too: what is no event is passed over. */
    private static Optional<LiveEvent> event(Response entry) {
        Response fields = entry.get(1);
        for (int i = 0; i + 1 < fields.size(); i += 2) {
            if (fields.get(i).toString().equals("event")) {
                return read(entry.get(0).toString(), fields.get(i + 1).toString());
            }
        }
        return Optional.empty();
    }

    private static Optional<LiveEvent> read(String id, String json) {
        try {
            JsonObject event = new JsonObject(json);
            return EventId.read(id).filter(place -> small(event)).map(place -> new LiveEvent(place, event));
        } catch (DecodeException strange) {
            return Optional.empty();
        }
    }

    /** Thousands are kept at a time, and a text full of brackets would take fifty times its length. Ours hold texts, numbers and lists of texts. */
    private static boolean small(JsonObject event) {
        return event.getMap().values().stream().mapToInt(RedisHistory::parts).sum() <= Limits.EVENT_PARTS;
    }

    private static int parts(@Nullable Object value) {
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return 1 + list.size();
        }
        return value instanceof List || value instanceof Map ? Limits.EVENT_PARTS + 1 : 1;
    }
}
