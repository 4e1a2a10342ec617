package io.github.indexercoordinator.guard;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.host.JarText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code guard.sh} through the protocol that its header describes. There is no node that could kill in the guard's
 * place, and no real cgroup that could hide a fault in its scans. The guard reads its clock from a file, so time
 * advances only when the test sets it. All times are in centiseconds.
 */
final class StandaloneGuard implements AutoCloseable {
    static final long START = 1_000;
    static final long NEVER = 1_000_000;
    private static final String BOOT_CLOCK = "/proc/uptime";

    private final String runId = UUID.randomUUID().toString();
    private final Path folder;
    private long grace = NEVER;
    private long waitForChildren;
    private String cgroup = "";
    private String fifos = "";
    private @Nullable Process process;

    /** Uses the folder for its own files, and as the command's working directory. */
    StandaloneGuard(Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectory(folder.resolve("bin"));
        Files.createFile(folder.resolve("scans"));
        Files.writeString(folder.resolve("worker"), """
                trap 'echo received TERM' TERM
                trap 'echo received USR1' USR1
                : >ready
                echo ready
                while :; do sleep 0.05; done
                """);
        setClock(START);
        beforeEachScan(":");
    }

    /** Returns a command that prints "ready", and then reports and survives each TERM and USR1. */
    String worker() {
        return "sh " + folder.resolve("worker");
    }

    void setGrace(long centiseconds) {
        grace = centiseconds;
    }

    void setWaitForChildren(long centiseconds) {
        waitForChildren = centiseconds;
    }

    /**
     * Makes {@link #start} run the guard as the launcher does for {@code exec}. The command then shares the guard's
     * standard output, which {@link #protocolLines} returns.
     */
    void useExecMode() {
        fifos = "open";
    }

    /** Passes an ordinary directory as the run's cgroup. The test must update its files in place of the kernel. */
    Path useFakeCgroup() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("cgroup"));
        Files.writeString(directory.resolve("cgroup.events"), "populated 0\n");
        cgroup = directory.toString();
        return directory;
    }

    /** Runs shell code before each scan's grep, which is skipped if the code exits. {@code $scan} counts from 1. */
    void beforeEachScan(String code) throws IOException {
        // Only the first grep of a scan reads environments.
        Path grep = Files.writeString(folder.resolve("bin/grep"), """
                #!/bin/sh
                case $* in */environ*)
                    echo >>scans
                    scan=$(wc -l <scans)
                    %s
                esac
                exec %s "$@"
                """.formatted(code, GuardTools.locate("grep")));
        Files.setPosixFilePermissions(grep, PosixFilePermissions.fromString("rwx------"));
    }

    void setClock(long centiseconds) throws IOException {
        String uptime = centiseconds / 100 + "." + centiseconds / 10 % 10 + centiseconds % 10 + " 0.00\n";
        Files.move(Files.writeString(folder.resolve("uptime.new"), uptime), folder.resolve("uptime"), ATOMIC_MOVE);
    }

    /** Starts the guard, which runs the shell command after its first control line. */
    void start(String command) throws IOException, CommandStartException {
        GuardTools tools = GuardTools.find();
        List<String> line = new ArrayList<>(tools.guard());
        line.addAll(List.of("eval \"$INDEXER_GUARD\"", GuardLauncher.GUARD_NAME, runId));
        line.addAll(List.of(Long.toString(grace), cgroup, fifos));
        line.addAll(tools.child());
        line.addAll(List.of("sh", "-c", command));
        ProcessBuilder builder = new ProcessBuilder(line)
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("words").toFile())
                .redirectError(folder.resolve("output").toFile());
        builder.environment().put("INDEXER_GUARD", script(tools));
        builder.environment().put("PATH", folder.resolve("bin") + ":" + GuardTools.searchPath());
        builder.environment().put("LC_ALL", "C");
        process = builder.start();
    }

    private String script(GuardTools tools) {
        String script = JarText.read("/guard/guard.sh");
        assertThat(script).contains(BOOT_CLOCK);
        return String.join(
                "\n",
                "g_mark=INDEXER_MARK=" + UUID.randomUUID(),
                "g_linger=" + waitForChildren,
                "g_wrappers=" + tools.child().size(),
                "g_setup=",
                fifos.isEmpty() ? "" : "exec 8<&0 9>&1",
                script.replace(BOOT_CLOCK, "uptime"));
    }

    void send(String controlLine) throws IOException {
        OutputStream control = process().getOutputStream();
        control.write((controlLine + "\n").getBytes(US_ASCII));
        control.flush();
    }

    void closeInput() throws IOException {
        process().getOutputStream().close();
    }

    List<String> protocolLines() {
        return lines("words");
    }

    List<String> output() {
        return lines("output");
    }

    void awaitProtocolLine(String word) {
        Waiting.until(word, () -> protocolLines().contains(word) || !process().isAlive());
        assertThat(protocolLines()).contains(word);
    }

    void awaitOutput(String line) {
        Waiting.until(line, () -> output().contains(line) || !process().isAlive());
        assertThat(output()).contains(line);
    }

    /** Asserts that the guard continues for more scans than it needs to report an empty run. */
    void assertKeepsScanning() {
        int target = lines("scans").size() + 5;
        Waiting.until(
                "more scans",
                () -> lines("scans").size() >= target || !process().isAlive());
        assertThat(protocolLines()).noneMatch(word -> word.startsWith("empty"));
        assertThat(process().isAlive()).as("the guard is alive").isTrue();
    }

    /**
     * Waits for the guard to exit, asserts that no process of the run has survived, and returns the guard's last line.
     */
    String awaitFinalLine() {
        Waiting.until("the guard exits", () -> !process().isAlive());
        List<String> words = protocolLines();
        assertThat(survivors()).as("processes alive after %s", words).isEmpty();
        return words.get(words.size() - 1);
    }

    private List<Long> survivors() {
        List<Long> survivors = new ArrayList<>(HostProcesses.marked(runId));
        survivors.addAll(HostProcesses.withArgument(folder.resolve("worker").toString()));
        return survivors;
    }

    private List<String> lines(String file) {
        try {
            return Files.readAllLines(folder.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process process() {
        return requireNonNull(process, "not started");
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
        for (long pid : survivors()) {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        }
    }
}
