package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A source of past events and job output. Methods never block, and may be called from any Vert.x context. Their futures
 * fail if the source is unreachable.
 */
@FunctionalInterface
public interface History {
    /** Advice for the user about runs that a result may lack. */
    String OTHER_DISKS = "Missing runs may be on other nodes' disks: use \"indexer-coordinator runs\" on each server,"
            + " as the node's user.";

    /** The newest events that match. */
    Future<Page> read(Query query);

    /** One run's events. A source that asks other nodes responds sooner if the reference names the node. */
    default Future<Page> events(RunReference run) {
        return read(Query.ofRun(run.job(), run.id()));
    }

    /** The record of the query's job, which only Redis keeps. It may omit the runs that the query does not ask for. */
    default Future<JobRecord> record(Query query) {
        return Future.succeededFuture(JobRecord.NONE);
    }

    /**
     * The last lines of a run's output, omitting its first {@code afterLine} lines. Fails with {@link MissingOutput} if
     * the source lacks the output.
     */
    default Future<OutputPart> tail(RunReference run, long afterLine) {
        return Future.failedFuture(MissingOutput.notHere());
    }

    /**
     * One chunk of a run's full output. Fails with {@link MissingOutput} if there is none.
     *
     * @param offset 0, or the previous chunk's {@link OutputChunk#next}
     */
    default Future<OutputChunk> chunk(RunReference run, long offset) {
        return Future.failedFuture(MissingOutput.notHere());
    }

    /**
     * One hour's counts of skipped triggers. They are kept longer than the events, but only in Redis.
     *
     * @param maxDetails limits the details from each server, but not the totals
     */
    default Future<SkipCounts> skipCounts(Instant hour, int maxDetails) {
        return Future.succeededFuture(new SkipCounts(hour, Map.of(), Map.of(), 0));
    }

    /**
     * Passes the events since a given time to a reader, without holding them all in memory. Run events arrive newest
     * first, and so do skip events.
     *
     * @param reader called on the caller's context, before the future completes
     */
    default Future<Coverage> replay(Instant since, Consumer<EventEntry> reader) {
        return read(new Query(Optional.empty(), since, Limits.HISTORY_EVENTS, /* skips= */ true))
                .map(page -> {
                    page.events().forEach(reader);
                    return new Coverage(page.next().isEmpty() ? page.completeSince() : Optional.empty(), page.outage());
                });
    }

    /**
     * The extent of a replay.
     *
     * @param completeSince the time from which no run event is missing; empty if there is no such time
     * @param outage present if the events did not come from Redis
     */
    record Coverage(Optional<Instant> completeSince, Optional<Outage> outage) {
        /** A clause that says which events after {@code since} may be missing. Empty if none are missing. */
        public Optional<String> warning(Instant since, Function<Instant, String> timeText) {
            if (completeSince.filter(start -> !start.isAfter(since)).isPresent()) {
                return Optional.empty();
            }
            return Optional.of(outage.map(Outage::warning)
                    .or(() -> completeSince.map(start -> "events before " + timeText.apply(start) + " may be missing"))
                    .orElse("events may be missing, because most Redis servers are unreachable"));
        }
    }

    /**
     * Explains why a result does not cover the whole fleet.
     *
     * @param reason why Redis was not used
     * @param available descriptions of the data that the result contains instead
     */
    record Outage(String reason, List<String> available) {
        /** A warning for the user. */
        public String warning() {
            return reason + "; the history is incomplete and has only " + String.join(", and ", available);
        }
    }

