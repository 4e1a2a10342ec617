package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.store.link.DatabaseSessions.Leftovers;
import io.github.indexercoordinator.store.link.DatabaseSessions.Remaining;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Kills, in the background, the MySQL sessions that a stopped run has left. After a network partition, the server does
 * not notice for hours that their client has exited, and keeps their row locks. The attempts end when no session is
 * left that can be identified and killed, after {@link #LIMIT}, or when the connection to the server is closed.
 */
final class SessionCleanup {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    /** Well beyond the defaults of TCP keepalive (2 h) and {@code wait_timeout} (8 h). */
    static final Duration LIMIT = Duration.ofHours(24);

    private static final Logger LOG = LoggerFactory.getLogger(SessionCleanup.class);
    /**
     * The cleanup gives up after this many attempts that could not identify sessions. Just after a partition, a failed
     * name lookup can make a direct route appear to go through a proxy.
     */
    private static final int MAX_INCONCLUSIVE_ANSWERS = 12;

    private final Server server;
    private final BootClock clock;
    private final Duration startedAt;
    private Leftovers leftovers;
    private int inconclusiveAnswers;
    private boolean killLogged;

    /** What the cleanup needs from the connection to the server. */
    interface Server {
        /** See {@link MysqlSessions#findOrphans}. */
        Future<Optional<Set<Session>>> findOrphans(Leftovers leftovers, Duration age);

        Future<Remaining> kill(Set<Session> sessions);

        /** Runs an action after a delay, unless the connection is closed by then. */
        void after(Duration delay, Runnable action);
    }

    SessionCleanup(Leftovers leftovers, Server server, BootClock clock) {
        this.leftovers = leftovers;
        this.server = server;
        this.clock = clock;
        startedAt = clock.now();
    }

    void start() {
        server.after(INTERVAL, this::attempt);
    }

    private void attempt() {
        Duration age = clock.now().minus(startedAt);
        if (age.compareTo(LIMIT) > 0) {
            log(Level.WARN).log("gave up killing the MySQL sessions of a stopped run; they may still hold row locks");
            return;
        }
        server.findOrphans(leftovers, age).compose(this::kill).onComplete(finished -> {
            if (finished.failed() || !finished.result()) {
                server.after(INTERVAL, this::attempt);
            }
        });
    }

    /** Kills the sessions that were found, and returns whether the cleanup is finished. */
    private Future<Boolean> kill(Optional<Set<Session>> found) {
        if (found.isEmpty()) {
            inconclusiveAnswers++;
            return Future.succeededFuture(inconclusiveAnswers >= MAX_INCONCLUSIVE_ANSWERS);
        }
        Set<Session> orphans = found.get();
        if (orphans.isEmpty()) {
            return Future.succeededFuture(true);
        }
        leftovers = new Leftovers(leftovers.job(), leftovers.runId(), orphans, Set.of());
        if (!killLogged) {
            killLogged = true;
            List<Long> ids = orphans.stream().map(Session::id).sorted().toList();
            log(Level.INFO).addKeyValue("sessions", ids).log("killing the MySQL sessions that a stopped run has left");
        }
        return server.kill(orphans).map(remaining -> remaining.refused().containsAll(remaining.sessions()));
    }

    private LoggingEventBuilder log(Level level) {
        return LogLine.at(LOG, level).addKeyValue("indexer", leftovers.job()).addKeyValue("run", leftovers.runId());
    }
}
