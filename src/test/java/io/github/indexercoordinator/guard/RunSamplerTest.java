package io.github.indexercoordinator.guard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a directory as {@code /proc}. Each process has one connection, whose inode and remote port equal its id. */
final class RunSamplerTest {
    private static final int COMMAND = 100;
    private static final int OTHER = 7;
    private static final long START = 5000;
    private static final String MARK = "INDEXER_RUN_ID=run";

    @TempDir
    private Path proc;

    private final List<String> tcpRows = new ArrayList<>();
    private RunSampler sampler;
    private RunProcessIds run;

    @BeforeEach
    void startRun() throws IOException {
        sampler = new RunSampler(proc);
        run = new RunProcessIds("run", Optional.of(proc.resolve("group")), Set.of((long) COMMAND), START);
        write("net/unix", "");
        write("group/cgroup.procs", COMMAND + "\n");
        process(COMMAND, COMMAND, START, MARK);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(proc.resolve(file).getParent());
        Files.writeString(proc.resolve(file), text);
    }

    private void process(int pid, int session, long start, String environment) throws IOException {
        stat(pid, session, start);
        write(pid + "/environ", environment + "\0");
        openSocket(pid, pid);
        tcpRows.add(row(pid, "01", pid));
        writeTcpTable();
    }

    private void stat(int pid, int session, long start) throws IOException {
        write(pid + "/stat", "%d (a) b) S 1 1 %d %s1 0 %d 0".formatted(pid, session, "0 ".repeat(13), start));
    }

    private void openSocket(int pid, int inode) throws IOException {
        Path descriptors = Files.createDirectories(proc.resolve(pid + "/fd"));
        Files.createSymbolicLink(descriptors.resolve("" + inode), Path.of("socket:[" + inode + "]"));
    }

    private static String row(int inode, String state, int port) {
        return "   0: 0100007F:9C40 0100007F:%04X %s 0:0 0:0 0  1000     0 %d 1".formatted(port, state, inode);
    }

    private void writeTcpTable() throws IOException {
        Files.write(proc.resolve("net/tcp"), tcpRows);
    }

    private void reconnectCommand(int port) throws IOException {
        tcpRows.set(0, row(COMMAND, "01", port));
        writeTcpTable();
    }

    private RunSockets sample() throws IOException {
        return requireNonNull(
                sampler.sample(List.of(run), (ids, sockets) -> false).get(run));
    }

    private static List<Integer> ports(RunSockets sockets) {
        return sockets.tcp().stream().map(open -> open.remote().getPort()).toList();
    }

    /** Counts the reads of the TCP table. The port changes before each sample, so each distinct port means one read. */
    private int tcpReadsIn(int samples) throws IOException {
        Set<Integer> seen = new HashSet<>();
        for (int port = 1; port <= samples; port++) {
            reconnectCommand(port);
            seen.addAll(ports(sample()));
        }
        return seen.size();
    }

    @Test
    void procFilesOfAProcessOlderThanTheRunAreNotReadAgain() throws IOException {
        process(OTHER, OTHER, START - 1, "");
        assertThat(ports(sample())).containsOnly(COMMAND);

        // Reading either file again would now make the process a member of the run.
        stat(OTHER, COMMAND, START);
        write(OTHER + "/environ", MARK);

        assertThat(ports(sample())).containsOnly(COMMAND);
    }

    @Test
    void olderProcessWithTheMarkStillPreventsAnEarlyTakeover() throws IOException {
        Files.move(proc.resolve("" + COMMAND), proc.resolve("exited"));
        write("group/cgroup.procs", "");
        assertThat(run.areAbsentFrom(new ProcessTable(proc))).isTrue();

        process(OTHER, OTHER, START - 1, MARK);

        assertThat(run.areAbsentFrom(new ProcessTable(proc))).isFalse();
    }

