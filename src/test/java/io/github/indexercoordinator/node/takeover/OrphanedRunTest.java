package io.github.indexercoordinator.node.takeover;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.ProcessTable;
import io.github.indexercoordinator.guard.RunProcessIds;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.store.link.DatabaseSessions.Session;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the evidence that a restarted node needs before it frees the lock of an orphaned run. A temporary directory
 * replaces /proc.
 */
final class OrphanedRunTest {
    private static final String ID = "0123456789abcdef";
    private static final String TOKEN = "web1:7:" + ID;
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Session OWN = new Session(5, "10.0.0.1:40000");

    private final VirtualTime time = new VirtualTime();
    private final SilenceableStore redis =
            new SilenceableStore("redis", () -> time.now().toNanos() / 1000);
    private final SilenceableStore mysql =
            new SilenceableStore("mysql", () -> time.now().toNanos() / 1000);
    private final FakeSessions database = new FakeSessions();
    private final List<RunRecord> announced = new ArrayList<>();
    private final Path proc;
    private final Path state;
    private boolean allowed = true;
    private boolean usesNodesAccount;

    OrphanedRunTest(@TempDir Path proc, @TempDir Path state) {
        this.proc = proc;
        this.state = state;
        redis.setLock("dump", TOKEN, TTL);
        mysql.setLock("dump", TOKEN, TTL);
    }

    private RunRecord record(String obstacle) {
        return new RunRecord(
                TOKEN,
                List.of("dump"),
                TTL,
                new RunProcessIds(ID, Optional.of(proc.resolve("group")), Set.of(100L)),
                Set.of(OWN),
                obstacle,
                time.now().plusSeconds(3));
    }

    private OrphanedRun orphan(String obstacle) {
        LockStores stores = new LockStores(Stream.of(redis, mysql)
                .map(store -> new LockStores.Member(store, false, TTL))
                .toList());
        return new OrphanedRun(
                record(obstacle),
                new OrphanedRun.Services(
                        new LockOperations(stores),
                        Optional.of(database),
                        time,
                        job -> allowed,
                        job -> usesNodesAccount,
                        announced::add));
    }

    private boolean frees(OrphanedRun run) {
        for (int i = 0; i < 10 && !run.isFinished(); i++) {
            var unused = run.advance(new ProcessTable(proc));
        }
        return redis.owner("dump").isEmpty();
    }

    private void assertFinishesWhenTheLockExpires(OrphanedRun run) {
        time.advance(TTL);
        var unused = run.advance(new ProcessTable(proc));
        assertThat(run.isFinished()).isTrue();
        assertThat(announced).isEmpty();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(requireNonNull(proc.resolve(file).getParent()));
        Files.writeString(proc.resolve(file), text);
    }

    private static String stat(String state, long session, long start) {
        return "1 (a) b) " + state + " 1 1 " + session + " 0".repeat(13) + " 1 0 " + start;
    }

    @Test
    void orphanedSessionsThatOutlastTheWaitAreKilledLater() {
        database.down = true;
        database.sessions.put(OWN, false);
        OrphanedRun run = orphan("");
        assertThat(frees(run)).isFalse();

        time.advance(TTL.plusSeconds(1));
        var unused = run.advance(new ProcessTable(proc));

        assertThat(database.killedLater)
                .singleElement()
                .satisfies(left -> assertThat(left.sessions()).containsExactly(OWN));
    }

    @Test
    void lockThatIsLeftToExpireIsFreedOnceItHasLapsedWithoutRedis() {
        Write renewal = new Write(List.of("dump"), "", "", TOKEN, TOKEN, TTL, Optional.empty());
        var unused = mysql.write(renewal.relyingOnRedis(true));
        redis.unreachable = true;
        OrphanedRun run = orphan(OrphanedRun.TURNED_OFF);
        assertThat(frees(run)).isFalse();
        assertThat(mysql.owner("dump")).isEqualTo(TOKEN);

        time.advance(TTL);
        assertThat(frees(run)).isTrue();
        assertThat(mysql.owner("dump")).as("the lease may last longer in Redis").isEqualTo(TOKEN);
        time.advance(Duration.ofSeconds(4));
        assertThat(frees(run)).isTrue();

        assertThat(mysql.owner("dump")).isEmpty();
    }

    @Test
    void orphanedLockIsKeptWhileAnyProcessOfTheRunIsAlive() throws IOException {
        OrphanedRun run = orphan("");
        write("200/stat", stat("S", 100, 1));
        assertThat(frees(run)).as("in the run's session").isFalse();
        write("200/stat", stat("S", 200, 1));
        for (Map.Entry<String, String> sign : Map.of(
                        "200/environ",
                        "INDEXER_RUN_ID=" + ID + "\0",
                        "200/cmdline",
                        "bash\0indexer-guard\0" + ID,
                        "group/cgroup.procs",
                        "200\n")
                .entrySet()) {
            write(sign.getKey(), sign.getValue());
            assertThat(frees(run)).as(sign.getKey()).isFalse();
            write(sign.getKey(), "");
        }
        assertThat(frees(run)).isTrue();
        assertThat(announced).hasSize(1);
    }

