package io.github.indexercoordinator.testing;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A node in a separate process, started with {@code java -jar target/indexer-coordinator.jar -c FILE run}. Its
 * configuration and log are in one folder, in files named after the node.
 */
public final class NodeProcess {
    public static final String TOKEN = "not-a-secret";
    /** The heap limit that {@code scripts/indexer-coordinator} gives a node. By default, tests use half of it. */
    public static final String LAUNCHER_MAX_HEAP = "-Xmx256m";

    private final String name;
    private final int port;
    private final Path log;
    private final Process process;

    private NodeProcess(String name, int port, Path log, Process process) {
        this.name = name;
        this.port = port;
        this.log = log;
        this.process = process;
    }

    /**
     * Starts a node.
     *
     * @param settings the configuration in YAML, without {@code node} and {@code http}
     */
    public static NodeProcess start(String name, Path folder, String settings) throws IOException {
        return start(name, folder, settings, ClassArchive.options());
    }

    static NodeProcess start(String name, Path folder, String settings, List<String> jvmOptions) throws IOException {
        return start(List.of(), name, folder, settings, jvmOptions, ClassArchive.JAR);
    }

    /** Starts a node through a program that replaces itself with its arguments, such as {@code setpriv}. */
    public static NodeProcess startThrough(List<String> wrapper, String name, Path folder, String settings)
            throws IOException {
        return start(wrapper, name, folder, settings, ClassArchive.options(), ClassArchive.JAR);
    }

    static NodeProcess start(
            List<String> wrapper, String name, Path folder, String settings, List<String> jvmOptions, Path jar)
            throws IOException {
        int port = Ports.free();
        // Set a token, so that the node does not generate one in the user's home directory.
        String own = "node: %s%nhttp: { port: %d, token: %s }%n".formatted(name, port, TOKEN);
        Path file = Files.writeString(folder.resolve(name + ".yaml"), own + settings);
        Path log = folder.resolve(name + ".log");
        return new NodeProcess(name, port, log, launch(wrapper, folder, file, log, jvmOptions, jar));
    }

    private static Process launch(
            List<String> wrapper, Path folder, Path file, Path log, List<String> jvmOptions, Path jar)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Xmx128m",
                // The temporary files of a killed node are then deleted with the folder.
                "-Djava.io.tmpdir=" + folder);
        builder.command().addAll(0, Signal.RESET_ALL);
        builder.command().addAll(0, wrapper);
        builder.command().addAll(jvmOptions);
        builder.command().addAll(List.of("-jar", jar.toString(), "-c", file.toString(), "run"));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("COORDINATOR_"));
        builder.environment()
                .put("XDG_STATE_HOME", folder.toAbsolutePath().resolve("state").toString());
        File output = log.toFile();
        return builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
    }

    public String name() {
        return name;
    }

    /** The node's HTTP port. */
    public int port() {
        return port;
    }

    /** The node's process. {@code destroy()} sends SIGTERM, and {@code destroyForcibly()} sends SIGKILL. */
    public Process process() {
        return process;
    }

    /** Waits until the node reports over HTTP that it is ready. */
    public void awaitReady() throws Exception {
        try {
            Eventually.eventually(name + " is ready", Eventually.START_LIMIT, this::ready);
        } catch (AssertionError notReady) {
            throw new AssertionError(
                    notReady.getMessage() + ". Its log ends with:\n" + String.join("\n", lastLines(20)), notReady);
        }
    }

    private boolean ready() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError(
                    name + " ended with exit code " + process.exitValue() + " instead of getting ready");
        }
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/health/ready").toURL().openConnection();
        request.setConnectTimeout(1000);
        request.setReadTimeout(1000);
        try {
            return request.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYet) {
            return false;
        } finally {
            request.disconnect();
        }
    }

    /**
     * Waits for the node to exit, and returns its exit code.
     *
     * @throws AssertionError if it does not exit within 20 s
     */
    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            throw new AssertionError(name + " has not ended within 20 s");
        }
        return process.exitValue();
    }

    /** The last lines of the node's log. */
    public List<String> lastLines(int count) throws IOException {
        List<String> lines = Files.readAllLines(log);
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}
