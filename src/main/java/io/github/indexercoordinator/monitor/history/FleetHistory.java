package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.history.RunHistory.RecordedRun;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Chooses and merges the sources of past events and job output for CLI commands and HTTP routes. Thread-safe.
 *
 * <p>Events come from every Redis server that responds, or else from one node. The jobs' records and the local disk add
 * older runs, and the ledgers add each job's last run. Output comes from the node that ran the job, or else from the
 * last lines that the stores keep of a failed run or an {@code exec --capture}.
 */
public final class FleetHistory implements History {
    /** The reason reported when Redis is not configured. */
    public static final String NO_REDIS = "Redis is not configured";

    public static final String REDIS_UNAVAILABLE = "Redis is unavailable";

    /** The maximum number of events read in a search for the last successes, or in a replay without Redis. */
    private static final int MAX_EVENTS = 5_000;

    /**
     * Extra events read from each server. Servers record an event at slightly different times, so each server's page
     * must extend past the end of the merged page.
     */
    private static final int REPLICA_OVERLAP = 50;

    private final List<History> redis;
    private final Optional<History> relay;
    private final LedgerHistory ledgers;
    private final Local local;
    private final boolean onlyNode;
    private final History captured;

    /** The id of the run that a command reads from the disk, because the run's node did not respond. */
    private volatile String readFromDisk = "";

    /**
     * The sources that do not need Redis.
     *
     * @param self the name of the node that is reading; empty in a command
     * @param node the reading node's memory, or the node that a command contacts
     * @param contents a description of the contents of {@code node}, for messages
     * @param disk the runs of this server's node
     */
    public record Local(Optional<String> self, History node, String contents, Optional<History> disk) {
        /** For a reader that can use only the stores. */
        public static final Local NONE = new Local(
                Optional.empty(), query -> Future.failedFuture("no node was contacted"), "", Optional.empty());
    }

    /**
     * Combines these sources.
     *
     * @param redis the history of each Redis server
     * @param relay requests output and events from other nodes through Redis; empty without Redis
     */
    public FleetHistory(List<History> redis, Optional<History> relay, LedgerHistory ledgers, Local local) {
        this(redis, relay, ledgers, local, LedgerHistory.NONE);
    }

    /** Combines these sources, and reads the output of {@code exec --capture} from {@code captured}. */
    public FleetHistory(
            List<History> redis, Optional<History> relay, LedgerHistory ledgers, Local local, History captured) {
        this(redis, relay, ledgers, local, captured, /* onlyNode= */ false);
    }

    private FleetHistory(
            List<History> redis,
            Optional<History> relay,
            LedgerHistory ledgers,
            Local local,
            History captured,
            boolean onlyNode) {
        this.captured = captured;
        this.onlyNode = onlyNode;
        this.redis = List.copyOf(redis);
        this.relay = relay;
        this.ledgers = ledgers;
        this.local = local;
    }

    /** The history without any store, which a node uses to respond to other nodes. */
    public static FleetHistory of(Local local) {
        return new FleetHistory(List.of(), Optional.empty(), LedgerHistory.NONE, local);
    }

    /** The history of a node without a shared store. No other node exists, so its own events are complete. */
    public static FleetHistory ofOnlyNode(LedgerHistory ledgers, Local local) {
        return new FleetHistory(List.of(), Optional.empty(), ledgers, local, LedgerHistory.NONE, /* onlyNode= */ true);
    }

    /** Whether runs can be on other servers. */
    public boolean hasOtherNodes() {
        return !onlyNode;
    }

    /** The reason reported when a request to Redis has failed. */
    public static String redisUnavailable(Throwable cause) {
        return REDIS_UNAVAILABLE + ": " + cause.getMessage();
    }

    /** Fails with {@link HistoryUnavailable} if no source responds. */
    @Override
    public Future<Page> read(Query query) {
        return read(query, Instant.EPOCH).compose(page -> addRunFromRecord(query, page, () -> record(query)));
    }

    /** @param diskSince the disk adds no run from before this time to a page from Redis */
    private Future<Page> read(Query query, Instant diskSince) {
        Query ofEach = redis.size() > 1 ? query.withLimit(query.limit() + REPLICA_OVERLAP) : query;
        return askRedis(server -> server.read(ofEach))
                .transform(pages -> pages.succeeded()
                        ? addFromDisk(query, PageMerger.ofReplicas(query, pages.result(), redis.size()), diskSince)
                        : readWithoutRedis(query, redisOutage(pages.cause())));
    }

