package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Sizes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes one run's output. The first half of the allowed size is one file. The rest is a series of smaller files, of
 * which the oldest is deleted when the limit is reached. Methods block, and are used from a single thread.
 */
final class OutputWriter {

    /** Output up to this size is stored inline, next to the run's events, and needs no files of its own. */
    private static final int MAX_INLINE_BYTES = 16 << 10;
    /** Limits the number of files per run, because every gap in the output starts a new file. */
    private static final int MAX_PARTS = 16;
    /**
     * One run may use at most {@code output.maxSize} divided by this number, so that a job's current run, newest run
     * and newest failure leave room for other jobs.
     */
    private static final int RUNS_IN_MAX_SIZE = 4;

    private final RunFiles files;
    private final RunDirectory directory;
    private final String runId;
    private final long limit;
    private final String limitName;
    private final Consumer<Omission> omissions;
    private final List<RunDirectory.Part> parts = new ArrayList<>();
    /** The output so far, while it is short enough to be stored inline. */
    private Optional<ByteArrayOutputStream> inline = Optional.of(new ByteArrayOutputStream());

    private long received;

    /** @param omissions receives the reason whenever output is left out */
    OutputWriter(
            RunFiles files,
            RunDirectory directory,
            String runId,
            OutputSettings settings,
            Consumer<Omission> omissions) {
        this.files = files;
        this.directory = directory;
        this.runId = runId;
        this.omissions = omissions;
        limit = Math.min(settings.maxRunSize(), settings.maxSize() / RUNS_IN_MAX_SIZE);
        limitName = limit == settings.maxRunSize()
                ? "output.maxRunSize (" + Sizes.show(limit) + ")"
                : "a quarter of output.maxSize (" + Sizes.show(settings.maxSize()) + ")";
    }

    /** @param finalSize the size of the whole output, if the run has ended */
    void write(OutputBuffer.Block block, Optional<Long> finalSize) throws IOException {
        if (block.start() > received) {
            omissions.accept(Omission.fault("the job printed faster than the disk could store it"));
        }
        received = block.end();
        inline = inline.filter(text -> fitsInline(received));
        inline.ifPresent(text -> text.writeBytes(block.bytes()));
        if (finalSize.filter(this::fitsInline).isPresent()) {
            return;
        }
        int from = 0;
        while (from < block.bytes().length) {
            from += writeSome(block, from);
        }
    }

    private boolean fitsInline(long size) {
        return size <= Math.min(MAX_INLINE_BYTES, limit);
    }

    /**
     * Writes the lines that fit into the current file, or starts a new file if none fit. Returns the number of bytes
     * written.
     */
    private int writeSome(OutputBuffer.Block block, int from) throws IOException {
        long start = block.start() + from;
        int index = parts.size() - 1;
        int length = index >= 0 && parts.get(index).end() == start
                ? wholeLines(
                        block.bytes(), from, capacity(index) - parts.get(index).size())
                : 0;
        RunDirectory.Part part;
        if (length > 0) {
            part = parts.get(index);
        } else {
            part = new RunDirectory.Part(directory.part(runId, start), start, 0);
            length = Math.max(wholeLines(block.bytes(), from, capacity(parts.size())), firstLine(block.bytes(), from));
        }
        dropMiddle(part, length);
        files.append(directory, part.file(), Arrays.copyOfRange(block.bytes(), from, from + length));
        parts.remove(part);
        parts.add(new RunDirectory.Part(part.file(), part.start(), part.size() + length));
        return length;
    }

    private long capacity(int index) {
        return index == 0 ? limit / 2 : limit / 8;
    }

    private void dropMiddle(RunDirectory.Part current, int more) throws IOException {
        while (parts.size() > 1 && !parts.get(1).equals(current)) {
            boolean tooLarge = parts.stream().mapToLong(RunDirectory.Part::size).sum() + more > limit;
            if (!tooLarge && parts.size() < MAX_PARTS) {
                return;
            }
            if (tooLarge) {
                omissions.accept(Omission.oversized(limitName));
            }
            files.delete(parts.get(1).file());
            parts.remove(1);
        }
    }

    private static int wholeLines(byte[] bytes, int from, long room) {
        int end = (int) Math.min(bytes.length, from + Math.max(0, room));
        while (end > from && bytes[end - 1] != '\n') {
            end--;
        }
        return end - from;
    }

    private static int firstLine(byte[] bytes, int from) {
        int end = from;
        while (bytes[end] != '\n') {
            end++;
        }
        return end + 1 - from;
    }

    /** The whole output, if it is short enough to be stored inline. */
    Optional<String> inlineText() {
        return inline.map(text -> text.toString(UTF_8));
    }

    /**
     * Writes the summary file or, if the output is stored inline, deletes its files. Call this only after the summary
     * has been stored with the run's events.
     */
    void finish(OutputSummary summary) throws IOException {
        if (summary.text().isEmpty()) {
            files.append(directory, directory.summary(runId), summary.json().getBytes(UTF_8));
            return;
        }
        for (RunDirectory.Part part : parts) {
            files.delete(part.file());
        }
    }
}
