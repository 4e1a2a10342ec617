package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The database sessions that a job's processes have opened. A statement can finish and commit after its client was
 * killed, so its session must be killed before the next run starts. Thread-safe.
 */
public interface DatabaseSessions {
    /** Whether this is the database server's address. May block on a name lookup. */
    boolean isDatabase(InetSocketAddress remote);

    /**
     * Kills the sessions of clients that have exited, and waits until the server no longer lists them.
     *
     * @param clients the local addresses of the clients' connections
     * @param deadline a reading of the boot clock; one attempt is made even if it has passed
     * @return whether all of them are gone; never fails
     */
    Future<Boolean> kill(Set<InetSocketAddress> clients, Duration deadline);

    /**
     * One session. A connection that reuses the client's port has a different id.
     *
     * @param client its host and port, as the server names them
     */
    record Session(long id, String client) {}

    /** The sessions of these local addresses, as far as this node's user may see them. */
    Future<Set<Session>> identify(Set<InetSocketAddress> clients);

    /** The visible sessions, and whether each is running a statement. Fails if a replica has answered. */
    Future<Map<Session, Boolean>> list();

    /** Whether the sessions of other users are visible. */
    Future<Boolean> seesAllUsers();

    /** Asks the server to kill a session. Only {@link #list} shows when it has rolled back. */
    Future<?> killSession(Session session);
}
