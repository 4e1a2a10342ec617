package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.Limits;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputLinesTest {
    @Test
    void lastOutputLineNeedsNoLineBreak() {
        assertEquals(List.of("a", "", "b"), lines("a\n\nb"));
    }

    @Test
    void longLineIsSplitIntoPieces() {
        assertEquals(
                List.of("x".repeat(Limits.LINE_CHARACTERS), "xy"),
                lines("x".repeat(Limits.LINE_CHARACTERS + 1) + "y\n"));
    }

    @Test
    void lineOfExactlyTheMaximumLengthIsNotSplit() {
        assertEquals(
                List.of("x".repeat(Limits.LINE_CHARACTERS), "y"), lines("x".repeat(Limits.LINE_CHARACTERS) + "\ny\n"));
    }

    @Test
    void surrogatePairIsNotSplit() {
        String start = "x".repeat(Limits.LINE_CHARACTERS - 1);
        assertEquals(List.of(start, "\ud83d\ude00y"), lines(start + "\ud83d\ude00y"));
    }

    @Test
    void receiverThatThrowsLosesOnlyItsLine() {
        List<String> received = new ArrayList<>();
        new OutputLines(line -> {
                    received.add(line);
                    if (line.equals("a")) {
                        throw new NoClassDefFoundError(line);
                    }
                    throw new IllegalStateException(line);
                })
                .drain(stream("a\nb\nc\n"));
        assertEquals(List.of("a", "b", "c"), received);
    }

    private static List<String> lines(String text) {
        List<String> received = new ArrayList<>();
        new OutputLines(received::add).drain(stream(text));
        return received;
    }

    private static ByteArrayInputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void longLineIsNotSplitInsideAJsonSqlOrCsvValue() {
        for (String delimiter : List.of("\"", "'", ",", "\t")) {
            String start = "x".repeat(Limits.LINE_CHARACTERS - 5) + delimiter;
            assertThat(lines(start + "pass-word")).containsExactly(start, "pass-word");
        }
    }

    @Test
    void longLineIsNotSplitInsideAWord() {
        String start = "x".repeat(Limits.LINE_CHARACTERS - 5) + " ";
        assertEquals(List.of(start, "pass-word"), lines(start + "pass-word"));
    }
}
