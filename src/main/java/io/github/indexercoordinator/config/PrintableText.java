package io.github.indexercoordinator.config;

import java.util.function.IntFunction;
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
        return escaped(text, PrintableText::unicodeEscape);
    }

    /**
     * Replaces each unprintable character, for a format that has its own escapes.
     *
     * @param notation returns the replacement for a code point
     */
    public static String escaped(String text, IntFunction<String> notation) {
        StringBuilder line = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            int character = text.codePointAt(at);
            if (printable(character)) {
                line.appendCodePoint(character);
            } else {
                line.append(notation.apply(character));
            }
            at += Character.charCount(character);
        }
        return line.toString();
    }

    /** Like {@link #escaped(String)}, but keeps tabs. */
    public static String escapedExceptTabs(String text) {
        return escaped(text, character -> character == '\t' ? "\t" : unicodeEscape(character));
    }

    /** The beginning of the text, at most 64 characters of it before escaping, with {@code …} where it was cut. */
    public static String excerpt(String text) {
        return text.length() <= EXCERPT ? escaped(text) : escaped(text.substring(0, EXCERPT)) + "…";
    }

    private static String unicodeEscape(int character) {
        return character > 0xffff ? "\\u{%x}".formatted(character) : "\\u%04x".formatted(character);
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
