package io.github.indexercoordinator.terminal;

import io.github.indexercoordinator.event.PrintableText;
import org.jspecify.annotations.Nullable;

/** Text for a person at a terminal. */
public final class Terminal {
    private Terminal() {}

    /** The text without anything that could move a cursor or forge a line; its own lines stay lines. */
    public static String text(@Nullable String text) {
        return text == null
                ? ""
                : PrintableText.withoutColors(text)
                        .lines()
                        .map(PrintableText::escaped)
                        .collect(java.util.stream.Collectors.joining("\n"));
    }
}
