package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.FrequentRuns;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.JobRecord;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.EventNames;
import io.github.indexercoordinator.store.redis.JobRecordEntry;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The history on one Redis server: the event streams, the jobs' records, the hourly counts of skips and the last output
 * lines of failed runs. Streams are read in batches, so that the server stays free for heartbeats.
 *
 * @param redis sends a command; should not use the locks' connection, because the responses are large
 * @param retention how the streams are trimmed
 * @param lockKeys empty for a caller that needs no job records
 */
public record RedisHistory(
        Function<Request, Future<@Nullable Response>> redis,
        EventNames names,
        Configuration.HistorySettings retention,
        Optional<RedisKeys> lockKeys)
        implements History {
    private static final RedisScript READ = RedisScript.ofResource("/lua/history.lua");
    private static final RedisScript COMPLETE_SINCE = RedisScript.ofResource("/lua/history-complete.lua");
    private static final RedisScript SKIP_COUNTS = RedisScript.ofResource("/lua/skip-counts.lua");
    private static final RedisScript RECORD = RedisScript.ofResource("/lua/job-record.lua");
    private static final int PIECE = 500;
    /** The batches to read beyond {@code history.maxLength}, because Redis trims a stream only approximately. */
    private static final int EXTRA_PIECES = 2;
    /** Text that every JSON encoder writes unchanged, so that Redis can search for it. */
    private static final Pattern PLAIN = Pattern.compile("[\\w.:-]+");

    @Override
    public Future<Page> read(Query query) {
        List<String> streams = new ArrayList<>();
        streams.add(query.indexer().filter(LockKeys::isChosen).isPresent() ? names.locks() : names.stream());
        if (query.skips()) {
            streams.add(names.skips());
        }
        // The frequent runs that Magento changelogs trigger are read only for a single job, because they would fill a
        // page that is meant to show all jobs.
        query.indexer().ifPresent(job -> streams.add(FrequentRuns.stream(names.stream(), job)));
        String needle = query.runId()
                .filter(PLAIN.asMatchPredicate())
                .or(() -> query.indexer().filter(PLAIN.asMatchPredicate()).map(job -> '"' + job + '"'))
                .orElse("");
        String newest = query.before().map(place -> "(" + place).orElse("+");
        List<EventEntry> events = Collections.synchronizedList(new ArrayList<>());
        List<Future<Instant>> walks = streams.stream()
                .map(stream -> new Walk(stream, query.since(), needle, collector(query, events)).from(newest))
                .toList();
        return Future.all(walks).compose(done -> {
            Instant read = Collections.max(walks.stream().map(Future::result).toList());
            Instant needed = neededSince(Page.of(query, events, Optional.empty()));
            return completeSince(streams, needed)
                    .map(complete -> complete.isAfter(needed) && complete.isAfter(read) ? complete : read)
                    .map(start -> Page.of(query, events, Optional.of(start)));
        });
    }

    /**
     * The time from which no event may be missing for this page to count as complete. If the query has no start time,
     * that is the page's oldest event or, on the last page, {@code history.keep} ago.
     */
    private Instant neededSince(Page page) {
        if (page.since().isAfter(Instant.EPOCH)) {
            return page.since();
        }
        return page.next()
                .map(last -> Instant.ofEpochMilli(last.epochMillis()))
                .orElseGet(() -> Instant.now().minus(retention.keep()));
    }

    /** The time since which these streams lack no event, but no earlier than {@code needed}. */
    private Future<Instant> completeSince(List<String> streams, Instant needed) {
        Request request = Request.cmd(Command.EVAL)
                .arg(COMPLETE_SINCE.text())
                .arg(1 + streams.size())
                .arg(names.completeness());
        streams.forEach(request::arg);
        request.arg(Math.max(0, needed.toEpochMilli())).arg(retention.maxLength());
        return redis.apply(request)
                .map(reply -> Instant.ofEpochMilli(Objects.requireNonNull(reply).toLong()));
    }

    /**
     * Returns a reader that collects matching events. It stops one event past the limit, which shows that older events
     * exist. In a query for one run, it also stops at the run's start, which is the run's oldest event.
     */
    private static Predicate<EventEntry> collector(Query query, List<EventEntry> events) {
        AtomicInteger found = new AtomicInteger();
        return event -> {
            if (!query.fits(event)) {
                return true;
            }
            events.add(event);
            return found.incrementAndGet() <= query.limit()
                    && !(query.runId().isPresent() && event.name().equals("lock-won"));
        };
    }

    @Override
    public Future<JobRecord> record(Query query) {
        if (lockKeys.isEmpty()) {
            return Future.succeededFuture(JobRecord.NONE);
        }
        String job = query.indexer().orElseThrow();
        Request request = Request.cmd(Command.EVAL)
                .arg(RECORD.text())
                .arg(4)
                .arg(names.completeness())
                .arg(lockKeys.get().ledger(job))
                .arg(names.results(job))
                .arg(names.droppedRuns(job))
                .arg(query.runId().filter(PLAIN.asMatchPredicate()).orElse(""));
        return redis.apply(request).map(reply -> record(job, Objects.requireNonNull(reply)));
    }

    private static JobRecord record(String job, Response reply) {
        List<PublishedEvent> results = entries(reply.get(1))
                .flatMap(entry -> entry.asResult(job).stream())
                .toList();
        Instant afterLoss = Instant.ofEpochMilli(reply.get(0).toLong() + 1);
        return new JobRecord(
                results,
                entries(reply.get(2))
                        .flatMap(entry -> entry.asDropped(job).stream())
                        .toList(),
                results.stream()
                        .findFirst()
                        .map(oldest -> Collections.max(List.of(oldest.event().at(), afterLoss))));
    }

    /** Reads a sorted set. Its scores are doubles, which hold a fencing token exactly. */
    private static Stream<JobRecordEntry> entries(Response textsAndScores) {
        return IntStream.range(0, textsAndScores.size() / 2)
                .mapToObj(i -> new JobRecordEntry(
                        textsAndScores.get(2 * i + 1).toDouble().longValue(),
                        textsAndScores.get(2 * i).toString()));
    }

    @Override
    public Future<Coverage> replay(Instant since, Consumer<EventEntry> reader) {
        Predicate<EventEntry> all = event -> {
            reader.accept(event);
            return true;
        };
        Future<Instant> runs = new Walk(names.stream(), since, "", all).from("+");
        Future<Instant> skips = new Walk(names.skips(), since, "", all).from("+");
        // Completeness is checked afterwards, because the streams may be trimmed while they are read.
        return Future.join(runs, skips)
                .compose(done -> completeSince(List.of(names.stream()), since))
                .map(complete -> Collections.max(List.of(runs.result(), complete)))
                .map(complete -> new Coverage(Optional.of(complete), Optional.empty()));
    }

    /**
     * Returns the last lines of a run that did not succeed; Redis has no other output. Fails if {@code afterLine} is
     * above 0, because the line numbers are unknown. An empty run id selects the newest stored run.
     */
    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        if (afterLine > 0) {
            return Future.failedFuture(MissingOutput.notHere());
        }
        return new RedisOutputs(redis, names)
                .read(run.job(), Optional.of(run.id()).filter(id -> !id.isEmpty()))
                .compose(kept -> kept.map(output -> Future.succeededFuture(OutputPart.whole(output.text())))
                        .orElseGet(() -> Future.failedFuture(MissingOutput.notHere())));
    }

    /**
     * A script in Redis sums the hour's counters, so the reply is small even if an earlier release wrote very many of
     * them.
     */
    @Override
    public Future<SkipCounts> skipCounts(Instant hour, int maxDetails) {
        Request request = Request.cmd(Command.EVAL)
                .arg(SKIP_COUNTS.text())
                .arg(1)
                .arg(names.skipCounts(hour))
                .arg(maxDetails);
        return redis.apply(request).map(reply -> skipCounts(hour, Objects.requireNonNull(reply)));
    }

    private static SkipCounts skipCounts(Instant hour, Response reply) {
        Map<SkipCounts.Cause, Long> totals = new HashMap<>();
        for (Response total : reply.get(1)) {
            totals.put(cause(total), total.get(2).toLong());
        }
        Map<SkipCounts.Detail, Long> details = new HashMap<>();
        for (Response counter : reply.get(2)) {
            Optional<String> holder = Optional.of(counter.get(4).toString()).filter(node -> !node.isEmpty());
            SkipCounts.Detail detail =
                    new SkipCounts.Detail(cause(counter), counter.get(3).toString(), holder);
            details.merge(detail, counter.get(2).toLong(), Long::sum);
        }
        return new SkipCounts(hour, totals, details, reply.get(0).toLong());
    }

    private static SkipCounts.Cause cause(Response counter) {
        return new SkipCounts.Cause(counter.get(0).toString(), counter.get(1).toString());
    }

    /** Reads one stream backwards until its reader has enough events. */
    private final class Walk {
        private final String stream;
        private final Instant since;
        private final String needle;
        private final Predicate<EventEntry> reader;
        private Optional<EventId> oldest = Optional.empty();

        /**
         * Prepares to read a stream.
         *
         * @param needle Redis omits the entries that lack this text
         * @param reader returns whether it wants more events
         */
        Walk(String stream, Instant since, String needle, Predicate<EventEntry> reader) {
            this.stream = stream;
            this.since = since;
            this.needle = needle;
            this.reader = reader;
        }

        /**
         * Reads backwards from the stream id {@code newest}. Completes with the start of the period or, if the stream
         * is too long to read, with the time from which it was read.
         */
        Future<Instant> from(String newest) {
            return read(newest, retention.maxLength() / PIECE + EXTRA_PIECES);
        }

        private Future<Instant> read(String from, int piecesLeft) {
            if (piecesLeft == 0) {
                return Future.succeededFuture(
                        Instant.ofEpochMilli(oldest.map(EventId::epochMillis).orElse(0L) + 1));
            }
            return piece(from).compose(piece -> {
                String last = piece.get(1).toString();
                oldest = EventId.parse(last).or(() -> oldest);
                for (Response entry : piece.get(2)) {
                    if (!event(entry).map(reader::test).orElse(true)) {
                        return Future.succeededFuture(since);
                    }
                }
                return piece.get(0).toInteger() == PIECE
                        ? read("(" + last, piecesLeft - 1)
                        : Future.succeededFuture(since);
            });
        }

        private Future<Response> piece(String from) {
            Request request = Request.cmd(Command.EVAL)
                    .arg(READ.text())
                    .arg(1)
                    .arg(stream)
                    .arg(from)
                    .arg(since.toEpochMilli())
                    .arg(PIECE)
                    .arg(Limits.EVENT_BYTES)
                    .arg(needle);
            return redis.apply(request).map(reply -> Objects.requireNonNull(reply));
        }
    }

    /** Parses a stream entry. Other programs can write to the stream, so entries that are not events are ignored. */
    private static Optional<EventEntry> event(Response entry) {
        Response fields = entry.get(1);
        for (int i = 0; i + 1 < fields.size(); i += 2) {
            if (fields.get(i).toString().equals("event")) {
                return read(entry.get(0).toString(), fields.get(i + 1).toString());
            }
        }
        return Optional.empty();
    }

    private static Optional<EventEntry> read(String id, String json) {
        try {
            JsonObject event = DatabaseTag.removeFrom(new JsonObject(json));
            return EventId.parse(id).filter(place -> small(event)).map(place -> new EventEntry(place, event));
        } catch (DecodeException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Whether an event has few enough JSON values to keep. Thousands of events are held at once, and deeply nested JSON
     * would take fifty times its length in memory. Real events contain only strings, numbers and lists of strings.
     */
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
