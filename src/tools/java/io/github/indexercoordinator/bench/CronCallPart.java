package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures each way to call a node from a crontab line, alternating with a lock script that uses {@code redis-cli}. */
final class CronCallPart implements Bench.Part {
    private static final int ROUNDS = 9;
    private static final List<String> PROGRAMS = List.of(
            "./indexer-coordinator",
            "./indexer-coordinator -c conf/coordinator.yaml",
            "java -jar indexer-coordinator.jar -c conf/coordinator.yaml");
    private static final List<String> COMMANDS = List.of("trigger -q --slot JOB", "exec -q --slot JOB -- /bin/true");
    private static final String LOCK_SCRIPT = """
            token=$(hostname):$$
            [ "$(redis-cli -p "$1" SET script_lock "$token" NX PX 60000)" = OK ] || exit 1
            /bin/true
            release='return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1])'
            redis-cli -p "$1" EVAL "$release" 1 script_lock "$token"
            """;

    @Override
    public void measure(Site site, Report report) throws Exception {
        if (new ProcessBuilder("sh", "-c", "command -v redis-cli").start().waitFor() != 0) {
            report.row("Calls from cron", "not measured: install redis-cli first");
            return;
        }
        site.startNodes(settings(site), "web1");
        Path home = install(site);
        List<ShellCall> script = new ArrayList<>();
        Map<String, List<ShellCall>> lines = new LinkedHashMap<>();
        for (String program : PROGRAMS) {
            COMMANDS.forEach(command -> lines.put(program + " " + command, new ArrayList<>()));
        }
        try (EventFeed events = new EventFeed(new RespConnection(site.redis().port()), event -> {})) {
            int job = 0;
            for (int round = 0; round < ROUNDS; round++) {
                script.add(
                        ShellCall.run(home, "bash lock-script " + site.redis().port()));
                for (var line : lines.entrySet()) {
                    line.getValue().add(ShellCall.run(home, line.getKey().replace("JOB", "cron" + job++)));
                    events.next("released");
                }
            }
        }
        report.row("A lock script with two calls of `redis-cli`", figures(script, script));
        lines.forEach((line, calls) -> report.row("`" + line + "`", figures(calls, script)));
    }

    /** Each call has its own job, because a second call in the same slot would be skipped. */
    private static String settings(Site site) throws Exception {
        String jobs = IntStream.range(0, ROUNDS * PROGRAMS.size() * COMMANDS.size())
                .mapToObj(job -> "cron" + job + ": {}")
                .collect(Collectors.joining(", "));
        return """
                redis: { waitAfterStart: false, uris: ["%s"] }
                mysql: { uri: "%s" }
                door: { socket: "%s" }
                defaults: { command: [/bin/true], directory: / }
                jobs: { %s }
                """.formatted(
                        site.redis().uri(),
                        MariadbProcess.shared().uri("shop"),
                        site.folder().resolve("door"),
                        jobs);
    }

    private static Path install(Site site) throws IOException, InterruptedException {
        Path home = site.folder().resolve("installed");
        Files.createDirectories(home.resolve("conf"));
        Files.copy(site.folder().resolve("web1.yaml"), home.resolve("conf/coordinator.yaml"));
        Files.copy(Path.of("scripts", "indexer-coordinator"), home.resolve("indexer-coordinator"));
        Files.copy(ClassArchive.JAR, home.resolve("indexer-coordinator.jar"));
        Files.writeString(home.resolve("lock-script"), LOCK_SCRIPT);
        ShellCall.run(home, "./indexer-coordinator --build-class-archive 2>archive.log");
        return home;
    }

    private static String figures(List<ShellCall> calls, List<ShellCall> script) {
        double[] cpu = calls.stream().mapToDouble(ShellCall::cpuMillis).toArray();
        double[] elapsed = calls.stream().mapToDouble(ShellCall::elapsedMillis).toArray();
        double[] ratios = IntStream.range(0, ROUNDS)
                .mapToDouble(round -> cpu[round] / script.get(round).cpuMillis())
                .toArray();
        return "%s ms of CPU, %s times the script's; %s ms elapsed"
                .formatted(
                        Samples.of(cpu).spread("%.0f"),
                        Samples.of(ratios).spread("%.1f"),
                        Samples.of(elapsed).spread("%.0f"));
    }
}
