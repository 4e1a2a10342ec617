package io.github.indexercoordinator.monitor.history.disk;

import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.time.ExecutorTimers;
import io.github.indexercoordinator.time.RepeatingTimer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records this node's runs and their output on disk. Callers only fill bounded buffers, which one thread writes, so a
 * slow or failing disk delays neither a job nor a heartbeat. Thread-safe.
 */
public final class RunRecorder implements EventPublisher, RunOutputs.Archive {
    private static final Logger LOG = LoggerFactory.getLogger(RunRecorder.class);
    /**
     * The delay before output is written. A run that finishes within it needs no output file, but a killed node loses
     * the output of this period.
     */
    private static final Duration WRITE_DELAY = Duration.ofMillis(100);

    /**
     * The minimum interval between two runs that are copied to a job's {@code newest-run} file. Replacing that file
     * costs more than all other writes of a run, so some runs of a more frequent job are not copied.
     */
    private static final Duration COPY_INTERVAL = Duration.ofSeconds(1);

    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    /** The maximum number of finished runs waiting to be written, and of runs whose write fault is remembered. */
    private static final int MAX_BACKLOG = 200;

    private final Path root;
    private final OutputSettings settings;
    private final EventJson json;
    private final InstantSource clock;
    private final RunFiles files;
    private final ScheduledThreadPoolExecutor writer = DaemonThreads.scheduler("run-writer");
    private final AtomicLong buffered = new AtomicLong();
    private final AtomicInteger backlog = new AtomicInteger();
    private final AtomicLong sequence = new AtomicLong();
    private final Map<String, Recording> recordings = new ConcurrentHashMap<>();
    /**
     * The jobs whose {@code newest-run} file was replaced within the current {@link #COPY_INTERVAL}. Only the writer
     * thread uses this and {@code awaitingCopy}.
     */
    private final Set<RunDirectory> copied = new HashSet<>();

    private final Map<RunDirectory, Recording> awaitingCopy = new HashMap<>();
    private final Map<String, String> faults = new LinkedHashMap<>();
    private final AtomicBoolean writeScheduled = new AtomicBoolean();
    private final AtomicReference<@Nullable CompletableFuture<Void>> nextFlush = new AtomicReference<>();
    private final AtomicBoolean writeQueued = new AtomicBoolean();
    private final AtomicBoolean failing = new AtomicBoolean();

    /**
     * Touches no file until {@link #start}.
     *
     * @param root see {@link DiskHistory#directory}
     */
    public RunRecorder(Path root, OutputSettings settings, EventJson json, InstantSource clock, FreeSpace freeSpace) {
        this.root = root;
        this.settings = settings;
        this.json = json;
        this.clock = clock;
        files = new RunFiles(root, settings, clock, freeSpace);
    }

    /** Applies the retention limits in the background, now and then periodically. */
    public void start() {
        RepeatingTimer.of(new ExecutorTimers(writer), "the deletion of old runs", () -> SWEEP_INTERVAL, this::sweep)
                .startAfter(Duration.ZERO);
    }

    private void sweep() {
        try {
            files.sweep();
        } catch (IOException | RuntimeException e) {
            warn("cannot delete old runs: " + RunFiles.describe(e));
        }
    }