    @Test
    void childrenOutsideTheCgroupAreFoundByMarkOrSession() throws IOException {
        assertThat(ports(sample())).containsOnly(COMMAND);
        process(101, COMMAND, START, "");
        process(102, 102, START, MARK);
        process(103, 102, START + 1, "");
        process(104, 104, START + 1, "");

        assertThat(ports(sample())).containsOnly(COMMAND, 101, 102, 103);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stat", "environ"})
    void childIsFoundOnceItsFilesCanBeRead(String file) throws IOException {
        process(OTHER, OTHER, START, MARK);
        String content = Files.readString(proc.resolve(OTHER + "/" + file));
        write(OTHER + "/" + file, "");
        assertThat(ports(sample())).containsOnly(COMMAND);

        write(OTHER + "/" + file, content);

        assertThat(ports(sample())).containsOnly(COMMAND, OTHER);
    }

    @Test
    void childThatReusesTheIdOfAnOlderProcessIsFound() throws IOException {
        process(OTHER, OTHER, START - 1, "");
        assertThat(ports(sample())).containsOnly(COMMAND);

        Files.move(proc.resolve("" + OTHER), proc.resolve("exited"));
        process(OTHER, OTHER, START + 1, MARK);

        assertThat(ports(sample())).containsOnly(COMMAND, OTHER);
    }

    @Test
    void olderProcessThatJoinsTheCgroupIsFoundWithItsSession() throws IOException {
        process(OTHER, OTHER, START - 2, "");
        process(8, OTHER, START - 1, "");
        assertThat(ports(sample())).containsOnly(COMMAND);

        write("group/cgroup.procs", COMMAND + "\n" + OTHER + "\n");

        assertThat(ports(sample())).containsOnly(COMMAND, OTHER, 8);
    }

    @Test
    void sessionOfAnOlderLeaderDoesNotBelongToTheRun() throws IOException {
        process(OTHER, OTHER, START - 1, "");
        process(101, OTHER, START, MARK);
        process(102, OTHER, START, "");

        assertThat(ports(sample())).containsOnly(COMMAND, 101);
    }

    @Test
    void eachOfTenRunsHasItsOwnStartAndConnections() throws IOException {
        List<RunProcessIds> runs = new ArrayList<>();
        for (int pid = 1; pid <= 10; pid++) {
            process(pid, pid, pid, MARK + pid);
            runs.add(new RunProcessIds("run" + pid, Optional.empty(), Set.of(), pid));

            assertThat(sampler.sample(runs, (ids, sockets) -> false))
                    .hasSize(pid)
                    .allSatisfy((ids, sockets) -> assertThat(ports(sockets)).containsOnly((int) ids.startTicks()));
        }
    }

    @Test
    void tcpTableIsRarelyReadForKnownConnections() throws IOException {
        assertThat(tcpReadsIn(2 * RunSampler.SAMPLES_PER_TCP_READ)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "unix, 0: 00000003 00000000 00000000 0001 03   555",
        "unix, 0: 00000002 00000000 00000000 0002 01   555 /run/a b",
        "netlink, 0 0   812  00000000 0   0   0   2   0   555",
        "udp, 1: 00000000:0044 00000000:0000 07 0:0 0:0 0 0 0 555 2",
        "tcp6, 1: 00000000:0050 00000000:0000 0A 0:0 0:0 0 0 0 555 2",
        "tcp6, 1: 0100007F:9C41 0100007F:0050 08 0:0 0:0 0 0 0 555 2"
    })
    void socketThatWillNotBecomeATcpConnectionCausesNoFurtherReads(String table, String row) throws IOException {
        openSocket(COMMAND, 555);
        write("net/" + table, row);

        assertThat(tcpReadsIn(10)).isEqualTo(1);
    }

    @Test
    void socketThatConnectsLaterIsInTheNextSample() throws IOException {
        openSocket(COMMAND, 555);
        assertThat(ports(sample())).containsOnly(COMMAND);
        write("net/tcp6", row(555, "02", 5432));
        assertThat(ports(sample())).containsOnly(COMMAND);

        write("net/tcp6", row(555, "01", 5432));

        assertThat(ports(sample())).containsOnly(COMMAND, 5432);
    }

    @Test
    void unixSocketThatConnectsLaterIsInTheNextSample() throws IOException {
        openSocket(COMMAND, 555);
        String server = "0: 3 0 0 0001 03 556 /run/db.sock\n";
        write("net/unix", server + "0: 2 0 0 0001 01 555");
        assertThat(sample().socketFiles()).isEmpty();

        write("net/unix", server + "0: 3 0 0 0001 03 555");

        assertThat(sample().socketFiles()).containsOnly("/run/db.sock");
    }

    @Test
    void inodeOfAClosedSocketIsForgotten() throws IOException {
        assertThat(ports(sample())).containsOnly(COMMAND);
        Files.delete(proc.resolve(COMMAND + "/fd/" + COMMAND));
        assertThat(ports(sample())).isEmpty();

        openSocket(COMMAND, COMMAND);
        reconnectCommand(5432);

        assertThat(ports(sample())).containsOnly(5432);
    }

    @Test
    void callerCanRuleOutAConnectionThatThePeerHasReset() throws IOException {
        assertThat(ports(sample())).containsOnly(COMMAND);
        write("net/tcp", "");

        assertThat(sampler.sample(List.of(run), (ids, sockets) -> !sockets.tcp().isEmpty()))
                .isEqualTo(Map.of(run, new RunSockets(Set.of(), Set.of())));
    }
}
