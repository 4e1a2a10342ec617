package io.github.indexercoordinator.monitor.history.redis;

import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.EventNames;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Reports to one Redis server that events of this node may have been lost. From these reports, {@code completeness.lua}
 * decides for every reader whether the history is complete.
 *
 * <p>A node that cannot reach Redis cannot report. It therefore registers when it starts, and deregisters only after
 * its last event. If it is disconnected or killed, its stale registration shows that events may be missing.
 * Thread-safe.
 */
public final class LossReporter {
    private static final RedisScript REPORT = RedisScript.ofResource("/lua/history-report.lua");

    /** How often the registration is renewed. The script considers a node lost after 35 s without a report. */
    private static final Duration INTERVAL = Duration.ofSeconds(9);

    private final RedisLink link;
    private final String node;
    private final Supplier<List<String>> keys;
    private final int maxLength;
    private final String process = UUID.randomUUID().toString();
    private final long startNanos = System.nanoTime();
    private final AtomicLong observedLosses = new AtomicLong();
    private final AtomicLong reportedLosses = new AtomicLong();
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.NEW);
    private final AtomicBoolean inOutage = new AtomicBoolean();
    private volatile long lastReportNanos = startNanos;
    private volatile Optional<Instant> earlierRun = Optional.empty();
    private boolean otherNodeWasCutOff;

    private enum Stage {
        NEW,
        JOINING,
        JOINED,
        LEFT
    }

    /**
     * Sends nothing until it is used.
     *
     * @param frequentJob the job that has a stream of its own, if any
     * @param maxLength the length at which streams are trimmed
     */
    public LossReporter(
            RedisLink link, String node, EventNames names, Supplier<Optional<String>> frequentJob, int maxLength) {
        this.link = link;
        this.node = node;
        this.keys = () -> RedisJournal.keys(names, frequentJob.get());
        this.maxLength = maxLength;
    }

    /** Notes that events up to now may be missing, for example because one was discarded. */
    public void observeLoss() {
        observedLosses.incrementAndGet();
    }

    /**
     * Notes that the server is down. Before the first successful report this is not a loss: the nodes of a new fleet
     * may start before Redis does, and their events are still buffered.
     */
    public void observeDown() {
        if (stage.get() == Stage.JOINED) {
            inOutage.set(true);
            observeLoss();
        }
    }

    /** Notes that the server is back. The loss extends until now, even if a report succeeded in the meantime. */
    public void observeUp() {
        if (inOutage.getAndSet(false)) {
            observeLoss();
        }
    }

    /** Notes whether any node's heartbeat, possibly read from MySQL, reports that this Redis server is unreachable. */
    public synchronized void observeFleet(boolean anyNodeIsCutOff) {
        // Also counts a loss when that report has just disappeared: the disconnected node may have run jobs and stopped
        // since the previous call.
        if (anyNodeIsCutOff || otherNodeWasCutOff) {
            observeLoss();
        }
        otherNodeWasCutOff = anyNodeIsCutOff;
    }

    /**
     * Reports a run from before this node's start. This distinguishes a Redis server that lost its data from the empty
     * server of a new fleet.
     */
    public Future<?> reportEarlierRun(Instant at) {
        earlierRun = Optional.of(at);
        return report();
    }

    /**
     * Succeeds when all losses that this node has observed are reported to Redis. A node calls it before it reads the
     * history.
     */
    public Future<?> flush() {
        boolean current = stage.get() == Stage.JOINED && reportedLosses.get() == observedLosses.get();
        return current ? Future.succeededFuture() : report();
    }

    /** Like {@link #flush}, but also renews the registration when that is due. Call it about once a second. */
    public Future<?> renew() {
        return System.nanoTime() - lastReportNanos < INTERVAL.toNanos() ? flush() : report();
    }

    /**
     * Deregisters, after the node's last event. If Redis is down, the registration stays and shows that events may be
     * missing.
     */
    public Future<?> leave() {
        boolean registered = stage.getAndSet(Stage.LEFT) != Stage.NEW;
        return registered && link.isUp() ? send("leave") : Future.succeededFuture();
    }

    private Future<?> report() {
        stage.compareAndSet(Stage.NEW, Stage.JOINING);
        return switch (Objects.requireNonNull(stage.get())) {
            case NEW, JOINING -> send("join");
            case JOINED -> send("stay");
            case LEFT -> Future.succeededFuture();
        };
    }

    private Future<?> send(String step) {
        long losses = observedLosses.get();
        long sentNanos = System.nanoTime();
        List<String> arguments = List.of(
                node,
                process,
                step,
                losses > reportedLosses.get() ? "1" : "",
                Long.toString(Duration.ofNanos(sentNanos - startNanos).toMillis()),
                earlierRun.map(at -> Long.toString(at.toEpochMilli())).orElse(""),
                Integer.toString(maxLength));
        return link.run(REPORT, keys.get(), arguments).andThen(reply -> {
            if (reply.succeeded()) {
                reportedLosses.accumulateAndGet(losses, Math::max);
                lastReportNanos = sentNanos;
                stage.compareAndSet(Stage.JOINING, Stage.JOINED);
            }
        });
    }
}
