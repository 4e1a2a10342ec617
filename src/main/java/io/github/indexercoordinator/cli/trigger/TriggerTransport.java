package io.github.indexercoordinator.cli.trigger;

import io.github.indexercoordinator.cli.client.EventFeed;
import io.github.indexercoordinator.cli.client.NodeClient;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.lock.AwaitedByRun;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.NodeApiHistory;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The connections of {@code trigger}: Redis, the lock stores and one node. Used on the command's event loop. */
final class TriggerTransport {
    private final Vertx vertx;
    private final Configuration configuration;
    private final BootClock clock;
    private final TriggerRequest request;
    private final NodeTarget target;
    // The connections are opened on first use, because most calls do not need all of them and startup dominates a
    // call's duration.
    private @Nullable Servers servers;
    private @Nullable NodeClient node;
    private @Nullable EventFeed feed;
    private Future<?> lastRequest = Future.succeededFuture();

    TriggerTransport(
            Vertx vertx, Configuration configuration, BootClock clock, TriggerRequest request, NodeTarget target) {
        this.vertx = vertx;
        this.configuration = configuration;
        this.clock = clock;
        this.request = request;
        this.target = target;
    }

    private Servers servers() {
        if (servers == null) {
            servers = Servers.ofCommand(vertx, configuration, clock);
        }
        return servers;
    }

    /** Subscribes to the fleet's events. Fails only if Redis does not match the configuration. */
    Future<Void> subscribe(Consumer<JsonObject> listener) {
        // Polling the ledger makes up for events that are missed, or for a subscription that fails.
        Future<EventFeed> opened =
                EventFeed.open(vertx, configuration, listener, missed -> {}).onSuccess(subscribed -> feed = subscribed);
        return Future.all(servers().stores().redis().checkSetup(), opened.otherwiseEmpty())
                .mapEmpty();
    }

    /**
     * Publishes the trigger on every Redis server. Completes with the largest number of subscribers on any one server.
     */
    Future<Long> publish() {
        return servers().stores().redis().connected().compose(up -> {
            List<Future<Long>> counts =
                    servers().stores().redis().all().stream().map(this::publish).toList();
            return Future.join(counts)
                    .transform(all -> counts.stream()
                            .filter(Future::succeeded)
                            .max(Comparator.comparing(Future::result))
                            .orElse(counts.get(0)));
        });
    }

    private Future<Long> publish(RedisLink redis) {
        String message = RedisConnections.eventNames(configuration)
                .tag()
                .addTo(request.messageAt(clock.now()).encode());
        return redis.send(Request.cmd(Command.PUBLISH).arg(channel()).arg(message))
                .map(count -> count == null ? 0L : count.toLong());
    }

    String channel() {
        return configuration.namespace() + configuration.triggers().channel();
    }

    /** Sends the trigger over HTTP, one job at a time, so that jobs start in the order in which they were named. */
    Future<Optional<JsonObject>> askNode(String job) {
        NodeClient client = node == null ? new NodeClient(vertx, target, configuration.fleet()) : node;
        node = client;
        Future<Optional<JsonObject>> decision =
                lastRequest.transform(previous -> client.trigger(job, request.bodyAt(clock.now())));
        lastRequest = decision;
        return decision;
    }

    Future<LockStatus> status(String job) {
        return StoreConnections.hasSharedStore(configuration)
                ? servers()
                        .stores()
                        .connected()
                        .transform(tried -> servers().stores().operations().status(job))
                : Future.failedFuture("the locks are in the node's memory");
    }

    /** Lets the job start even if a deployment is waiting for this command's caller. */
    Future<?> markAwaited(String job) {
        return status(job).compose(read -> AwaitedByRun.mark(servers().stores().operations(), job));
    }

    Future<TriggerState> state(String job) {
        String path = "/api/indexers/" + job + "?triggerId=" + NodeClient.encode(request.id());
        return status(job)
                .map(status -> TriggerState.of(
                        status, request.id(), configuration.triggers().remember()))
                .recover(down -> fromNode(client -> client.get(path))
                        .compose(status -> status.getValue("held") instanceof Boolean
                                ? Future.succeededFuture(TriggerState.of(status))
                                : Future.failedFuture(down)));
    }

    Future<History.Page> history(String job, TriggerState state) {
        // The margin covers clock differences, and usually includes the run before the trigger.
        Instant since = state.wanted()
                .map(fence -> Instant.ofEpochMilli(fence / 1000).minus(Duration.ofHours(1)))
                .orElseGet(() -> Instant.now().minus(configuration.triggers().remember()));
        History.Query query = new History.Query(Optional.of(job), since, Limits.HISTORY_EVENTS, /* skips= */ false);
        History ofNode = new NodeApiHistory(path -> fromNode(client -> client.find(path)));
        return servers()
                .history(new FleetHistory.Local(Optional.empty(), ofNode, "one node's events", Optional.empty()))
                .read(query);
    }

    private <T> Future<T> fromNode(Function<NodeClient, Future<T>> read) {
        return node == null ? Future.failedFuture("the trigger was not sent over HTTP") : read.apply(node);
    }

    /** Disconnects from Redis and MySQL. A later read connects again. Never fails. */
    Future<Void> close() {
        Future<Void> closed = Future.join(
                        feed == null ? Future.succeededFuture() : feed.close(),
                        servers == null ? Future.succeededFuture() : servers.close())
                .mapEmpty();
        feed = null;
        servers = null;
        return closed;
    }
}
