package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.FrequentRuns;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.redis.UnpublishedEvents.Numbered;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes events on Redis channels and appends them to the history, with one script call each. It skips heartbeats,
 * and events that a lock store has already published. Thread-safe.
 *
 * <p>While Redis is down, up to 1,000 events are buffered. They are then published in order with {@code late: true},
 * ahead of newer events. After a lost reply, an event is sent again and can appear twice. The exceptions are {@code
 * lock-won} and {@code released}, for which Redis remembers the most recent runs. An event that Redis refuses to store,
 * for example with {@code OOM}, reaches subscribers but is missing from the history. Every discarded event is reported,
 * and logged if it is the end of a run.
 */
public final class RedisPublisher implements EventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(RedisPublisher.class);
    private static final RedisScript PUBLISH = RedisScript.ofResource("/lua/publish.lua");
    private static final RedisScript PUBLISH_RUN = RedisScript.ofResource("/lua/publish-run.lua");
    /**
     * Replaces the node and the holder in a job's fallback skip counter, which is used when an hour has too many
     * detailed counters.
     */
    private static final String OTHER = "(other)";

    private static final Set<String> TRANSIENT_ERRORS = Set.of(
            "LOADING",
            "BUSY",
            "MASTERDOWN",
            "READONLY",
            "MOVED",
            "ASK",
            "TRYAGAIN",
            "CLUSTERDOWN",
            "WRONGPASS",
            "NOAUTH");

    private final Script redis;
    private final EventNames names;
    private final EventJson json;
    private final List<String> limits;
    private final UnaryOperator<String> ledgers;
    private final Consumer<Runnable> later;
    private final Runnable onDiscard;
    private final UnpublishedEvents unpublished = new UnpublishedEvents(event -> discard(event, "the buffer is full"));
    private final Set<Future<?>> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean catchingUp = new AtomicBoolean();
    private final RefusedEvents refusals = new RefusedEvents();
    private final AtomicLong sentLate = new AtomicLong();
    private volatile boolean closed;

    /** Runs a script on Redis, as {@link io.github.indexercoordinator.store.link.RedisLink#run} does. */
    @FunctionalInterface
    public interface Script {
        /** Runs the script once, without blocking or throwing. Fails on a timeout or an error reply. */
        Future<?> run(RedisScript script, List<String> keys, List<String> arguments);
    }

    /**
     * @param maxLength the approximate limit of a stream's length
     * @param keep how long a stream keeps an entry
     * @param ledgers maps a job to its ledger's key, which records the run events that were already published
     * @param later runs a task after the retry delay, never synchronously
     * @param onDiscard called for each event that the history will lack; must not block
     */
    public RedisPublisher(
            Script redis,
            EventNames names,
            EventJson json,
            int maxLength,
            Duration keep,
            UnaryOperator<String> ledgers,
            Consumer<Runnable> later,
            Runnable onDiscard) {
        this.redis = redis;
        this.names = names;
        this.json = json;
        this.limits = List.of(Integer.toString(maxLength), Long.toString(keep.toMillis()));
        this.ledgers = ledgers;
        this.later = later;
        this.onDiscard = onDiscard;
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (publishedByStore || event instanceof Heartbeat) {
            return;
        }
        Numbered fresh = unpublished.number(event);
        if (!unpublished.addIfBacklogged(fresh)) {
            Future<?> sending = send(event, false).andThen(sent -> {
                if (sent.succeeded()) {
                    refusals.accepted();
                } else {
                    failed(fresh, sent.cause());
                }
            });
            inFlight.add(sending);
            sending.onComplete(done -> inFlight.remove(sending));
        }
    }

    /** Waits for the events in flight, and discards those that are still buffered. Never fails. */
    public Future<?> close() {
        return Future.join(List.copyOf(inFlight)).otherwiseEmpty().andThen(done -> {
            closed = true;
            List<CoordinatorEvent> buffered = unpublished.drain();
            if (!buffered.isEmpty()) {
                LOG.warn("stopping before Redis has stored all events: {} discarded", buffered.size());
                buffered.forEach(event -> discard(event, "the node is stopping"));
            }
        });
    }

    /**
     * Reports a discarded event. Only the end of a run is logged individually, because a flood of triggers can cause
     * any number of other events.
     */
    private void discard(CoordinatorEvent event, String reason) {
        if (event instanceof Released end) {
            LOG.warn(
                    "discarded the released event of {}, run {} ({}): {}",
                    end.indexerId(),
                    end.run().runId(),
                    end.outcome().label(),
                    reason);
        }
        onDiscard.run();
    }

    /** @param late whether the event was buffered */
    private Future<?> send(CoordinatorEvent event, boolean late) {
        JsonObject text = late ? json.write(event).put("late", true) : json.write(event);
        if (event instanceof LockWon won) {
            return run(won.indexerId(), won.run().ownerToken(), event, text);
        }
        if (event instanceof Released released) {
            return run(released.indexerId(), released.run().ownerToken(), event, text);
        }
        if (event instanceof Skipped skip) {
            return skipped(skip, text);
        }
        // Rejections go to the stream of skips, because any Redis client could otherwise displace the runs with them.
        String stream = event instanceof TriggerRejected ? names.skips() : stream(event, text, names.stream());
        return redis.run(
                PUBLISH, List.of(stream), List.of(names.channel(event), encode(text), limits.get(0), limits.get(1)));
    }

    private Future<?> skipped(Skipped skip, JsonObject text) {
        List<String> keys = new ArrayList<>(List.of(stream(skip, text, names.skips()), names.skipCounts(skip.at())));
        List<String> arguments = new ArrayList<>(List.of(
                names.channel(skip),
                encode(text),
                limits.get(0),
                limits.get(1),
                counter(text, text.getString("node"), text.getString("holder")),
                counter(text, OTHER, OTHER)));
        JobRecordEntry.ofDropped(skip, text).ifPresent(dropped -> {
            keys.add(names.droppedRuns(skip.indexerId()));
            arguments.addAll(List.of(dropped.text(), Long.toString(dropped.score())));
        });
        return redis.run(PUBLISH, keys, arguments);
    }

    private Future<?> run(String indexer, String token, CoordinatorEvent event, JsonObject text) {
        JobRecordEntry result = JobRecordEntry.ofResult(event, text);
        return redis.run(
                PUBLISH_RUN,
                List.of(ledgers.apply(indexer), stream(event, text, names.stream()), names.results(indexer)),
                List.of(
                        token,
                        event.name(),
                        names.channel(event),
                        encode(text),
                        limits.get(0),
                        limits.get(1),
                        Long.toString(result.score()),
                        result.text()));
    }

    private String encode(JsonObject event) {
        return names.tag().addTo(event.encode());
    }

    private String stream(CoordinatorEvent event, JsonObject text, String regular) {
        return event.indexer()
                .filter(job -> TriggerOrigin.CHANGELOG.source().equals(text.getValue("source")))
                .map(job -> FrequentRuns.stream(names.stream(), job))
                .orElse(regular);
    }

    private static String counter(JsonObject skipped, String node, @Nullable String holder) {
        return new JsonArray()
                .add(skipped.getString("indexer"))
                .add(node)
                .add(skipped.getString("reason"))
                .add(holder)
                .encode();
    }

    private void failed(Numbered event, Throwable cause) {
        if (refused(cause)) {
            discardRefused(event, cause);
            return;
        }
        unpublished.add(event);
        if (catchingUp.compareAndSet(false, true)) {
            LOG.warn("cannot publish events to Redis; buffering up to 1,000: {}", cause.getMessage());
            later.accept(this::catchUp);
        }
    }

    private void discardRefused(Numbered refused, Throwable cause) {
        refusals.refused(cause);
        discard(refused.event(), "Redis refused it");
    }

    /** Whether Redis has rejected the event with an error that a retry would get too. */
    private static boolean refused(Throwable cause) {
        return cause instanceof LinkFailure failure
                && (failure.kind() == Kind.FAULT || failure.kind() == Kind.REFUSED)
                && !TRANSIENT_ERRORS.contains(failure.code());
    }

    private void catchUp() {
        if (!closed) {
            unpublished.oldest().ifPresentOrElse(this::sendLate, this::caughtUp);
        }
    }

    private void sendLate(Numbered oldest) {
        Future<?> sending;
        try {
            sending = send(oldest.event(), true);
        } catch (RuntimeException | Error thrown) {
            // Treat the exception as a failed attempt. Otherwise no retry would be scheduled.
            LOG.error("could not publish a buffered event; will retry", thrown);
            sending = Future.failedFuture(thrown);
        }
        sending.onSuccess(sent -> {
                    sentLate.incrementAndGet();
                    next(oldest);
                })
                .onFailure(cause -> failedAgain(oldest, cause));
    }

    private void failedAgain(Numbered oldest, Throwable cause) {
        if (refused(cause)) {
            discardRefused(oldest, cause);
            next(oldest);
        } else {
            later.accept(this::catchUp);
        }
    }

    private void next(Numbered done) {
        unpublished.remove(done);
        catchUp();
    }

    private void caughtUp() {
        catchingUp.set(false);
        long late = sentLate.getAndSet(0);
        long dropped = unpublished.dropped();
        if (dropped > 0) {
            LOG.warn("Redis accepts events again: {} published late, {} dropped", late, dropped);
        } else {
            LOG.info("Redis accepts events again: {} published late", late);
        }
        // Another thread may have buffered an event while catchingUp was still set.
        if (unpublished.oldest().isPresent() && catchingUp.compareAndSet(false, true)) {
            later.accept(this::catchUp);
        }
    }

    /**
     * Logs one warning when Redis starts to refuse events, and the number of lost events when it recovers. Thread-safe.
     */
    private static final class RefusedEvents {
        private static final Logger LOG = LoggerFactory.getLogger(RedisPublisher.class);

        private final AtomicLong missing = new AtomicLong();

        void refused(Throwable cause) {
            if (missing.getAndIncrement() == 0) {
                LOG.warn("Redis rejects events, so they are missing from the history: {}", cause.getMessage());
            }
        }

        void accepted() {
            long refused = missing.getAndSet(0);
            if (refused > 0) {
                LOG.info("Redis accepts events again; {} missing from the history", refused);
            }
        }
    }
}
