package io.github.indexercoordinator.store.link;

import static java.util.Objects.requireNonNull;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Confirms a Sentinel group's primary. A primary that is cut off keeps accepting writes while the other side promotes a
 * replica. Either of two facts excludes that: so many sentinels consider the primary healthy that the others cannot
 * elect a leader, or every replica still acknowledges its writes.
 *
 * <p>No reply is reused. A promoted replica waits for only one TTL, so a lease must not count from any later time than
 * the promotion.
 */
final class SentinelWitness implements PrimaryWitness {
    /** How long the sentinels may take before the replicas are checked too, and the pause between such checks. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How often a replica acknowledges writes. Only {@code WAIT}, which the ACL lacks, would make it reply sooner. */
    private static final Duration ACK_INTERVAL = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final SentinelGroup group;
    private final List<RedisLink> sentinels;

    /** The number of replicas that the sentinels last reported, including those that are down. */
    private OptionalInt knownReplicas = OptionalInt.empty();

    /** The number of sentinels that they last reported. */
    private int knownVoters;

    SentinelWitness(Vertx vertx, SentinelGroup group, RandomGenerator random) {
        this.vertx = vertx;
        this.group = group;
        sentinels = group.namedSentinels().stream()
                .map(sentinel ->
                        new RedisLink(vertx, sentinel, random, LinkListener.NONE, session -> Future.succeededFuture()))
                .toList();
    }

    /** Learns the number of replicas while the sentinels are reachable. */
    @Override
    public void prepare() {
        var unused = new Poll("").start();
    }

    @Override
    public Future<Void> confirm(RedisSession session) {
        Future<Void> bySentinels = new Poll(session.hostAndPort()).start();
        return bySentinels
                .timeout(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .recover(notYet ->
                        Future.any(bySentinels, confirmByReplicas(session)).mapEmpty())
                .recover(
                        neither -> Future.failedFuture(
                                LinkFailure.unknown(
                                        session.title()
                                                + " may have been replaced: too few of the sentinels in redis.uris confirm it,"
                                                + " and not all of its replicas do; list all sentinels, and run SENTINEL RESET after replacing a server")));
    }

    /** One request to each sentinel. */
    private final class Poll {
        private final String primary;
        private final Promise<Void> confirmed = Promise.promise();
        private int voters = sentinels.size();
        private int votes;
        private int mostReplicas;

        Poll(String primary) {
            this.primary = primary;
        }

        Future<Void> start() {
            List<Future<Void>> replies = sentinels.stream()
                    .map(sentinel -> sentinel.send(group.sentinelCommand("MASTER"))
                            .<Void>map(state -> {
                                count(state);
                                return null;
                            }))
                    .toList();
            Future.join(replies).onComplete(all -> confirmed.tryFail(LinkFailure.unknown("too few votes")));
            return confirmed.future();
        }

        private void count(@Nullable Response reply) {
            Response state = requireNonNull(reply);
            voters = Math.max(voters, state.get("num-other-sentinels").toInteger() + 1);
            int replicas = state.get("num-slaves").toInteger();
            mostReplicas = Math.max(mostReplicas, replicas);
            // A sentinel that was restarted on the isolated side knows neither its peers nor any replica.
            voters = replicas == 0 ? Math.max(voters, knownVoters) : voters;
            knownVoters = voters;
            if (isVote(state)) {
                votes++;
            }
            // A failover needs more than half of all sentinels.
            if (2 * votes >= voters) {
                knownReplicas = OptionalInt.of(mostReplicas);
                confirmed.tryComplete();
            } else {
                knownReplicas = OptionalInt.of(Math.max(Math.max(1, mostReplicas), knownReplicas.orElse(0)));
            }
        }

        /** During a failover, a sentinel names the old primary for a moment after the promotion. */
        private boolean isVote(Response state) {
            String flags = state.get("flags").toString();
            RedisAddress named = group.primary()
                    .foundAt(state.get("ip").toString(), state.get("port").toInteger());
            return named.hostAndPort().equals(primary)
                    && !flags.contains("s_down")
                    && !flags.contains("failover_in_progress");
        }
    }

    private Future<Void> confirmByReplicas(RedisSession session) {
        long deadline = System.nanoTime() + ACK_INTERVAL.plus(group.timeout()).toNanos();
        return RedisInfo.readReplication(session)
                .compose(info -> awaitReplicas(session, info, info.replicationOffset(), deadline));
    }

    private Future<Void> awaitReplicas(RedisSession session, RedisInfo info, long offset, long deadlineNanos) {
        List<Long> acknowledged = info.replicaOffsets();
        if (acknowledged.size() < knownReplicas.orElse(Integer.MAX_VALUE) || System.nanoTime() - deadlineNanos > 0) {
            return Future.failedFuture(LinkFailure.unknown("a replica is missing"));
        }
        if (acknowledged.stream().allMatch(replica -> replica >= offset)) {
            return Future.succeededFuture();
        }
        return vertx.timer(POLL_INTERVAL.toMillis())
                .compose(due -> RedisInfo.readReplication(session))
                .compose(next -> awaitReplicas(session, next, offset, deadlineNanos));
    }

    @Override
    public Future<Void> close() {
        return Future.join(sentinels.stream().map(RedisLink::close).toList()).mapEmpty();
    }
}
