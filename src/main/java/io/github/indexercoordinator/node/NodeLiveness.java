package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and logs the faults that usually need a restart: an event loop that has ended, and a scheduler that has
 * stopped. An {@link OutOfMemoryError} can cause both. Thread-safe.
 */
final class NodeLiveness {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLiveness.class);
    private static final Duration MAX_TIME_WITHOUT_TICK = Duration.ofMinutes(1);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final List<EventExecutor> eventLoops = new ArrayList<>();
    private final Supplier<Duration> timeWithoutTick;
    private final AtomicReference<List<String>> logged = new AtomicReference<>(List.of());
    private final Thread checker = new DaemonThreads("liveness").newThread(this::checkUntilClosed);
    private volatile boolean closed;

    /** @param timeWithoutTick the time since the scheduler's last completed tick; zero while it is not deployed */
    NodeLiveness(List<Vertx> instances, Supplier<Duration> timeWithoutTick) {
        this.timeWithoutTick = timeWithoutTick;
        for (Vertx instance : instances) {
            VertxInternal internal = (VertxInternal) instance;
            for (EventLoopGroup group : List.of(internal.eventLoopGroup(), internal.acceptorEventLoopGroup())) {
                group.forEach(eventLoops::add);
            }
        }
    }

    /** Checks in the background until {@link #close}, so that a fault is logged even without a liveness probe. */
    void start() {
        checker.start();
    }

    /** Call this before closing a Vert.x instance, whose event loops then end as intended. */
    void close() {
        closed = true;
        LockSupport.unpark(checker);
    }

    /** Returns the current faults without blocking, and logs them if they have changed. */
    List<String> faults() {
        List<String> faults = new ArrayList<>();
        if (eventLoops.stream().anyMatch(EventExecutor::isShuttingDown)) {
            faults.add("an event loop has ended");
        }
        if (timeWithoutTick.get().compareTo(MAX_TIME_WITHOUT_TICK) >= 0) {
            faults.add("the scheduler has not completed a tick for a minute");
        }
        if (closed) {
            return List.of();
        }
        logChange(faults);
        return List.copyOf(faults);
    }

    private void logChange(List<String> faults) {
        List<String> previous = logged.getAndSet(faults);
        if (faults.equals(previous)) {
            return;
        }
        try {
            log(faults);
        } catch (OutOfMemoryError heapIsFull) {
            logged.set(previous); // The next check tries again.
        }
    }

    private static void log(List<String> faults) {
        if (faults.isEmpty()) {
            LOG.info("the node is live again");
        } else {
            LOG.error(
                    "the node is not live, so jobs may not run: {}; restart the process unless it recovers,"
                            + " and check the log for an OutOfMemoryError or a blocked thread",
                    String.join(", and ", faults));
        }
    }

    /** Uses no timer, because an {@link OutOfMemoryError} can stop any timer, and this check must keep running. */
    private void checkUntilClosed() {
        while (!closed) {
            try {
                LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
                var unused = faults();
            } catch (RuntimeException | OutOfMemoryError failure) {
                // The next check tries again. A log entry would probably fail too.
            }
        }
    }
}
