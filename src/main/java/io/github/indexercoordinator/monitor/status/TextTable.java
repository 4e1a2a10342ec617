package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.PrintableText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Help.Ansi.Style;

/** A plain-text table. Each column is as wide as its content, and columns are separated by two spaces. */
public final class TextTable {
    /** In {@link #wrappedLines}, a longer cell does not widen its column. */
    private static final int MAX_COLUMN_WIDTH = 32;

    private final boolean coloured;
    private final List<List<Cell>> rows = new ArrayList<>();

    /** @param coloured whether styles are shown */
    public TextTable(boolean coloured) {
        this.coloured = coloured;
    }

    /** One table cell. Characters that could move the cursor are escaped. */
    public record Cell(String text, Style style) {
        public Cell {
            text = PrintableText.escaped(text);
        }

        public static Cell plain(String text) {
            return new Cell(text, Style.reset);
        }

        /** The text as printed, with its style if {@code coloured} is set. */
        public String styled(boolean coloured) {
            return !coloured || style == Style.reset ? text : style.on() + text + style.off();
        }
    }

    public void head(String... titles) {
        rows.add(List.of(titles).stream()
                .map(title -> new Cell(title, Style.bold))
                .toList());
    }

    public void row(Cell... cells) {
        rows.add(List.of(cells));
    }

    /** The table's lines, without trailing spaces. */
    public List<String> lines() {
        int[] starts = columnStarts(Integer.MAX_VALUE);
        return rows.stream().map(row -> line(row, starts)).toList();
    }

    /**
     * Like {@link #lines}, but within {@link LineWrap#WIDTH}. Nothing is truncated: a long row continues on further
     * lines.
     */
    List<String> wrappedLines() {
        int[] starts = columnStarts(MAX_COLUMN_WIDTH);
        return rows.stream()
                .flatMap(row -> wrapped(row, starts).lines())
                .map(String::stripTrailing)
                .toList();
    }

    /** A paragraph without columns, within {@link LineWrap#WIDTH}. */
    static List<String> paragraph(Cell text, boolean coloured) {
        TextTable table = new TextTable(coloured);
        table.row(text);
        return table.wrappedLines();
    }

    private String line(List<Cell> row, int[] starts) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < row.size(); column++) {
            line.append(padded(row.get(column), starts[column + 1] - starts[column]));
        }
        return line.toString().stripTrailing();
    }

    private String wrapped(List<Cell> row, int[] starts) {
        StringBuilder text = new StringBuilder();
        for (int column = 0; column < row.size(); column++) {
            Cell cell = row.get(column);
            boolean last = column == row.size() - 1;
            if (!last && cell.text().length() <= MAX_COLUMN_WIDTH) {
                text.append(padded(cell, starts[column + 1] - starts[column]));
            } else {
                LineWrap.lines(cell.text(), starts[column])
                        .forEach(line -> text.append(new Cell(line, cell.style()).styled(coloured))
                                .append('\n'));
                text.append(last ? "" : " ".repeat(starts[column + 1]));
            }
        }
        return text.toString();
    }

    private String padded(Cell cell, int width) {
        return cell.styled(coloured) + " ".repeat(width - cell.text().length());
    }

    /** The start position of each column, followed by the position at which a further column would start. */
    private int[] columnStarts(int maxWidth) {
        int columns = rows.stream().mapToInt(List::size).max().orElse(0);
        int[] starts = new int[columns + 1];
        for (int column = 0; column < columns; column++) {
            starts[column + 1] = starts[column] + width(column, maxWidth) + 2;
        }
        return starts;
    }

    private int width(int column, int maxWidth) {
        return rows.stream()
                .filter(row -> column < row.size())
                .mapToInt(row -> row.get(column).text().length())
                .filter(length -> length <= maxWidth)
                .max()
                .orElse(0);
    }
}
