package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the agents that GnuPG and SSH leave behind, which are not part of a command's work. */
@Tag("gate")
final class GuardAgentsIT {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Ending CLEAN = new Ending(0, /* byItself= */ true);

    /**
     * Imitates the master of ControlPersist. It has its own session, and its title has overwritten its environment. Its
     * ProxyCommand has a child, stays in the command's process group, and is connected only through two pipes.
     */
    private static final String SHARED_CONNECTION = """
            coproc { exec sh -c 'echo $$ >proxy; sleep 600 & echo $! >proxy-child; wait' 2>/dev/null; }
            exec 3<&"${COPROC[0]}" 4>&"${COPROC[1]}"
            setsid env -i /bin/bash -c 'exec -a "ssh: /tmp/control [mux]" /bin/sleep 600' <&3 >&4 2>/dev/null &
            echo $! >master
            exec 3<&- 4>&-
            until [ -s proxy-child ] && grep -q '^ssh' /proc/$!/cmdline; do sleep 0.05; done
            """;

    private final List<GuardedShell> shells = new ArrayList<>();
    private final Path folder;

    GuardAgentsIT(@TempDir Path folder) {
        this.folder = folder;
    }

    static Stream<GuardLauncher> launchers() throws CommandStartException {
        GuardTools here = GuardTools.find();
        List<GuardLauncher> launchers = new ArrayList<>(List.of(GuardedShell.launcher(), withoutCgroup(here)));
        if (GuardTools.works(GuardTools.BUSYBOX, List.of("true"))) {
            GuardTools ash = new GuardTools(GuardTools.BUSYBOX, here.session(), here.child());
            launchers.add(new GuardLauncher(ash, GuardedShell.CLOCK));
        }
        return launchers.stream();
    }

    private static GuardLauncher withoutCgroup(GuardTools tools) {
        return new GuardLauncher(tools, new RunCgroups(Optional.empty()), Path.of("/proc"), GuardedShell.CLOCK);
    }

    @BeforeEach
    void writeAgent() throws IOException {
        Files.writeString(folder.resolve("agent"), """
                printf %s "$1" >/proc/$$/comm
                sleep 600 &
                echo $$ >agent.pid
                wait
                """);
    }

