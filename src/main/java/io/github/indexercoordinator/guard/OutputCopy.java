package io.github.indexercoordinator.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Copies a command's standard output and standard error to those of this process, byte for byte, and also delivers them
 * as lines. Each stream has its own thread, so a slow reader delays only the command.
 */
final class OutputCopy {

    private static final Path OUTPUT = Path.of("/proc/self/fd/1");
    private static final Path ERRORS = Path.of("/proc/self/fd/2");
    private static final int LAST_ERROR_LINES = 10;
    private static final Duration FULL_PIPE_DELAY = Duration.ofMillis(5);

    // From the mode of a file; see inode(7).
    private static final int FILE_TYPE = 0xF000;
    private static final int FIFO = 0x1000;
    private static final int SOCKET = 0xC000;

    private final Tee output;
    private final Tee errors;
    private final OutputLines.Receiver lines;

    /**
     * The last lines of standard error. They are delivered after all other lines, so that a receiver that keeps only
     * the end of the output still has them. The true order between two pipes is unknown anyway.
     */
    private final Deque<String> lastErrors = new ArrayDeque<>();

    OutputCopy(Process guard, OutputLines.Receiver lines) {
        output = new Tee(guard.getInputStream(), FileDescriptor.out, OUTPUT);
        errors = new Tee(guard.getErrorStream(), FileDescriptor.err, ERRORS);
        this.lines = lines;
    }

    /**
     * Whether this process's standard output and standard error go to the same place, as under cron. The command's two
     * streams must then share one pipe to keep their order.
     */
    static boolean hasOneDestination() {
        return destination(OUTPUT)
                .filter(name -> destination(ERRORS).equals(Optional.of(name)))
                .isPresent();
    }

    /** The target of a file descriptor. Reads only the symbolic link, because the file may be on a mount that hangs. */
    private static Optional<String> destination(Path descriptor) {
        try {
            return Optional.of(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /** Starts the copy. The future completes when both streams have ended. */
    CompletableFuture<Void> start(Executor threads) {
        return CompletableFuture.allOf(
                CompletableFuture.runAsync(() -> drain(output, lines), threads),
                CompletableFuture.runAsync(() -> drain(errors, this::holdBack), threads));
    }

    private void drain(Tee stream, Consumer<String> receiver) {
        OutputLines.Receiver maskable = new OutputLines.Receiver() {
            @Override
            public void accept(String line) {
                // A line that was cut off may end in the first part of a secret.
                receiver.accept(stream.cutOff ? line.substring(0, maskableLength(line)) : line);
            }

            @Override
            public int maskableLength(String unfinished) {
                return lines.maskableLength(unfinished);
            }
        };
        new OutputLines(maskable).drain(stream);
    }

    /** Adds a line to the command's standard error, where the command itself would have reported a failed write. */
    private void addError(String line) {
        holdBack(line);
        try {
            errors.write(UTF_8.encode(line + "\n"));
        } catch (IOException alsoUnwritable) {
            // The line is still delivered to the receiver.
        }
    }

    private synchronized void holdBack(String line) {
        lastErrors.addLast(line);
        if (lastErrors.size() > LAST_ERROR_LINES) {
            lines.accept(lastErrors.removeFirst());
        }
    }

    /**
     * Whether either stream is writing, or has written since the previous call. Streams that have ended or only wait
     * for the command are inactive.
     */
    boolean isActive() {
        return output.isActive() || errors.isActive();
    }

    /** Delivers the remaining lines, and reports a loss of standard output. */
    synchronized void finish() {
        lastErrors.forEach(lines);
        lastErrors.clear();
        if (output.writing || output.lost || output.readerGone) {
            lines.onCopyLost();
        }
    }

    /** Writes everything that is read from it to one of this process's streams. */
    private final class Tee extends FilterInputStream {
        private final FileChannel target;
        private final Path descriptor;
        private final AtomicBoolean progressed = new AtomicBoolean(true);
        private volatile boolean writing;
        private volatile boolean lost;
        private volatile boolean readerGone;
        private boolean cutOff;

        Tee(InputStream source, FileDescriptor target, Path descriptor) {
            super(source);
            this.target = new FileOutputStream(target).getChannel();
            this.descriptor = descriptor;
        }

        boolean isActive() {
            return writing || progressed.getAndSet(false);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (readerGone) {
                cutOff = true;
                return -1;
            }
            int count = in.read(bytes, offset, length);
            if (count > 0) {
                writing = true;
                try {
                    write(ByteBuffer.wrap(bytes, offset, count));
                } catch (IOException e) {
                    onWriteFailure(e);
                } finally {
                    progressed.set(true);
                    writing = false;
                }
            }
            return count;
        }

        private void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                if (target.write(bytes) == 0) {
                    // This process's stream is a non-blocking pipe, and is full.
                    LockSupport.parkNanos(FULL_PIPE_DELAY.toNanos());
                }
            }
        }

        /**
         * Handles a failed write. If the reader has closed its pipe, the copy stops and the command receives SIGPIPE.
         * Any other failure, such as a full disk, is only reported, because it must not kill the command.
         */
        private void onWriteFailure(IOException cause) {
            if (isPipe()) {
                readerGone = true;
            } else if (!lost) {
                lost = true;
                String message = "exec cannot write the command's output: " + cause.getMessage();
                addError(message);
            }
        }

        private boolean isPipe() {
            try {
                int type = (int) Files.getAttribute(descriptor, "unix:mode") & FILE_TYPE;
                return type == FIFO || type == SOCKET;
            } catch (IOException unknown) {
                return false;
            }
        }
    }
}
