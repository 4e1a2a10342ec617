package io.github.indexercoordinator.e2e;

import io.github.indexercoordinator.testing.RedisProbe;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Sends a steady stream of triggers, each with its own id. A job remembers only its 50 newest ids, and a node that is
 * further behind would run one of them again. The stream therefore waits for a node that lags.
 */
final class TriggerStream {
    private static final int EVERY_MS = 7;

    /**
     * How many triggers per job the stream may be ahead of a node. A new node can be behind by twice as many: those
     * sent during its start, and those sent afterwards.
     */
    private static final int MAX_LEAD = 20;

    /** Publishes a trigger, and atomically returns the id of the history's last entry. */
    private static final String PUBLISH_SCRIPT = """
            local last = redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', 1)[1]
            redis.call('PUBLISH', ARGV[1], ARGV[2])
            return last and last[1] or '0-0'""";

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final List<SentTrigger> sent = new ArrayList<>();
    private final RedisProbe probe;
    private final List<String> indexers;
    private final Future<?> sending;

    /** For each running node, the number of the first trigger that it is certain to receive. */
    private final Map<Node, Integer> nodes = new HashMap<>();

    private int limit = Integer.MAX_VALUE;

    /**
     * One trigger.
     *
     * @param place the position of the history's last entry when the trigger was sent
     */
    record SentTrigger(String indexer, String id, RunHistory.Place place) {}

    private TriggerStream(RedisProbe probe, List<String> indexers, List<Node> running) {
        this.probe = probe;
        this.indexers = indexers;
        running.forEach(node -> nodes.put(node, 0));
        sending = clock.scheduleWithFixedDelay(this::sendNext, 0, EVERY_MS, TimeUnit.MILLISECONDS);
    }

    static TriggerStream start(RedisProbe probe, List<String> indexers, List<Node> running) {
        return new TriggerStream(probe, indexers, running);
    }

    /**
     * Announces that a node is about to start, and may subscribe at any time. Limits the triggers sent until
     * {@link #started}.
     */
    synchronized void starting() {
        limit = sent.size() + MAX_LEAD * indexers.size();
    }

    synchronized void started(Node node) {
        nodes.put(node, sent.size());
        limit = Integer.MAX_VALUE;
    }

    synchronized void stopped(Node node) {
        nodes.remove(node);
    }

    private boolean isAhead(String indexer) {
        int awaited = sent.size() - MAX_LEAD * indexers.size();
        return sent.size() >= limit
                || nodes.entrySet().stream()
                        .anyMatch(node -> awaited >= node.getValue() && !hasDecided(node.getKey(), indexer, awaited));
    }

    /**
     * Returns whether the node has decided this trigger or a later one. The start of a queued run does not count,
     * because another node may have received its trigger.
     */
    private static boolean hasDecided(Node node, String indexer, int number) {
        return Stream.of("skipped", "queued", "lock-won")
                .flatMap(kind -> node.events().of(kind, indexer).stream()
                        .filter(event -> !kind.equals("lock-won") || "trigger".equals(event.getString("reason"))))
                .filter(event -> node.name().equals(event.getString("node")))
                .anyMatch(event -> Integer.parseInt(event.getString("triggerId").substring("t-".length())) >= number);
    }

    private synchronized void sendNext() {
        String indexer = indexers.get(sent.size() % indexers.size());
        if (isAhead(indexer)) {
            return;
        }
        String id = "t-" + sent.size();
        String payload = new JsonObject().put("indexer", indexer).put("id", id).encode();
        try {
            String last = probe.command("eval", PUBLISH_SCRIPT, 1, RunHistory.STREAM, Fleet.TRIGGERS, payload);
            sent.add(new SentTrigger(indexer, id, RunHistory.Place.of(last)));
        } catch (Exception e) {
            throw new IllegalStateException("no trigger could be sent", e);
        }
    }

    /**
     * Stops the stream.
     *
     * @return the triggers that were sent
     * @throws Exception if a trigger could not be sent
     */
    List<SentTrigger> stop() throws Exception {
        boolean failed = sending.isDone();
        clock.shutdown();
        if (failed) {
            sending.get();
        }
        if (!clock.awaitTermination(10, TimeUnit.SECONDS)) {
            throw new AssertionError("the last trigger was not sent");
        }
        return List.copyOf(sent);
    }
}
