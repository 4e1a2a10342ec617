package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Waits for conditions by polling, with a time limit. */
public final class Eventually {
    /** Long enough for several JVMs to start at once on a busy machine. */
    static final Duration START_LIMIT = Duration.ofMinutes(3);

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration SLOW_INTERVAL = Duration.ofMillis(150);

    private Eventually() {}

    /**
     * Returns as soon as the condition holds.
     *
     * @throws AssertionError if it has not held within a minute
     */
    public static void eventually(String what, Callable<Boolean> condition) throws Exception {
        eventually(what, LIMIT, condition);
    }

    /**
     * Returns as soon as the condition holds.
     *
     * @throws AssertionError if it has not held within the limit
     */
    public static void eventually(String what, Duration limit, Callable<Boolean> condition) throws Exception {
        poll(what, limit, POLL_INTERVAL, condition);
    }

    /**
     * Waits until a process has written this text to its log.
     *
     * @throws AssertionError with the log, if the process exits first or three minutes pass
     */
    public static void awaitLogged(Process process, Path log, String text) throws Exception {
        Callable<String> output = () -> new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        try {
            eventually(
                    "the process prints " + text,
                    START_LIMIT,
                    () -> !process.isAlive() || output.call().contains(text));
        } catch (AssertionError timeout) {
            throw new AssertionError(timeout.getMessage() + ". Its output:\n" + output.call(), timeout);
        }
        if (!output.call().contains(text)) {
            throw new AssertionError("the process exited without printing " + text + ". Its output:\n" + output.call());
        }
    }

    /** Like {@link #eventually}, for a condition whose evaluation takes CPU time from the processes under test. */
    public static void pollSlowly(String what, Callable<Boolean> condition) throws Exception {
        poll(what, LIMIT, SLOW_INTERVAL, condition);
    }

    private static void poll(String what, Duration limit, Duration interval, Callable<Boolean> condition)
            throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            long waited = System.nanoTime() - start;
            if (waited > limit.toNanos()) {
                throw new AssertionError("not within " + limit.toSeconds() + " s: " + what);
            }
            // Poll less often during a long wait, to leave the CPU to tests that run in parallel.
            LockSupport.parkNanos(Math.max(interval.toNanos(), Math.min(waited / 20, SLOW_INTERVAL.toNanos())));
        }
    }

    /**
     * Waits for a future and returns its result, or throws its failure.
     *
     * @throws AssertionError if it has not completed within a minute
     */
    @CanIgnoreReturnValue
    public static <T> T answer(Future<T> future) {
        try {
            return future.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("no response within " + LIMIT.toSeconds() + " s", e);
        }
    }

    /**
     * Repeats a call until it returns without an exception.
     *
     * @throws AssertionError with the last failure if no call succeeds within a minute
     */
    @CanIgnoreReturnValue
    public static <T> T retryUntilSuccess(Callable<T> action) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                return action.call();
            } catch (Exception failure) {
                if (System.nanoTime() - end > 0) {
                    throw new AssertionError("no response within " + LIMIT.toSeconds() + " s", failure);
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
