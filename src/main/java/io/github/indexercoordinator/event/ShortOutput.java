package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.PrintableText;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shortens a command's output for display. The end is always kept, because an error usually comes last. */
public final class ShortOutput {
    private static final String ERASE_REST = "\u001b[K";
    private static final String ERASE_LINE = "\u001b[2K";

    private ShortOutput() {}

    /**
     * Returns the output as a terminal would show it: text after a carriage return overwrites the start of its line.
     */
    public static String overwritten(String output) {
        if (output.indexOf('\r') < 0) {
            return output;
        }
        return Stream.of(output.split("\n", -1))
                .map(ShortOutput::overwrittenLine)
                .collect(Collectors.joining("\n"));
    }

    private static String overwrittenLine(String line) {
        if (line.indexOf('\r') < 0) {
            return line;
        }
        String shown = "";
        for (String pass : line.replace("\u001b[0K", ERASE_REST).split("\r", -1)) {
            String text = PrintableText.withoutColors(pass);
            int length = text.codePointCount(0, text.length());
            boolean replacesAll = pass.contains(ERASE_REST)
                    || pass.contains(ERASE_LINE)
                    || length >= shown.codePointCount(0, shown.length());
            shown = replacesAll ? text : text + shown.substring(shown.offsetByCodePoints(0, length));
        }
        return shown;
    }

    /**
     * Shortens a line to at most {@code maxLength} characters. The middle is removed, because the start of a line often
     * names the error too.
     */
    public static String line(String line, int maxLength) {
        if (line.length() <= maxLength) {
            return line;
        }
        int headEnd = Math.max(0, maxLength - 1) / 2;
        int tailStart = line.length() - Math.max(0, maxLength - 1 - headEnd);
        if (headEnd > 0 && Character.isHighSurrogate(line.charAt(headEnd - 1))) {
            headEnd--;
        }
        if (tailStart < line.length() && Character.isLowSurrogate(line.charAt(tailStart))) {
            tailStart++;
        }
        return line.substring(0, headEnd) + "…" + line.substring(tailStart);
    }
}
