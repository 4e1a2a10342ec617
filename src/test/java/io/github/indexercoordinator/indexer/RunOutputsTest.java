package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.testing.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RunOutputsTest {
    private final VirtualTime time = new VirtualTime();
    private final RunOutputs outputs = new RunOutputs(time);

    @Test
    void outputOfActiveRunsAndTheLastHundredRunsIsKept() {
        outputs.begin("long").accept("of a long one");
        for (int run = 0; run <= Limits.OUTPUTS; run++) {
            outputs.begin("run" + run).accept("of " + run);
            outputs.end("run" + run, TriggerOrigin.ORDINARY);
        }

        assertEquals(Optional.of("of a long one\n"), outputs.of("long"));

        assertEquals(Optional.empty(), outputs.of("run0"));
        assertEquals(Optional.of("of 1\n"), outputs.of("run1"));
        assertEquals(Optional.of("of 100\n"), outputs.of("run100"));
    }

    @Test
    void frequentRunsDoNotEvictOtherOutput() {
        for (int run = 0; run <= 2 * Limits.OUTPUTS; run++) {
            outputs.begin("run" + run).accept("line");
            outputs.end("run" + run, run == 0 ? TriggerOrigin.ORDINARY : TriggerOrigin.CHANGELOG);
        }
        assertThat(outputs.of("run0")).isPresent();
        assertThat(outputs.of("run1")).isEmpty();
    }

    @Test
    void timeSinceTheLastOutputIsReported() {
        Consumer<String> output = outputs.begin("a");
        time.advance(Duration.ofSeconds(5));
        assertEquals(Optional.of(Duration.ofSeconds(5)), silence());
        output.accept("line");
        assertEquals(Optional.of(Duration.ZERO), silence());
    }

    @Test
    void overlongLineKeepsItsStartAndItsEnd() {
        outputs.begin("sql").accept("SQLSTATE[HY000]: " + "é".repeat(Limits.OUTPUT_BYTES) + " failed");

        String kept = outputs.of("sql").orElseThrow();
        assertTrue(
                kept.startsWith("SQLSTATE[HY000]: ééé") && kept.contains("é…é") && kept.endsWith("é failed\n"),
                () -> kept.substring(kept.length() - 9));
        assertEquals("", new OutputTail(0).text());
    }

    private Optional<Duration> silence() {
        return outputs.after("a", 0).orElseThrow().silence();
    }

    @Test
    void endOfLongOutputIsKept() {
        Consumer<String> output = outputs.begin("long");
        for (int line = 0; line < 100; line++) {
            output.accept("x".repeat(1_023));
        }
        output.accept("the end");

        String kept = outputs.of("long").orElseThrow();
        assertTrue(kept.endsWith("\nthe end\n"), kept);
        assertEquals(Limits.OUTPUT_BYTES - 1_024 + 8, kept.length());
    }

    @Test
    void growthOfAnUnfinishedLineCountsAsOutput() {
        outputs.begin("a").accept("first");
        outputs.setUnfinished("a", () -> "one");
        time.advance(Duration.ofSeconds(15));
        outputs.setUnfinished("a", () -> "one two");
        time.advance(Duration.ofSeconds(11));
        assertThat(silence()).contains(Duration.ofSeconds(11));
    }
}
