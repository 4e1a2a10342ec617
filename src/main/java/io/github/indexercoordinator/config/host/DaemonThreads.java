package io.github.indexercoordinator.config.host;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the JVM alive. */
public record DaemonThreads(String name) implements ThreadFactory {
    public static void start(String name, Runnable task) {
        new DaemonThreads(name).newThread(task).start();
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
