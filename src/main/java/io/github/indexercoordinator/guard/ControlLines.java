package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends control lines to a guard, in the protocol that {@code guard.sh} defines. No method blocks: the lines are
 * written on the executor, by one thread at a time. If several deadline updates are waiting, only the newest is sent. A
 * guard that does not read therefore costs one thread and a bounded amount of memory.
 */
final class ControlLines {
    /**
     * How long before the end of the lease the guard sends KILL at the latest. KILL takes time on a busy host, and all
     * processes must have exited when the lease ends.
     */
    static final Duration KILL_LEAD_TIME = Duration.ofMillis(200);

    private static final int MAX_QUEUED_SIGNALS = 100;
    private static final Logger log = LoggerFactory.getLogger(ControlLines.class);

    private final OutputStream guard;
    private final Executor threads;
    private final Deque<String> signals = new ArrayDeque<>();
    private @Nullable GuardTerm term;
    private boolean stopped;
    private boolean writing;

    ControlLines(OutputStream guard, Executor threads) {
        this.guard = guard;
        this.threads = threads;
    }

    synchronized void until(GuardTerm newTerm) {
        term = newTerm;
        write();
    }

    /** Makes the guard stop the command now. Later deadline updates repeat the stop request. */
    synchronized void stop(GuardTerm last) {
        stopped = true;
        until(last);
    }

    synchronized void signal(String name) {
        if (signals.size() < MAX_QUEUED_SIGNALS) {
            signals.add("signal " + name + "\n");
            write();
        }
    }

    synchronized void proceed() {
        signals.add("proceed\n");
        write();
    }

    private void write() {
        if (!writing) {
            writing = true;
            threads.execute(this::drain);
        }
    }

    private void drain() {
        try {
            for (String line = next(); line != null; line = next()) {
                guard.write(line.getBytes(StandardCharsets.US_ASCII));
                guard.flush();
            }
        } catch (IOException e) {
            // The "writing" flag stays set, so that no further write is attempted.
            log.debug("A guard has closed its input: {}", e.getMessage());
        }
    }

    private synchronized @Nullable String next() {
        String line = signals.poll();
        if (line == null && term != null) {
            line = until(term, stopped) + "\n";
            term = null;
        }
        writing = line != null;
        return line;
    }

    /**
     * Formats the control line that sets the deadlines.
     *
     * @param stopped whether the command must stop now
     */
    static String until(GuardTerm term, boolean stopped) {
        return "until " + (stopped ? 0 : centis(term.stopAt())) + " "
                + centis(term.killBy().minus(KILL_LEAD_TIME));
    }

    private static long centis(Duration moment) {
        return Math.max(0, moment.toMillis() / 10);
    }
}
