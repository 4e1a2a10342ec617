package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.monitor.history.disk.FreeSpace;
import io.github.indexercoordinator.monitor.history.disk.RunRecorder;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Generates runs in the past, and writes them to a stopped node's disk with the node's own recorder. */
final class PastRuns implements AutoCloseable {
    private static final Duration DURATION = Duration.ofMillis(500);

    private final Configuration configuration;
    private final RunRecorder recorder;
    private volatile Instant simulatedTime = Instant.EPOCH;

    /** The node's configuration file must be in the site's folder. */
    PastRuns(Site site, String node) throws ConfigurationException {
        Path file = site.folder().resolve(node + ".yaml");
        configuration = new ConfigurationLoader(Map.of(), site.folder(), List.of(), () -> node).load(file);
        Path root = DiskHistory.directory(site.folder().resolve("state/indexer-coordinator"), configuration);
        recorder = new RunRecorder(
                root, OutputSettings.DEFAULT, new EventJson(node), () -> simulatedTime, FreeSpace.OF_FILE_SYSTEM);
    }

    Configuration configuration() {
        return configuration;
    }

    /** The id of the run with this number, and of its trigger. */
    static String id(int number) {
        return "%016x".formatted(number);
    }

    /** The start and the end of a successful run. */
    static List<CoordinatorEvent> events(String node, String job, int number, Instant start) {
        String id = id(number);
        CoordinatorEvent.Run run = new CoordinatorEvent.Run(
                id,
                node + ":1:" + id,
                number,
                Optional.of(id),
                "schedule",
                List.of(job),
                List.of("redis"),
                Optional.empty(),
                Optional.empty());
        CoordinatorEvent won = new CoordinatorEvent.LockWon(job, start, run, "trigger", DURATION, Optional.empty());
        CoordinatorEvent released = new CoordinatorEvent.Released(
                job,
                start.plus(DURATION),
                run,
                RunOutcome.SUCCEEDED,
                Optional.empty(),
                List.of(),
                Optional.of(0),
                DURATION,
                DURATION,
                Optional.empty());
        return List.of(won, released);
    }

    /** Appends an event to a stream. Its time must be later than that of the stream's last entry. */
    static void append(RespConnection redis, String stream, Instant at, JsonObject event) throws IOException {
        BenchNodes.ask(redis, "XADD", stream, at.toEpochMilli() + "-0", "event", event.encode());
    }

    /** Records the {@link #events} of a run, with one line of output. */
    void record(List<CoordinatorEvent> run) {
        for (CoordinatorEvent event : run) {
            simulatedTime = event.at();
            recorder.publish(event, false);
            if (event instanceof CoordinatorEvent.LockWon won) {
                recorder.append(won.run().runId(), "done");
            }
        }
    }

    /** Waits until the recorded runs are on the disk. */
    void flush() {
        recorder.flush().join();
    }

    @Override
    public void close() {
        recorder.close().toCompletableFuture().join();
    }
}
