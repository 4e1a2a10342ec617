package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.ErrorLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class OutputTailTest {
    private static final String ERROR = "Error: the disk is full";

    private final OutputTail tail = new OutputTail(100);

    @Test
    void droppedErrorLineIsPrependedWithinTheSizeLimit() {
        tail.add(ERROR);
        for (int line = 1; line <= 3000; line++) {
            tail.add(String.valueOf(line));
        }

        String text = tail.textWithError(ERROR);

        assertThat(text).startsWith(ERROR + "\n…\n").endsWith("\n2999\n3000\n");
        assertThat(text.getBytes(StandardCharsets.UTF_8)).hasSizeLessThanOrEqualTo(100);
        assertThat(ErrorLine.of(text)).isEqualTo(ERROR);
    }

    @Test
    void tailThatContainsItsErrorLineIsUnchanged() {
        tail.add(ERROR);
        tail.add("done");

        assertThat(tail.textWithError(ERROR)).isEqualTo(ERROR + "\ndone\n");
    }

    @Test
    void gapMarkerIsNotMistakenForTheErrorLine() {
        tail.add("out of stock");
        for (int frame = 0; frame < 100; frame++) {
            tail.add("at frame " + frame);
        }

        assertThat(ErrorLine.of(tail.textWithError("out of stock"))).isEqualTo("out of stock");
    }

    @Test
    void tailCountsEachAddedLineOnceEvenIfItContainsANewline() {
        for (int line = 0; line < 1000; line++) {
            tail.add("é\n" + line);
        }
        tail.add("");

        OutputPart part = tail.after(998, Duration.ZERO);

        assertThat(part.text()).isEqualTo("é\n998\né\n999\n\n");
        assertThat(part.next()).isEqualTo(1001);
        assertThat(tail.after(0, Duration.ZERO).from()).isEqualTo(1000 - 14);
    }

    @Test
    void tailWithALimitOfZeroOmitsEvenTheErrorLine() {
        assertThat(new OutputTail(0).textWithError(ERROR)).isEmpty();
    }
}
