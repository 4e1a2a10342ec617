package io.github.indexercoordinator.monitor.history.disk;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Sizes;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunReference;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Reads the runs that a node's {@link RunRecorder} has written to disk. It lacks the runs of other nodes, so its pages
 * are never marked as complete. It reads on a thread of its own, and fails if the disk does not respond in time.
 * Thread-safe.
 */
public final class DiskHistory implements History {
    /**
     * The timeout for one read. It is shorter than the 5 s for which another process normally waits for a chunk of this
     * node's output.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final Vertx vertx;
    private final Path root;
    private final String node;
    private final OutputSettings settings;
    private final InstantSource clock;
    private final Optional<RunRecorder> recorder;
    private final Executor reader = DaemonThreads.queue("run-reader", 1, Limits.HISTORY_WAITING);

    /** @param recorder empty in a command, which reads the files of another process */
    public DiskHistory(
            Vertx vertx,
            Path root,
            String node,
            OutputSettings settings,
            InstantSource clock,
            Optional<RunRecorder> recorder) {
        this.vertx = vertx;
        this.root = root;
        this.node = node;
        this.settings = settings;
        this.clock = clock;
        this.recorder = recorder;
    }

    /**
     * The directory in which a node keeps its runs. Several nodes, even of different fleets, may share a state
     * directory.
     */
    public static Path directory(Path stateDirectory, Configuration configuration) {
        return stateDirectory
                .resolve("runs")
                .resolve(RunDirectory.fileName(configuration.node()) + "-" + configuration.fleet());
    }

    @Override
    public Future<Page> read(Query query) {
        return inBackground(() -> {
            List<EventEntry> events = new ArrayList<>();
            Collection<RecordLine> lines = query.runId().isPresent()
                    ? linesOfRun(query.indexer().orElse(""), query.runId().get())
                    : newestLines(query);
            for (RecordLine line : lines) {
                line.event()
                        .filter(event -> query.fits(event) && query.includes(event.id()))
                        .ifPresent(events::add);
            }
            return Page.of(query, events, Optional.empty());
        });
    }

    /**
     * The directories to search. As in Redis, the frequent runs that Magento changelogs trigger are included only if
     * the query names their job.
     */
    private List<RunDirectory> directories(Optional<String> job) throws IOException {
        return job.isPresent()
                ? List.of(RunDirectory.of(root, job.get(), false), RunDirectory.of(root, job.get(), true))
                : RunDirectory.all(root).stream()
                        .filter(directory -> !directory.frequent())
                        .toList();
    }

    private List<RunDirectory> directoriesOf(String job, String runId) throws IOException {
        return RunDirectory.isRunId(runId) ? directories(Optional.of(job)) : List.of();
    }

    private List<RecordLine> linesOfRun(String job, String runId) throws IOException {
        for (RunDirectory directory : directoriesOf(job, runId)) {
            List<RecordLine> lines = directory.linesOf(runId);
            if (!lines.isEmpty()) {
                return lines;
            }
        }
        return List.of();
    }

    private Collection<RecordLine> newestLines(Query query) throws IOException {
        NewestLines newest = new NewestLines(query);
        for (RunDirectory directory : directories(query.indexer())) {
            newest.addAll(RunDirectory.lines(directory.file(RunDirectory.NEWEST_RUN)));
            newest.addAll(RunDirectory.lines(directory.file(RunDirectory.NEWEST_FAILURE)));
            for (long start : directory.segments()) {
                if (start <= newest.until) {
                    newest.addAll(RunDirectory.lines(directory.segment(start)));
                }
                if (start < newest.since) {
                    break;
                }
            }
        }
        return newest.lines;
    }

    /**
     * Collects the lines for one page. Once it has enough, it narrows the period, so that older segment files are not
     * read.
     */
    private static final class NewestLines {
        final Set<RecordLine> lines = new HashSet<>();
        final long until;
        long since;
        private final int limit;

        NewestLines(Query query) {
            since = query.since().toEpochMilli();
            until = query.before().map(EventId::epochMillis).orElse(Long.MAX_VALUE);
            limit = query.limit();
        }

        void addAll(List<RecordLine> more) {
            more.stream()
                    .filter(line -> line.type().equals(RecordLine.EVENT))
                    .filter(line -> line.millis() >= since && line.millis() <= until)
                    .forEach(lines::add);
            // Lines in the millisecond {@code until} may belong to the previous page, so they do not count. One extra
            // line shows that a next page exists.
            long[] times = lines.stream()
                    .mapToLong(RecordLine::millis)
                    .filter(millis -> millis < until)
                    .sorted()
                    .toArray();
            if (times.length > limit) {
                since = times[times.length - limit - 1];
                lines.removeIf(line -> line.millis() < since);
            }
        }
    }

    @Override
    public Future<OutputPart> tail(RunReference run, long afterLine) {
        return readOutput(run, afterLine, (output, known) -> output.tail(afterLine));
    }

    @Override
    public Future<OutputChunk> chunk(RunReference run, long offset) {
        return readOutput(run, offset, (output, known) -> {
            StoredOutput.Piece piece = output.read(offset);
            return OutputChunk.of(node, piece.text(), piece.next(), whyPartial(output, known));
        });
    }

