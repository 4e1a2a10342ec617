package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.Limits;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds a run's output in blocks until it is written to disk. When it is full, it drops the second-oldest block, so
 * that the job never waits and both the start and the end of the output remain. Thread-safe.
 */
final class OutputBuffer {
    private static final int BLOCK_BYTES = 32 << 10;

    private final AtomicLong bufferedByAll;
    private final Deque<Block> blocks = new ArrayDeque<>();
    private final ByteArrayOutputStream current = new ByteArrayOutputStream();
    private long buffered;
    private long bytes;
    private long lines;
    private boolean closed;

    /** Whole lines of output. {@code start} is their byte offset in the run's output. */
    @SuppressWarnings("ArrayRecordComponent") // Blocks are never compared.
    record Block(long start, byte[] bytes) {
        long end() {
            return start + bytes.length;
        }
    }

    /** @param bufferedByAll the bytes in the buffers of all runs */
    OutputBuffer(AtomicLong bufferedByAll) {
        this.bufferedByAll = bufferedByAll;
    }

    /** Appends a line. Returns whether a block has become full and should be written immediately. */
    synchronized boolean add(String line) {
        if (closed) {
            return false;
        }
        byte[] encoded = line.getBytes(UTF_8);
        current.writeBytes(encoded);
        current.write('\n');
        bytes += encoded.length + 1;
        lines++;
        if (current.size() < BLOCK_BYTES) {
            return false;
        }
        seal();
        // Each run may keep a few blocks, so that a verbose job cannot take the buffer from a quiet one.
        while (blocks.size() > 3
                && (buffered > Limits.OUTPUT_BUFFER_BYTES / 2 || bufferedByAll.get() > Limits.OUTPUT_BUFFER_BYTES)) {
            Block first = blocks.removeFirst();
            account(-blocks.removeFirst().bytes().length);
            blocks.addFirst(first);
        }
        return true;
    }

    private void seal() {
        if (current.size() > 0) {
            blocks.addLast(new Block(bytes - current.size(), current.toByteArray()));
            account(current.size());
            current.reset();
        }
    }

    private void account(long change) {
        buffered += change;
        bufferedByAll.addAndGet(change);
    }

    /** Removes and returns the oldest block, if it starts before the byte offset {@code before}. */
    synchronized Optional<Block> take(long before) {
        if (blocks.isEmpty()) {
            seal();
        }
        Optional<Block> oldest = Optional.ofNullable(blocks.peekFirst()).filter(block -> block.start() < before);
        oldest.ifPresent(block -> account(-blocks.removeFirst().bytes().length));
        return oldest;
    }

    /** Makes the buffer ignore further lines. */
    synchronized void close() {
        closed = true;
    }

    synchronized boolean closed() {
        return closed;
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized long lines() {
        return lines;
    }
}
