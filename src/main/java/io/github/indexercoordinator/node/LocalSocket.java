package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.DoorSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.indexer.RunPings;
import io.github.indexercoordinator.monitor.status.NodeStatus;
import io.github.indexercoordinator.node.socket.LocalSocketVerticle;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * Hosts the Unix socket through which local programs take locks and send triggers. It has its own Vert.x instance and
 * store connections, so that its clients and the node's jobs cannot delay each other.
 */
final class LocalSocket {
    private final LiveConfiguration live;
    private final DoorSettings settings;
    private final HostResources host;
    private final Vertx vertx = NodeVertx.ofLocalSocket();
    private final Servers servers;

    /** @param nodeServers shared only without a lock store, because the locks are then in the node's memory */
    LocalSocket(LiveConfiguration live, DoorSettings settings, HostResources host, Servers nodeServers) {
        this.live = live;
        this.settings = settings;
        this.host = host;
        Configuration configuration = live.current();
        if (StoreConnections.hasSharedStore(configuration)) {
            servers = Servers.of(vertx, configuration, nodeServers.stores().openForSocket(vertx, host.clock()));
        } else {
            servers = nodeServers;
        }
    }

    Vertx vertx() {
        return vertx;
    }

    StoreConnections stores() {
        return servers.stores();
    }

    /** @param nodeContext the context on which triggers are passed to the node */
    Future<?> listen(
            TriggerSources triggers,
            NodeStatus status,
            RunPings pings,
            EventPublisher execHistory,
            LocalSocketVerticle.MissedSlots missedSlots,
            Context nodeContext) {
        HostResources.StatusPage page = host.statusPage().equals(HostResources.StatusPage.NONE)
                ? new SocketStatusText(status, live.redactor(), vertx)
                : host.statusPage();
        return vertx.deployVerticle(new LocalSocketVerticle(
                live,
                settings,
                new LocalSocketVerticle.Stores(
                        stores().locks(), stores().health(), stores().sessions(), execHistory, missedSlots),
                host.launcher(),
                pings,
                host.clock(),
                triggers.parser(),
                triggers.newIntake(),
                nodeContext,
                (jobs, colored) -> page.read(live.current(), servers, jobs, colored)));
    }

    /** Disconnects the clients, which keep their locks until the leases expire, and closes the connections. */
    Future<?> close() {
        return Future.join(vertx.deploymentIDs().stream().map(vertx::undeploy).toList())
                .eventually(servers::close)
                .eventually(vertx::close);
    }
}