    private interface OutputReader<T> {
        /** @param known the recorder's reasons why output is missing */
        T read(StoredOutput output, List<Omission> known) throws IOException;
    }

    private <T> Future<T> readOutput(RunReference run, long position, OutputReader<T> outputReader) {
        if (run.isNotOn(node)) {
            return Future.failedFuture(MissingOutput.notHere());
        }
        Future<?> flushed = recorder.map(
                        writing -> onContext(Timeouts.complete(writing.flush().copy(), null, FLUSH_TIMEOUT)))
                .orElseGet(Future::succeededFuture);
        return flushed.compose(written -> inBackground(() -> {
                    List<Omission> known =
                            recorder.map(writing -> writing.omissions(run.id())).orElse(List.of());
                    return outputReader.read(find(run, position, known), known);
                }))
                .recover(cause -> Future.failedFuture(
                        cause instanceof MissingOutput ? cause : unreadable(run, String.valueOf(cause.getMessage()))));
    }

    private MissingOutput unreadable(RunReference run, String error) {
        return run.node().isPresent()
                ? MissingOutput.gone("the disk of " + node + " cannot be read (" + error + ")")
                : MissingOutput.notHere();
    }

    /**
     * Finds a run's output. It looks for separate output files first, because short output is stored among the events,
     * and finding it there requires reading the segment files.
     */
    private StoredOutput find(RunReference run, long position, List<Omission> known) throws IOException, MissingOutput {
        for (RunDirectory directory : directoriesOf(run.job(), run.id())) {
            // The summary is read first. It is written last, so if it exists, the list of parts is complete.
            Optional<OutputSummary> summary = OutputSummary.parse(RunDirectory.text(directory.summary(run.id())));
            List<RunDirectory.Part> parts = directory.parts(run.id());
            if (!parts.isEmpty()) {
                return new StoredOutput(summary, parts);
            }
        }
        if (position > 0 && run.node().isEmpty()) {
            // A client that follows a run on an unknown node polls every node. Searching the segment files on each poll
            // would be too expensive.
            throw MissingOutput.notHere();
        }
        List<RecordLine> lines = linesOfRun(run.job(), run.id());
        Optional<OutputSummary> summary =
                lines.stream().flatMap(line -> line.summary().stream()).findFirst();
        if (summary.flatMap(OutputSummary::text).isPresent()) {
            return new StoredOutput(summary, List.of());
        }
        Optional<String> fault = Stream.concat(
                        known.stream(), summary.stream().flatMap(ended -> ended.omissions().stream()))
                .filter(Omission::isFault)
                .map(Omission::text)
                .findFirst();
        if (fault.isPresent()) {
            throw MissingOutput.gone(node + " has not stored it: " + fault.get());
        }
        if (lines.isEmpty() && run.node().isEmpty()) {
            throw MissingOutput.notHere();
        }
        if (!lines.isEmpty() && summary.isEmpty()) {
            throw MissingOutput.gone("no end of the run was recorded, and " + node + " has no output of it");
        }
        throw MissingOutput.gone(whyDeleted(run, !lines.isEmpty()));
    }

    private String whyDeleted(RunReference run, boolean recorded) {
        if (settings.maxSize() == 0) {
            return node + " stores no output on disk (output.maxSize is 0)";
        }
        Instant oldest = clock.instant().minus(settings.keep());
        String expired = "it has expired on " + node + " (output.keep is " + TimeText.of(settings.keep()) + ")";
        if (run.startedAt().filter(oldest::isAfter).isPresent()) {
            return expired;
        }
        String displaced = String.format(
                Locale.ROOT,
                "newer runs on %s have pushed it out (output.maxSize is %s, in up to %,d files)",
                node,
                Sizes.show(settings.maxSize()),
                Limits.OUTPUT_FILES);
        return (run.startedAt().isPresent() ? "" : expired + ", or ")
                + displaced
                + ", or the state directory was replaced, as in a container without a persistent volume"
                + (recorded ? "" : ", or it was never stored there");
    }

    private static List<String> whyPartial(StoredOutput output, List<Omission> known) {
        Set<String> reasons = new LinkedHashSet<>();
        output.summary().map(OutputSummary::omissions).orElse(known).forEach(omission -> reasons.add(omission.text()));
        if (output.summary().isEmpty() && known.isEmpty()) {
            reasons.add("no end was recorded, so the run is still going on or its node was killed");
        }
        if (output.omitted() > 0) {
            reasons.add(String.format(Locale.ROOT, "%,d bytes were left out", output.omitted()));
        }
        return List.copyOf(reasons);
    }

    private <T> Future<T> inBackground(Callable<T> work) {
        CompletableFuture<T> result = Timeouts.fail(new CompletableFuture<>(), TIMEOUT);
        reader.execute(() -> {
            try {
                if (!result.isDone()) {
                    result.complete(work.call());
                }
            } catch (Exception e) {
                result.completeExceptionally(e instanceof IOException ? new IOException(RunFiles.describe(e), e) : e);
            }
        });
        return onContext(result)
                .recover(cause -> Future.failedFuture(
                        cause instanceof TimeoutException ? new IOException("it is too slow") : cause));
    }

    private <T> Future<T> onContext(CompletionStage<T> stage) {
        return Future.fromCompletionStage(stage, vertx.getOrCreateContext());
    }
}