    private Future<Page> addRunFromRecord(Query query, Page page, Supplier<Future<JobRecord>> record) {
        if (query.runId().isEmpty() || page.outage().isPresent() || has(page, "released")) {
            return Future.succeededFuture(page);
        }
        return add(query, page, record.get().map(found -> Page.ofMatching(query, found.results())));
    }

    /** Never fails. The record is empty if no Redis server responds, or if the query names no job. */
    @Override
    public Future<JobRecord> record(Query query) {
        if (query.indexer().isEmpty()) {
            return Future.succeededFuture(JobRecord.NONE);
        }
        return askRedis(server -> server.record(query))
                .map(records -> JobRecord.ofReplicas(records, redis.size()))
                .otherwise(JobRecord.NONE);
    }

    /** Sends a request to every Redis server, and returns the successful responses. Fails if there is none. */
    private <T> Future<List<T>> askRedis(Function<History, Future<T>> request) {
        if (redis.isEmpty()) {
            return Future.failedFuture(NO_REDIS);
        }
        List<Future<T>> answers = redis.stream().map(request).toList();
        return Future.join(answers).transform(done -> {
            List<T> results = answers.stream()
                    .filter(Future::succeeded)
                    .map(Future::result)
                    .toList();
            return results.isEmpty() ? Future.failedFuture(done.cause()) : Future.succeededFuture(results);
        });
    }

    private String redisOutage(Throwable cause) {
        return redis.isEmpty() ? NO_REDIS : redisUnavailable(cause);
    }

    private Future<Page> readWithoutRedis(Query query, String reason) {
        return local.node().read(query).transform(recent -> {
            if (recent.succeeded()) {
                Outage outage = new Outage(reason, List.of(local.contents()));
                return addFromDisk(query, recent.result(), Instant.EPOCH)
                        .compose(page -> onlyNode
                                ? completeUnlessDiskFails(query, page)
                                : Future.succeededFuture(page.withOutage(outage)));
            }
            Outage outage = new Outage(
                    (onlyNode ? "" : reason + "; ") + recent.cause().getMessage(),
                    List.of("the runs on this server's disk"));
            return local.disk()
                    .map(disk -> disk.read(query))
                    .orElseGet(() -> Future.failedFuture(recent.cause()))
                    .map(page -> page.withOutage(outage))
                    .recover(unreadable -> Future.failedFuture(new HistoryUnavailable(reason, recent.cause())));
        });
    }

    private Future<Page> completeUnlessDiskFails(Query query, Page page) {
        return local.disk()
                .map(disk -> disk.read(query.withLimit(1)))
                .orElseGet(() -> Future.succeededFuture(page))
                .map(readable -> page.asComplete())
                .otherwise(cause -> page.withOutage(
                        new Outage("cannot read the stored runs: " + cause.getMessage(), List.of(local.contents()))));
    }

    /**
     * Adds runs from the disk to the last page: older runs, and runs that Redis missed during an outage. Missed runs
     * are added only if that page is also the first. An event has a different id in each source, so near a page
     * boundary it would be mistaken for a missed one.
     */
    private Future<Page> addFromDisk(Query query, Page page, Instant since) {
        if (local.disk().isEmpty() || page.next().isPresent() || (query.runId().isPresent() && has(page, "lock-won"))) {
            return Future.succeededFuture(page);
        }
        int boundary = query.before().isEmpty() ? 0 : page.events().size() - 1;
        Query older = page.events().isEmpty()
                ? query
                : query.olderThan(page.events().get(boundary).id());
        return add(query, page, local.disk().get().read(older.notBefore(since)));
    }

    private static Future<Page> add(Query query, Page page, Future<Page> more) {
        return more.map(found -> PageMerger.extend(query, page, found)).otherwise(page);
    }

    private static boolean has(Page page, String event) {
        return page.events().stream().map(EventEntry::name).anyMatch(event::equals);
    }

    /** All events of one run, from any source that has them. */
    public Future<Page> run(String job, String runId) {
        Query query = Query.ofRun(job, runId);
        return read(query, Instant.EPOCH)
                .compose(page -> addRunFromRelayAndRecord(RunReference.of(job, runId), query, page))
                .compose(page -> has(page, "lock-won") && has(page, "released")
                        ? Future.succeededFuture(page)
                        : add(query, page, ledgers.read(query)));
    }

