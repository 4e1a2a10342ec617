package io.github.indexercoordinator.indexer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RunConnectionsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetSocketAddress DATABASE = new InetSocketAddress(LOOPBACK, 3306);
    private static final InetSocketAddress CLIENT = new InetSocketAddress(LOOPBACK, 2);

    private final VirtualTime time = new VirtualTime();
    private final FakeSessions sessions = new FakeSessions();
    private final Command command = new Command();
    private final RunConnections connections = new RunConnections(Optional.of(sessions), time);

    private static final class Command implements GuardedProcess {
        private Promise<Set<TcpConnection>> scan = Promise.promise();
        private boolean stopped;

        @Override
        public Future<Set<TcpConnection>> connections() {
            return scan.future();
        }

        void completeScanWith(InetSocketAddress local, InetSocketAddress remote) {
            scan.complete(Set.of(new TcpConnection(local, remote)));
            scan = Promise.promise();
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public void extend(GuardTerm term) {}

        @Override
        public void signal(String name) {}

        @Override
        public Future<Ending> ended() {
            return Future.failedFuture("not asked for here");
        }
    }

    @Test
    void sessionIsIdentifiedWhileItsConnectionIsOpen() {
        connections.record(command);
        command.completeScanWith(CLIENT, DATABASE);
        assertEquals(Set.of(new Session(CLIENT.getPort(), "client")), connections.sessions());
        assertEquals(Set.of(), connections.unidentified());
    }

    @Test
    @Tag("gate")
    void runThatReconnectsOftenKeepsItsNewestAndItsOpenSessions() {
        TcpConnection lasting = new TcpConnection(CLIENT, DATABASE);
        for (int port = 10_000; port <= 15_000; port++) {
            connections.record(command);
            command.scan.complete(Set.of(lasting, new TcpConnection(new InetSocketAddress(LOOPBACK, port), DATABASE)));
            command.scan = Promise.promise();
        }
        assertTrue(connections.sessions().size() < 2000);
        assertTrue(connections.sessions().contains(new Session(CLIENT.getPort(), "client")));
        assertTrue(connections.sessions().contains(new Session(14_900, "client")));
    }

    @Test
    void connectionThatOpensDuringASlowLookupIsRecordedBeforeTheSignal() {
        FakeSessions slow = new FakeSessions() {
            @Override
            public Future<Optional<Set<Session>>> identify(Set<InetSocketAddress> clients) {
                return Promise.<Optional<Set<Session>>>promise().future();
            }
        };
        RunConnections recorder = new RunConnections(Optional.of(slow), time);
        InetSocketAddress later = new InetSocketAddress(LOOPBACK, 3);
        Future<Void> recorded = recorder.recordBeforeInterrupt(command, Duration.ofSeconds(2));
        command.completeScanWith(CLIENT, DATABASE);

        time.advance(Duration.ofSeconds(3));
        command.completeScanWith(later, DATABASE);

        assertTrue(recorded.isComplete());
        assertFalse(recorder.areIncomplete());
        assertTrue(recorder.unidentified().contains(new TcpConnection(later, DATABASE)));
    }

    @Test
    void connectionThroughAProxyStaysUnidentified() {
        sessions.behindProxy = true;
        connections.record(command);
        command.completeScanWith(CLIENT, DATABASE);
        assertEquals(Set.of(new TcpConnection(CLIENT, DATABASE)), connections.unidentified());
        assertFalse(connections.wereCutOff());
    }

    @Test
    void interruptCutsOffARunOnlyIfItIsConnectedToTheDatabase() {
        var unused = connections.recordBeforeInterrupt(command, Duration.ofMillis(500));
        command.completeScanWith(CLIENT, new InetSocketAddress(LOOPBACK, 3));
        assertFalse(connections.wereCutOff());
        unused = connections.recordBeforeInterrupt(command, Duration.ofMillis(500));
        command.completeScanWith(CLIENT, DATABASE);
        assertTrue(connections.wereCutOff());
    }

    @Test
    void failedLookupLeavesTheScanIncomplete() {
        sessions.lookupFails = true;
        var unused = connections.recordBeforeInterrupt(command, Duration.ofMillis(500));
        command.completeScanWith(CLIENT, DATABASE);
        assertTrue(connections.areIncomplete());
        assertEquals(Set.of(), connections.unidentified());
    }

    @Test
    void laterScanKeepsTheConnectionsOfEarlierScans() {
        connections.record(command);
        command.completeScanWith(CLIENT, DATABASE);
        connections.record(command);
        command.completeScanWith(CLIENT, new InetSocketAddress(LOOPBACK, 3));
        assertFalse(connections.isEmpty());
    }

    @Test
    void connectionsToOtherServersAreNotRecorded() {
        connections.record(command);
        command.completeScanWith(CLIENT, new InetSocketAddress(LOOPBACK, 3));
        assertTrue(connections.isEmpty());
    }

    @Test
    void commandIsStoppedAfterItsConnectionsAreScanned() {
        connections.recordBeforeInterrupt(command, Duration.ofMillis(500)).onSuccess(noted -> command.stop());
        assertFalse(command.stopped);
        command.completeScanWith(CLIENT, DATABASE);
        assertTrue(command.stopped);
        assertFalse(connections.isEmpty());
    }

    @Test
    void commandIsStoppedIfTheConnectionScanTimesOut() {
        connections.recordBeforeInterrupt(command, Duration.ofMillis(500)).onSuccess(noted -> command.stop());
        time.advance(Duration.ofSeconds(1));
        assertTrue(command.stopped);
    }

    @Test
    void commandIsStoppedAtOnceIfNoDatabaseIsConfigured() {
        RunConnections without = new RunConnections(Optional.empty(), time);
        without.record(command);
        without.recordBeforeInterrupt(command, Duration.ofMillis(500)).onSuccess(noted -> command.stop());
        assertTrue(command.stopped);
        assertTrue(without.isEmpty());
    }
}
