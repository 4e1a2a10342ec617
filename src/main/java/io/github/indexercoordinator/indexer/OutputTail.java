package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.ShortOutput;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Collectors;

/** The last lines of a command's output, within a number of bytes. Safe for several threads. */
public final class OutputTail {

    private static final int MAX_BYTES_PER_CHARACTER = 3;
    private static final int MIN_BYTES_TO_SPLIT = 64;
    private static final String GAP = "…";

    private final int limit;
    private final Deque<Line> lines = new ArrayDeque<>();
    private int bytes;
    private long added;

    /** @param bytes in UTF-8, with the newline */
    private record Line(String text, int bytes) {
        Line(String text) {
            this(text, size(text));
        }
    }

    public OutputTail(int limit) {
        this.limit = limit;
    }

    public synchronized void add(String line) {
        Line whole = new Line(line);
        Line kept = whole.bytes() > limit ? new Line(shortened(line)) : whole;
        lines.addLast(kept);
        added++;
        bytes += kept.bytes();
        while (bytes > limit && !lines.isEmpty()) {
            bytes -= lines.removeFirst().bytes();
        }
    }

    /** The lines kept, each with its newline. */
    public synchronized String text() {
        return after(0, Duration.ZERO).text();
    }

    /**
     * Like {@link #text}, within the same limit. If this error line has been dropped, it is put first, so that readers
     * of the tail find the same reason as readers of the whole output.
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
        OutputTail rest = new OutputTail(limit - error.bytes - size(GAP));
        lines.forEach(line -> rest.add(line.text()));
        return error.text() + GAP + "\n" + rest.text();
    }

    /**
     * The lines kept of those after the first so many.
     *
     * @param silence how long ago the last one came
     */
    public synchronized OutputPart after(long seen, Duration silence) {
        long from = Math.max(Math.min(seen, added), added - lines.size());
        String text = lines.stream()
                .skip(from - (added - lines.size()))
                .map(line -> line.text() + "\n")
                .collect(Collectors.joining());
        return new OutputPart(from, added, text, Optional.of(silence));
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
