package io.github.indexercoordinator.node.takeover;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.ProcessTable;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.store.link.DatabaseSessions.Leftovers;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A run whose node process has exited. Successive calls of {@link #advance} verify that the run's processes have
 * exited, then that its SQL statements have ended, and then free its locks. Locks that are left to expire
 * are still freed once they have lapsed in MySQL, so that they need not wait for Redis. Calls must not overlap.
 */
final class OrphanedRun {
    static final String TURNED_OFF = "earlyTakeover is false";

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedRun.class);
    private static final Duration LOG_WAIT_AFTER = Duration.ofSeconds(3);
    private static final Duration LAPSE_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int EMPTY_SEARCHES = 3;
    /**
     * A session must be seen idle this many times, because it also appears idle between two statements that its client
     * sent together.
     */
    private static final int IDLE_OBSERVATIONS = 2;

    private final RunRecord run;
    private final Services node;
    private final Duration foundAt;

    private int emptySearches;
    /** The sessions that existed when the processes had exited, and how often each must still be seen idle. */
    private @Nullable Map<Session, Integer> suspects;

    private boolean leftTableMaintenance;
    private boolean statementsEnded;
    private boolean freed;
    private String waitsFor = "its processes to exit";
    private boolean waitLogged;
    private boolean finished;

    /** When to check next whether the locks have lapsed; null unless they are left to expire. */
    private @Nullable Duration lapseCheckAt;

    /**
     * The services that the restarted node provides.
     *
     * @param allowsEarlyTakeover whether a job's current settings allow an early takeover
     * @param usesNodesAccount whether a job logs in to MySQL with the node's account, which makes its sessions visible
     * @param onFreed notifies the nodes that a run's locks are free
     */
    record Services(
            LockOperations locks,
            Optional<DatabaseSessions> database,
            BootClock clock,
            Predicate<String> allowsEarlyTakeover,
            Predicate<String> usesNodesAccount,
            Consumer<RunRecord> onFreed) {}

    OrphanedRun(RunRecord run, Services node) {
        this.run = run;
        this.node = node;
        foundAt = node.clock().now();
    }

    String runId() {
        return run.processes().runId();
    }

    boolean isFinished() {
        return finished;
    }

    /** Takes the next step. After a failure, call it again. */
    Future<?> advance(ProcessTable processes) {
        if (lapseCheckAt != null) {
            return node.clock().now().compareTo(lapseCheckAt) < 0 ? Future.succeededFuture() : freeIfLapsed();
        }
        Duration waited = node.clock().now().minus(foundAt);
        if (!waitLogged && !freed && waited.compareTo(LOG_WAIT_AFTER) > 0) {
            waitLogged = true;
            log().log("the early takeover of a run is waiting for {}", waitsFor);
        }
        if (waited.compareTo(run.ttl()) > 0) {
            killSessionsLater();
            return freed ? finish() : leaveToExpire("timed out waiting for " + waitsFor);
        }
        if (emptySearches < EMPTY_SEARCHES) {
            emptySearches = isAbsentFrom(processes) ? emptySearches + 1 : 0;
            return Future.succeededFuture();
        }
        if (node.database().isPresent() && !statementsEnded) {
            DatabaseSessions database = node.database().get();
            waitsFor = "MySQL's process list";
            return database.list().compose(sessions -> endStatements(database, sessions));
        }
        waitsFor = "the lock stores";
        return obstacle().isEmpty() ? free() : leaveToExpire(obstacle());
    }

    private void killSessionsLater() {
        boolean processesExited = emptySearches >= EMPTY_SEARCHES;
        if (processesExited && !statementsEnded && !run.sessions().isEmpty()) {
            Leftovers leftovers = new Leftovers(run.job(), runId(), run.sessions(), Set.of());
            node.database().ifPresent(database -> database.killLater(leftovers));
        }
    }

    private boolean isAbsentFrom(ProcessTable processes) {
        try {
            return run.processes().areAbsentFrom(processes);
        } catch (IOException e) {
            LOG.debug("cannot search for the processes of run {}", runId(), e);
            return false;
        }
    }

    private String obstacle() {
        if (leftTableMaintenance) {
            return "it left table maintenance running in MySQL, which cannot be killed safely";
        }
        return node.allowsEarlyTakeover().test(run.job()) ? run.obstacle() : TURNED_OFF;
    }

    /**
     * Kills the run's recorded sessions, even if its locks will not be freed early. The run may have had other
     * sessions, between two samples or through a proxy. The locks are therefore freed only after every statement that
     * was running on the server has ended.
     */
    private Future<?> endStatements(DatabaseSessions database, Map<Session, Boolean> busy) {
        Set<Session> remaining = narrowSuspects(busy);
        waitsFor = "the statements of the MySQL sessions "
                + remaining.stream().map(Session::id).sorted().toList();
        Set<Session> own = run.sessions().stream().filter(busy::containsKey).collect(Collectors.toSet());
        if (!own.isEmpty()) {
            // Version 0.5 also recorded sessions behind a proxy, which may belong to other clients.
            return database.canIdentify()
                    .compose(proved -> proved ? kill(database, own) : leaveToExpire(DatabaseSessions.UNIDENTIFIABLE));
        }
        if (!obstacle().isEmpty()) {
            return leaveToExpire(obstacle());
        }
        if (!remaining.isEmpty()) {
            return Future.succeededFuture();
        }
        Future<Boolean> visible =
                node.usesNodesAccount().test(run.job()) ? database.seesOwnUser() : database.seesAllUsers();
        return visible.compose(complete -> {
            statementsEnded = complete;
            return statementsEnded
                    ? free()
                    : leaveToExpire("the MySQL user needs the PROCESS privilege to check for its statements");
        });
    }

    private Future<Void> kill(DatabaseSessions database, Set<Session> own) {
        return database.kill(own).map(remaining -> {
            leftTableMaintenance |= remaining.inMaintenance().isPresent();
            return null;
        });
    }

    /**
     * Returns the sessions that may still be running one of the run's statements. The process list's TIME column is not
     * used, because it restarts with each statement of a batch or procedure.
     */
    private Set<Session> narrowSuspects(Map<Session, Boolean> busy) {
        if (suspects == null) {
            suspects = busy.keySet().stream()
                    .collect(Collectors.toMap(
                            session -> session, session -> IDLE_OBSERVATIONS, Math::max, HashMap::new));
        }
        suspects.keySet().retainAll(busy.keySet());
        suspects.replaceAll((session, needed) -> busy.getOrDefault(session, true) ? needed : needed - 1);
        suspects.values().removeIf(needed -> needed == 0);
        return suspects.keySet();
    }

    private Future<Void> free() {
        Duration readAt = node.clock().now();
        return node.locks().status(run.job()).compose(status -> {
            List<Holder> held = locksIn(status);
            if (held.isEmpty()) {
                return status.storeErrors().isEmpty() ? finish() : Future.succeededFuture();
            }
            if (held.stream().anyMatch(holder -> wasRenewedAfterRecord(holder, readAt))) {
                return leaveToExpire("its file in the state directory is outdated");
            }
            return Future.join(held.stream()
                            .map(Holder::ownerToken)
                            .distinct()
                            .map(token -> node.locks().expire(run.locks(), token))
                            .toList())
                    .compose(sent -> node.locks().status(run.job()))
                    .compose(after -> report(held, after));
        });
    }

    private List<Holder> locksIn(LockStatus status) {
        return status.holders().values().stream()
                .flatMap(Optional::stream)
                .filter(holder -> holder.ownerToken().equals(run.ownerToken())
                        || holder.ownerToken().equals(OwnerToken.REVOKED + run.ownerToken()))
                .toList();
    }

    private Future<Void> report(List<Holder> before, LockStatus after) {
        Set<String> unconfirmed = new HashSet<>(after.storeErrors().keySet());
        locksIn(after).forEach(holder -> unconfirmed.add(holder.store()));
        if (before.stream().anyMatch(holder -> !unconfirmed.contains(holder.store()))) {
            if (!freed) {
                log().log("freed the locks of a run that died with this node's previous process");
            }
            freed = true;
            node.onFreed().accept(run);
        }
        return unconfirmed.isEmpty() ? finish() : Future.succeededFuture();
    }

    private boolean wasRenewedAfterRecord(Holder holder, Duration readAt) {
        return holder.remainingTtl()
                .map(left -> readAt.plus(left).minus(run.ttl()).compareTo(run.currentUntil()) > 0)
                .orElse(true);
    }

    private Future<Void> leaveToExpire(String reason) {
        log().log("no early takeover for a run of this node's previous process: {}", reason);
        if (emptySearches < EMPTY_SEARCHES || node.locks().stores().grantor().isEmpty()) {
            return finish();
        }
        lapseCheckAt = node.clock().now();
        return Future.succeededFuture();
    }

    private Future<Void> freeIfLapsed() {
        Duration readAt = node.clock().now();
        lapseCheckAt = readAt.plus(LAPSE_CHECK_INTERVAL);
        return node.locks().status(run.job()).compose(status -> {
            List<Holder> held = locksIn(status);
            if (held.stream().anyMatch(holder -> wasRenewedAfterRecord(holder, readAt))) {
                return finish();
            }
            if (held.isEmpty()) {
                return status.storeErrors().containsKey(MysqlLockStore.NAME) ? Future.succeededFuture() : finish();
            }
            // The lease may have lasted longer in Redis than in MySQL.
            boolean leaseEnded = readAt.compareTo(run.currentUntil().plus(run.ttl())) > 0;
            return leaseEnded && held.stream().allMatch(Holder::hasLapsed)
                    ? node.locks()
                            .expire(run.locks(), held.get(0).ownerToken())
                            .onSuccess(sent -> node.onFreed().accept(run))
                            .mapEmpty()
                    : Future.succeededFuture();
        });
    }

    private Future<Void> finish() {
        finished = true;
        return Future.succeededFuture();
    }

    private LoggingEventBuilder log() {
        return LogLine.at(LOG, Level.INFO).addKeyValue("indexer", run.job()).addKeyValue("run", runId());
    }
}
