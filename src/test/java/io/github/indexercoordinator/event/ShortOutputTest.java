package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ShortOutputTest {
    @Test
    void aCarriageReturnOverwritesAsOnATerminal() {
        assertThat(ShortOutput.overwritten("10%\r20%\r\nabcdef\rXY\nlong line\r\u001b[Kend\r"))
                .isEqualTo("20%\nXYcdef\nend");
    }

    @Test
    void shortenedLineKeepsBothEndsAndWholeCharacters() {
        assertThat(ShortOutput.line("start" + ".".repeat(100) + "error", 11)).isEqualTo("start…error");
        assertThat(ShortOutput.line("😀".repeat(10), 7)).isEqualTo("😀…😀");
        assertThat(ShortOutput.line("short", 5)).isEqualTo("short");
    }
}
