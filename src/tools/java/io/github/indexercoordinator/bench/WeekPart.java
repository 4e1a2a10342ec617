package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.CommandScript;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Exercises the HTTP routes and CLI commands against a {@link GeneratedWeek}, with the heap sizes of the launcher. */
final class WeekPart implements Bench.Part {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    /**
     * The status of a request without a response. This is not a failure, because the node closes a connection that is
     * idle for 20 s, and a response can take that long on a slow machine. A crash is checked separately.
     */
    private static final int NO_RESPONSE = 0;

    /**
     * The number of events to replay. The week's last four minutes, where the replay starts, contain more than this.
     */
    private static final int REPLAYED_EVENTS = 10_000;

    private static final List<String> READS = List.of(
            "GET /api/status",
            "GET /api/overview",
            "GET /api/contention",
            "GET /api/contention?since=7d",
            "GET /api/contention?since=30d",
            "GET /api/contention?since=29d",
            "GET /api/contention?since=28d&indexer=job0",
            "GET /api/history?since=7d&limit=1000&skips=true",
            "GET /api/history?since=7d&limit=1000&skips=true&indexer=job0",
            "GET /api/indexers",
            "GET /api/indexers/job0",
            "GET /api/locks",
            "GET /api/runs/RUN?indexer=job0",
            "GET /api/runs/RUN/output?indexer=job0",
            "GET /api/runs/RUN/full-output?indexer=job0",
            "GET /api/openapi.json",
            "GET /health/live",
            "GET /health/ready",
            "GET /metrics",
            "GET /");

    private static final List<String> CHANGES = List.of(
            "POST /api/triggers/job0",
            "PUT /api/pauses/job1",
            "DELETE /api/pauses/job1",
            "PUT /api/silences/job1",
            "DELETE /api/silences/job1",
            "POST /api/cancellations/job1",
            "DELETE /api/locks/job1");

    private static final List<String> COMMANDS = List.of(
            "status",
            "status --json",
            "status job0",
            "runs",
            "runs --since=7d --json",
            "runs --failed --since=7d",
            "runs job0 --since=7d",
            "logs job0",
            "logs job0 --run=RUN --full",
            "contention",
            "contention --since=7d",
            "contention --since=31d --json",
            "contention job0 --since=7d",
            "contention --at=LAST_MINUTE",
            "contention --at=LAST_MINUTE --json",
            "trigger job0 --wait",
            "exec --wait=1m job2 -- true",
            "pause job1",
            "resume job1",
            "cancel job1",
            "silence job1 --for=1h",
            "release job1",
            "forget web29",
            "config check",
            "doctor");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final GeneratedWeek week = new GeneratedWeek();
    private int port;

    @Override
    public void measure(Site site, Report report) throws Exception {
        site.redis().command("FLUSHALL");
        site.startNodes(settings(site), "web0");
        port = site.node("web0").port();
        site.node("web0").process().destroyForcibly().waitFor(); // A clean stop would remove the heartbeat.
        site.stopNodes();
        week.write(site);
        reportRedisMemory(site, report);

        CommandScript script = new CommandScript(site.folder(), Files.createTempDirectory(site.folder(), "cache"));
        Path log = site.folder().resolve("week.log");
        Process node = script.start(site.folder().resolve("week.out"), log, "-c", "web0.yaml", "run");
        try {
            Eventually.eventually(
                    "the node is ready", () -> send("GET /health/ready").join() == 200);
            tryRoutes(report);
            tryCommands(script, report);
            report.check("The node afterwards", node.isAlive() ? "runs" : "has exited", "runs", node.isAlive());
        } finally {
            node.destroy();
            node.waitFor();
            site.redis().command("FLUSHALL");
        }
    }

