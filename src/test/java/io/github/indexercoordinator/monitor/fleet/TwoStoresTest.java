package io.github.indexercoordinator.monitor.fleet;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.notify.RecordingNotifier;
import io.github.indexercoordinator.monitor.poll.PollerBridge;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.FaultyRecordStore;
import io.github.indexercoordinator.testing.ForgetfulRecordStore;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualMonitor;
import io.github.indexercoordinator.testing.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the heartbeats, health rules and notifiers of nodes whose connections to Redis and MySQL can fail. */
@Tag("gate")
final class TwoStoresTest {
    private static final Instant START = Instant.parse("2027-01-04T03:00:00Z");
    private static final int TWO_TTLS = 120;

    private final VirtualTime time = new VirtualTime();
    private final InstantSource wallClock = () -> START.plus(time.now());
    private final ForgetfulRecordStore redis = new ForgetfulRecordStore(this::micros);
    private final ForgetfulRecordStore mysql = new ForgetfulRecordStore(this::micros);
    private final List<Node> running = new ArrayList<>();
    private final List<Problem> opened = new ArrayList<>();
    private final List<Problem> resolved = new ArrayList<>();
    private final Node web1 = new Node("web1");
    private final Node web2 = new Node("web2");

    TwoStoresTest() throws Exception {}

    @Test
    void silenceChangesReachTheStoreThatMissedThem() {
        silence(silencesIn(redis, mysql), "replaced", Duration.ofDays(30));
        silence(silencesIn(redis, mysql), "cleared", Duration.ofDays(30));
        pass(30);
        silence(silencesIn(redis), "replaced", Duration.ofSeconds(20));
        silence(silencesIn(redis), "added", Duration.ofHours(1));
        answer(silencesIn(redis).clear("cleared"));

        pass(TWO_TTLS);
        assertThat(answer(silencesIn(mysql).read())).containsOnlyKeys("added");
        redis.forget();
        pass(TWO_TTLS);
        assertThat(answer(silencesIn(redis).read())).containsOnlyKeys("added");
    }

    @Test
    void cleanStopWhileMysqlRejectsWritesSurvivesARedisDataLoss() throws Exception {
        pass(30);
        running.forEach(node -> node.toMysql.records.refusesWrites = true);
        web2.stop();
        pass(60);
        web1.toMysql.records.refusesWrites = false;
        web1.monitor.storesChanged();
        pass(3);
        redis.forget();
        running.clear();
        new Node("web1").poll();
        pass(300);

        assertThat(opened).isEmpty();
    }

    @Test
    void storeRepairDoesNotReviveADeadNode() throws Exception {
        pass(30);
        running.remove(web2);
        pass(60);
        mysql.forget();
        pass(TWO_TTLS);
        redis.forget();

        assertThat(new Node("web3").poll())
                .extracting(Problem::key)
                .containsExactly(new Problem.Key("node-gone", "web2"));
    }

    @Test
    void idleNodeWritesOnlyItsHeartbeat() {
        pass(30);
        int before = web2.toRedis.records.writes + web2.toMysql.records.writes;
        pass(100 * 9);

        assertThat(web2.toRedis.records.writes + web2.toMysql.records.writes).isEqualTo(before + 2 * 100);
    }

    @Test
    void mysqlOutageIsAWarningAndTurnsCriticalAfterAnHour() {
        pass(30);
        running.forEach(node -> node.lose(node.toMysql));
        pass(3590);
        assertThat(opened).singleElement().returns(Problem.Severity.WARNING, Problem::severity);

        pass(60);

        assertThat(outages("mysql"))
                .extracting(Problem::severity)
                .containsExactly(Problem.Severity.WARNING, Problem.Severity.CRITICAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"feed", "app_lock:report"})
    void runThatVanishedWithRedisIsNotifiedUntilItsLockIsFree(String lock) {
        pass(30);
        for (Node node : running) {
            String owner = "web9:1:0000000000000009";
            Write take = new Write(List.of(lock), "", "", owner, owner, Duration.ofSeconds(60), Optional.empty());
            answer(node.toMysql.locks.write(take.relyingOnRedis(true)));
            node.lose(node.toRedis);
        }
        pass(150);
        Problem.Key blocked = new Problem.Key("blocked", lock);

        assertThat(opened)
                .filteredOn(problem -> problem.key().equals(blocked))
                .singleElement()
                .returns(Problem.Severity.CRITICAL, Problem::severity)
                .extracting(Problem::remedy)
                .isEqualTo("Restore Redis. Or check that web9 is off, and then:" + " indexer-coordinator release "
                        + lock + " --force --now"
                        + (lock.equals("feed") ? ". That drops the run, so trigger the job again" : ""));

        running.forEach(node -> node.toMysql.locks.forget());
        pass(90);
        assertThat(resolved).map(Problem::key).contains(blocked);
    }

    @Test
    void deploymentThatOnlyMysqlHoldsIsNotReportedAsDeadWithoutMysql() {
        String owner = "web9:1:0000000000000009";
        for (Node node : running) {
            node.toMysql.locks.running(Deployment.LOCK, owner, Duration.ZERO, Duration.ofHours(1));
            node.toRedis.locks.running(Deployment.LOCK, owner, Duration.ZERO, Duration.ofSeconds(1));
            node.lose(node.toMysql);
        }
        pass(TWO_TTLS);

        assertThat(opened).map(Problem::kind).doesNotContain("exec-failed");
    }

