package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.RedisSettings;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.indexer.HeadStart;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.time.VertxTimers;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerRouter;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's {@link FollowUpLoop}. On a node without Redis, it also runs the {@link PendingRunWatch}. */
public final class FollowUpVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(FollowUpVerticle.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    /**
     * Must be shorter than {@link HeadStart#AFTER_FAILURE}, so that other nodes find a retry before the node on which
     * the job failed sends it.
     */
    private static final Duration POLL_INTERVAL_WITHOUT_EVENTS = Duration.ofSeconds(1);

    private final NodeProfile node;
    private final LiveConfiguration live;
    private final LedgerCache ledgers;
    private final LockOperations locks;
    private final TriggerRouter router;
    private final InstantSource wallClock;
    private volatile @Nullable FollowUpLoop loop;

    public FollowUpVerticle(
            NodeProfile node,
            LiveConfiguration live,
            LedgerCache ledgers,
            LockOperations locks,
            TriggerRouter router,
            InstantSource wallClock) {
        this.node = node;
        this.live = live;
        this.ledgers = ledgers;
        this.locks = locks;
        this.router = router;
        this.wallClock = wallClock;
    }

    @Override
    public Future<?> start() {
        boolean receivesEvents = live.current().redis().topology() != RedisSettings.Topology.NONE;
        FollowUpLoop started = new FollowUpLoop(
                node,
                ledgers,
                locks,
                this::send,
                new VertxTimers(vertx),
                wallClock,
                receivesEvents ? POLL_INTERVAL : POLL_INTERVAL_WITHOUT_EVENTS);
        loop = started;
        live.onChange(next -> context.runOnContext(hop -> started.watch(next)));
        started.watch(live.current());
        if (!receivesEvents) {
            new PendingRunWatch(
                            node,
                            () -> live.jobs().values(),
                            ledgers,
                            job -> IndexerVerticle.ledgerChanged(vertx.eventBus(), job),
                            new VertxTimers(vertx))
                    .start();
        }
        return Future.succeededFuture();
    }

    /** Handles an event that any node has published. May be called from any thread. */
    public void onEvent(CoordinatorEvent event) {
        FollowUpLoop started = loop;
        if (started != null && event instanceof Released released) {
            context.runOnContext(hop -> started.onReleased(released));
        }
    }

    private void send(Trigger trigger) {
        router.route(trigger).onFailure(cause -> LOG.debug("no decision on {}; will retry", trigger, cause));
    }

    @Override
    public Future<?> stop() {
        Optional.ofNullable(loop).ifPresent(FollowUpLoop::stop);
        loop = null;
        return Future.succeededFuture();
    }
}
