package io.github.indexercoordinator.guard;

import static io.github.indexercoordinator.guard.StandaloneGuard.NEVER;
import static io.github.indexercoordinator.guard.StandaloneGuard.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules that the guard must enforce by itself, because its node may be frozen or dead. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("gate")
final class GuardScriptIT {
    private static final long STOP = START + 1_000;
    private static final long KILL = STOP + 1_000;
    private static final long GIVE_UP = KILL + 1_000;
    private static final String EXIT_WHEN_READY = " & until [ -e ready ]; do sleep 0.02; done";
    /**
     * Shell code that sends TERM to the guard. It works only inside a scan, because the guard leads the scan's session.
     */
    private static final String TERM_TO_GUARD = "kill -TERM $(cut -d ' ' -f 6 /proc/$$/stat)";

    private StandaloneGuard guard;
    private Path folder;

    @BeforeEach
    void createGuard(@TempDir Path temporary) throws IOException {
        folder = temporary;
        guard = new StandaloneGuard(folder);
    }

    @AfterEach
    void killProcesses() {
        guard.close();
    }

    @ParameterizedTest
    @CsvSource({START + "," + NEVER, NEVER + "," + START})
    void commandIsRefusedAtEitherDeadline(long stop, long kill) throws Exception {
        guard.start("touch started");

        guard.send("until " + stop + " " + kill);

        assertThat(guard.awaitFinalLine()).isEqualTo("refused");
        assertThat(folder.resolve("started")).doesNotExist();
    }

    @Test
    void commandIsRefusedIfTheInputEndsBeforeTheFirstDeadlines() throws Exception {
        guard.start("touch started");

        guard.closeInput();

        assertThat(guard.awaitFinalLine()).isEqualTo("refused");
        assertThat(folder.resolve("started")).doesNotExist();
    }

    @Test
    void commandThatExitsWithZeroAtTheStopDeadlineIsReportedAsStopped() throws Exception {
        run("trap 'exit 0' TERM; echo ready; while :; do sleep 0.05; done");
        guard.awaitOutput("ready");

        guard.setClock(STOP);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0 ended");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 143})
    void sigtermAfterTheCommandHasExitedInterruptsTheRun(int code) throws Exception {
        guard.beforeEachScan(TERM_TO_GUARD);

        run("exit " + code);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty " + code + " ended");
    }

    @Test
    void sigtermThatKillsTheAwaitedChildrenInterruptsTheRun() throws Exception {
        guard.setWaitForChildren(NEVER);
        guard.beforeEachScan("[ $scan != 2 ] || { kill -KILL $(cat child); " + TERM_TO_GUARD + "; }");

        run("sleep 600 & echo $! >child");

        assertThat(guard.awaitFinalLine()).startsWith("empty 0 ended");
    }

    @Test
    void execKeepsItsResultIfSigtermArrivesAfterTheCommandExits() throws Exception {
        guard.useExecMode();
        guard.beforeEachScan(TERM_TO_GUARD);

        run("exit 3");

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 3");
    }

    @Test
    void commandThatSignalsItsOwnGroupKeepsItsResult() throws Exception {
        run("kill -TERM 0");

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 143");
    }

    @Test
    void killDeadlineCutsTheGracePeriodShort() throws Exception {
        guard.setGrace(NEVER);
        runWorkerUntilTerm();

        guard.setClock(KILL - 1);
        guard.send("signal USR1");
        guard.awaitOutput("received USR1");
        guard.setClock(KILL);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 137 ended");
    }

    @Test
    void lateRenewalDoesNotResumeTheRunOrExtendTheGracePeriod() throws Exception {
        guard.setGrace(100);
        runWorkerUntilTerm();

        guard.send("until " + NEVER + " " + NEVER);
        guard.send("signal USR1");
        guard.awaitOutput("received USR1");
        guard.setClock(STOP + 100);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 137 ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"until 999999", "until 999999 999999 999999", "until 999999 99x", "999999 999999"})
    void malformedRenewalKeepsTheDeadlines(String line) throws Exception {
        run("exec " + guard.worker());
        guard.awaitOutput("ready");
        guard.send(line);
        guard.send("signal USR1");
        guard.awaitOutput("received USR1");

        guard.setClock(KILL);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 137 ended");
    }

    @Test
    void endOfInputStopsTheCommand() throws Exception {
        run("echo ready; exec sleep 600");
        guard.awaitOutput("ready");

        guard.closeInput();

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 143 ended");
    }

    @Test
    void endOfInputEndsTheWaitForChildren() throws Exception {
        guard.setWaitForChildren(NEVER);
        run(guard.worker() + EXIT_WHEN_READY);
        guard.assertKeepsScanning();

        guard.closeInput();

        guard.awaitOutput("received TERM");
        guard.setClock(KILL);
        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0 ended children");
    }

    /** Only one of the guard's criteria matches each worker. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                // The worker has the run's mark, but is in another session.
                "setsid %s",
                // The worker is in the command's session, but in another process group.
                "env -i bash -c 'set -m; %s &'",
                // The worker is in the session of a marked process that ignores TERM.
                "setsid sh -c 'trap : TERM; env -i %s; :'"
            })
    void childOutsideTheProcessGroupIsStoppedAndKilledAtTheDeadlines(String launcher) throws Exception {
        guard.setWaitForChildren(NEVER);
        run(launcher.formatted(guard.worker()) + EXIT_WHEN_READY);
        guard.assertKeepsScanning();

        guard.setClock(STOP);
        guard.awaitOutput("received TERM");
        guard.setClock(KILL);

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0 ended children");
    }

    /** During execve, a process's environment does not show the run's mark, so a scan can miss the process. */
    @Test
    void twoEmptyScansInARowDoNotEndTheRun() throws Exception {
        guard.beforeEachScan("[ $((scan % 3)) = 0 ] || exit 1");

        run("sleep 600 &");

        assertChildIsFoundAndStopped();
    }

