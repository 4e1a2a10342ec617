package io.github.indexercoordinator.node;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a node has crashed. While the node runs, a file in its state directory lists its running jobs. A clean
 * stop deletes the file, so a node that finds it at its start reports {@code node-crashed}. The lock stores cannot show
 * this, because a clean stop during an outage leaves no mark there. Thread-safe, and never blocks.
 */
final class CrashMarker implements EventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(CrashMarker.class);
    private static final Duration SHOWN_FOR = Duration.ofHours(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final int JOBS_NAMED = 20;

    private final Path file;
    private final String node;
    private final InstantSource clock;
    private final Set<String> running = new ConcurrentSkipListSet<>();
    private final AtomicBoolean writePending = new AtomicBoolean();
    /** One thread keeps the writes in order, and is all that a hung disk can occupy. */
    private final Executor writer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), new DaemonThreads("crash-marker"));

    private volatile Optional<Problem> crash = Optional.empty();

    // Only the writer uses these.
    private boolean owned;
    private boolean warned;

    CrashMarker(Path stateDirectory, Configuration configuration, InstantSource clock) {
        file = stateDirectory
                .resolve("running")
                .resolve(DiskHistory.directory(stateDirectory, configuration).getFileName());
        node = configuration.node();
        this.clock = clock;
    }

    /** Checks for a crash and creates the file. Call it once the node has started. */
    void start() {
        var unused = onDisk(() -> {
            Optional<JsonFields> earlier = Files.exists(file) ? Optional.of(read()) : Optional.empty();
            // A second node with the same name must neither report the first as crashed nor delete its file.
            owned = earlier.filter(CrashMarker::isAlive).isEmpty();
            if (owned) {
                earlier.ifPresent(marker -> report(marker.list("jobs", String.class)));
                write();
            }
        });
    }

    private JsonFields read() throws IOException {
        try {
            return new JsonFields(new JsonObject(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
        } catch (DecodeException truncatedByPowerLoss) {
            return new JsonFields(new JsonObject());
        }
    }

    private static boolean isAlive(JsonFields marker) {
        return ProcessHandle.of(marker.number("pid"))
                .filter(process -> startOf(process).equals(marker.text("started")))
                .flatMap(process -> process.info().command()) // A zombie has none.
                .isPresent();
    }

    private static String startOf(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("unknown");
    }

    private void report(List<String> jobs) {
        String names = String.join(", ", jobs.subList(0, Math.min(jobs.size(), JOBS_NAMED)))
                + (jobs.size() > JOBS_NAMED ? " and " + (jobs.size() - JOBS_NAMED) + " more" : "");
        String summary = node + " has restarted after a crash" + (jobs.isEmpty() ? "" : ", which interrupted " + names);
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        LOG.warn(summary);
        crash = Optional.of(Problem.warning(
                        ProblemKind.NODE_CRASHED,
                        node,
                        summary,
                        "Search the system log on " + node + " for the cause, such as a lack of memory or a power loss"
                                + (jobs.isEmpty()
                                        ? ""
                                        : ". To see whether the jobs ran again: indexer-coordinator runs"))
                .withSince(now)
                .withExpiry(now.plus(SHOWN_FOR)));
    }

    /** The crash before this start, until it expires. */
    List<Problem> problems() {
        return crash.stream()
                .filter(problem -> problem.notes()
                        .expiresAt()
                        .filter(clock.instant()::isBefore)
                        .isPresent())
                .toList();
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        boolean changed = (event instanceof CoordinatorEvent.LockWon start
                        && start.kind() == RunKind.JOB
                        && running.add(start.indexerId()))
                || (event instanceof CoordinatorEvent.Released end && running.remove(end.indexerId()));
        if (changed && writePending.compareAndSet(false, true)) {
            var unused = onDisk(() -> {
                writePending.set(false);
                if (owned) {
                    write();
                }
            });
        }
    }

    private void write() throws IOException {
        Files.createDirectories(
                requireNonNull(file.getParent()),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ProcessHandle self = ProcessHandle.current();
        JsonObject marker =
                JsonObject.of("pid", self.pid(), "started", startOf(self), "jobs", new JsonArray(List.copyOf(running)));
        Files.move(NewFile.write(file, marker.encode()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Records a clean stop. Completes after a short time even if the disk hangs. */
    CompletionStage<Void> close() {
        return onDisk(() -> {
                    if (owned) {
                        owned = false;
                        Files.deleteIfExists(file);
                    }
                })
                .completeOnTimeout(null, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private interface DiskWork {
        void run() throws IOException;
    }

    private CompletableFuture<Void> onDisk(DiskWork work) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        if (!warned) {
                            warned = true;
                            LOG.warn(
                                    "cannot update {}, so a crash of this node may not be reported: {}",
                                    file,
                                    e.toString());
                        }
                    }
                },
                writer);
    }
}
