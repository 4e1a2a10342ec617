package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Receives the masked output of this node's runs. It keeps in memory the last 64 KiB of each run in progress and of the
 * last 100 finished runs, and passes every line to the archive. Thread-safe.
 */
public final class RunOutputs {
    private final BootClock clock;
    private final Map<String, Output> outputs = new HashMap<>();
    // The ids of finished runs, in the order in which they ended.
    private final Set<String> ended = new LinkedHashSet<>();
    private final Set<String> frequent = new LinkedHashSet<>();

    private final Archive archive;
    private final boolean logged;

    /** Stores the full output. No method may block. */
    public interface Archive {
        /** Stores nothing. */
        Archive NONE = new Archive() {};

        default void append(String runId, String line) {}

        /** Records why a part of the run's output was never appended. */
        default void markPartial(String runId, String reason) {}

        /** Reports that no more lines of the run follow. */
        default void closeOutput(String runId) {}

        /** Reports that the run has ended, so that no more lines or events follow. */
        default void end(String runId) {}
    }

    /** Keeps output only in memory. */
    public RunOutputs(BootClock clock) {
        this(clock, Archive.NONE, OutputSettings.DEFAULT);
    }

    /**
     * Keeps output in memory and in the archive.
     *
     * @param clock measures how long a run has printed nothing
     */
    public RunOutputs(BootClock clock, Archive archive, OutputSettings settings) {
        this.clock = clock;
        this.archive = archive;
        logged = settings.log();
    }

    /** Whether output is also copied to the node's log. */
    public boolean logged() {
        return logged;
    }

    private final class Output {
        private final OutputTail tail = new OutputTail(Limits.OUTPUT_BYTES);
        private Optional<Throwable> failure = Optional.empty();
        private volatile Duration last = clock.now();
        private final Set<String> omissions = new LinkedHashSet<>();
        private boolean open = true;

        private Supplier<String> unfinished = () -> "";

        private synchronized void add(String line) {
            tail.add(line);
            setUnfinished(() -> "");
        }

        private synchronized void setUnfinished(Supplier<String> line) {
            unfinished = line;
            last = clock.now();
        }

        /** Replaces the supplier with its value, because the supplier would keep the whole run in memory. */
        private synchronized void detachFromRun() {
            String line = unfinished.get();
            unfinished = () -> line;
        }

        private synchronized OutputPart after(long lines) {
            return tail.after(lines, clock.now().minus(last)).withUnfinished(unfinished.get());
        }
    }

    /** Registers a new run, and returns the consumer for its lines. The consumer may be called on any thread. */
    public synchronized Consumer<String> begin(String runId) {
        Output output = new Output();
        outputs.put(runId, output);
        return line -> {
            output.add(line);
            archive.append(runId, line);
        };
    }

    /**
     * Shows a line that has no newline yet, until the next line is added.
     *
     * @param masked supplies the masked line. It is called only on demand, because a progress bar changes the line very
     *     often.
     */
    synchronized void setUnfinished(String runId, Supplier<String> masked) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.setUnfinished(masked));
    }

    /**
     * Marks the output as final, after the run's commands have exited. Call this before the run's end is published, so
     * that a reader who receives that event finds the final output.
     */
    public synchronized void close(String runId) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.open = false);
        archive.closeOutput(runId);
    }

    /** Records why some of the run's output was never received. Call this before {@link #close}. */
    public synchronized void markPartial(String runId, String reason) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.omissions.add(reason));
        archive.markPartial(runId, reason);
    }

    /** Why the lines received so far are not the run's whole output. */
    public synchronized List<String> whyPartial(String runId) {
        Output output = outputs.get(runId);
        if (output == null) {
            return List.of();
        }
        return output.open ? List.of(OutputChunk.STILL_RUNNING) : List.copyOf(output.omissions);
    }

    /** Marks a run as finished. If too many finished runs are kept, the output of the oldest one is evicted. */
    public synchronized void end(String runId, TriggerOrigin origin) {
        close(runId);
        archive.end(runId);
        Output output = outputs.get(runId);
        if (output != null) {
            output.detachFromRun();
            ended.add(runId);
            if (origin == TriggerOrigin.CHANGELOG) {
                frequent.add(runId);
            }
        }
        if (ended.size() > Limits.OUTPUTS) {
            // Runs that Magento's changelogs triggered are frequent, so they are evicted first if they exceed a quarter
            // of the limit.
            String oldest = (frequent.size() > Limits.OUTPUTS / 4 ? frequent : ended)
                    .iterator()
                    .next();
            outputs.remove(oldest);
            ended.remove(oldest);
            frequent.remove(oldest);
        }
    }

    /** Keeps the masked exception of a job's Java handler for the log entry about the end of its run. */
    synchronized void setFailure(String runId, Throwable failure) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.failure = Optional.of(failure));
    }

    /** Removes and returns the masked exception that a run's Java handler threw, if there is one. */
    public synchronized Optional<Throwable> takeFailure(String runId) {
        Optional<Output> output = Optional.ofNullable(outputs.get(runId));
        Optional<Throwable> failure = output.flatMap(kept -> kept.failure);
        output.ifPresent(kept -> kept.failure = Optional.empty());
        return failure;
    }

    /** Returns the kept output of a current or finished run; empty if the run is unknown or has been evicted. */
    public synchronized Optional<String> of(String runId) {
        return Optional.ofNullable(outputs.get(runId)).map(output -> output.tail.text());
    }

    /** Like {@link #of}, but skips the given number of lines from the start of the run's output. */
    public synchronized Optional<OutputPart> after(String runId, long lines) {
        return Optional.ofNullable(outputs.get(runId)).map(output -> output.after(lines));
    }
}