    @Test
    void oneEmptyScanDoesNotEndARunWithACgroup() throws Exception {
        Path cgroup = guard.useFakeCgroup();
        guard.beforeEachScan("[ $((scan % 2)) = 0 ] || exit 1");

        // Simulates a child that could not join the cgroup and is therefore not listed in it.
        run(": >" + cgroup.resolve("cgroup.procs") + "; sleep 600 &");

        assertChildIsFoundAndStopped();
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 126", "kill -KILL $$"})
    void failedScansNeverCountAsEmpty(String failure) throws Exception {
        guard.beforeEachScan("[ -e repaired ] || " + failure);
        guard.setWaitForChildren(NEVER);
        run("true");
        guard.assertKeepsScanning();

        Files.createFile(folder.resolve("repaired"));

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0");
    }

    @Test
    void processGroupIsKilledEvenIfScansFail() throws Exception {
        guard.beforeEachScan("exit 126");
        guard.setWaitForChildren(NEVER);
        run(guard.worker() + EXIT_WHEN_READY);
        guard.assertKeepsScanning();

        guard.setClock(KILL);
        guard.assertKeepsScanning();
        guard.setClock(GIVE_UP);

        assertThat(guard.awaitFinalLine()).isEqualTo("exited 0 ended children");
    }

    @Test
    void commandJoinsItsCgroup() throws Exception {
        Path processes = guard.useFakeCgroup().resolve("cgroup.procs");

        run("cat %1$s; : >%1$s".formatted(processes));

        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0");
        assertThat(guard.output()).containsExactly("0");
    }

    @Test
    void processThatOnlyTheCgroupListsIsStopped() throws Exception {
        Path processes = guard.useFakeCgroup().resolve("cgroup.procs");
        Process member = new ProcessBuilder("sleep", "600").start();
        try {
            run("echo " + member.pid() + " >" + processes);
            guard.awaitProtocolLine("lingering");

            guard.send("proceed");

            Waiting.until("the process exits", () -> !member.isAlive());
            assertThat(member.exitValue()).isEqualTo(143);
            Files.writeString(processes, "");
            assertThat(guard.awaitFinalLine()).isEqualTo("empty 0 children");
        } finally {
            member.destroyForcibly();
        }
    }

    @Test
    void cgroupThatStaysPopulatedIsKilledButNeverReportedAsEmpty() throws Exception {
        Path cgroup = guard.useFakeCgroup();
        Files.writeString(cgroup.resolve("cgroup.events"), "populated 1\nfrozen 0\n");
        guard.setWaitForChildren(NEVER);
        run(": >" + cgroup.resolve("cgroup.procs"));
        guard.assertKeepsScanning();

        guard.setClock(KILL);
        guard.assertKeepsScanning();
        guard.setClock(GIVE_UP);

        assertThat(guard.awaitFinalLine()).isEqualTo("exited 0 ended children");
        assertThat(cgroup.resolve("cgroup.kill")).hasContent("1");
    }

    /** The kernel shows a process as a zombie once its main thread has exited, although other threads still work. */
    @ParameterizedTest
    @CsvSource({"exec %s, empty 143 ended", "%s" + EXIT_WHEN_READY + ", empty 0 ended children"})
    void zombieWithARunningThreadCountsAsAlive(String launcher, String finalLine) throws Exception {
        assumeTrue(GuardTools.works(List.of("python3", "-c"), List.of("import ctypes")), "needs Python");
        Files.writeString(folder.resolve("zombie.py"), """
                import ctypes, os, threading, time

                def work():
                    while ') Z ' not in open('/proc/self/stat').read():
                        time.sleep(0.01)
                    print('ready', flush=True)
                    open('ready', 'w').close()
                    # No search finds this process after a failed test, so it exits when its folder is removed.
                    while os.path.exists('zombie.py'):
                        time.sleep(0.05)
                    os._exit(0)

                threading.Thread(target=work).start()
                ctypes.CDLL(None).pthread_exit(None)
                """);
        guard.setWaitForChildren(NEVER);
        run(launcher.formatted("python3 zombie.py"));
        guard.awaitOutput("ready");
        if (finalLine.endsWith("children")) {
            guard.assertKeepsScanning();
        }

        guard.setClock(STOP);

        assertThat(guard.awaitFinalLine()).isEqualTo(finalLine);
    }

    private void run(String command) throws Exception {
        guard.start(command);
        guard.send("until " + STOP + " " + KILL);
    }

    private void runWorkerUntilTerm() throws Exception {
        run("exec " + guard.worker());
        guard.awaitOutput("ready");
        guard.setClock(STOP);
        guard.awaitOutput("received TERM");
    }

    private void assertChildIsFoundAndStopped() throws IOException {
        guard.awaitProtocolLine("lingering");
        guard.assertKeepsScanning();
        guard.send("proceed");
        assertThat(guard.awaitFinalLine()).isEqualTo("empty 0 children");
    }
}