    @Test
    void failedDeploymentIsNotResolvedByItsLapsedLock() {
        String owner = "web9:1:0000000000000009";
        running.forEach(
                node -> node.toMysql.locks.running(Deployment.LOCK, owner, Duration.ZERO, Duration.ofSeconds(1)));
        pass(TWO_TTLS);
        for (Node node : running) {
            String ledger = node.toMysql.locks.ledger(Deployment.LOCK);
            Write late = new Write(
                    List.of(Deployment.LOCK), ledger, ledger, owner, owner, Duration.ofMillis(1), Optional.empty());
            answer(node.toMysql.locks.write(late.relyingOnRedis(true)));
        }
        pass(TWO_TTLS);

        assertThat(opened).map(Problem::kind).contains("exec-failed");
        assertThat(resolved).map(Problem::kind).doesNotContain("exec-failed");
    }

    @Test
    void cleanStopThatOneStoreMissedIsNotReportedDuringAnOutage() {
        pass(30);
        web2.toMysql.records.refusesWrites = true;
        web2.stop();
        pass(12);
        web1.lose(web1.toRedis);
        pass(300);

        assertThat(opened).singleElement().returns(Problem.Severity.WARNING, Problem::severity);
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 63})
    void overlapIsNotifiedOnceAlthoughEachSideOfTheSplitHadASender(int splitSeconds) {
        pass(30);
        web1.lose(web1.toMysql);
        web2.lose(web2.toRedis);
        pass(splitSeconds);
        running.forEach(node -> node.notifier.update(reportOf()));
        web1.toMysql.records.down = false;
        web2.toRedis.records.down = false;

        Problem overlap = Problem.critical(ProblemKind.OVERLAP, "feed", "feed ran twice", "Check it");
        for (int second = 0; second < 20; second++) {
            running.forEach(node -> node.notifier.update(reportOf(overlap)));
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(opened).containsOnlyOnce(overlap);
    }

    @Test
    void senderResolvesTheIncidentsOfBothSidesAfterASplit() {
        pass(30);
        web1.lose(web1.toMysql);
        web2.lose(web2.toRedis);
        pass(90);
        web1.regain(web1.toMysql);
        web2.regain(web2.toRedis);

        pass(90);

        assertThat(resolved)
                .map(Problem::key)
                .contains(new Problem.Key("node-gone", "web1"), new Problem.Key("node-gone", "web2"));
    }

    private HealthReport reportOf(Problem... problems) {
        return new HealthReport(
                wallClock.instant(),
                List.of(problems),
                Set.of(),
                Set.of(),
                /* quorumLost= */ false,
                /* heartbeatSkipped= */ false,
                List.of(),
                ended -> Resolution.RECOVERED,
                ended -> Optional.empty(),
                Succession.NONE);
    }

    private List<Problem> outages(String store) {
        return opened.stream()
                .filter(problem -> problem.key().equals(new Problem.Key("store-down", store)))
                .toList();
    }

    private long micros() {
        return wallClock.millis() * 1000;
    }

    private void pass(int seconds) {
        for (int passed = 0; passed < seconds; passed += 3) {
            running.forEach(Node::poll);
            time.advance(Duration.ofSeconds(3));
        }
    }

    private static Silences silencesIn(ForgetfulRecordStore... stores) {
        return new Silences(new SharedRecords(List.of(stores), 1));
    }

    private void silence(Silences silences, String subject, Duration length) {
        answer(silences.set(subject, new Silences.Order(length, "ops", ""), wallClock.instant()));
    }

    /** One node's connection to one store. No job runs, so the nodes need not share their locks. */
    private record Link(SilenceableStore locks, FaultyRecordStore records) {
        LockStores.Member member() {
            return new LockStores.Member(locks, /* required= */ false, Duration.ZERO);
        }
    }

    private final class Node {
        final Link toRedis =
                new Link(new SilenceableStore("redis", TwoStoresTest.this::micros), new FaultyRecordStore(redis));
        final Link toMysql =
                new Link(new SilenceableStore("mysql", TwoStoresTest.this::micros), new FaultyRecordStore(mysql));
        final PollerBridge monitor;
        final RecordingNotifier notifier;

        Node(String name) throws Exception {
            LiveConfiguration live = new LiveConfiguration(Fleet.configuration(name, "indexers: { feed: {} }"));
            LockOperations locks = new LockOperations(new LockStores(List.of(toRedis.member(), toMysql.member())));
            SharedRecords records = new SharedRecords(List.of(toRedis.records, toMysql.records), 1);
            monitor = VirtualMonitor.poller(live, locks, records, time, wallClock);
            notifier = new RecordingNotifier(
                    records,
                    live,
                    wallClock,
                    message -> (message.resolved() ? resolved : opened).add(message.problem()));
            running.add(this);
        }

        @CanIgnoreReturnValue
        List<Problem> poll() {
            HealthReport report = answer(monitor.evaluate());
            notifier.update(report);
            return report.problems();
        }

        void lose(Link link) {
            link.locks.unreachable = true;
            link.records.down = true;
            monitor.storesChanged();
        }

        void regain(Link link) {
            link.locks.unreachable = false;
            link.records.down = false;
            monitor.storesChanged();
        }

        void stop() {
            running.remove(this);
            answer(notifier.close());
            answer(monitor.leave());
        }
    }
}
