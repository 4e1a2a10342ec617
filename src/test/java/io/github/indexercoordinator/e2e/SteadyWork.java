package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A workload that keeps triggering short runs on every node, and ends their scripted commands. It checks that no two
 * runs of a job overlap, and that a run follows every accepted trigger.
 */
final class SteadyWork implements Consumer<Command>, AutoCloseable {
    private static final int WORK_MS = 20;
    private static final int PAUSE_MS = 30;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /**
     * Ends each run after a delay. {@link #close} does not shut it down, because a node can start a queued run until it
     * has stopped.
     */
    private static final Executor AFTER_WORK =
            CompletableFuture.delayedExecutor(WORK_MS, TimeUnit.MILLISECONDS, Runnable::run);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final List<String> indexers;
    private final Map<String, Command> running = new ConcurrentHashMap<>();
    private final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final Map<String, Long> lastCompleted = new ConcurrentHashMap<>();
    private final Map<String, SentTrigger> unanswered = new ConcurrentHashMap<>();
    private volatile boolean triggering = true;

    /** A trigger, which must be followed by a run that starts after {@code at}, a {@link System#nanoTime} value. */
    private record SentTrigger(String indexer, long at) {}

    /**
     * Creates a workload for the given jobs. The test must end the commands of all other jobs.
     *
     * @param indexers jobs with {@code whenBusy: queue}
     */
    SteadyWork(String... indexers) {
        this.indexers = List.of(indexers);
    }

    @Override
    public void accept(Command command) {
        String indexer = command.command().environment().getOrDefault("INDEXER_ID", "");
        if (indexers.contains(indexer)) {
            long begun = System.nanoTime();
            if (running.putIfAbsent(indexer, command) != null) {
                overlaps.add(indexer);
            }
            command.stopped().onSuccess(stopped -> end(indexer, command, 143));
            AFTER_WORK.execute(() -> {
                if (end(indexer, command, 0)) {
                    lastCompleted.merge(indexer, begun, Math::max);
                }
            });
        }
    }

    @CanIgnoreReturnValue
    private boolean end(String indexer, Command command, int code) {
        boolean first = running.remove(indexer, command);
        command.exit(code);
        return first;
    }

    /** Starts sending triggers to the nodes. */
    void startTriggering(List<Node> nodes) {
        nodes.forEach(node -> sendTrigger(node, 0));
    }

    private void sendTrigger(Node node, int number) {
        String indexer = indexers.get(number % indexers.size());
        String id = node.name() + "-" + number;
        unanswered.put(id, new SentTrigger(indexer, System.nanoTime()));
        JsonObject decision = node.request(indexer, id);
        if ("unavailable".equals(decision.getString("reason"))) {
            unanswered.remove(id);
        }
        if (triggering) {
            var unused = threads.schedule(() -> sendTrigger(node, number + 1), PAUSE_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Waits until every job has completed a run that started after this call. */
    void awaitProgress() throws Exception {
        long now = System.nanoTime();
        eventually("work goes on", LIMIT, () -> indexers.stream().allMatch(indexer -> completedSince(indexer, now)));
    }

    private boolean completedSince(String indexer, long moment) {
        return lastCompleted.getOrDefault(indexer, moment) - moment > 0;
    }

    /** Stops sending triggers, waits until a run has followed each one, and checks that no runs overlapped. */
    void check() throws Exception {
        settle();
        assertEquals(List.of(), overlaps);
    }

    /** Stops sending triggers, and waits until a run has followed each one. */
    void settle() throws Exception {
        triggering = false;
        eventually("every trigger has had its run", LIMIT, () -> {
            unanswered.values().removeIf(asked -> completedSince(asked.indexer(), asked.at()));
            return unanswered.isEmpty();
        });
    }

    @Override
    public void close() {
        triggering = false;
        threads.shutdownNow();
    }
}
