package io.github.indexercoordinator.time;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Reads {@code /proc/uptime}, as the guard does, in steps of 10 ms. Without that file it uses the wall clock. A reading
 * takes a few microseconds. Thread-safe.
 */
public final class SystemBootClock implements BootClock {
    private static final int MAX_FILE_BYTES = 64;
    private static final long STEP_MS = 10;

    private final LongSupplier millis;

    private SystemBootClock(LongSupplier millis) {
        this.millis = millis;
    }

    /** {@return the boot clock of this host} */
    public static SystemBootClock ofThisHost() {
        return ofFile("/proc/uptime");
    }

    static SystemBootClock ofFile(String path) {
        try {
            // Not a FileChannel, because interrupting one reading thread would close the channel for all threads.
            RandomAccessFile file = new RandomAccessFile(path, "r");
            return new SystemBootClock(() -> read(file));
        } catch (FileNotFoundException e) {
            return new SystemBootClock(System::currentTimeMillis);
        }
    }

    @Override
    public Duration now() {
        long now = millis.getAsLong();
        return Duration.ofMillis(now - now % STEP_MS);
    }

    private static long read(RandomAccessFile file) {
        byte[] text = new byte[MAX_FILE_BYTES];
        synchronized (file) {
            try {
                file.seek(0);
                int length = file.read(text);
                String[] words = new String(text, 0, length, StandardCharsets.US_ASCII).split(" ", 2);
                return new BigDecimal(words[0]).movePointRight(3).longValue();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the boot clock", e);
            }
        }
    }
}
