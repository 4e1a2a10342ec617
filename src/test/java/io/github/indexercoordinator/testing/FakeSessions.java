package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A fake of a database server's process list. */
public class FakeSessions implements DatabaseSessions {
    /** Whether each session is running a statement. */
    public final Map<Session, Boolean> sessions = new HashMap<>();

    public final Set<Session> killed = new HashSet<>();
    public final Set<Session> inMaintenance = new HashSet<>();
    public final List<Leftovers> killedLater = new ArrayList<>();
    public boolean hasForeignRoutines;
    public boolean hasProcessPrivilege = true;
    public boolean behindProxy;
    public boolean refusesKills;
    public boolean down;
    public boolean lookupFails;

    @Override
    public Peer classify(InetSocketAddress remote) {
        if (remote.getPort() != 3306) {
            return Peer.OTHER;
        }
        return lookupFails ? Peer.UNKNOWN : Peer.DATABASE;
    }

    /** Each client has a session whose id is its port. */
    @Override
    public Future<Optional<Set<Session>>> identify(Set<InetSocketAddress> clients) {
        return Future.succeededFuture(Optional.of(clients.stream()
                        .map(client -> new Session(client.getPort(), "client"))
                        .collect(Collectors.toSet()))
                .filter(found -> !behindProxy));
    }

    @Override
    public Future<Optional<Set<Session>>> identifyClosed(Set<TcpConnection> connections) {
        return identify(connections.stream().map(TcpConnection::local).collect(Collectors.toSet()));
    }

    @Override
    public Future<Map<Session, Boolean>> list() {
        return Future.succeededFuture(Map.copyOf(sessions));
    }

    @Override
    public void killLater(Leftovers leftovers) {
        killedLater.add(leftovers);
    }

    @Override
    public Future<Boolean> seesAllUsers() {
        return Future.succeededFuture(hasProcessPrivilege);
    }

    @Override
    public Future<Boolean> seesOwnUser() {
        return Future.succeededFuture(hasProcessPrivilege || !hasForeignRoutines);
    }

    @Override
    public Future<Remaining> kill(Set<Session> own) {
        if (down) {
            return Future.failedFuture("no answer");
        }
        own.stream().filter(session -> !inMaintenance.contains(session)).forEach(killed::add);
        return Future.succeededFuture(new Remaining(
                own, own.stream().filter(inMaintenance::contains).findAny(), refusesKills ? own : Set.of()));
    }
}
