package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.guard.TcpConnection;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The database sessions that a job's processes have opened. A statement can finish and commit after its client was
 * killed, so its session must be killed before the next run starts. Thread-safe.
 */
public interface DatabaseSessions {
    /** Explains an empty result of {@link #identify}. */
    String UNIDENTIFIABLE = "this node cannot identify a job's MySQL sessions, as happens behind a proxy or NAT";

    /** Whether a failure means that this node's database user lacks a privilege, so that a retry cannot help. */
    static boolean isRefusal(Throwable cause) {
        return cause instanceof LinkFailure failure && Set.of("1095", "1227").contains(failure.code());
    }

    /** What is at the remote end of a connection. */
    enum Peer {
        DATABASE,
        OTHER,
        /** The port is the database's, but the lookup of the database's name has failed. */
        UNKNOWN
    }

    /** Compares an address with the database server's. May block on a name lookup. */
    Peer classify(InetSocketAddress remote);

    /** Whether this is known to be the database server's address. May block on a name lookup. */
    default boolean isDatabase(InetSocketAddress remote) {
        return classify(remote) == Peer.DATABASE;
    }

    /**
     * One session. The id distinguishes it from a later connection that reuses the client's port. The host is no part
     * of its identity: while a routine or trigger of another account runs, the server lists that account's host.
     *
     * @param client the client's host and port, as shown in the process list
     */
    record Session(long id, String client) {
        /** The client's port; empty for a Unix socket. */
        String port() {
            int colon = client.lastIndexOf(':');
            return colon < 0 ? "" : client.substring(colon + 1);
        }

        boolean hasPortOf(InetSocketAddress address) {
            return port().equals(Integer.toString(address.getPort()));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Session session && id == session.id && port().equals(session.port());
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    /**
     * The sessions of open connections with these local addresses, as far as this node's user may see them.
     *
     * @return empty if the server does not see this host's addresses and ports, so that neither a match nor its absence
     *     proves anything
     */
    Future<Optional<Set<Session>>> identify(Set<InetSocketAddress> clients);

    /**
     * As {@link #identify}, for the connections of processes that have exited. Ignores a connection that another
     * process has opened again. Fails with a {@link #isRefusal refusal} if this node's user may not see all sessions.
     * The result is also empty if a statement in another account's routine may come from one of these connections.
     */
    Future<Optional<Set<Session>>> identifyClosed(Set<TcpConnection> connections);

    /** Whether {@link #identify} can identify sessions from this host. */
    default Future<Boolean> canIdentify() {
        return identify(Set.of()).map(Optional::isPresent);
    }

    /**
     * Maps each visible session, except the one that runs this query, to whether it is running a statement. Fails if
     * the list comes from a read-only server.
     */
    Future<Map<Session, Boolean>> list();

    /** Whether the sessions of other users are visible. */
    Future<Boolean> seesAllUsers();

    /**
     * Whether the sessions of this node's own user are always visible. Without {@link #seesAllUsers}, a session is
     * hidden while it runs a routine or trigger of another account.
     */
    Future<Boolean> seesOwnUser();

    /**
     * The sessions that the server still had when {@link #kill} was called.
     *
     * @param inMaintenance a session whose statement must finish, because an interruption would damage a table
     * @param refused the sessions that this node's user may not kill
     */
    record Remaining(Set<Session> sessions, Optional<Session> inMaintenance, Set<Session> refused) {
        public static final Remaining NONE = new Remaining(Set.of(), Optional.empty(), Set.of());
    }

    /**
     * Kills these sessions, except where that would damage a table. A rollback takes time, so repeat the call until no
     * session remains.
     */
    Future<Remaining> kill(Set<Session> sessions);

    /**
     * The sessions that a run may have left on the server after all of its processes have exited.
     *
     * @param unidentified the connections whose sessions may be missing from {@code sessions}
     */
    record Leftovers(String job, String runId, Set<Session> sessions, Set<TcpConnection> unidentified) {}

    /**
     * Keeps trying to kill these sessions in the background, for a limited time. The attempts continue if the job is
     * removed, and do not delay this process's exit.
     */
    default void killLater(Leftovers leftovers) {}
}
