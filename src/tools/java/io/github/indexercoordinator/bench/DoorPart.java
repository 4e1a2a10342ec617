package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.time.SystemBootClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the latency and the heartbeat delays of named socket locks, which programs take through the local socket.
 */
final class DoorPart implements Bench.Part {
    private static final int CYCLES = 10_000;
    private static final int CONNECTIONS = 500;
    private static final double TTL_SECONDS = 10;
    private static final double HEARTBEAT_SECONDS = 1.5;
    private static final Duration WATCHED = Duration.ofSeconds(20);

    @Override
    public void measure(Site site, Report report) throws Exception {
        Path socket = site.folder().resolve("door");
        String settings = BenchNodes.settings(site)
                .replaceFirst("lock: .*", """
                lock: { ttl: %.0fs, heartbeat: %.0fms }
                door: { socket: "%s" }""".formatted(TTL_SECONDS, 1000 * HEARTBEAT_SECONDS, socket));
        site.startNodes(settings, "web1");
        cycles("Redis alone", socket, report);
        heartbeats(socket, report);
        site.stopNodes();
        String mysql = MariadbProcess.shared().uri("shop");
        site.startNodes(settings + "mysql: { uri: \"%s\" }\n".formatted(mysql), "web1");
        cycles("Redis and MySQL", socket, report);
    }

    private static void cycles(String stores, Path socket, Report report) throws IOException {
        try (Program program = new Program(socket)) {
            expect("ok", program.request("process " + ProcessHandle.current().pid()));
            long[] nanos = new long[CYCLES];
            for (int i = -CYCLES; i < CYCLES; i++) {
                long begun = System.nanoTime();
                expect("ok ", program.request("lock 0 report"));
                expect("ok", program.request("unlock"));
                nanos[Math.max(i, 0)] = System.nanoTime() - begun;
            }
            Samples all = Samples.ofNanos(nanos);
            report.row(
                    "socket lock and unlock, with " + stores,
                    "p50 %s, p95 %s".formatted(Samples.micros(all.median()), Samples.micros(all.quantile(0.95))));
        }
    }

    /** Derives the longest heartbeat delay from the lease deadlines that the node reports to the programs. */
    private static void heartbeats(Path socket, Report report) throws IOException {
        List<Program> programs = new ArrayList<>();
        SystemBootClock clock = SystemBootClock.ofThisHost();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                Program program = new Program(socket);
                programs.add(program);
                expect("ok ", program.request("lock 5 one-%d other-%d".formatted(i, i)));
            }
            double least = TTL_SECONDS;
            Duration end = clock.now().plus(WATCHED);
            while (clock.now().compareTo(end) < 0) {
                for (Program program : programs) {
                    String answer = expect("ok ", program.request("held"));
                    least = Math.min(
                            least,
                            Double.parseDouble(answer.split(" ", -1)[1])
                                    - clock.now().toMillis() / 1000.0);
                }
            }
            double late = 0.99 * TTL_SECONDS - HEARTBEAT_SECONDS - least;
            report.check(
                    "%d connections hold %d names at ttl %.0f s: longest heartbeat delay in %d s"
                            .formatted(CONNECTIONS, 2 * CONNECTIONS, TTL_SECONDS, WATCHED.toSeconds()),
                    "%.0f ms".formatted(1000 * Math.max(0, late)),
                    "no lease expired",
                    least > 0);
        } finally {
            for (Program program : programs) {
                program.close();
            }
        }
    }

    @CanIgnoreReturnValue
    private static String expect(String beginning, @Nullable String answer) throws IOException {
        if (answer == null || !answer.startsWith(beginning)) {
            throw new IOException("the node answers: " + answer);
        }
        return answer;
    }
}
