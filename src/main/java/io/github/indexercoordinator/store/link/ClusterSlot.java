package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Redis Cluster primary that serves the hash slot of the coordinator's keys, which all share one slot. For each new
 * connection, all configured cluster nodes are queried in parallel, and the first successful reply is used. If that
 * reply is stale, the server responds with {@code MOVED}, which closes the connection.
 *
 * @param nodes some of the cluster's nodes, or the cluster's single endpoint
 * @param key any key in the slot
 */
public record ClusterSlot(List<RedisAddress> nodes, String key) implements RedisServer {
    @Override
    public String title() {
        return "the primary of the cluster's slot for \"" + key + "\"";
    }

    @Override
    public String name() {
        return nodes.get(0).name();
    }

    @Override
    public Duration timeout() {
        return nodes.get(0).timeout();
    }

    @Override
    public Future<RedisAddress> locate(Vertx vertx) {
        List<Future<RedisAddress>> answers =
                nodes.stream().map(node -> ask(vertx, node)).toList();
        return Future.any(answers)
                .map(any -> answers.stream()
                        .filter(Future::succeeded)
                        .findFirst()
                        .orElseThrow()
                        .result())
                .recover(allFailed -> Future.failedFuture(LinkFailure.combine(answers.stream()
                        .map(answer -> RedisErrors.of(answer.cause()))
                        .toList())));
    }

    private Future<RedisAddress> ask(Vertx vertx, RedisAddress node) {
        return RedisSession.once(vertx, node, session -> {
                    Future<@Nullable Response> slot = session.send(
                            Request.cmd(Command.CLUSTER).arg("KEYSLOT").arg(key));
                    Future<@Nullable Response> owners =
                            session.send(Request.cmd(Command.CLUSTER).arg("SLOTS"));
                    return Future.all(slot, owners).compose(both -> owner(node, slot.result(), owners.result()));
                })
                .recover(cause -> Future.failedFuture(refusal(node, RedisErrors.of(cause))));
    }

    private Future<RedisAddress> owner(RedisAddress node, @Nullable Response slot, @Nullable Response owners) {
        if (slot != null && owners != null) {
            for (Response range : owners) {
                boolean ours = range.get(0).toInteger() <= slot.toInteger()
                        && slot.toInteger() <= range.get(1).toInteger();
                if (ours) {
                    return Future.succeededFuture(addressOf(range.get(2), node));
                }
            }
        }
        return Future.failedFuture(
                LinkFailure.notSent(node.hostAndPort() + " reports no primary for the hash slot of the lock keys"));
    }

    private static RedisAddress addressOf(Response primary, RedisAddress asked) {
        Response host = primary.get(0);
        int port = primary.get(1).toInteger();
        if (host == null) { // cluster-preferred-endpoint-type is unknown-endpoint
            return asked.atPort(port);
        }
        // A single-node cluster reports an empty host, and the port that it reports may be behind port forwarding.
        return host.toString().isEmpty() ? asked : asked.at(host.toString(), port);
    }

    private static LinkFailure refusal(RedisAddress node, LinkFailure cause) {
        return String.valueOf(cause.getMessage()).contains("cluster support disabled")
                ? new LinkFailure(Kind.FAULT, LinkFailure.UNFIT, node.hostAndPort() + " is not in cluster mode")
                : cause;
    }
}
