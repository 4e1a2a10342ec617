package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.FanOutPublisher;
import io.github.indexercoordinator.event.LogPublisher;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.indexer.followup.FollowUpVerticle;
import io.github.indexercoordinator.monitor.history.redis.RedisOutputs;
import io.github.indexercoordinator.monitor.metrics.NodeMetrics;
import io.github.indexercoordinator.monitor.metrics.RunTraces;
import io.github.indexercoordinator.monitor.notify.FailedRuns;
import io.github.indexercoordinator.monitor.notify.PingVerticle;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.github.indexercoordinator.store.LedgerInvalidator;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.RedisPublisher;
import io.github.indexercoordinator.store.redis.RereadNotice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Routes a node's events in both directions. {@link #publish} takes this node's events to the log, the event bus, the
 * metrics and Redis. {@link #received} takes the events that Redis delivers, including this node's own, to the parts
 * that wait for them. Thread-safe.
 */
final class EventRouter implements EventPublisher {
    private static final Duration REDIS_RETRY_DELAY = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final ContextInternal context;
    private final LiveConfiguration live;
    private final NodeHistory history;
    private final Subscribers subscribers;
    private final List<RedisPublisher> redisPublishers = new ArrayList<>();
    private final EventPublisher destinations;
    private volatile Map<String, List<String>> jobsByLock;

    /** The parts of a node that react to events. */
    record Subscribers(
            LedgerInvalidator ledgers,
            FollowUpVerticle followUps,
            NodeMetrics metrics,
            RunTraces traces,
            PingVerticle pings,
            FailedRuns failedRuns,
            FleetMonitor monitor) {}

    EventRouter(
            Vertx vertx,
            LiveConfiguration live,
            EventJson json,
            RedisConnections redis,
            NodeHistory history,
            Subscribers subscribers) {
        this.vertx = vertx;
        context = (ContextInternal) vertx.getOrCreateContext();
        this.live = live;
        this.history = history;
        this.subscribers = subscribers;
        jobsByLock = jobsByLock(live.current());
        live.onChange(next -> jobsByLock = jobsByLock(next));
        destinations = new FanOutPublisher(destinations(json, redis));

        var unused = history.recent().subscribe(this::forwardToEmbedder);
    }

    /** Sends an event only to Redis, and buffers it while Redis is down. */
    void publishInRedis(CoordinatorEvent event) {
        redisPublishers.forEach(publisher -> publisher.publish(event, /* publishedByStore= */ false));
    }

    private Duration effectiveMinInterval(String job) {
        return Optional.ofNullable(live.current().indexers().get(job))
                .filter(settings -> settings.whenBusy() != WhenBusy.QUEUE)
                .map(IndexerSettings::minInterval)
                .orElse(Duration.ZERO);
    }

    private List<EventPublisher> destinations(EventJson json, RedisConnections redis) {
        List<EventPublisher> all = new ArrayList<>();
        all.add((event, publishedByStore) -> subscribers.ledgers().onEvent(event));
        all.add(new LogPublisher(json, history.outputs()::takeFailure, this::effectiveMinInterval));
        all.add((event, publishedByStore) -> vertx.eventBus().publish("indexer.events", json.write(event)));
        all.add(history.recent());
        history.recorder().ifPresent(all::add);
        all.add((event, publishedByStore) -> subscribers.followUps().onEvent(event));
        all.add(subscribers.metrics());
        all.add(subscribers.traces());
        all.add(subscribers.pings());
        all.add(subscribers.failedRuns());
        all.add(subscribers.monitor());
        if (!StoreConnections.hasSharedStore(live.current())) {
            // Without a lock store, no subscription delivers the revocation to the job, and a cancelled run would
            // continue until its next heartbeat.
            all.add((event, publishedByStore) -> {
                if (event instanceof CoordinatorEvent.LockRevoked) {
                    IndexerVerticle.deliverEvent(
                            vertx.eventBus(), event.indexer().orElseThrow(), json.write(event));
                }
            });
        }
        Configuration.HistorySettings retention = live.current().history();
        for (RedisLink link : redis.all()) {
            RedisPublisher publisher = new RedisPublisher(
                    (script, keys, arguments) -> onBehalfOfNode(() -> link.run(script, keys, arguments)),
                    redis.eventNames(),
                    json,
                    retention.maxLength(),
                    retention.keep(),
                    redis.keys()::ledger,
                    task -> vertx.setTimer(REDIS_RETRY_DELAY.toMillis(), due -> task.run()),
                    history.losses().of(link)::observeLoss);
            redisPublishers.add(publisher);
            all.add(publisher);
            all.add(new RedisOutputs(link::send, redis.eventNames()).keeper(history.outputs()::of, json));
        }
        return all;
    }

    /**
     * Sends a request at once, but has its reply delivered to the node's context. The worker that publishes an event
     * may be undeployed before Redis answers, and Vert.x would then drop the reply.
     */
    private Future<?> onBehalfOfNode(Supplier<Future<?>> request) {
        ContextInternal caller = context.beginDispatch();
        try {
            return request.get();
        } finally {
            context.endDispatch(caller);
        }
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof CoordinatorEvent.StoreDown) {
            IndexerVerticle.storeDown(vertx.eventBus());
        }
        destinations.publish(event, publishedByStore);
    }

    /** Stops publishing to Redis. Call it after the node's last event. Never fails. */
    Future<?> close() {
        return Future.join(redisPublishers.stream().map(RedisPublisher::close).toList())
                .eventually(history.losses()::leave);
    }

    /** Handles a message from the event channels. Any Redis client can send one, so it may be malformed or forged. */
    void received(JsonObject message) {
        history.responder().received(message);
        if (RereadNotice.isIn(message)) {
            subscribers.ledgers().cache().invalidateAll();
            IndexerVerticle.ledgersChanged(vertx.eventBus());
        }
        Optional<CoordinatorEvent> parsed = EventReader.read(message).map(PublishedEvent::event);
        parsed.ifPresent(subscribers.ledgers()::onEvent);
        history.recent().addReceived(message);
        parsed.ifPresent(event -> {
            subscribers.monitor().observe(event);
            subscribers.metrics().successes().observe(event);
            subscribers.followUps().onEvent(event);
            if (event instanceof CoordinatorEvent.Queued || event instanceof CoordinatorEvent.LockRevoked) {
                IndexerVerticle.deliverEvent(vertx.eventBus(), event.indexer().orElseThrow(), message);
            }
        });

        if (message.getValue("locks") instanceof JsonArray locks) {
            // A deployment also holds back the jobs that were added after its start.
            boolean deployment = RunKind.of(RunKind.sourceIn(message)) == RunKind.DEPLOYMENT;
            Set<String> concerned = new HashSet<>(deployment ? live.jobs().keySet() : Set.of());
            locks.forEach(lock -> concerned.addAll(jobsByLock.getOrDefault(String.valueOf(lock), List.of())));
            concerned.forEach(job -> IndexerVerticle.deliverEvent(vertx.eventBus(), job, message));
        }
    }

    private static Map<String, List<String>> jobsByLock(Configuration configuration) {
        Map<String, List<String>> jobs = new HashMap<>();
        for (IndexerSettings job : configuration.indexers().values()) {
            job.lockNames()
                    .forEach(lock -> jobs.computeIfAbsent(lock, first -> new ArrayList<>())
                            .add(job.id()));
        }
        return jobs;
    }

    /** Reports to the jobs that a connection was down, so they cannot rely on having received every event. */
    void reconnected(String store) {
        IndexerVerticle.reconnected(vertx.eventBus(), store);
    }

    private void forwardToEmbedder(RecentEvents.EncodedEvent event) {
        if (!event.isHeartbeat()) {
            // On a clustered event bus, every embedded node would otherwise deliver its own copy.
            vertx.eventBus()
                    .publish(
                            "indexer.fleet.events",
                            new JsonObject(event.text()),
                            new DeliveryOptions().setLocalOnly(true));
        }
    }
}