    private static String settings(Site site) {
        String jobs = IntStream.range(0, GeneratedWeek.JOBS)
                .mapToObj(job -> "job" + job + ": {}")
                .collect(Collectors.joining(", "));
        return """
                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 10s }
                door: { socket: week.sock }
                defaults: { command: [echo, done], directory: /, schedule: "* * * * *" }
                indexers: { %s }
                """.formatted(site.redis().uri(), jobs);
    }

    private void reportRedisMemory(Site site, Report report) throws IOException {
        try (RespConnection redis = new RespConnection(site.redis().port())) {
            for (String stream : List.of("indexer:history", "indexer:history:skips")) {
                long bytes = (Long) BenchNodes.ask(redis, "MEMORY", "USAGE", stream, "SAMPLES", "0");
                report.row("The full stream `" + stream + "`", "%.1f MB".formatted(bytes / 1e6));
            }
        }
    }

    private void tryRoutes(Report report) {
        List<String> failed = new ArrayList<>();
        for (String request : Stream.concat(READS.stream(), CHANGES.stream()).toList()) {
            int status = send(request).join();
            if (status == NO_RESPONSE) {
                report.row("`" + request + "`", "no response in time");
            } else if (status / 100 != 2) {
                failed.add("`" + request + "`: " + status);
            }
        }
        summarize("Routes, one after the other", failed, report);

        List<CompletableFuture<Integer>> answers = Stream.of(READS, READS, READS)
                .flatMap(List::stream)
                .map(this::send)
                .toList();
        long replayed = replayEvents();
        long answered = answers.stream().filter(answer -> answer.join() == 200).count();
        report.row("Each reading route three times at once", answered + " of " + answers.size() + " answered in time");
        report.check("Events replayed meanwhile", "" + replayed, "all", replayed == REPLAYED_EVENTS);
    }

    /** Completes with the response's status, or with {@link #NO_RESPONSE} if there is no complete response. */
    private CompletableFuture<Integer> send(String request) {
        String[] words = request.replace("RUN", GeneratedWeek.recentRun()).split(" ", 2);
        String body = words[0].equals("PUT") ? "{\"for\": \"1h\"}" : "";
        return http.sendAsync(
                        request(words[1])
                                .header("Content-Type", "application/json")
                                .method(words[0], HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode)
                .exceptionally(failure -> NO_RESPONSE);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Authorization", "Bearer " + NodeProcess.TOKEN)
                .timeout(LIMIT);
    }

    private long replayEvents() {
        String position = week.end().minus(Duration.ofMinutes(4)).toEpochMilli() + "-0";
        HttpRequest resume =
                request("/api/events").header("Last-Event-ID", position).build();
        return http.sendAsync(resume, HttpResponse.BodyHandlers.ofLines())
                .thenApply(response -> {
                    try (Stream<String> lines = response.body()) {
                        return lines.filter(line -> line.startsWith("data:"))
                                .limit(REPLAYED_EVENTS)
                                .count();
                    }
                })
                .exceptionally(failure -> 0L)
                .join();
    }

    private void tryCommands(CommandScript script, Report report) throws Exception {
        List<String> failed = new ArrayList<>();
        for (String command : COMMANDS) {
            String line = "-c web0.yaml "
                    + command.replace("RUN", GeneratedWeek.recentRun())
                            .replace("LAST_MINUTE", week.end().minusSeconds(120).toString());
            CommandScript.Answer answer = script.call(LIMIT, line.split(" ", -1));
            // The generated nodes send no further heartbeats, which doctor reports.
            int expected = command.equals("doctor") ? ExitCode.UNAVAILABLE.value() : 0;
            if (answer.exitCode() != expected || (answer.out() + answer.err()).contains("OutOfMemoryError")) {
                failed.add("`" + command + "`: " + answer.exitCode());
            }
        }
        summarize("Commands", failed, report);
    }

    private static void summarize(String what, List<String> failed, Report report) {
        String result = failed.isEmpty() ? "no failure" : String.join(", ", failed);
        report.check(what, result, "no failure", failed.isEmpty());
    }
}
