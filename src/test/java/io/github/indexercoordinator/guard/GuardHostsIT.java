package io.github.indexercoordinator.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.Signal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the guard with the tools of other hosts (Perl, BusyBox, no {@code setpriv}), and with a cgroup. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("gate")
class GuardHostsIT {
    private static final String STUBBORN = "trap '' TERM; echo up; while :; do sleep 0.1; done";

    static Stream<GuardTools> hosts() throws CommandStartException {
        GuardTools here = GuardTools.find();
        GuardTools bare = new GuardTools(here.shell(), here.session(), here.session());
        GuardTools perl = new GuardTools(here.shell(), GuardTools.PERL, GuardTools.PERL);
        GuardTools ash = new GuardTools(GuardTools.BUSYBOX, here.session(), here.child());
        boolean busybox = GuardTools.works(GuardTools.BUSYBOX, List.of("true"));
        return busybox ? Stream.of(bare, perl, ash) : Stream.of(bare, perl);
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void exitCodeIsPreservedWithEveryToolSet(GuardTools tools) throws Exception {
        assertEquals(
                5,
                shellWithoutCgroup(tools)
                        .sh("sleep 600 & setsid sleep 600 & exit 5")
                        .exitCode());
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void argumentsOfMagentosProgramArriveUnchanged(GuardTools tools) throws Exception {
        List<String> checksum = List.of("sh", "-c", "printf '%s\\0' \"$@\" | cksum", "sh");
        List<String> command = new ArrayList<>(checksum);
        command.addAll(PhpScript.UPDATE_VIEWS.command(List.of("php"), List.of()));
        String direct = new ProcessBuilder(command).start().inputReader().readLine();

        assertEquals(
                0,
                shellWithoutCgroup(tools)
                        .run(command.toArray(String[]::new))
                        .awaitLine(direct)
                        .exitCode());
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void commandThatIgnoresSigtermIsKilled(GuardTools tools) throws Exception {
        GuardedShell shell = shellWithoutCgroup(tools)
                .grace(Duration.ofMillis(300))
                .sh(STUBBORN)
                .awaitLine("up");
        shell.process().stop();
        assertEquals(137, shell.exitCode());
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void killingTheGuardKillsTheRunWithEveryToolSet(GuardTools tools) throws Exception {
        GuardedShell shell = shellWithoutCgroup(tools).sh(STUBBORN).awaitLine("up");
        Signal.send("KILL", HostProcesses.guardOf(shell.runId));
        assertEquals(137, shell.exitCode());
    }

    @Test
    void detachedChildWithoutAnEnvironmentIsKilledThroughTheCgroup() throws Exception {
        Optional<Path> parent = RunCgroups.ofThisProcess().parent();
        assumeTrue(parent.isPresent() && Files.isWritable(parent.get()), "no cgroup v2 is delegated to us here");
        GuardedShell shell = new GuardedShell().sh("echo up; setsid env -i sleep 603.5 & sleep 0.3; exit 5");
        assertEquals(5, shell.exitCode());
        assertEquals(List.of(), HostProcesses.withArgument("603.5"));
        assertFalse(Files.exists(parent.get().resolve("indexer-run-" + shell.runId)));
    }

    private static GuardedShell shellWithoutCgroup(GuardTools tools) {
        return new GuardedShell(
                new GuardLauncher(tools, new RunCgroups(Optional.empty()), Path.of("/proc"), GuardedShell.CLOCK));
    }
}
