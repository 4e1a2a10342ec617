package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.time.SystemBootClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What locks cost that programs take through the node, and a crontab line. */
final class DoorPart implements Bench.Part {
    private static final int CYCLES = 10_000;
    private static final int CONNECTIONS = 500;
    private static final double TTL_SECONDS = 10;
    private static final double HEARTBEAT_SECONDS = 1.5;
    private static final Duration WATCHED = Duration.ofSeconds(20);
    private static final int CALLS = 50;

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
        cron(site, report);
        site.stopNodes();
        String mysql = MariadbProcess.shared().uri("shop");
        site.startNodes(settings + "mysql: { uri: \"%s\" }\n".formatted(mysql), "web1");
        cycles("Redis and MySQL", socket, report);
    }

    private static void cycles(String stores, Path socket, Report report) throws IOException {
        try (Program program = new Program(socket)) {
            expect("ok", program.ask("process " + ProcessHandle.current().pid()));
            long[] nanos = new long[CYCLES];
            for (int i = -CYCLES; i < CYCLES; i++) {
                long begun = System.nanoTime();
                expect("ok ", program.ask("lock 0 report"));
                expect("ok", program.ask("unlock"));
                nanos[Math.max(i, 0)] = System.nanoTime() - begun;
            }
            Samples all = Samples.ofNanos(nanos);
            report.row(
                    "socket lock and unlock, with " + stores,
                    "p50 %s, p95 %s".formatted(Samples.micros(all.median()), Samples.micros(all.quantile(0.95))));
        }
    }

    /** By what the programs are told: until when they may work. */
    private static void heartbeats(Path socket, Report report) throws IOException {
        List<Program> programs = new ArrayList<>();
        SystemBootClock clock = SystemBootClock.ofThisHost();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                Program program = new Program(socket);
                programs.add(program);
                expect("ok ", program.ask("lock 5 one-%d other-%d".formatted(i, i)));
            }
            double least = TTL_SECONDS;
            Duration end = clock.now().plus(WATCHED);
            while (clock.now().compareTo(end) < 0) {
                for (Program program : programs) {
                    String answer = expect("ok ", program.ask("held"));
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

    private static void cron(Site site, Report report) throws Exception {
        Path home = site.folder().resolve("installed");
        Files.createDirectories(home.resolve("conf"));
        Files.copy(site.folder().resolve("web1.yaml"), home.resolve("conf/coordinator.yaml"));
        Files.copy(Path.of("scripts", "indexer-coordinator"), home.resolve("indexer-coordinator"));
        Files.createFile(home.resolve("indexer-coordinator.jar"));
        double line =
                processorMillis(home.resolve("indexer-coordinator") + " trigger -q --slot=10m catalog_product_price");
        double status = processorMillis(home.resolve("indexer-coordinator") + " status >/dev/null");
        report.row("CPU time of `status`, excluding the node", "%.1f ms".formatted(status));
        String exec = home.resolve("indexer-coordinator") + " exec catalog_product_price -- ";
        report.row(
                "CPU time of `exec` and its guard, excluding the node",
                "%.0f ms".formatted(processorMillis(exec + "true")));
        report.row("`exec` until its command starts", "%.0f ms".formatted(millisToBegin(exec)));
        double curl = processorMillis(
                "curl -so /dev/null http://127.0.0.1:" + site.node("web1").port() + "/health/live");
        report.row(
                "CPU time of `trigger -q --slot=10m`, excluding the node",
                "%.1f ms; a `curl` %.1f ms".formatted(line, curl));
    }

    private static double millisToBegin(String exec) throws IOException {
        double[] all = new double[CALLS];
        for (int i = 0; i < CALLS; i++) {
            Process shell = new ProcessBuilder(
                            "bash", "-c", "a=$(date +%s%N); b=$(" + exec + "date +%s%N); echo $((b - a))")
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String nanos = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            all[i] = Long.parseLong(nanos.strip()) / 1e6;
        }
        return Samples.of(all).median();
    }

    private static double processorMillis(String command) throws IOException {
        Process shell = new ProcessBuilder(
                        "bash",
                        "-c",
                        "for ((i = 0; i < %d; i++)); do %s || exit; done; times".formatted(CALLS, command))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String times = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        double seconds = 0;
        for (String time : times.lines()
                .skip(1)
                .findFirst()
                .orElseThrow(() -> new IOException(command + " failed"))
                .split(" ", -1)) {
            String[] parts = time.replace("s", "").split("m", -1);
            seconds += 60 * Double.parseDouble(parts[0]) + Double.parseDouble(parts[1]);
        }
        return 1000 * seconds / CALLS;
    }

    @CanIgnoreReturnValue
    private static String expect(String beginning, @Nullable String answer) throws IOException {
        if (answer == null || !answer.startsWith(beginning)) {
            throw new IOException("the node answers: " + answer);
        }
        return answer;
    }
}
