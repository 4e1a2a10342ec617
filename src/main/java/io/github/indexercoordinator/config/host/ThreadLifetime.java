package io.github.indexercoordinator.config.host;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Ends the threads of {@link DaemonThreads} when a node stops, so that they do not keep an application's class loader
 * in memory. Thread-safe.
 *
 * <p>The nodes of a JVM share some executors, so none is shut down and no thread is interrupted. Instead, threads exit
 * as soon as they are idle. Each accepted task still runs, and a later task gets a new thread.
 */
public final class ThreadLifetime {
    /**
     * How long to wait for threads to exit. A thread that takes longer is stuck, for example in a handler or on a hung
     * mount, and exits when its task returns.
     */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

    private static final long POLL_INTERVAL_MS = 10;

    /**
     * The executors' keep-alive time while their threads are being stopped. It is not zero, because the last thread of
     * a scheduler polls at this interval while a task is pending.
     */
    private static final long IDLE_TIME_WHILE_ENDING_MS = 5;

    private static final Set<Thread> THREADS = Collections.newSetFromMap(new WeakHashMap<>());
    private static final Map<ThreadPoolExecutor, Duration> IDLE_TIMES = new WeakHashMap<>();

    /** When each registered process may be killed, as a value of {@link System#nanoTime}. */
    private static final Map<Process, Long> KILL_TIMES = new WeakHashMap<>();

    private static int users;

    private ThreadLifetime() {}

    static synchronized void track(Thread thread) {
        THREADS.add(thread);
    }

    /** @param idleTime how long the executor keeps an idle thread while a node runs */
    static synchronized void manage(ThreadPoolExecutor executor, Duration idleTime) {
        executor.setKeepAliveTime(idleTime.toMillis(), TimeUnit.MILLISECONDS);
        executor.allowCoreThreadTimeOut(true);
        IDLE_TIMES.put(executor, idleTime);
    }

    /**
     * Registers a process that one of the threads waits for, so that the last node of this JVM to stop can kill it.
     *
     * @param runTime how long from now the process may still run; the stopping node waits that long before it kills the
     *     process
     */
    public static synchronized void killAtLastStop(Process process, Duration runTime) {
        KILL_TIMES.put(process, System.nanoTime() + runTime.toNanos());
    }

    /**
     * Declares that a starting or running node uses the threads. Each call must be matched by a call of
     * {@link #release}.
     */
    public static synchronized void retain() {
        users++;
        restoreIdleTimes();
    }

    /** Undoes one call of {@link #retain}. */
    public static synchronized void release() {
        users--;
    }

    /**
     * Lets the idle threads exit. If no node uses the threads any more, this also kills the processes registered with
     * {@link #killAtLastStop} once their time is up, and waits a limited time for the busy threads.
     *
     * @param vertx supplies the timer, because a separate thread for waiting would still be alive when the future
     *     completes
     * @return a future that never fails
     */
    public static Future<Void> endUnused(Vertx vertx) {
        return poll(vertx, System.nanoTime() + EXIT_TIMEOUT.toNanos()).otherwiseEmpty();
    }

    private static synchronized Future<Void> poll(Vertx vertx, long giveUpAt) {
        long now = System.nanoTime();
        IDLE_TIMES.keySet().forEach(pool -> pool.setKeepAliveTime(IDLE_TIME_WHILE_ENDING_MS, TimeUnit.MILLISECONDS));
        boolean timedOut = now - giveUpAt >= 0;
        if (users > 0) {
            if (!timedOut && IDLE_TIMES.keySet().stream().anyMatch(ThreadLifetime::hasIdleThread)) {
                return pollLater(vertx, giveUpAt);
            }
            restoreIdleTimes();
            return Future.succeededFuture();
        }
        KILL_TIMES.keySet().removeIf(process -> !process.isAlive());
        if (!KILL_TIMES.isEmpty()) {
            killOverdueProcesses(now);
            return pollLater(vertx, now + EXIT_TIMEOUT.toNanos());
        }
        if (!timedOut && THREADS.stream().anyMatch(Thread::isAlive)) {
            return pollLater(vertx, giveUpAt);
        }
        THREADS.clear(); // A stuck thread must not delay the stop of each later node.
        return Future.succeededFuture();
    }

    private static Future<Void> pollLater(Vertx vertx, long giveUpAt) {
        return vertx.timer(POLL_INTERVAL_MS).compose(due -> poll(vertx, giveUpAt));
    }

    private static boolean hasIdleThread(ThreadPoolExecutor executor) {
        return executor.getQueue().isEmpty() && executor.getPoolSize() > executor.getActiveCount();
    }

    private static void restoreIdleTimes() {
        IDLE_TIMES.forEach((executor, time) -> executor.setKeepAliveTime(time.toMillis(), TimeUnit.MILLISECONDS));
    }

    private static void killOverdueProcesses(long now) {
        for (Process process : Set.copyOf(KILL_TIMES.keySet())) {
            if (now - KILL_TIMES.getOrDefault(process, now) >= 0) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                // Process.destroyForcibly would also close the streams, which can block.
                process.toHandle().destroyForcibly();
                KILL_TIMES.remove(process);
            }
        }
    }
}
