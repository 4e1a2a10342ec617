package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Accesses a user-supplied path within a time limit. On a hung network mount, a system call can neither be interrupted
 * nor timed out, so it runs on a separate thread that is abandoned at the limit. Thread-safe.
 *
 * <p>While a thread is stuck, further accesses to the same path normally fail at once. If the mount was replaced, that
 * thread never returns, so up to 32 retries are allowed, at least twice the time limit apart. A retry is allowed if the
 * mount table has changed. Otherwise it is allowed after a delay that doubles each time, provided that fewer than 64
 * accesses are pending in this JVM.
 */
public final class FileAccess {
    /** The default time limit, which is long enough for a busy file server to respond. */
    public static final Duration LIMIT = Duration.ofSeconds(10);

    private static final Executor THREADS = DaemonThreads.pool("file-access");

    /** The unfinished accesses by path, the oldest first. */
    private static final Map<String, List<Attempt>> PENDING = new HashMap<>();

    private static final int MAX_RETRIES = 32;
    private static final int MANY_THREADS = 64;

    private final String name;
    private final Duration limit;

    /** Blocking work that may throw {@code E}. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** The time limit has passed. The message names the path and says what to do. */
    public static final class NoResponseException extends IOException {
        private static final long serialVersionUID = 1L;

        private NoResponseException(String name) {
            super(name + " does not respond; check the mount of its file system");
        }
    }

    /** @param mounts a hash of the mount table at the time when the attempt timed out */
    private record Attempt(long startNanos, CompletableFuture<?> result, AtomicInteger mounts) {}

    private FileAccess(String name, Duration limit) {
        this.name = name;
        this.limit = limit;
    }

    /**
     * Creates an access with the default time limit.
     *
     * @param name the path, or a description of what is accessed; it identifies stuck accesses and appears in the error
     */
    public static FileAccess to(Object name) {
        return new FileAccess(name.toString(), LIMIT);
    }

    /** The same access with a different time limit. */
    public FileAccess within(Duration otherLimit) {
        return new FileAccess(name, otherLimit);
    }

    /**
     * Runs work on a background thread, without a time limit of its own. Use this for work that calls
     * {@link #call(Work)} if the current thread must not block, as on an event loop.
     */
    public static <T> CompletableFuture<T> inBackground(Work<T, ?> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        THREADS.execute(() -> complete(result, work, late -> {}));
        return result;
    }

    /** Starts the work. The result fails with a {@link NoResponseException} at the limit. */
    public <T> CompletableFuture<T> start(Work<T, ?> work) {
        return start(work, late -> {});
    }

    /** Waits for the work, at most until the limit. */
    public <T, E extends Exception> T call(Work<T, E> work) throws E, NoResponseException {
        return call(work, late -> {});
    }

    /** Like {@link #call(Work)}, and passes a result that arrives after the limit to {@code discard}. */
    @SuppressWarnings("unchecked") // Apart from the timeout, any checked exception comes from the work, and so is an E.
    public <T, E extends Exception> T call(Work<T, E> work, Consumer<T> discard) throws E, NoResponseException {
        try {
            return start(work, discard).join();
        } catch (CompletionException wrapped) {
            Throwable cause = wrapped.getCause();
            if (cause instanceof Error error) {
                throw error;
            }
            if (cause instanceof NoResponseException timeout) {
                throw timeout;
            }
            throw (E) (cause == null ? wrapped : cause);
        }
    }

    private <T> CompletableFuture<T> start(Work<T, ?> work, Consumer<T> discard) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Attempt attempt = new Attempt(System.nanoTime(), result, new AtomicInteger());
        if (!admit(attempt)) {
            return CompletableFuture.failedFuture(new NoResponseException(name));
        }
        try {
            THREADS.execute(() -> complete(result, () -> runAttempt(attempt, work), discard));
        } catch (OutOfMemoryError noThread) {
            forget(attempt);
            throw noThread;
        }
        var unused = Timeouts.complete(result.handle((value, failure) -> false), true, limit)
                .thenAccept(timedOut -> {
                    if (timedOut) {
                        attempt.mounts().set(mountTable());
                        result.completeExceptionally(new NoResponseException(name));
                    }
                });
        return result;
    }

    private <T> T runAttempt(Attempt attempt, Work<T, ?> work) throws Exception {
        try {
            return work.run();
        } finally {
            forget(attempt);
        }
    }

    private static <T> void complete(CompletableFuture<T> result, Work<T, ?> work, Consumer<T> discard) {
        try {
            T value = work.run();
            if (!result.complete(value)) {
                discard.accept(value);
            }
        } catch (Exception | Error failure) {
            result.completeExceptionally(failure);
        }
    }

    private boolean admit(Attempt attempt) {
        synchronized (PENDING) {
            List<Attempt> pending = PENDING.computeIfAbsent(name, first -> new ArrayList<>());
            boolean stuck = !pending.isEmpty() && hasTimedOut(pending.get(0));
            return (!stuck || mayTryAgain(pending, attempt.startNanos())) && pending.add(attempt);
        }
    }

    private boolean mayTryAgain(List<Attempt> pending, long nowNanos) {
        Attempt newest = pending.get(pending.size() - 1);
        long waited = nowNanos - newest.startNanos();
        long retries = pending.stream()
                .filter(each -> each.startNanos() - pending.get(0).startNanos() >= 2 * limit.toNanos())
                .count();
        boolean delayIsOver = waited >= newest.startNanos() - pending.get(0).startNanos()
                && PENDING.values().stream().mapToInt(List::size).sum() < MANY_THREADS;
        return retries < MAX_RETRIES
                && waited >= 2 * limit.toNanos()
                && (delayIsOver || newest.mounts().get() != mountTable());
    }

    /**
     * A hash of the mount table. The kernel provides the table without accessing any mounted file system, so this
     * cannot hang.
     */
    private static int mountTable() {
        try {
            return Arrays.hashCode(Files.readAllBytes(Path.of("/proc/self/mountinfo")));
        } catch (IOException notLinux) {
            return 0;
        }
    }

    private static boolean hasTimedOut(Attempt attempt) {
        return attempt.result()
                .handle((value, failure) -> failure instanceof NoResponseException)
                .getNow(false);
    }

    /**
     * Removes a finished attempt, and any older attempts that have timed out. Those may be stuck on a mount that was
     * replaced, and must no longer delay new attempts.
     */
    private void forget(Attempt attempt) {
        synchronized (PENDING) {
            PENDING.computeIfPresent(name, (key, pending) -> {
                pending.subList(0, pending.indexOf(attempt) + 1)
                        .removeIf(older -> older.equals(attempt) || hasTimedOut(older));
                return pending.isEmpty() ? null : pending;
            });
        }
    }
}
