package io.github.indexercoordinator.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.bench.PeerProcess.Kind;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One scheduler in the comparison: two {@link PeerProcess} JVMs with a store of their own, so that all requests to that
 * store are theirs.
 */
final class Contender implements AutoCloseable {
    private static final int MILLIS_PER_TICK = 10;

    private final Kind kind;
    private final String classPath;
    private final List<Process> jvms = new ArrayList<>();
    private @Nullable RedisProcess redis;
    private @Nullable MariadbProcess mariadb;
    private @Nullable MysqlProbe mysql;

    private record Counters(long triggered, long ended, long skipped, long triggeredAt, long startedAt, long endedAt) {
        Counters plus(Counters other) {
            return new Counters(
                    triggered + other.triggered,
                    ended + other.ended,
                    skipped + other.skipped,
                    Math.max(triggeredAt, other.triggeredAt),
                    Math.max(startedAt, other.startedAt),
                    Math.max(endedAt, other.endedAt));
        }
    }

    record Round(long runs, double perSecond, double cpuMillisPerRun) {}

    Contender(Kind kind) {
        this.kind = kind;
        classPath = System.getProperty("java.class.path");
    }

    /** The same contender with the nodes of another release. */
    Contender(Kind kind, Baseline baseline) {
        this.kind = kind;
        classPath = baseline.jar() + File.pathSeparator + System.getProperty("java.class.path");
    }

    void start(Site site, Vertx vertx) throws Exception {
        int port = 0;
        if (kind == Kind.REDIS || kind == Kind.COMMAND) {
            redis = site.anotherRedis();
            port = redis.port();
        } else if (kind != Kind.SPAWN) {
            mariadb = new MariadbProcess().start();
            mysql = new MysqlProbe(vertx, mariadb.uri("peers"));
            port = mariadb.port();
        }
        for (String number : List.of("0", "1")) {
            ProcessBuilder jvm = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-Xmx256m",
                    "-cp",
                    classPath,
                    PeerProcess.class.getName(),
                    kind.name(),
                    number,
                    Integer.toString(port));
            jvm.environment().keySet().removeIf(variable -> variable.startsWith("COORDINATOR_"));
            jvm.environment()
                    .put(
                            "XDG_STATE_HOME",
                            site.folder().resolve(kind.name() + port).toString());
            jvms.add(jvm.redirectErrorStream(true).start());
            askAll("report");
        }
    }

    @CanIgnoreReturnValue
    private Counters askAll(String command) throws IOException {
        Counters sum = new Counters(0, 0, 0, 0, 0, 0);
        for (Process jvm : jvms) {
            sum = sum.plus(ask(jvm, command));
        }
        return sum;
    }

    @CanIgnoreReturnValue
    private Counters ask(Process jvm, String command) throws IOException {
        jvm.outputWriter(UTF_8).append(command).append('\n').flush();
        BufferedReader output = jvm.inputReader(UTF_8);
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(PeerProcess.REPLY)) {
                long[] values = Stream.of(line.split(" ", -1))
                        .skip(1)
                        .mapToLong(Long::parseLong)
                        .toArray();
                return new Counters(values[0], values[1], values[2], values[3], values[4], values[5]);
            }
            System.err.println(kind.label + ": " + line);
        }
        throw new IOException(kind.label + " has exited");
    }

    /**
     * Waits until every trigger has been skipped or has led to a successful run. Fails if that does not happen in time.
     */
    private Counters awaitIdle() throws Exception {
        Eventually.eventually(kind.label + " has run all triggers", () -> {
            Counters now = askAll("report");
            return now.triggered() == now.ended() + now.skipped();
        });
        return askAll("report");
    }

    long skippedTriggers() throws IOException {
        return askAll("report").skipped();
    }

    /**
     * Milliseconds from a single trigger until the job's code starts, or until its command ends; empty if the trigger
     * is skipped.
     */
    OptionalDouble latency(String job) throws Exception {
        long skippedBefore = skippedTriggers();
        ask(jvms.get(0), job);
        Counters after = awaitIdle();
        long nanos = (kind.spawns() ? after.endedAt() : after.startedAt()) - after.triggeredAt();
        return after.skipped() > skippedBefore ? OptionalDouble.empty() : OptionalDouble.of(nanos / 1e6);
    }

    /** Triggers each job again as soon as its run has ended. */
    @CanIgnoreReturnValue
    Round loop(int seconds) throws Exception {
        long before = askAll("report").ended();
        long cpuBefore = cpuMillis();
        askAll("loop");
        long start = System.nanoTime();
        long atStart = askAll("report").ended();
        IdlePart.idle(jvms.get(0), seconds);
        double perSecond = (askAll("stop").ended() - atStart) * 1e9 / (System.nanoTime() - start);
        long runs = awaitIdle().ended() - before;
        return new Round(runs, perSecond, (cpuMillis() - cpuBefore) / (double) runs);
    }

    /** The CPU time of both JVMs and of their child processes that have exited. */
    long cpuMillis() throws IOException {
        long millis = 0;
        for (Process jvm : jvms) {
            millis += cpuMillisWithChildren(jvm);
        }
        return millis;
    }

    static long cpuMillisWithChildren(Process jvm) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + jvm.pid() + "/stat"));
        long ticks = Stream.of(stat.split(" ", -1))
                .skip(13)
                .limit(4)
                .mapToLong(Long::parseLong)
                .sum();
        return ticks * MILLIS_PER_TICK;
    }

    /** Starts counting the requests to the store. The returned callable stops the count and returns it. */
    Callable<Long> countRequests() throws Exception {
        MysqlProbe database = mysql;
        if (database != null) {
            long before = IdlePart.mysqlRequests(database);
            return () -> IdlePart.mysqlRequests(database) - before - 1;
        }
        RedisProcess server = redis;
        if (server == null) {
            return () -> 0L;
        }
        RespConnection monitor = new RespConnection(server.port());
        monitor.command("MONITOR");
        return () -> {
            try (monitor) {
                return IdlePart.monitoredRequests(server, monitor);
            }
        };
    }

    @Override
    public void close() {
        jvms.forEach(Process::destroyForcibly);
        if (mariadb != null) {
            mariadb.close();
        }
    }
}