    /**
     * Selects events.
     *
     * @param indexer only this job's events; empty for all jobs
     * @param since only events that were recorded at this time or later
     * @param before only events before this position, which is the previous page's {@link Page#next}
     * @param skips whether to include skipped and rejected triggers
     * @param runId only this run's events
     */
    record Query(
            Optional<String> indexer,
            Instant since,
            Optional<EventId> before,
            int limit,
            boolean skips,
            Optional<String> runId) {
        public Query(Optional<String> indexer, Instant since, Optional<EventId> before, int limit, boolean skips) {
            this(indexer, since, before, limit, skips, Optional.empty());
        }

        /** Creates a query for the first page. */
        public Query(Optional<String> indexer, Instant since, int limit, boolean skips) {
            this(indexer, since, Optional.empty(), limit, skips);
        }

        /** All events of one run, however old. */
        public static Query ofRun(String job, String runId) {
            return new Query(
                    Optional.of(job),
                    Instant.EPOCH,
                    Optional.empty(),
                    Limits.HISTORY_EVENTS,
                    /* skips= */ false,
                    Optional.of(runId));
        }

        /** The same query for the events before this position. */
        public Query olderThan(EventId position) {
            return new Query(indexer, since, Optional.of(position), limit, skips, runId);
        }

        Query notBefore(Instant start) {
            return new Query(indexer, start.isAfter(since) ? start : since, before, limit, skips, runId);
        }

        Query withLimit(int other) {
            return new Query(indexer, since, before, other, skips, runId);
        }

        /** Whether an event has the requested job, run and type. */
        public boolean fits(EventEntry event) {
            return indexer.map(event::isAbout).orElse(true)
                    && (skips || !event.isSkipOrRejection())
                    && runId.map(event::belongsToRun).orElse(true);
        }

        /** Whether a position is in the requested period. */
        public boolean includes(EventId position) {
            return position.epochMillis() >= since.toEpochMilli()
                    && before.map(end -> position.compareTo(end) < 0).orElse(true);
        }
    }

    /**
     * The result of a query.
     *
     * @param events newest first, including types and fields that this version does not know
     * @param next the position from which to read older events; empty if there are none
     * @param since the start of the requested period
     * @param completeSince the time from which no event of any node is missing; empty if there is no such time
     * @param outage present if the events did not come from Redis
     */
    record Page(
            List<EventEntry> events,
            Optional<EventId> next,
            Instant since,
            Optional<Instant> completeSince,
            Optional<Outage> outage) {
        /** The first page of these matching events, which may be in any order. */
        public static Page of(Query query, Collection<EventEntry> matching, Optional<Instant> completeSince) {
            List<EventEntry> newest = matching.stream()
                    .sorted(Comparator.comparing(EventEntry::id).reversed())
                    .limit(query.limit())
                    .toList();
            Optional<EventId> next = newest.size() < matching.size()
                    ? Optional.of(newest.get(newest.size() - 1).id())
                    : Optional.empty();
            return new Page(newest, next, query.since(), completeSince, Optional.empty());
        }

        /** The first page of those events that match. Their source assigns no ids, and claims no completeness. */
        static Page ofMatching(Query query, List<PublishedEvent> events) {
            List<EventEntry> matching = events.stream()
                    .map(event -> EventEntry.atItsOwnTime(event.json()))
                    .filter(event -> query.fits(event) && query.includes(event.id()))
                    .toList();
            return of(query, matching, Optional.empty());
        }

        /** Whether the source has every event of the requested period. Some of them may be on later pages. */
        public boolean complete() {
            return completeFrom(since);
        }

        /** Whether no event is missing from this time on. */
        public boolean completeFrom(Instant time) {
            return completeSince.filter(start -> !start.isAfter(time)).isPresent();
        }

        /** A sentence that says which events may be missing. Empty if the page is complete. */
        public Optional<String> warning(Function<Instant, String> timeText) {
            String end = outage.isPresent() ? "." : "; other nodes' disks may have them.";
            return new Coverage(completeSince, outage)
                    .warning(since, timeText)
                    .map(clause -> Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + end);
        }

        /** The events of known types, newest first. */
        public List<PublishedEvent> published() {
            return events.stream()
                    .flatMap(event -> EventReader.read(event.json()).stream())
                    .toList();
        }

        Page asComplete() {
            return new Page(events, next, since, Optional.of(since), Optional.empty());
        }

        Page withOutage(Outage cause) {
            return new Page(events, next, since, Optional.empty(), Optional.of(cause));
        }
    }
}