    private Future<Page> addRunFromRelayAndRecord(RunReference run, Query query, Page page) {
        if (!page.events().isEmpty() || relay.isEmpty()) {
            return addRunFromRecord(query, page, () -> record(query));
        }
        // The record has only a summary, so the disks of other nodes come first.
        Future<JobRecord> record = record(query);
        Future<Page> relayed =
                record.map(found -> locateInRecord(run, query, found)).compose(relay.get()::events);
        return add(query, page, relayed).compose(extended -> addRunFromRecord(query, extended, () -> record));
    }

    /** Names the run's node if the record has it. That node also responds if the run has expired on its disk. */
    private static RunReference locateInRecord(RunReference run, Query query, JobRecord record) {
        return Page.ofMatching(query, record.results()).published().stream()
                .findFirst()
                .map(event -> run.on(event.node()))
                .orElse(run);
    }

    /**
     * The runs that match, with the state of their locks. If no source of events responds, the result has only each
     * job's last run from its ledger.
     */
    public Future<RunRecords> runs(Query query) {
        return withLedgers(query, () -> read(query));
    }

    /** The runs of a period, as operators see them. A query for one job includes that job's record. */
    public Future<RunList> list(Query period) {
        // Without a start time, a page counts as complete if it covers history.keep. The record reaches further back.
        Query query = period.notBefore(Instant.ofEpochMilli(1));
        return record(query).compose(record -> {
            // Runs from before a full record would come only from this server's disk, so each server would list others.
            Instant diskSince = record.trimmedBefore().orElse(Instant.EPOCH);
            return withLedgers(query, () -> read(query, diskSince)).map(records -> RunList.of(records, record));
        });
    }

    /** Like {@link #list}, but has only the unsuccessful runs. Other runs do not count towards the limit. */
    public Future<RunList> failures(Query query) {
        return record(query)
                .compose(record -> withLedgers(query, () -> new FailureSearch(this, query).run())
                        .map(records -> RunList.of(records, record).failures()));
    }

    private Future<RunRecords> withLedgers(Query query, Supplier<Future<Page>> events) {
        Collection<String> jobs =
                query.indexer().<Collection<String>>map(List::of).orElseGet(ledgers.jobs());
        return withLedgers(jobs, query, events).compose(records -> {
            // A job that was removed from the configuration may still be running.
            Set<String> all = new LinkedHashSet<>(jobs);
            boolean extended = query.indexer().isEmpty()
                    && !records.locks().isEmpty()
                    && all.addAll(records.runs().stream()
                            .filter(run -> records.state(run) == RunRecords.State.UNKNOWN)
                            .map(RecordedRun::job)
                            .toList());
            return extended ? withLedgers(all, query, events) : Future.succeededFuture(records);
        });
    }

    /** Reads the locks before the events, so that a run that ends in between is not mistaken for a lost run. */
    private Future<RunRecords> withLedgers(Collection<String> jobs, Query query, Supplier<Future<Page>> events) {
        return ledgers.reader()
                .apply(jobs)
                .compose(locks -> events.get()
                        .recover(cause -> cause instanceof HistoryUnavailable && !locks.isEmpty()
                                ? Future.succeededFuture(Page.of(query, List.of(), Optional.empty())
                                        .withOutage(new Outage(String.valueOf(cause.getMessage()), List.of())))
                                : Future.failedFuture(cause))
                        .map(page -> new RunRecords(locks.isEmpty() ? page : mentionLedgers(page), locks)));
    }

    private static Page mentionLedgers(Page page) {
        return page.outage()
                .map(outage -> {
                    List<String> available = new ArrayList<>(outage.available());
                    available.add("each job's last run");
                    return page.withOutage(new Outage(outage.reason(), available));
                })
                .orElse(page);
    }

    /**
     * Passes recent events, including each job's last success if it is known, to a reader. The history is searched only
     * if some job's last run was not a success.
     */
    public Future<?> findLastSuccesses(Collection<String> jobs, Consumer<PublishedEvent> reader) {
        return ledgers.reader().apply(jobs).compose(locks -> {
            LedgerHistory.events(locks.values()).forEach(reader);
            return locks.values().stream().allMatch(FleetHistory::neverRanOrSucceeded)
                    ? Future.succeededFuture()
                    : read(new Query(Optional.empty(), Instant.EPOCH, MAX_EVENTS, /* skips= */ false))
                            .onSuccess(page -> page.published().forEach(reader));
        });
    }

    private static boolean neverRanOrSucceeded(LockStatus status) {
        RunInfo last = status.ledger().last().info();
        return status.ledger().fence() == 0
                || (last.outcome().succeeded() && last.kind().countsAsResult());
    }

