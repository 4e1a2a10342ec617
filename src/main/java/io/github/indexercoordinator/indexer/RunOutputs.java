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
 * Receives the masked output of this node's runs. It keeps the last 64 KiB of each running run and of the last 100 in
 * memory, and passes every line to the archive. Thread-safe.
 */
public final class RunOutputs {
    private final BootClock clock;
    private final Map<String, Output> outputs = new HashMap<>();
    // Run ids, in the order of their ends.
    private final Set<String> ended = new LinkedHashSet<>();
    private final Set<String> frequent = new LinkedHashSet<>();

    private final Archive archive;
    private final boolean logged;

    /** Stores the full output. No method may block. */
    public interface Archive {
        /** Stores nothing. */
        Archive NONE = new Archive() {};

        default void append(String runId, String line) {}

        /** The output lacks something that was never appended. */
        default void markPartial(String runId, String reason) {}

        /** No more lines follow. */
        default void closeOutput(String runId) {}

        /** No more events follow either. */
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

        /** The supplier refers to the whole run, which is no longer needed. */
        private synchronized void detachFromRun() {
            String line = unfinished.get();
            unfinished = () -> line;
        }

        private synchronized OutputPart after(long lines) {
            return tail.after(lines, clock.now().minus(last)).withUnfinished(unfinished.get());
        }
    }

    /** Takes the lines of a new run, on any thread. */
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
     * @param masked called only when somebody reads the output, because a progress bar changes it very often
     */
    synchronized void setUnfinished(String runId, Supplier<String> masked) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.setUnfinished(masked));
    }

    /** The run's commands have exited. Call this before its end is published, so that readers find the output final. */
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

    /** The run is over; the one that has been so for longest goes for it. */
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
            // Frequent runs may use only a quarter of the space.
            String oldest = (frequent.size() > Limits.OUTPUTS / 4 ? frequent : ended)
                    .iterator()
                    .next();
            outputs.remove(oldest);
            ended.remove(oldest);
            frequent.remove(oldest);
        }
    }

    /** Keeps the masked exception of a Java job for the log entry about the end of its run. */
    synchronized void setFailure(String runId, Throwable failure) {
        Optional.ofNullable(outputs.get(runId)).ifPresent(output -> output.failure = Optional.of(failure));
    }

    /** That exception, at most once. */
    public synchronized Optional<Throwable> takeFailure(String runId) {
        Optional<Output> output = Optional.ofNullable(outputs.get(runId));
        Optional<Throwable> failure = output.flatMap(kept -> kept.failure);
        output.ifPresent(kept -> kept.failure = Optional.empty());
        return failure;
    }

    /** The output of a run, while it works or after; empty when it is not one of those kept. */
    public synchronized Optional<String> of(String runId) {
        return Optional.ofNullable(outputs.get(runId)).map(output -> output.tail.text());
    }

    /** The same after so many lines. */
    public synchronized Optional<OutputPart> after(String runId, long lines) {
        return Optional.ofNullable(outputs.get(runId)).map(output -> output.after(lines));
    }
}
