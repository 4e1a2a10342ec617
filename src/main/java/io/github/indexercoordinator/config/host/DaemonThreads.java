package io.github.indexercoordinator.config.host;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the background threads that Vert.x does not manage. They do not keep the JVM alive, and
 * {@link ThreadLifetime} lets them exit when a node stops.
 */
public record DaemonThreads(String name) implements ThreadFactory {
    private static final Duration IDLE_TIME = Duration.ofMinutes(1);

    public static void start(String name, Runnable task) {
        new DaemonThreads(name).newThread(task).start();
    }

    /** Runs each task at once, on an idle thread or a new one. Needs no shutdown. */
    public static Executor pool(String name) {
        return executor(name, 0, Integer.MAX_VALUE, new SynchronousQueue<>());
    }

    /** Starts tasks in order on a limited number of threads. Needs no shutdown. */
    public static Executor queue(String name, int threads) {
        return queue(name, threads, Integer.MAX_VALUE);
    }

    /** Like {@link #queue(String, int)}, but discards a task if {@code capacity} others are waiting. */
    public static ThreadPoolExecutor queue(String name, int threads, int capacity) {
        ThreadPoolExecutor executor = executor(name, threads, threads, new LinkedBlockingQueue<>(capacity));
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return executor;
    }

    /**
     * Creates a single-threaded scheduler, which its owner must shut down. After shutdown, it runs the tasks that are
     * already due and discards all others.
     */
    public static ScheduledThreadPoolExecutor scheduler(String name) {
        var scheduler =
                new ScheduledThreadPoolExecutor(1, new DaemonThreads(name), new ThreadPoolExecutor.DiscardPolicy());
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return scheduler;
    }

    private static ThreadPoolExecutor executor(String name, int core, int maximum, BlockingQueue<Runnable> tasks) {
        var executor = new ThreadPoolExecutor(core, maximum, 0, TimeUnit.SECONDS, tasks, new DaemonThreads(name));
        ThreadLifetime.manage(executor, IDLE_TIME);
        return executor;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        ThreadLifetime.track(thread);
        return thread;
    }
}