    /** Fails with {@link HistoryUnavailable} if no Redis server responds. */
    @Override
    public Future<SkipCounts> skipCounts(Instant hour, int maxDetails) {
        return askRedis(server -> server.skipCounts(hour, maxDetails))
                .recover(cause -> Future.failedFuture(new HistoryUnavailable("cannot read the skip counters", cause)))
                .map(servers -> servers.stream().reduce(SkipCounts::merge).orElseThrow());
    }

    /**
     * Replays the Redis servers in turn, omitting events that an earlier server already returned. If none responds,
     * replays one node's recent events.
     */
    @Override
    public Future<Coverage> replay(Instant since, Consumer<EventEntry> reader) {
        Set<Long> replayed = new HashSet<>();
        List<Coverage> answers = new ArrayList<>();
        Future<?> done = Future.failedFuture(NO_REDIS);
        for (History server : redis) {
            done = done.transform(previous -> once(replayed, reader, unseen -> server.replay(since, unseen))
                    .map(answers::add));
        }
        return done.transform(last -> {
            if (answers.isEmpty()) {
                Query all = new Query(Optional.empty(), since, Limits.HISTORY_EVENTS, /* skips= */ true);
                return once(replayed, reader, unseen -> replayWithoutRedis(all, redisOutage(last.cause()), unseen, 0));
            }
            Optional<Instant> completeSince = PageMerger.completeOnMajority(
                    answers.stream().map(Coverage::completeSince).toList(), redis.size());
            return Future.succeededFuture(new Coverage(completeSince, Optional.empty()));
        });
    }

    private static Future<Coverage> once(
            Set<Long> replayed, Consumer<EventEntry> reader, Function<Consumer<EventEntry>, Future<Coverage>> source) {
        List<Long> added = new ArrayList<>();
        return source.apply(event -> {
                    long digest = event.digest();
                    if (!replayed.contains(digest)) {
                        added.add(digest);
                        reader.accept(event);
                    }
                })
                .andThen(done -> replayed.addAll(added));
    }

    private Future<Coverage> replayWithoutRedis(Query query, String reason, Consumer<EventEntry> reader, int replayed) {
        return readWithoutRedis(query, reason).compose(page -> {
            page.events().forEach(reader);
            // Skipped triggers are not on the disk, so even a node that runs alone cannot replay all events.
            Outage onlyRecent = new Outage(reason, List.of(local.contents()));
            int total = replayed + query.limit();
            return page.next().isPresent() && total < MAX_EVENTS
                    ? replayWithoutRedis(query.olderThan(page.next().get()), reason, reader, total)
                    : Future.succeededFuture(
                            new Coverage(Optional.empty(), page.outage().or(() -> Optional.of(onlyRecent))));
        });
    }

    /** Finds out which node has a run's output. Never fails. */
    public Future<RunReference> locate(String job, String runId) {
        return runs(Query.ofRun(job, runId))
                .map(records -> records.reference(job, runId))
                .otherwise(RunReference.of(job, runId));
    }

