package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.testing.FakeSessions;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The server on which a stopped command leaves table maintenance running. A session's id is its command's port. */
final class Database extends FakeSessions {
    private final Checker checker;

    Database(Checker checker, Fleet fleet) {
        behindProxy = fleet.hasProxy();
        this.checker = checker;
    }

    @Override
    public Future<Remaining> kill(Set<Session> sessions) {
        Set<Session> left = sessions.stream().filter(this::isInMaintenance).collect(Collectors.toSet());
        Optional<Session> any = left.stream().findAny();
        return Future.succeededFuture(new Remaining(left, any, Set.of()));
    }

    private boolean isInMaintenance(Session session) {
        return checker.commands().anyMatch(command -> command.port == session.id() && command.hasStatement());
    }
}
