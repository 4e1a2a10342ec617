package io.github.indexercoordinator.run;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps the last 64 KiB of output of each run of this node, secrets masked: of those under way, and of the last 100. Safe for several threads. */
public final class RunOutputs {
    private final BootClock clock;
    private final Map<String, Output> outputs = new LinkedHashMap<>();

    /** @param clock for how long a run has printed nothing */
    public RunOutputs(BootClock clock) {
        this.clock = clock;
    }

    private final class Output {
        private final OutputTail tail = new OutputTail(Limits.OUTPUT_BYTES);
        private volatile Duration last = clock.now();
        private boolean over;
        private boolean frequent;

        private void add(String line) {
            tail.add(line);
            last = clock.now();
        }

        private OutputPart after(long lines) {
            return tail.after(lines, clock.now().minus(last));
        }
    }

    /** Takes the lines of a new run, on any thread. */
    public synchronized Consumer<String> begin(String runId) {
        Output output = new Output();
        outputs.put(runId, output);
        return output::add;
    }

    /** The run is over; the one that has been so for longest goes for it. */
    synchronized void end(String runId, TriggerOrigin origin) {
        Output output = outputs.remove(runId);
        if (output != null) {
            output.over = true;
            output.frequent = origin == TriggerOrigin.CHANGELOG;
            outputs.put(runId, output);
        }
        List<String> ended = outputs.entrySet().stream()
                .filter(each -> each.getValue().over)
                .map(Map.Entry::getKey)
                .toList();
        if (ended.size() > Limits.OUTPUTS) {
            // Frequent runs may use only a quarter of the space.
            List<String> frequent = outputs.entrySet().stream()
                    .filter(each -> each.getValue().frequent)
                    .map(Map.Entry::getKey)
                    .toList();
            outputs.remove((frequent.size() > Limits.OUTPUTS / 4 ? frequent : ended).get(0));
        }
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
