package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.github.indexercoordinator.store.link.RedisSubscription.Channel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The primary of a group of Redis servers that sentinels monitor. For each new connection, all sentinels are queried in
 * parallel. The reply with the highest configuration epoch is used, because a partitioned sentinel still reports the
 * old primary.
 *
 * @param sentinels the addresses of the sentinels
 * @param group the master name under which the sentinels monitor the group
 * @param primary the connection settings for the primary; its host and port are ignored
 */
public record SentinelGroup(List<RedisAddress> sentinels, String group, RedisAddress primary) implements RedisServer {
    /** How long to wait for the other sentinels after the first one has replied. */
    private static final Duration WAIT_FOR_OTHER_SENTINELS = Duration.ofMillis(250);

    private static final int LONGEST_MESSAGE = 1024;

    /** One sentinel's reply. Each failover increases the epoch. */
    private record Answer(String host, int port, long epoch, Duration failoverDelay) {}

    @Override
    public String title() {
        return "the primary of \"" + group + "\"";
    }

    @Override
    public String name() {
        return primary.name();
    }

    @Override
    public Duration timeout() {
        return primary.timeout();
    }

    @Override
    public Future<RedisAddress> locate(Vertx vertx) {
        return newest(vertx).map(answer -> primary.foundAt(answer.host(), answer.port()));
    }

    /** How long the primary must be unreachable before the sentinels replace it ({@code down-after-milliseconds}). */
    public Future<Duration> failoverDelay(Vertx vertx) {
        return newest(vertx).map(Answer::failoverDelay);
    }

    private Future<Answer> newest(Vertx vertx) {
        List<Future<Answer>> answers =
                sentinels.stream().map(sentinel -> ask(vertx, sentinel)).toList();
        Future<?> all = Future.join(answers).otherwiseEmpty();
        Future<?> enough = Future.any(answers).compose(first -> vertx.timer(WAIT_FOR_OTHER_SENTINELS.toMillis()));
        return Future.any(all, enough)
                .compose(asked -> answers.stream()
                        .filter(Future::succeeded)
                        .map(Future::result)
                        .max(Comparator.comparingLong(Answer::epoch))
                        .map(Future::succeededFuture)
                        .orElseGet(() -> Future.failedFuture(LinkFailure.combine(answers.stream()
                                .map(answer -> RedisErrors.of(answer.cause()))
                                .toList()))));
    }

    private Future<Answer> ask(Vertx vertx, RedisAddress sentinel) {
        return RedisSession.once(vertx, sentinel, session -> {
                    Future<@Nullable Response> address = session.send(sentinelCommand("GET-MASTER-ADDR-BY-NAME"));
                    Future<@Nullable Response> state = session.send(sentinelCommand("MASTER"));
                    return Future.all(address, state).map(both -> answer(address.result(), state.result()));
                })
                .recover(cause -> Future.failedFuture(refusal(sentinel, RedisErrors.of(cause))));
    }

    Request sentinelCommand(String subcommand) {
        return Request.cmd(Command.SENTINEL).arg(subcommand).arg(group);
    }

    private static Answer answer(@Nullable Response address, @Nullable Response state) {
        if (address == null || state == null) {
            throw new IllegalStateException("the sentinel returned no address for the master");
        }
        return new Answer(
                address.get(0).toString(),
                address.get(1).toInteger(),
                state.get("config-epoch").toLong(),
                Duration.ofMillis(state.get("down-after-milliseconds").toLong()));
    }

    private LinkFailure refusal(RedisAddress sentinel, LinkFailure cause) {
        if (!cause.code().equals("ERR")) {
            return cause;
        }
        boolean unknown = String.valueOf(cause.getMessage()).contains("No such master");
        String why = unknown ? " does not monitor a master with this name" : " is not a sentinel";
        return new LinkFailure(Kind.FAULT, LinkFailure.UNFIT, sentinel.hostAndPort() + why);
    }

    @Override
    public Optional<RedisSubscription> watch(Vertx vertx, RandomGenerator random, Runnable moved) {
        Channel switches = new Channel("+switch-master", false, LONGEST_MESSAGE, new Watcher(moved));
        return Optional.of(new RedisSubscription(
                vertx, new AnyRedis("a sentinel of \"" + group + "\"", namedSentinels()), random, List.of(switches)));
    }

    List<RedisAddress> namedSentinels() {
        return sentinels.stream()
                .map(sentinel -> sentinel.named(primary.name() + "-sentinel"))
                .toList();
    }

    /**
     * Requests a new lookup of the primary after each failover notice. It also does so whenever the subscription starts
     * or resumes, because notices may have been missed.
     */
    private record Watcher(Runnable moved) implements RedisSubscription.Listener {
        @Override
        public void confirmed() {
            moved.run();
        }

        @Override
        public void lost(LinkFailure cause) {}

        @Override
        public void message(String channel, Buffer payload) {
            moved.run();
        }

        @Override
        public void oversized(String channel, int bytes) {}
    }
}
