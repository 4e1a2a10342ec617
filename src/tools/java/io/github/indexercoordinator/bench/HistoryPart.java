package io.github.indexercoordinator.bench;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.testing.CommandScript;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures a job with a large output, reading output from another node, and a long history. */
final class HistoryPart implements Bench.Part {
    private static final int JOBS = 15;
    private static final int MINUTES = 7 * 24 * 60;
    private static final int HEARTBEAT_MS = 1000;
    private static final int TIMES = 5;
    private static final String JOB = "job0";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public void measure(Site site, Report report) throws Exception {
        String settings = settings(site);
        site.startNodes(settings, "web1", "web2");
        CommandScript script = new CommandScript(site.folder(), Files.createTempDirectory(site.folder(), "cache"));
        call(script, "web1", "status");
        Eventually.eventually(
                "the class archive exists", () -> !script.archives().isEmpty());
        call(script, "web1", "trigger", "--wait", JOB);
        call(script, "web1", "trigger", "--wait", "nightly");
        Map<String, Samples> empty = timeCommands(site, script, settings);

        largeOutput(site, script, report);
        remoteRead(script, report);

        site.stopNodes();
        fillWeek(site);
        Map<String, Samples> week = timeCommands(site, script, settings);
        empty.forEach((what, before) -> {
            Samples after = requireNonNull(week.get(what));
            report.row(
                    what + ", with a week of one-minute runs of 15 jobs",
                    after.spread("%.2f s") + "; with one run " + before.spread("%.2f s"));
        });
    }

    private static String settings(Site site) {
        String jobs =
                IntStream.range(0, JOBS).mapToObj(job -> "job" + job + ": {}").collect(Collectors.joining(", "));
        return """
                redis: { waitAfterStart: false, uris: ["%s"] }
                lock: { ttl: 10s, heartbeat: %dms }
                defaults: { command: [echo, done], directory: /, nodes: [web1] }
                indexers: { %s, nightly: {},
                  ten: { command: [sh, -c, 'seq -f %%099.0f 100000'] },
                  hundred: { command: [sh, -c, 'seq -f %%099.0f 1000000; sleep 2'] } }
                """.formatted(site.redis().uri(), HEARTBEAT_MS, jobs);
    }

    private Map<String, Samples> timeCommands(Site site, CommandScript script, String settings) throws Exception {
        Map<String, Samples> times = new LinkedHashMap<>();
        double[] starts = new double[TIMES];
        for (int i = 0; i < TIMES; i++) {
            site.stopNodes();
            long begun = System.nanoTime();
            site.startNodes(settings, "web1");
            starts[i] = (System.nanoTime() - begun) / 1e9;
        }
        times.put("Start until ready", Samples.of(starts));
        for (String command : List.of("runs " + JOB, "logs " + JOB, "runs nightly", "logs nightly")) {
            times.put("`" + command + "`", time(() -> call(script, "web1", command.split(" ", -1))));
        }
        return times;
    }

    private void largeOutput(Site site, CommandScript script, Report report) throws Exception {
        Beats beats = new Beats(HEARTBEAT_MS);
        URI events = URI.create(
                "http://127.0.0.1:" + site.node("web1").port() + "/api/events?heartbeats=true&indexer=hundred");
        Duration cpuBefore = cpuTime(site);
        JsonObject end;
        try (Stream<String> lines = http.send(
                        HttpRequest.newBuilder(events).build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            call(script, "web1", "trigger", "hundred");
            end = lines.filter(line -> line.startsWith("data:"))
                    .map(line -> new JsonObject(line.substring("data:".length())))
                    .peek(beats::add)
                    .filter(event -> event.getString("event").equals("released"))
                    .findFirst()
                    .orElseThrow();
        }
        report.check(
                "A job prints 100 MB",
                "%s in %.1f s, with %.1f s of the node's CPU time; %d of %d heartbeats late, by %d ms at most"
                        .formatted(
                                end.getString("outcome"),
                                end.getLong("durationMs") / 1000.0,
                                cpuTime(site).minus(cpuBefore).toMillis() / 1000.0,
                                beats.late(),
                                beats.count(),
                                beats.longestDelayMillis()),
                "succeeded, no lease lost",
                end.getString("outcome").equals("succeeded") && beats.count() > 0 && beats.lost() == 0);
    }

    private static Duration cpuTime(Site site) {
        return site.node("web1").process().info().totalCpuDuration().orElseThrow();
    }

    /** The output is in web1's history directory, so a command with web2's configuration has to use the relay. */
    private static void remoteRead(CommandScript script, Report report) throws Exception {
        call(script, "web1", "trigger", "--wait", "ten");
        Samples times = time(() -> {
            String output = call(script, "web2", "logs", "ten", "--full");
            if (output.length() != 10_000_000) {
                throw new IOException("read " + output.length() + " bytes instead of 10 MB");
            }
            return output;
        });
        report.row("`logs --full` of 10 MB on another node", times.spread("%.2f s"));
    }

    /** Writes the runs to the node's disk, and leaves the newest events in Redis, as trimming would. */
    private static void fillWeek(Site site) throws Exception {
        EventJson json = new EventJson("web1");
        Instant first = Instant.now().minus(Duration.ofMinutes(MINUTES));
        try (PastRuns disk = new PastRuns(site, "web1");
                RespConnection redis = new RespConnection(site.redis().port())) {
            int firstInRedis = MINUTES - disk.configuration().history().maxLength() / (2 * JOBS) - 1;
            BenchNodes.ask(redis, "DEL", "indexer:history");
            for (int minute = 0; minute < MINUTES; minute++) {
                for (int job = 0; job < JOBS; job++) {
                    Instant at = first.plusSeconds(60L * minute + 2L * job);
                    List<CoordinatorEvent> run = PastRuns.events("web1", "job" + job, minute * JOBS + job, at);
                    disk.record(run);
                    if (minute >= firstInRedis) {
                        for (CoordinatorEvent event : run) {
                            PastRuns.append(redis, "indexer:history", event.at(), json.write(event));
                        }
                    }
                }
                disk.flush();
            }
        }
    }

    private static Samples time(Callable<String> command) throws Exception {
        double[] seconds = new double[TIMES];
        for (int i = 0; i < TIMES; i++) {
            long begun = System.nanoTime();
            if (command.call().isEmpty()) {
                throw new IOException("the command printed nothing");
            }
            seconds[i] = (System.nanoTime() - begun) / 1e9;
        }
        return Samples.of(seconds);
    }

    @CanIgnoreReturnValue
    private static String call(CommandScript script, String node, String... words) throws Exception {
        CommandScript.Answer answer = script.call(
                Stream.concat(Stream.of("-c", node + ".yaml"), Stream.of(words)).toArray(String[]::new));
        if (answer.exitCode() != 0) {
            throw new IOException(List.of(words) + " exited with " + answer.exitCode() + ": " + answer.err());
        }
        return answer.out();
    }
}
