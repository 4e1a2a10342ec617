package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops a run whose database session remains, for example because a proxy hides it or the server refuses the kill. */
final class StatementWaitTest {
    private final FakeSessions database = new FakeSessions();
    private final VirtualFleet fleet;

    StatementWaitTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    private void startRun() throws Exception {
        startRun("");
    }

    /** The last renewal is 2 s into the run, so the lock expires after 17 s. */
    private void startRun(String settings) throws Exception {
        fleet.useDatabase(database);
        fleet.start("""
                lock: { ttl: 15s, heartbeat: 2s, killGrace: 1s }
                jobs: { work: { timeout: 3s, onInterrupt: repeat, whenBusy: queue%s } }
                """.formatted(settings), "web1", "web2");
        fleet.trigger("web1", "work", "first");
        fleet.command(0).connect(3306);
        fleet.command(0).stopped().onSuccess(stopped -> fleet.command(0).ended(143));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timeoutIsStoredWellBeforeTheLockExpires(boolean behindProxy) throws Exception {
        database.behindProxy = behindProxy;
        startRun();

        fleet.advanceSeconds(behindProxy ? 3 : 13);

        assertThat(fleet.ledger("work").last().info().outcome()).isEqualTo(RunOutcome.TIMED_OUT);
        assertThat(fleet.store().owner("work")).startsWith("web1");
        fleet.advanceSeconds(60);
        assertThat(fleet.runs()).containsExactly("work@web1#1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void queuedRunStartsWhenTheLockExpires(boolean behindProxy) throws Exception {
        database.behindProxy = behindProxy;
        startRun();
        fleet.trigger("web1", "work", "second");

        fleet.advanceSeconds(16);
        assertThat(fleet.runs()).hasSize(1);
        fleet.advanceSeconds(3);
        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void nodeBehindAProxyStopsAtOnceAndItsRunIsRepeatedAfterLockExpiry() throws Exception {
        database.behindProxy = true;
        startRun();
        fleet.advanceSeconds(2);

        Future<Void> stopped = fleet.job("web1", "work").stop();
        fleet.job("web1", "work").interrupt();

        assertThat(stopped.succeeded()).isTrue();
        fleet.advanceSeconds(14);
        assertThat(fleet.runs()).hasSize(1);
        fleet.advanceSeconds(4);
        assertThat(fleet.runs()).hasSize(2).last().asString().startsWith("work@web2");
    }

    /** An {@code exec} has no other way to publish its result. */
    @Test
    void resultOfALockThatIsLeftToExpireIsPublishedWithItsWrite() throws Exception {
        database.behindProxy = true;
        fleet.store().publishesEvents = true;
        startRun();
        fleet.advanceSeconds(3);

        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(fleet.store().publishedEvents).containsExactly("lock-won", "released");
    }

    @Test
    void freeingTheLockOfAnEndedRunKeepsItsResultAndRetry() throws Exception {
        database.behindProxy = true;
        startRun(", retries: [5s]");
        fleet.advanceSeconds(3);

        String owner = fleet.store().owner("work");
        LockEvent event = new LockEvent(owner, "work", "lock-revoked", "{}", false);
        Future<Revocation> freed = fleet.operations().revoke(new Revoke(List.of("work"), owner, true, "ops", event));

        assertThat(freed.result()).isInstanceOf(Revocation.Revoked.class);
        assertThat(fleet.ledger("work").last().info().outcome()).isEqualTo(RunOutcome.TIMED_OUT);
        fleet.advanceSeconds(9);
        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void lockIsKeptUntilTheDatabaseReportsTheEndOfMaintenance() throws Exception {
        database.inMaintenance.add(new Session(50_000, "client"));
        startRun();
        fleet.advanceSeconds(4);

        database.down = true;
        fleet.advanceSeconds(60);
        assertThat(fleet.store().owner("work")).startsWith("web1");

        database.down = false;
        database.inMaintenance.clear();
        fleet.advanceSeconds(60);
        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.ledger("work").last().info().outcome()).isEqualTo(RunOutcome.TIMED_OUT);
    }

    @Test
    void refusedKillEndsTheWaitOnlyAfterMaintenance() throws Exception {
        database.refusesKills = true;
        database.inMaintenance.add(new Session(50_000, "client"));
        startRun();
        fleet.advanceSeconds(60);
        assertThat(fleet.published("released", "outcome")).isEmpty();

        database.inMaintenance.clear();
        fleet.advanceSeconds(1);

        assertTimedOutOnceWithTheLockLeftToExpire();
    }

    @Test
    void killOfSessionsIsRetriedWhileTheDatabaseIsDown() throws Exception {
        database.down = true;
        startRun();
        fleet.advanceSeconds(6);

        database.down = false;
        fleet.advanceSeconds(1);

        assertThat(database.killed).hasSize(1);
        assertThat(fleet.published("released", "outcome")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"expiry", "revocation", "exit"})
    void sessionsAreKilledLaterIfTheWaitEndsWithoutTheDatabase(String end) throws Exception {
        database.down = true;
        startRun();
        fleet.advanceSeconds(4);
        assertThat(database.killedLater).isEmpty();

        if (end.equals("revocation")) {
            String owner = fleet.store().owner("work");
            LockEvent event = new LockEvent(owner, "work", "lock-revoked", "{}", false);
            var unused = fleet.operations().revoke(new Revoke(List.of("work"), owner, true, "ops", event));
        } else if (end.equals("exit")) {
            fleet.job("web1", "work").abandonStatements();
        }
        fleet.advanceSeconds(end.equals("expiry") ? 14 : 1);

        assertThat(database.killedLater)
                .singleElement()
                .satisfies(left -> assertThat(left.sessions()).containsExactly(new Session(50_000, "client")));
    }

    @Test
    void connectionOpenedAfterTheLastRenewalIsKilledAfterAGuardStop() throws Exception {
        fleet.useDatabase(database);
        fleet.start("lock: { ttl: 15s, heartbeat: 2s, killGrace: 1s }\njobs: { work: {} }", "web1");
        fleet.trigger("web1", "work", "first");
        fleet.command(0).connect(3306);
        fleet.command(0).stopped().onSuccess(stopped -> fleet.command(0).ended(143));
        database.down = true;
        fleet.store().unreachable = true;
        fleet.advanceSeconds(10);

        fleet.command(0).scansAs(Future.succeededFuture(Set.of()));
        fleet.advanceSeconds(10);

        assertThat(database.killedLater).hasSize(1);
    }

    @Test
    void refusedKillIsNotRepeatedLater() throws Exception {
        database.refusesKills = true;
        startRun();

        fleet.advanceSeconds(60);

        assertThat(database.killedLater).isEmpty();
    }

    @Test
    void stoppingNodeRenewsDuringMaintenanceUntilItMustExit() throws Exception {
        database.inMaintenance.add(new Session(50_000, "client"));
        startRun();
        fleet.advanceSeconds(4);
        Future<Void> stopped = fleet.job("web1", "work").stop();
        fleet.job("web1", "work").interrupt();
        fleet.advanceSeconds(60);
        assertThat(stopped.isComplete()).isFalse();

        fleet.job("web1", "work").abandonStatements();

        assertThat(stopped.succeeded()).isTrue();
        assertTimedOutOnceWithTheLockLeftToExpire();
    }

    @Test
    void runThatEndsAfterTheExitDeadlineStillGetsOneKill() throws Exception {
        startRun();
        fleet.job("web1", "work").abandonStatements();

        fleet.advanceSeconds(3);

        assertThat(database.killed).hasSize(1);
        assertTimedOutOnceWithTheLockLeftToExpire();
    }

    @Test
    void failedConnectionScanLeavesTheLockToExpire() throws Exception {
        startRun();
        fleet.command(0).scansAs(Future.failedFuture("too many open files"));

        fleet.advanceSeconds(3);

        assertTimedOutOnceWithTheLockLeftToExpire();
    }

    @Test
    void scanThatEndsAfterTheSignalLeavesTheLockToExpire() throws Exception {
        startRun();
        Promise<Set<TcpConnection>> scan = Promise.promise();
        fleet.command(0).scansAs(scan.future());

        fleet.advanceSeconds(5);
        scan.complete(Set.of());

        assertTimedOutOnceWithTheLockLeftToExpire();
    }

    @Test
    void slowScanWithoutConnectionsReleasesTheLock() throws Exception {
        startRun();
        Promise<Set<TcpConnection>> scan = Promise.promise();
        fleet.command(0).scansAs(scan.future());

        fleet.advanceSeconds(4);
        scan.complete(Set.of());

        assertThat(fleet.store().owner("work")).isEmpty();
    }

    @Test
    void knownSessionsAreKilledAfterAFailedScan() throws Exception {
        startRun();
        fleet.advanceSeconds(2);
        fleet.command(0).scansAs(Future.failedFuture("too many open files"));

        fleet.advanceSeconds(1);

        assertThat(database.killed).hasSize(1);
    }

    private void assertTimedOutOnceWithTheLockLeftToExpire() {
        assertThat(fleet.ledger("work").last().info().outcome()).isEqualTo(RunOutcome.TIMED_OUT);
        assertThat(fleet.store().owner("work")).startsWith("web1");
        fleet.advanceSeconds(60);
        assertThat(fleet.store().owner("work")).isEmpty();
        assertThat(fleet.runs()).hasSize(1);
    }
}
