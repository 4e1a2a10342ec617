package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.indexer.OutputTail;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A run's output as stored on disk. Methods block.
 *
 * @param summary empty if the run's end was not recorded
 * @param parts its files; unused if the summary has the text
 */
record StoredOutput(Optional<OutputSummary> summary, List<RunDirectory.Part> parts) {
    /** Some text, and the offset at which the output continues. */
    record Piece(String text, Optional<Long> next) {}

    private Optional<String> inline() {
        return summary.flatMap(OutputSummary::text);
    }

    private long size() {
        long written = parts.isEmpty() ? 0 : parts.get(parts.size() - 1).end();
        return Math.max(written, summary.map(OutputSummary::bytes).orElse(0L));
    }

    /** The number of bytes that were left out or deleted. */
    long omitted() {
        return inline().isPresent()
                ? 0
                : Math.max(
                        0,
                        size()
                                - parts.stream()
                                        .mapToLong(RunDirectory.Part::size)
                                        .sum());
    }

    /** Reads up to {@link Limits#OUTPUT_CHUNK_BYTES} of whole lines. Each gap is replaced by a placeholder line. */
    Piece read(long offset) throws IOException {
        if (inline().isPresent()) {
            byte[] whole = inline().get().getBytes(UTF_8);
            int from = (int) Math.min(offset, whole.length);
            return new Piece(new String(whole, from, whole.length - from, UTF_8), Optional.empty());
        }
        for (RunDirectory.Part part : parts) {
            if (part.end() > offset) {
                return read(part, offset);
            }
        }
        return new Piece(gap(size() - offset), Optional.empty());
    }

    private Piece read(RunDirectory.Part part, long offset) throws IOException {
        long start = Math.max(offset, part.start());
        int wanted = (int) Math.min(Limits.OUTPUT_CHUNK_BYTES, part.end() - start);
        byte[] bytes = RunDirectory.read(part.file(), start - part.start(), wanted);
        if (bytes.length < wanted) {
            throw new NoSuchFileException(part.file().toString(), null, "deleted while it was being read");
        }
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] != '\n') {
            length--;
        }
        // Only a crash leaves a line without its newline.
        String text = length > 0 ? new String(bytes, 0, length, UTF_8) : new String(bytes, UTF_8) + "\n";
        long next = start + (length > 0 ? length : bytes.length);
        return new Piece(gap(start - offset) + text, Optional.of(next).filter(more -> more < size()));
    }

    private static String gap(long bytes) {
        return bytes > 0 ? String.format(Locale.ROOT, "[%,d bytes of output omitted]\n", bytes) : "";
    }

    /**
     * The last lines of the output, omitting its first {@code afterLine} lines. Without a summary, the whole output is
     * read to count the lines.
     */
    OutputPart tail(long afterLine) throws IOException {
        // The read may start in the middle of a line. Reading twice the tail's size keeps that line out of the result.
        long start = summary.isPresent() ? Math.max(0, size() - 2L * Limits.OUTPUT_BYTES) : 0;
        OutputTail tail = new OutputTail(Limits.OUTPUT_BYTES);
        long read = 0;
        for (Optional<Long> next = Optional.of(start); next.isPresent(); ) {
            Piece piece = read(next.get());
            String[] lines = piece.text().split("\n", -1);
            Stream.of(lines).limit(lines.length - 1).forEach(tail::add);
            read += lines.length - 1;
            next = piece.next();
        }
        long skipped = Math.max(0, summary.map(OutputSummary::lines).orElse(0L) - read);
        OutputPart last = tail.after(Math.max(0, afterLine - skipped), Duration.ZERO);
        return new OutputPart(last.from() + skipped, last.next() + skipped, last.text(), Optional.empty());
    }
}
