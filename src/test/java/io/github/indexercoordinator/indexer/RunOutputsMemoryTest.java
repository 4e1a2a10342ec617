package io.github.indexercoordinator.indexer;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.TriggerOrigin;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("measures the heap")
final class RunOutputsMemoryTest {
    private static final int RUNS = 40;

    private final RunOutputs outputs = new RunOutputs(() -> Duration.ZERO);

    @Test
    @Tag("gate")
    void shortLinesTakeLittleMoreMemoryThanTheirText() {
        long before = usedHeap();

        for (int run = 0; run < RUNS; run++) {
            Consumer<String> lines = outputs.begin("run" + run);
            for (int line = 0; line < 40_000; line++) {
                lines.accept(".");
            }
            outputs.end("run" + run, TriggerOrigin.of("schedule"));
        }

        assertThat((usedHeap() - before) / RUNS).isLessThan(4L * Limits.OUTPUT_BYTES);
        assertThat(outputs.of("run0")).contains(".\n".repeat(Limits.OUTPUT_BYTES / 2));
    }

    @Test
    void unfinishedLineDoesNotKeepItsRunInMemory() throws Exception {
        WeakReference<Object> run = runWithUnfinishedLine();

        eventually("the run is collected", () -> {
            System.gc();
            return run.refersTo(null);
        });
        assertThat(outputs.after("run", 0).orElseThrow().unfinished()).isEqualTo("50%");
    }

    private WeakReference<Object> runWithUnfinishedLine() {
        StringBuilder run = new StringBuilder("50%");
        outputs.begin("run").accept("started");
        outputs.setUnfinished("run", run::toString);
        outputs.end("run", TriggerOrigin.of("schedule"));
        return new WeakReference<>(run);
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
