package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;

/**
 * One operating system process: a node from its start to its exit, or a CLI command. It provides clocks, timers and
 * owner tokens.
 */
final class Host implements Timers {
    /** The wall clock at the start of every history. */
    static final Instant START = Instant.parse("2026-12-14T01:59:30Z");

    final String name;

    /** The server that the process runs on, which determines the stores that it can reach. */
    final String machine;

    final long startedAt;

    private final World world;
    private final int pid;
    /** By job and store, the times at which this process received a reply with the job's stored state. */
    private final Map<String, Map<String, NavigableSet<Long>>> reads = new HashMap<>();

    private long exitedAt = Work.NEVER;
    private long drainingSince = Work.NEVER;
    private int tokens;

    Host(World world, String name) {
        this(world, name, name);
    }

    Host(World world, String name, String machine) {
        this.world = world;
        this.machine = machine;
        this.name = name;
        startedAt = world.now();
        pid = world.random.nextInt(4_000_000);
    }

    static Instant instant(long time) {
        return START.plusMillis(time / MS);
    }

    static long time(Instant instant) {
        return Duration.between(START, instant).toMillis() * MS;
    }

    boolean isAlive() {
        return exitedAt == Work.NEVER;
    }

    long exitedAt() {
        return exitedAt;
    }

    void startDraining() {
        drainingSince = world.now();
    }

    long stoppedServingAt() {
        return Math.min(drainingSince, exitedAt);
    }

    /** Exits the process. Its timers stop firing, and it receives no more replies. */
    void exit() {
        exitedAt = Math.min(exitedAt, world.now());
    }

    void after(long delay, Runnable action) {
        world.after(delay, () -> {
            if (isAlive()) {
                action.run();
            }
        });
    }

    @Override
    public Timer after(Duration delay, Runnable action) {
        AtomicBoolean cancelled = new AtomicBoolean();
        after(Math.max(1, delay.plusNanos(999_999).toMillis()) * MS, () -> {
            if (!cancelled.get()) {
                action.run();
            }
        });
        return () -> cancelled.set(true);
    }

    Executor context() {
        return task -> after(0, task);
    }

    BootClock clock() {
        return () -> Duration.ofMillis(world.now() / (10 * MS) * 10);
    }

    InstantSource wallClock() {
        return () -> instant(world.now());
    }

    String newToken() {
        return name + ":" + pid + ":" + runNumber(tokens++);
    }

    boolean hasIssued(String runId) {
        return LongStream.range(0, tokens).anyMatch(token -> runId.equals(String.valueOf(runNumber(token))));
    }

    private long runNumber(long token) {
        return 1_000_000_000_000_000L + pid * 10_000L + token;
    }

    void noteRead(String job, String store) {
        reads.computeIfAbsent(job, first -> new HashMap<>())
                .computeIfAbsent(store, first -> new TreeSet<>())
                .add(world.now());
    }

    boolean readBetween(String job, long from, long to, Set<String> ignoredStores) {
        return from <= to
                && reads.getOrDefault(job, Map.of()).entrySet().stream()
                        .anyMatch(times -> !ignoredStores.contains(times.getKey())
                                && !times.getValue()
                                        .subSet(from, true, to, true)
                                        .isEmpty());
    }
}
