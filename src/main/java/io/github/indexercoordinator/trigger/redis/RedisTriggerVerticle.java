package io.github.indexercoordinator.trigger.redis;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.store.link.RedisSubscription;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.github.indexercoordinator.trigger.ParsedTriggers;
import io.github.indexercoordinator.trigger.TriggerIntake;
import io.github.indexercoordinator.trigger.TriggerParser;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives triggers from a pub/sub channel of one Redis server. It starts even if Redis is down, and subscribes when
 * Redis is reachable. This node misses the triggers that are published while it is not subscribed.
 */
public final class RedisTriggerVerticle extends VerticleBase implements RedisSubscription.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RedisTriggerVerticle.class);
    private static final String SOURCE = "redis";

    private final RedisServer redis;
    private final RandomGenerator random;
    private final String channel;
    private final TriggerParser parser;
    private final TriggerIntake intake;
    private final List<Channel> otherChannels;
    private final RedlockDeduplicator deduplicator;
    private final Predicate<Buffer> accepted;
    private final Promise<Void> tried = Promise.promise();
    private volatile @Nullable RedisSubscription subscription;

    /**
     * @param channel the trigger channel, including the namespace
     * @param otherChannels further subscriptions that share the connection
     * @param deduplicator shared by all Redis sources of a node
     * @param accepted whether a message is meant for this fleet
     */
    public RedisTriggerVerticle(
            RedisServer redis,
            RandomGenerator random,
            String channel,
            TriggerParser parser,
            TriggerIntake intake,
            List<Channel> otherChannels,
            RedlockDeduplicator deduplicator,
            Predicate<Buffer> accepted) {
        this.redis = redis;
        this.random = random;
        this.channel = channel;
        this.parser = parser;
        this.intake = intake;
        this.otherChannels = List.copyOf(otherChannels);
        this.deduplicator = deduplicator;
        this.accepted = accepted;
    }

    @Override
    public Future<?> start() {
        List<Channel> all = new ArrayList<>(otherChannels);
        all.add(new Channel(channel, false, Limits.MESSAGE_BYTES, this));
        subscription = new RedisSubscription(vertx, redis, random, all);
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        RedisSubscription listening = subscription;
        return listening == null ? Future.succeededFuture() : listening.close();
    }

    /** Whether Redis has confirmed the subscription on the current connection. Thread-safe. */
    public boolean isSubscribed() {
        RedisSubscription listening = subscription;
        return listening != null && listening.isConfirmed();
    }

    /** Returns the subscription; empty until this verticle has started. Thread-safe. */
    public Optional<RedisSubscription> subscription() {
        return Optional.ofNullable(subscription);
    }

    /** Succeeds when the first attempt to subscribe has succeeded or failed. */
    public Future<Void> firstAttempt() {
        return tried.future();
    }

    @Override
    public void confirmed() {
        tried.tryComplete();
        LOG.info("listening for triggers on {} of {}", channel, redis.title());
    }

    @Override
    public void lost(LinkFailure cause) {
        tried.tryComplete();
        LOG.warn(
                "not listening for triggers on {} of {}: this node misses triggers until it reconnects",
                channel,
                redis.title());
    }

    @Override
    public void message(String from, Buffer payload) {
        if (accepted.test(payload)) {
            intake.submitWithoutReply(
                    deduplicator.withoutDuplicates(
                            this, parser.parse(payload.toString(), SOURCE).broadcast()),
                    SOURCE);
        }
    }

    @Override
    public void oversized(String from, int bytes) {
        intake.submitWithoutReply(ParsedTriggers.tooLarge(bytes), SOURCE);
    }
}