    /** Writes what is buffered, and stops. Completes after a short time even if the disk hangs. */
    public CompletionStage<Void> close() {
        return Timeouts.complete(flush().copy(), null, CLOSE_TIMEOUT).thenRun(writer::shutdown);
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof LockWon start) {
            begin(start);
            add(start.run(), event);
        } else if (event instanceof LockLost loss) {
            add(loss.run(), event);
        } else if (event instanceof Released end) {
            add(end.run(), event);
            end(end.run().runId());
        }
    }

    private void begin(LockWon start) {
        String id = start.run().runId();
        if (settings.maxSize() == 0 || !RunDirectory.isRunId(id)) {
            return;
        }
        if (backlog.get() >= MAX_BACKLOG) {
            failed(id, "the disk was too slow to store it");
            return;
        }
        boolean frequent = TriggerOrigin.of(start.run().source()) == TriggerOrigin.CHANGELOG;
        recordings.putIfAbsent(id, new Recording(id, RunDirectory.of(root, start.indexerId(), frequent)));
    }

    private void add(CoordinatorEvent.Run run, CoordinatorEvent event) {
        Recording recording = recordings.get(run.runId());
        if (recording != null) {
            if (event instanceof Released end && end.failed()) {
                recording.failure = true;
            }
            recording.events.add(new RecordLine(
                    event.at().toEpochMilli(),
                    run.runId(),
                    RecordLine.EVENT,
                    json.write(event).encode()));
            writeSoon();
        }
    }

    @Override
    public void append(String runId, String line) {
        Recording recording = recordings.get(runId);
        if (recording == null) {
            return;
        }
        if (recording.buffer.add(line)) {
            writeSoon();
        } else if (writeScheduled.compareAndSet(false, true)) {
            var unused = writer.schedule(
                    () -> {
                        writeScheduled.set(false);
                        writeAll();
                    },
                    WRITE_DELAY.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void markPartial(String runId, String reason) {
        Recording recording = recordings.get(runId);
        if (recording != null) {
            recording.notReceived.add(reason);
        }
    }

    @Override
    public void closeOutput(String runId) {
        Recording recording = recordings.get(runId);
        if (recording != null) {
            recording.buffer.close();
        }
    }

    @Override
    public void end(String runId) {
        Recording recording = recordings.get(runId);
        if (recording != null) {
            recording.buffer.close();
            if (recording.ended.compareAndSet(false, true)) {
                backlog.incrementAndGet();
            }
            writeSoon();
        }
    }

    /** Completes when everything that is buffered now has been written or dropped. Callers share a pending request. */
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> requested = new CompletableFuture<>();
        CompletableFuture<Void> pending = nextFlush.compareAndExchange(null, requested);
        if (pending != null) {
            return pending;
        }
        writer.execute(() -> {
            nextFlush.set(null);
            writeAll();
            writeCopies();
            requested.complete(null);
        });
        return requested;
    }

    private void writeSoon() {
        if (writeQueued.compareAndSet(false, true)) {
            writer.execute(() -> {
                writeQueued.set(false);
                writeAll();
            });
        }
    }

    private void writeCopies() {
        List<Recording> due = List.copyOf(awaitingCopy.values());
        awaitingCopy.clear();
        due.forEach(Recording::copy);
    }

    private void writeAll() {
        recordings.values().stream()
                .sorted(Comparator.comparingLong(recording -> recording.number))
                .forEach(Recording::write);
    }

    /**
     * The reasons for missing output that this process knows, but that the files may not record. Empty if there are
     * none.
     */
    List<Omission> omissions(String runId) {
        Recording recording = recordings.get(runId);
        if (recording == null) {
            synchronized (faults) {
                return Optional.ofNullable(faults.get(runId)).map(Omission::fault).stream()
                        .toList();
            }
        }
        List<Omission> reasons = new ArrayList<>(recording.omissions);
        if (!recording.buffer.closed()) {
            reasons.add(Omission.fault(OutputChunk.STILL_RUNNING));
        } else if (!recording.summarized) {
            reasons.add(Omission.fault("the disk is slow and has not stored all of it yet"));
        }
        return reasons;
    }

    private void failed(String runId, String reason) {
        synchronized (faults) {
            faults.putIfAbsent(runId, reason);
            if (faults.size() > MAX_BACKLOG) {
                faults.remove(faults.keySet().iterator().next());
            }
        }
        warn("runs and their output are not fully stored: " + reason);
    }

    private void warn(String message) {
        if (failing.compareAndSet(false, true)) {
            LOG.warn(message);
        }
    }

    private interface DiskWork {
        void run() throws IOException;
    }

    /** A run that is being written to disk. Only the writer thread calls its methods. */
    private final class Recording {
        final long number = sequence.incrementAndGet();
        final OutputBuffer buffer = new OutputBuffer(buffered);
        final Queue<RecordLine> events = new ConcurrentLinkedQueue<>();
        /**
         * Why the output files lack output that reached the buffer. These reasons do not apply to short output, which
         * is stored whole in the run's summary.
         */
        final Set<Omission> omissions = new CopyOnWriteArraySet<>();
        /** Why output never reached the buffer. */
        final Set<String> notReceived = new CopyOnWriteArraySet<>();

        final AtomicBoolean ended = new AtomicBoolean();
        volatile boolean failure;
        volatile boolean summarized;

        private final String id;
        private final RunDirectory directory;
        private final OutputWriter output;
        private final List<RecordLine> lines = new ArrayList<>();
        private boolean faulty;
        private boolean inCopy;

        Recording(String id, RunDirectory directory) {
            this.id = id;
            this.directory = directory;
            output = new OutputWriter(files, directory, id, settings, omissions::add);
        }

        void write() {
            // The end flag is read before the buffers, so that the final call of this method cannot miss events or
            // output.
            boolean over = ended.get();
            Optional<Long> finalSize = buffer.closed() ? Optional.of(buffer.bytes()) : Optional.empty();
            int recorded = lines.size();
            files.retention().started(directory, id);
            if (lines.isEmpty()) {
                record(Stream.ofNullable(events.poll()).toList());
            }
            writeOutput(finalSize);
            if (finalSize.isPresent() && !summarized) {
                summarize();
            }
            record(Stream.generate(events::poll).takeWhile(Objects::nonNull).toList());
            if (lines.size() > recorded) {
                copyOrDefer();
            }
            if (over) {
                finish();
            }
        }

        /**
         * Writes only the output that is already buffered, so that a job that prints continuously cannot delay others.
         */
        private void writeOutput(Optional<Long> finalSize) {
            long until = buffer.bytes();
            Stream.generate(() -> buffer.take(until))
                    .takeWhile(Optional::isPresent)
                    .flatMap(Optional::stream)
                    .forEachOrdered(block -> attempt(() -> output.write(block, finalSize)));
        }

        /**
         * Copies this run to the {@code newest-run} file, now or after {@link #COPY_INTERVAL}. If the file already
         * holds this run, it is updated at once, because readers would otherwise get the outdated lines.
         */
        private void copyOrDefer() {
            if (inCopy || !copied.contains(directory)) {
                copy();
            } else {
                awaitingCopy.put(directory, this);
                files.retention().pin(directory, RunDirectory.NEWEST_RUN, id);
            }
        }

        private void copy() {
            if (copied.isEmpty()) {
                var unused = writer.schedule(
                        () -> {
                            copied.clear();
                            writeCopies();
                        },
                        COPY_INTERVAL.toMillis(),
                        TimeUnit.MILLISECONDS);
            }
            copied.add(directory);
            inCopy = true;
            attempt(() -> files.keepAs(directory, RunDirectory.NEWEST_RUN, lines));
        }

        private void summarize() {
            Optional<String> text = output.inlineText();
            List<Omission> reasons = new ArrayList<>(text.isPresent() ? Set.of() : omissions);
            notReceived.forEach(reason -> reasons.add(Omission.fault(reason)));
            OutputSummary summary = new OutputSummary(buffer.bytes(), buffer.lines(), text, reasons);
            RecordLine line = new RecordLine(clock.millis(), id, RecordLine.OUTPUT, summary.json());
            lines.add(line);
            attempt(() -> {
                files.record(directory, List.of(line));
                output.finish(summary);
            });
            summarized = true;
        }

        private void record(List<RecordLine> added) {
            if (added.isEmpty()) {
                return;
            }
            lines.addAll(added);
            attempt(() -> files.record(directory, added));
        }

        private void finish() {
            if (failure) {
                attempt(() -> files.keepAs(directory, RunDirectory.NEWEST_FAILURE, lines));
            }
            files.retention().ended(directory, id);
            recordings.remove(id);
            backlog.decrementAndGet();
            if (!faulty && failing.compareAndSet(true, false)) {
                LOG.info("runs and their output are stored again");
            }
        }

        private void attempt(DiskWork work) {
            try {
                work.run();
            } catch (IOException | RuntimeException e) {
                String reason = "the node could not write to its disk (" + RunFiles.describe(e) + ")";
                if (!faulty) {
                    omissions.add(Omission.fault(reason));
                    failed(id, reason);
                }
                faulty = true;
            }
        }
    }
}
