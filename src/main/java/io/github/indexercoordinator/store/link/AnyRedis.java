package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A list of interchangeable Redis servers. Each new connection goes to the next server in turn. */
public final class AnyRedis implements RedisServer {
    private final String title;
    private final List<RedisAddress> servers;
    private final AtomicInteger next = new AtomicInteger();

    /**
     * Creates a target that rotates through the servers.
     *
     * @param title the name in messages, such as {@code a sentinel of "shop"}
     * @param servers at least one; all must have the same timeout and client name
     */
    public AnyRedis(String title, List<RedisAddress> servers) {
        this.title = title;
        this.servers = List.copyOf(servers);
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public String name() {
        return servers.get(0).name();
    }

    @Override
    public Duration timeout() {
        return servers.get(0).timeout();
    }

    @Override
    public Future<RedisAddress> locate(Vertx vertx) {
        return Future.succeededFuture(servers.get(Math.floorMod(next.getAndIncrement(), servers.size())));
    }
}
