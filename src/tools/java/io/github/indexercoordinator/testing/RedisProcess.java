package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import redis.embedded.core.ExecutableProvider;
import redis.embedded.model.OsArchitecture;

/**
 * A Redis server process on a free port, without persistence, that a test can kill, freeze and restart. The executable
 * comes from a Maven Central jar.
 */
public final class RedisProcess extends ServerProcess {
    static final Path EXECUTABLE = unpacked();

    private final int port = Ports.free();
    private final List<String> options;

    /**
     * Creates a server without starting it. The options are command line words, such as {@code "--maxmemory", "1mb"}.
     */
    public RedisProcess(String... options) {
        this.options = List.of(options);
    }

    /** Starts the server, and waits until it accepts connections. */
    @CanIgnoreReturnValue
    public RedisProcess start() throws Exception {
        if (alive()) {
            return this;
        }
        List<String> command = new ArrayList<>(List.of(
                EXECUTABLE.toString(), "--port", "" + port, "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"));
        // With these options, replicas synchronize immediately and leave no files.
        command.addAll(List.of("--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0"));
        command.addAll(List.of("--rdb-del-sync-files", "yes", "--dbfilename", port + ".rdb"));
        command.addAll(options);
        setProcess(new ProcessBuilder(command)
                .directory(new File(System.getProperty("java.io.tmpdir")))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
        eventually("Redis takes connections", this::listens);
        return this;
    }

    /**
     * Makes the data of the default namespace in database 0 look as old as that of a long-running server, so that new
     * locks do not wait under the default settings.
     */
    @CanIgnoreReturnValue
    public RedisProcess backdate() throws IOException {
        String runId = command("INFO", "server").replaceFirst("(?s).*run_id:(\\w+).*", "$1");
        command("SET", "indexer:history:data-since", "1 1 0 " + runId + " -");
        return this;
    }

    /** Stops the server after it has written a snapshot, which a start before {@link #close} loads. */
    public void saveAndStop() throws Exception {
        command("CONFIG", "SET", "save", "3600 1");
        Signal.send("TERM", pid());
        eventually("Redis has stopped", () -> !alive());
    }

    /** Sends a command over a new connection, and returns the reply as text. */
    @CanIgnoreReturnValue
    public String command(String... words) throws IOException {
        try (RespConnection redis = new RespConnection(port)) {
            return String.valueOf(redis.command(words));
        }
    }

    /** Makes this server a replica of another, and waits until it is synchronized. Its clients stay connected. */
    public void follow(RedisProcess primary) throws Exception {
        follow(primary.port());
    }

    /** Makes this server a replica of the primary at this port, which may be a proxy's. */
    public void follow(int primary) throws Exception {
        command("REPLICAOF", "127.0.0.1", "" + primary);
        eventually("it follows", () -> command("ROLE").contains("connected"));
    }

    /** Swaps roles with this server's replica, and waits until this server is a replica. Its clients stay connected. */
    public void handOver(RedisProcess replica) throws Exception {
        eventually("the primary knows it", () -> command("INFO", "replication").contains("state=online"));
        command("FAILOVER", "TO", "127.0.0.1", "" + replica.port());
        eventually("it is a replica", () -> command("ROLE").contains("slave"));
    }

    public int port() {
        return port;
    }

    public String uri() {
        return "redis://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        kill();
        // A later server on this port would load the snapshot.
        var unused = new File(System.getProperty("java.io.tmpdir"), port + ".rdb").delete();
    }

    private boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The amd64 build needs glibc 2.34 and OpenSSL 3. The 32-bit build is static, so it runs without them. */
    private static Path unpacked() {
        try {
            Path preferred = unpack(ExecutableProvider.newJarResourceProvider());
            if (canRun(preferred)) {
                return preferred;
            }
            Path fallback = unpack(ExecutableProvider.newJarResourceProvider(
                    Map.of(OsArchitecture.UNIX_x86_64, "/redis-server-6.2.7-linux-386")));
            if (canRun(fallback)) {
                return fallback;
            }
            throw new IOException("cannot run " + preferred
                    + "; it needs glibc 2.34, OpenSSL 3, and a directory that is not mounted noexec");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path unpack(ExecutableProvider provider) throws IOException {
        File executable = provider.get();
        executable.getParentFile().deleteOnExit();
        executable.deleteOnExit();
        return executable.toPath();
    }

    private static boolean canRun(Path executable) {
        return HostPrograms.succeeds(executable.toString(), "--version");
    }
}