    @AfterEach
    void killSurvivors() throws IOException {
        List<Long> survivors = new ArrayList<>();
        shells.forEach(shell -> survivors.addAll(shell.alive()));
        if (Files.exists(folder.resolve("master"))) {
            survivors.add(pid("master"));
        }
        survivors.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gpg-agent", "dirmngr", "keyboxd", "scdaemon", "ssh-agent"})
    void agentAndItsHelperAreNeitherAwaitedNorKilled(String name) throws Exception {
        GuardedShell shell = start(GuardedShell.launcher(), LONG, agent(name + " >/dev/null 2>&1"));

        assertThat(ending(shell)).isEqualTo(CLEAN);
        assertThat(shell.alive()).hasSize(2).contains(pid("agent.pid"));
        RunCgroups.ofThisProcess()
                .parent()
                .ifPresent(parent ->
                        assertThat(parent.resolve("indexer-run-" + shell.runId)).doesNotExist());
    }

    @Test
    void agentThatKeepsTheOutputOpenDoesNotHoldTheRun() throws Exception {
        GuardedShell shell = start(GuardedShell.launcher(), LONG, agent("gpg-agent") + "echo done");

        Ending ending = ending(shell);

        assertThat(ending.exitCode()).isZero();
        assertThat(ending.killedChildren()).isFalse();
        assertThat(shell.lines).containsExactly("done");
    }

    @ParameterizedTest
    @MethodSource("launchers")
    void sharedConnectionAndItsProxySurvive(GuardLauncher launcher) throws Exception {
        GuardedShell shell = start(launcher, LONG, SHARED_CONNECTION);

        assertThat(ending(shell)).isEqualTo(CLEAN);
        assertConnectionIsOpen(shell);
    }

    @ParameterizedTest
    @MethodSource("launchers")
    void workBesideASharedConnectionIsKilledAlone(GuardLauncher launcher) throws Exception {
        GuardedShell shell = start(launcher, SHORT, SHARED_CONNECTION + "trap '' TERM; tail -f /dev/null &");

        assertThat(ending(shell).killedChildrenWarning()).contains("(tail)");
        assertConnectionIsOpen(shell);
    }

    /** A client of the shared connection passes its streams to the master, as in {@code ssh host dump | gzip}. */
    @Test
    void processThatOnlyReadsFromASharedConnectionIsWork() throws Exception {
        GuardedShell shell = start(GuardedShell.launcher(), SHORT, """
                setsid env -i /bin/bash -c 'echo $$ >master; exec -a "ssh: /tmp/control [mux]" /bin/sleep 600' \\
                    2>/dev/null | cat &
                until [ -s master ] && grep -q '^ssh' /proc/$(cat master)/cmdline; do sleep 0.05; done
                """);

        assertThat(ending(shell).killedChildrenWarning()).contains("(cat)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"echo ready; sleep 600", "(while [ -e /proc/$$ ]; do sleep 0.05; done; echo ready; sleep 600) &"
            })
    void stoppedRunLeavesNoAgent(String work) throws Exception {
        GuardedShell shell = start(GuardedShell.launcher(), LONG, agent("gpg-agent") + SHARED_CONNECTION + work)
                .awaitLine("ready");

        shell.process().stop();

        assertThat(ending(shell).byItself()).isFalse();
        assertThat(shell.alive()).isEmpty();
    }

    @Test
    void realAgentsOfGnuPgAndSshAreNoWork() throws Exception {
        assumeTrue(
                GuardTools.works(List.of("sh", "-c"), List.of("command -v gpg-agent && command -v ssh-agent")),
                "needs GnuPG and ssh-agent");
        GuardedShell shell = start(GuardedShell.launcher(), LONG, """
                set -e
                echo dump | gpg --homedir "$PWD" --batch --passphrase secret -c >dump.gpg
                ssh-agent -a "$PWD/ssh.socket" >/dev/null
                """);

        assertThat(ending(shell)).isEqualTo(CLEAN);
        assertThat(shell.alive()).isNotEmpty();
    }

    @Test
    void commandOfSshAgentIsWork() throws Exception {
        assumeTrue(GuardTools.works(List.of("sh", "-c"), List.of("command -v ssh-agent")), "needs ssh-agent");
        GuardedShell shell =
                start(GuardedShell.launcher(), SHORT, "setsid ssh-agent -a \"$PWD/ssh.socket\" sleep 600 &");

        assertThat(ending(shell).killedChildrenWarning()).contains("(sleep)");
    }

    private void assertConnectionIsOpen(GuardedShell shell) throws IOException {
        assertThat(shell.alive()).containsExactlyInAnyOrder(pid("proxy"), pid("proxy-child"));
        assertThat(HostProcesses.withArgument("ssh: /tmp/control [mux]")).contains(pid("master"));
    }

    private static String agent(String nameAndRedirections) {
        return "setsid sh agent " + nameAndRedirections + " & until [ -s agent.pid ]; do sleep 0.05; done\n";
    }

    private GuardedShell start(GuardLauncher launcher, Duration waitForChildren, String script) throws Exception {
        GuardedShell shell = new GuardedShell(launcher).directory(folder).waitForChildren(waitForChildren);
        shells.add(shell);
        return shell.run("bash", "-c", script);
    }

    private static Ending ending(GuardedShell shell) throws Exception {
        return shell.process().ended().await(30, TimeUnit.SECONDS);
    }

    private long pid(String file) throws IOException {
        return Long.parseLong(Files.readString(folder.resolve(file)).strip());
    }
}
