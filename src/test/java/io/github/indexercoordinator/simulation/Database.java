package io.github.indexercoordinator.simulation;

import io.github.indexercoordinator.testing.FakeSessions;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A simulated database in which a stopped command leaves a table maintenance statement that cannot be killed. A
 * session's id is the local port of its command.
 */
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