    /** Fails only with {@link MissingOutput}. */
    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        return fromItsNode(run, source -> source.tail(run, afterLine))
                .recover(missing -> askRedis(server -> server.tail(run, afterLine))
                        .map(tails -> tails.get(0))
                        .recover(notInRedis -> captured.tail(run, afterLine))
                        .recover(notStored -> Future.failedFuture(missing)));
    }

    /**
     * Reads a chunk of a run's output. If the full output is unavailable, returns its last lines as a partial chunk.
     * Fails only with {@link MissingOutput}.
     */
    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        if (offset > 0 && local.disk().isPresent() && run.id().equals(readFromDisk)) {
            // Asking the node again would cost a timeout for every chunk.
            return local.disk().get().chunk(run, offset);
        }
        return fromItsNode(run, source -> chunkFrom(source, run, offset))
                .recover(missing -> offset > 0
                        ? Future.failedFuture(missing)
                        : captured.chunk(run, 0)
                                .recover(notCaptured -> tailInstead(run, String.valueOf(missing.getMessage())))
                                .recover(noTail -> Future.failedFuture(missing)));
    }

    private Future<OutputChunk> chunkFrom(History source, RunReference run, long offset) {
        return source.chunk(run, offset).andThen(chunk -> {
            if (chunk.succeeded() && local.self().isEmpty() && local.disk().equals(Optional.of(source))) {
                readFromDisk = run.id();
            }
        });
    }

    private Future<OutputChunk> tailInstead(RunReference run, String reason) {
        if (run.kind() != RunKind.JOB) {
            return tail(run, 0)
                    .map(tail -> OutputChunk.of(
                            run.node().orElse(""),
                            tail.text(),
                            Optional.empty(),
                            List.of(CapturedOutputs.ONLY_LAST_LINES)));
        }
        List<String> reasons = List.of("only its last lines are available, because " + reason);
        return tail(run, 0)
                .map(OutputPart::text)
                .recover(missing -> runs(Query.ofRun(run.job(), run.id()))
                        .compose(records -> records.run(run.id())
                                .flatMap(RecordedRun::end)
                                .flatMap(Released::outputTail)
                                .map(Future::succeededFuture)
                                .orElseGet(() -> Future.failedFuture(missing))))
                .map(text -> OutputChunk.of(run.node().orElse(""), text, Optional.empty(), reasons));
    }

    /** Tries each route to the run's node. If all fail, reports the most informative failure. */
    private <T> Future<T> fromItsNode(RunReference run, Function<History, Future<T>> request) {
        if (run.kind() != RunKind.JOB) {
            return Future.failedFuture(MissingOutput.gone(whyNotKept(run)));
        }
        boolean own = local.self().isPresent() && local.self().equals(run.node());
        List<Supplier<Future<T>>> attempts = new ArrayList<>();
        if (local.self().isPresent()) {
            attempts.add(() -> request.apply(local.node()));
            local.disk().ifPresent(disk -> attempts.add(() -> request.apply(disk)));
            if (!own) {
                attempts.add(() -> throughRelay(run, request));
            } else if (local.disk().isEmpty()) {
                attempts.add(() -> Future.failedFuture(MissingOutput.gone(run.nodeName()
                        + " has no state directory, and keeps only the last lines of its last " + Limits.OUTPUTS
                        + " runs until it restarts")));
            }
        } else {
            attempts.add(() -> throughRelay(run, request)
                    .recover(cause ->
                            cause instanceof MissingOutput ? Future.failedFuture(cause) : request.apply(local.node())));
            // The node's response includes output that is not on disk yet, so a command tries the disk last.
            local.disk().ifPresent(disk -> attempts.add(() -> request.apply(disk)));
        }
        Future<T> result = Future.failedFuture(MissingOutput.notHere());
        for (Supplier<Future<T>> attempt : attempts) {
            result = result.recover(earlier ->
                    attempt.get().recover(later -> Future.failedFuture(betterInformed(run, earlier, later))));
        }
        return result;
    }

    private String whyNotKept(RunReference run) {
        if (!Set.of(RunKind.EXEC, RunKind.MULTI_EXEC, RunKind.DEPLOYMENT).contains(run.kind())) {
            return "it is a socket lock, whose output is not captured";
        }
        return "it ran under exec, so " + ExecMessages.whereOutputWent(run.nodeName())
                + (onlyNode ? "" : ". exec --capture keeps the last lines of a job's newest runs once they end");
    }

    private <T> Future<T> throughRelay(RunReference run, Function<History, Future<T>> request) {
        if (relay.isEmpty() && run.node().isEmpty() && local.self().isPresent()) {
            return Future.failedFuture(MissingOutput.notHere());
        }
        Future<T> relayed = relay.map(request).orElseGet(() -> Future.failedFuture(NO_REDIS));
        if (run.job().isEmpty()) {
            // The message for an unreachable node needs the job's name, so without one the run is reported as unknown.
            return relayed.recover(cause -> Future.failedFuture(MissingOutput.notHere()));
        }
        return relayed.recover(cause ->
                cause instanceof MissingOutput ? Future.failedFuture(cause) : Future.failedFuture(redisOutage(cause)));
    }

    private static MissingOutput betterInformed(RunReference run, Throwable earlier, Throwable later) {
        MissingOutput first = explain(run, earlier);
        MissingOutput second = explain(run, later);
        return second.kind().compareTo(first.kind()) > 0 ? second : first;
    }

    private static MissingOutput explain(RunReference run, Throwable cause) {
        return cause instanceof MissingOutput missing
                ? missing
                : new MissingOutput(
                        MissingOutput.Kind.UNREACHABLE,
                        "it is on " + run.nodeName() + ", which cannot be reached from here (" + cause.getMessage()
                                + "). Run \"indexer-coordinator logs " + PrintableText.excerpt(run.job()) + " --run="
                                + PrintableText.excerpt(run.id()) + "\" there");
    }
}
