package io.github.indexercoordinator.monitor.status;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Breaks text into lines of at most {@link #WIDTH} columns. Only a word longer than a whole line is split. */
final class LineWrap {
    static final int WIDTH = 100;

    /**
     * The preferred places for a line break. They keep a clause, a command after its colon, or a bracketed note on one
     * line.
     */
    private static final Pattern CLAUSE_END = Pattern.compile("(?<=[;:.]) | (?=\\[)");

    private static final int MIN_CLAUSE_LENGTH = 12;

    private LineWrap() {}

    /**
     * Wraps a text that starts in this column. The first line has no indentation, and is empty if the first word does
     * not fit. The other lines are indented to the column, or less if a long word needs the room.
     */
    static List<String> lines(String text, int column) {
        int room = Math.max(1, WIDTH - column);
        List<String> lines = new ArrayList<>();
        String rest = text;
        do {
            int end = endOfLine(rest, room);
            if (lines.isEmpty() && end > room) {
                lines.add("");
            }
            int indent = lines.isEmpty() ? 0 : Math.min(column, WIDTH - end);
            lines.add(" ".repeat(indent) + rest.substring(0, end).stripTrailing());
            rest = rest.substring(end).stripLeading();
        } while (!rest.isEmpty());
        return lines;
    }

    /** Like {@link #lines}, with the first line indented too. */
    static List<String> indented(String text, int column) {
        List<String> lines = new ArrayList<>(lines(text, column));
        lines.set(0, " ".repeat(column) + lines.get(0));
        lines.removeIf(String::isBlank);
        return lines;
    }

    private static int endOfLine(String text, int room) {
        if (text.length() <= room) {
            return text.length();
        }
        int end = text.lastIndexOf(' ', room);
        Matcher clause = CLAUSE_END.matcher(text);
        while (clause.find() && clause.start() <= room) {
            if (clause.start() >= MIN_CLAUSE_LENGTH) {
                end = clause.start();
            }
        }
        if (end > 0) {
            return end;
        }
        int space = text.indexOf(' ', 1);
        int word = space < 0 ? text.length() : space;
        if (word <= WIDTH) {
            return word;
        }
        return room > 1 && Character.isHighSurrogate(text.charAt(room - 1)) ? room - 1 : room;
    }
}
