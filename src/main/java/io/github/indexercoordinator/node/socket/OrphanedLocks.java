package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.node.socket.Lifelines.Liveness;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the locks of clients that were connected before the node restarted, until each client reconnects or dies. Used
 * from the socket's context.
 */
final class OrphanedLocks {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedLocks.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final BootClock clock;
    private final Lifelines lifelines;
    private final Set<Orphan> orphans = new HashSet<>();

    private final class Orphan {
        private final ClientLock lock;
        private final ClientIdentity client;
        private final RepeatingTimer checks = new RepeatingTimer(
                new VertxTimers(vertx), "the check of a socket client", () -> CHECK_INTERVAL, () -> check(this));
        /**
         * The time until which the locks are kept if the client is not seen alive. It is never earlier than the
         * deadline that the client was given.
         */
        private Duration keepUntil;
        /** Until the client is seen alive, an unlocked lifeline may only mean that the client never locked it. */
        private boolean seenAlive;

        Orphan(ClientLock lock, ClientLockFiles.Entry entry) {
            this.lock = lock;
            client = entry.client();
            keepUntil = entry.until();
            seenAlive = client.visible();
        }
    }

    OrphanedLocks(Vertx vertx, BootClock clock, Lifelines lifelines) {
        this.vertx = vertx;
        this.clock = clock;
        this.lifelines = lifelines;
    }

    void resumeAll(ClientLockFiles files, SocketLocks locks) throws IOException {
        for (ClientLockFiles.Entry entry : files.load()) {
            boolean dead = entry.client().visible() && entry.client().process().isEmpty();
            if (dead || entry.isOver(clock.now())) {
                files.delete(entry.token());
            } else {
                resume(entry, locks);
            }
        }
        lifelines.removeAllExcept(
                orphans.stream().map(orphan -> orphan.client.lifeline()).toList());
    }

    private void resume(ClientLockFiles.Entry entry, SocketLocks locks) {
        try {
            Orphan orphan = new Orphan(locks.resume(entry), entry);
            orphans.add(orphan);
            orphan.checks.startNow();
        } catch (IllegalArgumentException badNames) {
            LOG.warn("the hold file of {} is corrupt: {}", entry.token(), badNames.getMessage());
        }
    }

    /** Returns the locks of a client that has reconnected, and stops watching it. */
    Optional<ClientLock> adopt(ClientIdentity client) {
        Optional<Orphan> found = orphans.stream()
                .filter(orphan -> orphan.client.sameClient(client))
                .findFirst();
        found.ifPresent(this::stopWatching);
        return found.map(orphan -> orphan.lock);
    }

    private void stopWatching(Orphan orphan) {
        orphans.remove(orphan);
        orphan.checks.cancel();
    }

    private Future<?> check(Orphan orphan) {
        return liveness(orphan.client).map(liveness -> {
            if (orphans.contains(orphan)) {
                checked(orphan, liveness);
            }
            return null;
        });
    }

    private void checked(Orphan orphan, Liveness liveness) {
        if (orphan.lock.over() || (liveness == Liveness.GONE && orphan.seenAlive)) {
            release(orphan);
            return;
        }
        if (liveness == Liveness.ALIVE) {
            orphan.seenAlive = true;
            orphan.keepUntil = Collections.max(List.of(orphan.keepUntil, orphan.lock.until()));
        } else if (clock.now().compareTo(orphan.keepUntil) > 0) {
            LOG.warn(
                    "releasing {}: the client has not reconnected since the node restarted, and {}",
                    orphan.lock.names(),
                    liveness == Liveness.GONE
                            ? "does not hold its lifeline"
                            : "its lifeline cannot be checked (is flock installed?)");
            release(orphan);
        }
    }

    private Future<Liveness> liveness(ClientIdentity client) {
        if (client.visible()) {
            return Future.succeededFuture(client.process().isPresent() ? Liveness.ALIVE : Liveness.GONE);
        }
        return Future.fromCompletionStage(
                        FileAccess.to(lifelines.directory()).start(() -> lifelines.probe(client.lifeline())),
                        vertx.getOrCreateContext())
                .otherwise(Liveness.UNKNOWN);
    }

    private void release(Orphan orphan) {
        stopWatching(orphan);
        orphan.lock.releaseWithoutResult().onSuccess(free -> lifelines.remove(orphan.client.lifeline()));
    }
}
