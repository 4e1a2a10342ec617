package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.node.http.Readiness;
import io.github.indexercoordinator.node.http.TriggerRoutes;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.redis.RedisEvents;
import io.github.indexercoordinator.trigger.CallGrace;
import io.github.indexercoordinator.trigger.EventBusTriggerVerticle;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.github.indexercoordinator.trigger.RejectionPublisher;
import io.github.indexercoordinator.trigger.ScheduleVerticle;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.github.indexercoordinator.trigger.redis.RedisTriggerVerticle;
import io.github.indexercoordinator.trigger.redis.RedlockDeduplicator;
import io.vertx.core.Deployable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Builds the verticles through which a node receives triggers: the event bus, Redis pub/sub and the schedules. */
final class TriggerSources {
    /**
     * Long enough for a trigger to wait its turn in a burst, but shorter than the default timeout of an event bus
     * request.
     */
    static final Duration DECISION_TIMEOUT = Duration.ofSeconds(25);

    /** The shorter timeout for HTTP and socket clients. Their trigger stays pending after it expires. */
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(5);

    private final LiveConfiguration live;
    private final Function<Duration, TriggerRouter> routers;
    private final ForeignMessages foreignMessages;
    private final EventJson json;
    private final KnownJobs jobs;
    private final TriggerParser parser;
    private final RejectionPublisher rejections;
    private final ScheduleVerticle scheduler;
    private final List<RedisTriggerVerticle> subscriptions;

    /**
     * Creates the sources without starting them.
     *
     * @param routers creates a router for each source, so that a flood from one does not delay the others
     * @param outdated whether a job's schedule must not trigger it now
     * @param loginIsRefused whether the lock stores refuse this node's login
     */
    TriggerSources(
            LiveConfiguration live,
            Function<Duration, TriggerRouter> routers,
            EventRouter events,
            ForeignMessages foreignMessages,
            EventJson json,
            HostResources host,
            Predicate<String> outdated,
            BooleanSupplier loginIsRefused) {
        this.live = live;
        this.routers = routers;
        this.foreignMessages = foreignMessages;
        this.json = json;
        jobs = new KnownJobs(live);
        parser = new TriggerParser(jobs, CallGrace.of(live, host.wallClock(), loginIsRefused));
        rejections = new RejectionPublisher(events, host.wallClock());
        scheduler = new ScheduleVerticle(live, outdated, newIntake(DECISION_TIMEOUT), host.wallClock(), host.clock());
        RedlockDeduplicator duplicates = new RedlockDeduplicator();
        List<RedisServer> servers = new StoreAddresses(live.current()).everyRedis("triggers");
        subscriptions = IntStream.range(0, servers.size())
                .mapToObj(i ->
                        subscription(servers.get(i), RedisConnections.storeName(i, servers.size()), events, duplicates))
                .toList();
    }

    /** One connection subscribes to both the triggers and the events. */
    private RedisTriggerVerticle subscription(
            RedisServer server, String store, EventRouter events, RedlockDeduplicator duplicates) {
        Configuration configuration = live.current();
        RedisEvents eventChannels = new RedisEvents(
                RedisConnections.eventNames(configuration),
                foreignMessages::accept,
                events::received,
                () -> events.reconnected(store));
        return new RedisTriggerVerticle(
                server,
                new SecureRandom(),
                configuration.namespace() + configuration.triggers().channel(),
                parser,
                newIntake(DECISION_TIMEOUT),
                List.of(eventChannels.channel()),
                duplicates,
                foreignMessages::accept);
    }

    List<Deployable> verticles() {
        List<Deployable> verticles = new ArrayList<>();
        verticles.add(new EventBusTriggerVerticle(parser, newIntake(DECISION_TIMEOUT)));
        verticles.addAll(subscriptions);
        verticles.add(scheduler);
        return verticles;
    }

    /** Creates the intake for an additional trigger source whose clients wait for the reply. */
    TriggerIntake newIntake() {
        return newIntake(CLIENT_TIMEOUT);
    }

    private TriggerIntake newIntake(Duration timeout) {
        return new TriggerIntake(routers.apply(timeout), rejections, json);
    }

    TriggerRoutes httpRoutes(Readiness readiness) {
        return new TriggerRoutes(
                parser,
                routers.apply(CLIENT_TIMEOUT),
                rejections,
                readiness,
                () -> UUID.randomUUID().toString());
    }

    ScheduleVerticle scheduler() {
        return scheduler;
    }

    KnownJobs jobs() {
        return jobs;
    }

    TriggerParser parser() {
        return parser;
    }

    /** One subscription for each Redis server. */
    List<RedisTriggerVerticle> subscriptions() {
        return subscriptions;
    }
}
