package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A database server's process list. */
public class FakeSessions implements DatabaseSessions {
    /** Whether each session is running a statement. */
    public final Map<Session, Boolean> sessions = new HashMap<>();

    public final Set<Session> killed = new HashSet<>();
    public boolean hasProcessPrivilege = true;

    @Override
    public boolean isDatabase(InetSocketAddress remote) {
        return remote.getPort() == 3306;
    }

    @Override
    public Future<Boolean> kill(Set<InetSocketAddress> clients, Duration deadline) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Set<Session>> identify(Set<InetSocketAddress> clients) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Map<Session, Boolean>> list() {
        return Future.succeededFuture(Map.copyOf(sessions));
    }

    @Override
    public Future<Boolean> seesAllUsers() {
        return Future.succeededFuture(hasProcessPrivilege);
    }

    @Override
    public Future<?> killSession(Session session) {
        killed.add(session);
        return Future.succeededFuture();
    }
}
