package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.ShortOutput;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the last lines of a command's output, up to a limit in bytes. All lines share one array, so the limit also
 * bounds the memory that many very short lines use. Thread-safe.
 */
public final class OutputTail {

    private static final int MAX_BYTES_PER_CHARACTER = 3;
    private static final int MIN_BYTES_TO_SPLIT = 64;
    private static final String GAP = "…";
    /** Separates the lines in the buffer. This byte never occurs in UTF-8, whereas a line may contain a newline. */
    private static final byte END_OF_LINE = (byte) 0xFF;

    private final int limit;
    /** Holds the kept lines in UTF-8 from {@link #start} to {@link #end}, each followed by {@link #END_OF_LINE}. */
    private byte[] buffer = new byte[0];

    private int start;
    private int end;
    private long added;
    private long dropped;

    public OutputTail(int limit) {
        this.limit = limit;
    }

    public synchronized void add(String line) {
        byte[] encoded = line.getBytes(StandardCharsets.UTF_8);
        if (encoded.length >= limit) {
            encoded = shortened(line).getBytes(StandardCharsets.UTF_8);
        }
        append(encoded);
        while (bytes() > limit && dropped < added) {
            start = endOfLine(start) + 1;
            dropped++;
        }
    }

    private void append(byte[] line) {
        if (end + line.length >= buffer.length) {
            int needed = bytes() + line.length + 1;
            // The spare room keeps these copies rare.
            buffer = Arrays.copyOfRange(buffer, start, start + needed + needed / 2);
            end -= start;
            start = 0;
        }
        System.arraycopy(line, 0, buffer, end, line.length);
        end += line.length;
        buffer[end++] = END_OF_LINE;
        added++;
    }

    private int bytes() {
        return end - start;
    }

    private int endOfLine(int lineStart) {
        int position = lineStart;
        while (buffer[position] != END_OF_LINE) {
            position++;
        }
        return position;
    }

    private void forEachLine(long skipped, Consumer<String> action) {
        int lineStart = start;
        for (long line = 0; lineStart < end; line++) {
            int lineEnd = endOfLine(lineStart);
            if (line >= skipped) {
                action.accept(new String(buffer, lineStart, lineEnd - lineStart, StandardCharsets.UTF_8));
            }
            lineStart = lineEnd + 1;
        }
    }

    /** Returns the kept lines, each with its newline. */
    public synchronized String text() {
        return after(0, Duration.ZERO).text();
    }

    /**
     * Like {@link #text}, but puts the given error line first if it has been dropped, so that the tail shows the same
     * cause of failure as the whole output. The result stays within the size limit.
     */
    public synchronized String textWithError(String errorLine) {
        String found = ErrorLine.of(text());
        if (limit < MIN_BYTES_TO_SPLIT
                || errorLine.isEmpty()
                || found.equals(errorLine)
                || found.equals(shortened(errorLine))) {
            return text();
        }
        OutputTail error = new OutputTail(limit / 2);
        error.add(errorLine);
        OutputTail rest = new OutputTail(limit - error.bytes() - size(GAP));
        forEachLine(0, rest::add);
        return error.text() + GAP + "\n" + rest.text();
    }

    /**
     * Returns the kept lines that follow the first {@code seen} lines of the output.
     *
     * @param silence the time since the last output
     */
    public synchronized OutputPart after(long seen, Duration silence) {
        long from = Math.max(Math.min(seen, added), dropped);
        StringBuilder text = new StringBuilder();
        forEachLine(from - dropped, line -> text.append(line).append('\n'));
        return new OutputPart(from, added, text.toString(), Optional.of(silence));
    }

    private String shortened(String line) {
        String kept = ShortOutput.line(line, limit);
        for (int length = limit; length > 0 && size(kept) > limit; ) {
            length -= Math.max(1, (size(kept) - limit) / MAX_BYTES_PER_CHARACTER);
            kept = ShortOutput.line(line, length);
        }
        return kept;
    }

    private static int size(String line) {
        return line.getBytes(StandardCharsets.UTF_8).length + 1;
    }
}
