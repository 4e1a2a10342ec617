package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.link.DatabaseSessions.Leftovers;
import io.github.indexercoordinator.store.link.DatabaseSessions.Remaining;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the attempts to kill a stopped run's sessions are repeated, and when they end. */
final class SessionCleanupTest {
    private static final Session OWN = new Session(5, "10.0.0.1:40000");

    private final VirtualTime time = new VirtualTime();
    private final List<Session> killed = new ArrayList<>();
    private Future<Optional<Set<Session>>> found = Future.failedFuture("no answer");
    private Set<Session> refused = Set.of();

    private final class FakeServer implements SessionCleanup.Server {
        @Override
        public Future<Optional<Set<Session>>> findOrphans(Leftovers leftovers, Duration age) {
            return found;
        }

        @Override
        public Future<Remaining> kill(Set<Session> sessions) {
            killed.addAll(sessions);
            return Future.succeededFuture(new Remaining(sessions, Optional.empty(), refused));
        }

        @Override
        public void after(Duration delay, Runnable action) {
            time.after(delay, action);
        }
    }

    @BeforeEach
    void start() {
        new SessionCleanup(new Leftovers("work", "1", Set.of(OWN), Set.of()), new FakeServer(), time).start();
    }

    @Test
    void sessionCleanupResumesAfterALongOutageUntilTheSessionIsGone() {
        time.advance(Duration.ofHours(3));
        found = Future.succeededFuture(Optional.of(Set.of(OWN)));
        time.advance(SessionCleanup.INTERVAL.multipliedBy(2));
        assertThat(killed).containsExactly(OWN, OWN);

        found = Future.succeededFuture(Optional.of(Set.of()));
        time.advance(SessionCleanup.INTERVAL);

        assertThat(killed).hasSize(2);
        assertThat(time.armed()).isZero();
    }

    @Test
    void sessionCleanupEndsIfTheServerNeverReturns() {
        time.advance(SessionCleanup.LIMIT.plus(SessionCleanup.INTERVAL));

        assertThat(time.armed()).isZero();
    }

    @Test
    void sessionCleanupEndsIfTheKillIsRefused() {
        found = Future.succeededFuture(Optional.of(Set.of(OWN)));
        refused = Set.of(OWN);

        time.advance(SessionCleanup.INTERVAL);

        assertThat(time.armed()).isZero();
    }

    @Test
    void sessionCleanupEndsAfterAMinuteBehindAProxy() {
        found = Future.succeededFuture(Optional.empty());

        time.advance(Duration.ofSeconds(30));
        assertThat(time.armed()).isOne();
        time.advance(Duration.ofSeconds(30));

        assertThat(time.armed()).isZero();
        assertThat(killed).isEmpty();
    }
}
