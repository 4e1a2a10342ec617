package io.github.indexercoordinator.event;

import java.util.regex.Pattern;

/**
 * Makes external text safe for a log line or an error message. Characters that could break the line, hide text or
 * reverse its direction become Unicode escapes.
 */
public final class PrintableText {
    private static final int EXCERPT = 64;

    private static final Pattern COLOR_CODE = Pattern.compile("\\e\\[[0-9;:]*[mK]");

    private PrintableText() {}

    /** Removes the color codes that commands write for a terminal. Other control sequences remain. */
    public static String withoutColors(String text) {
        return text.indexOf('\u001b') < 0 ? text : COLOR_CODE.matcher(text).replaceAll("");
    }

    /** Returns the whole text on one line, with unprintable characters escaped. */
    public static String escaped(String text) {
        StringBuilder line = new StringBuilder(text.length());
        text.codePoints().forEach(character -> append(line, character));
        return line.toString();
    }

    /** The beginning of the text, at most 64 characters of it before escaping, with {@code …} where it was cut. */
    public static String excerpt(String text) {
        return text.length() <= EXCERPT ? escaped(text) : escaped(text.substring(0, EXCERPT)) + "…";
    }

    private static void append(StringBuilder line, int character) {
        if (printable(character)) {
            line.appendCodePoint(character);
        } else {
            line.append(character > 0xffff ? "\\u{%x}".formatted(character) : "\\u%04x".formatted(character));
        }
    }

    private static boolean printable(int character) {
        return switch (Character.getType(character)) {
            // Format characters can reverse the text direction. An unpaired surrogate is not a valid character.
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