    @Test
    void orphanedLockIsKeptUntilAKilledSessionHasRolledBack() {
        database.sessions.put(OWN, false);
        OrphanedRun run = orphan("");
        assertThat(frees(run)).isFalse();
        assertThat(database.killed).containsExactly(OWN);
        database.sessions.clear();
        assertThat(frees(run)).isTrue();
    }

    @Test
    void unknownSessionOnTheRunsPortIsAwaitedButNotKilled() {
        Session other = new Session(6, OWN.client());
        database.sessions.put(other, true);
        OrphanedRun run = orphan("");
        assertThat(frees(run)).isFalse();
        database.sessions.put(other, false);
        database.sessions.put(new Session(7, "10.0.0.1:40001"), true);
        assertThat(frees(run)).as("a later session is not the run's").isTrue();
        assertThat(database.killed).isEmpty();
    }

    @Test
    void orphanedStatementsAreKilledEvenIfTheLockIsKept() {
        database.sessions.put(OWN, true);
        OrphanedRun run = orphan("its command names ssh");
        assertThat(frees(run)).isFalse();
        database.sessions.clear();
        assertThat(frees(run)).isFalse();
        assertThat(database.killed).containsExactly(OWN);
        assertFinishesWhenTheLockExpires(run);
    }

    @Test
    void orphanedLockIsKeptAfterTableMaintenance() {
        database.sessions.put(OWN, true);
        database.inMaintenance.add(OWN);
        OrphanedRun run = orphan("");
        assertThat(frees(run)).isFalse();
        database.sessions.clear();
        assertThat(frees(run)).isFalse();
        assertFinishesWhenTheLockExpires(run);
    }

    @Test
    void sessionsRecordedBehindAProxyAreNotTrusted() {
        database.sessions.put(OWN, false);
        database.behindProxy = true;
        OrphanedRun run = orphan("");
        assertThat(frees(run)).isFalse();
        assertThat(database.killed).isEmpty();
        assertFinishesWhenTheLockExpires(run);
    }

    @Test
    void earlyTakeoverNeedsTheProcessPrivilege() {
        database.hasProcessPrivilege = false;
        assertThat(frees(orphan(""))).isFalse();
    }

    @Test
    void nodesOwnAccountNeedsTheProcessPrivilegeOnlyIfAnotherAccountsRoutineCanHideASession() {
        database.hasProcessPrivilege = false;
        usesNodesAccount = true;

        database.hasForeignRoutines = true;
        assertThat(frees(orphan(""))).isFalse();

        database.hasForeignRoutines = false;
        assertThat(frees(orphan(""))).isTrue();
    }

    @Test
    void earlyTakeoverObeysTheSettingsOfTheRestartedNode() {
        allowed = false;
        assertThat(frees(orphan(""))).isFalse();
    }

    @Test
    void runRecordOlderThanTheLastRenewalIsNotTrusted() {
        OrphanedRun run = orphan("");
        time.advance(Duration.ofSeconds(10));
        redis.setLock("dump", TOKEN, TTL);
        assertThat(frees(run)).isFalse();
    }

    @Test
    void orphanedLockIsFreedInAStoreThatRecoversLater() {
        OrphanedRun run = orphan("");
        redis.unreachable = true;
        assertThat(frees(run)).isFalse();
        assertThat(mysql.owner("dump")).isEmpty();
        redis.unreachable = false;
        assertThat(frees(run)).isTrue();
        assertThat(announced).hasSize(2);
    }

    @Test
    void earlyTakeoverLeavesAnotherOwnersLockAlone() {
        redis.forget();
        redis.setLock("dump", "web1:8:fedcba9876543210", TTL);
        assertThat(frees(orphan(""))).isFalse();
    }

    private RunRecordFiles node(long pid, long start, String boot, String namespace) throws IOException {
        write(pid + "/stat", stat("S", 1, start));
        write("sys/kernel/random/boot_id", boot);
        Path link = Files.createDirectories(proc.resolve(pid + "/ns")).resolve("pid");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of(namespace));
        Files.deleteIfExists(proc.resolve("self"));
        Files.createSymbolicLink(proc.resolve("self"), Path.of(Long.toString(pid)));
        return new RunRecordFiles(state, proc, pid, "");
    }

    @Test
    void onlyADeadProcessOfThisBootAndNamespaceLeavesOrphans() throws IOException {
        RunRecordFiles first = node(7, 1, "boot", "ns");
        first.save(record(""));
        write("7/stat", stat("T", 1, 1));
        assertThat(node(8, 2, "boot", "ns").orphans()).as("frozen").isEmpty();
        assertThat(node(7, 3, "boot", "ns").orphans()).as("its id is reused").containsExactly(record(""));
        assertThat(node(7, 3, "other boot", "ns").orphans()).isEmpty();
        first.save(record(""));
        assertThat(node(7, 3, "boot", "other ns").orphans()).isEmpty();
        first.save(record(""));
        Files.writeString(state.resolve(ID), Files.readString(state.resolve(ID)).replace("obstacle", "damaged"));
        assertThat(node(7, 3, "boot", "ns").orphans()).isEmpty();
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void orphanedLockOfACancelledRunIsFreed() {
        redis.forget();
        redis.setLock("dump", OwnerToken.REVOKED + TOKEN, TTL);
        assertThat(frees(orphan(""))).isTrue();
        assertThat(mysql.owner("dump")).isEmpty();
    }
}
