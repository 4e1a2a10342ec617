package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.PrintableText;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes text safe to print on a terminal. */
public final class Terminal {
    private Terminal() {}

    /**
     * Removes colors from a job's output, and escapes control characters. Tabs remain, and every line ends with a
     * newline.
     */
    public static String output(String text) {
        if (text.endsWith("\n") && isPlain(text)) {
            return text;
        }
        return PrintableText.withoutColors(text)
                .lines()
                .map(line -> isPlain(line) ? line : PrintableText.escapedExceptTabs(line))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if ((character < ' ' || character > '~') && character != '\n' && character != '\t') {
                return false;
            }
        }
        return true;
    }

    /**
     * Removes colors, and escapes characters that could move the cursor or forge a line. Existing line breaks are kept.
     */
    public static String text(@Nullable String text) {
        return text == null
                ? ""
                : PrintableText.withoutColors(text)
                        .lines()
                        .map(PrintableText::escaped)
                        .collect(Collectors.joining("\n"));
    }
}
