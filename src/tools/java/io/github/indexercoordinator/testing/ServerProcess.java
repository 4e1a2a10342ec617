package io.github.indexercoordinator.testing;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A server in a separate process, which a test can kill, freeze and restart. */
abstract class ServerProcess implements AutoCloseable {
    private @Nullable Process process;

    /** Records the process that has just been started. */
    final void setProcess(Process started) {
        process = started;
    }

    final boolean alive() {
        return process != null && process.isAlive();
    }

    /** The id of the process that was started last. */
    public long pid() {
        if (process == null) {
            throw new AssertionError("no process was started");
        }
        return process.pid();
    }

    /** Kills the server with SIGKILL, and waits until it has exited. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
        }
    }

    /** Freezes the server with SIGSTOP. Its connections stay open, but it does not respond. */
    public void freeze() {
        signal("STOP");
    }

    /** Resumes the server after {@link #freeze()}. */
    public void thaw() {
        signal("CONT");
    }

    @Override
    public abstract void close();

    private void signal(String name) {
        Signal.send(name, pid());
    }
}
