package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A MariaDB or MySQL server process on a free port, with its own data directory. */
public final class MariadbProcess extends ServerProcess {
    private static final String USER = "test";
    private static @Nullable MariadbProcess shared;

    private final MariadbProgram program;
    private final int port = Ports.free();
    private final List<String> options;
    private final Map<String, String> environment = new HashMap<>();
    private final Path folder;

    /**
     * Creates a server without starting it. The options are command line options, such as {@code --max-connections=3}.
     */
    public MariadbProcess(String... options) {
        this(MariadbProgram.found(), options);
    }

    /** Creates a MariaDB 10.2 server without starting it. */
    public static MariadbProcess old() {
        return new MariadbProcess(MariadbProgram.old());
    }

    /**
     * Creates a MySQL 8.0 server from {@code MYSQL_80_HOME} without starting it. Skips the test if the variable is not
     * set.
     */
    public static MariadbProcess mysql80(String... options) {
        return mysql("MYSQL_80_HOME", options);
    }

    /**
     * Creates a MySQL 8.4 server from {@code MYSQL_84_HOME} without starting it. Skips the test if the variable is not
     * set.
     */
    public static MariadbProcess mysql84(String... options) {
        return mysql("MYSQL_84_HOME", options);
    }

    private static MariadbProcess mysql(String variable, String... options) {
        String home = System.getenv().getOrDefault(variable, "");
        assumeTrue(!home.isEmpty(), variable + " is not set");
        Stream<String> lean = Stream.of("--mysqlx=OFF", "--performance-schema=OFF");
        return new MariadbProcess(
                MariadbProgram.mysql(Path.of(home)),
                Stream.concat(lean, Stream.of(options)).toArray(String[]::new));
    }

    private MariadbProcess(MariadbProgram program, String... options) {
        this.program = program;
        this.options = List.of(options);
        try {
            this.folder = Files.createTempDirectory("mariadb");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets an environment variable for the server's next start. */
    @CanIgnoreReturnValue
    public MariadbProcess with(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /**
     * A running server that all tests of this JVM share, so a test must not disrupt it. It is stopped when the JVM
     * exits.
     */
    public static synchronized MariadbProcess shared() throws Exception {
        MariadbProcess running = shared;
        if (running == null) {
            running = new MariadbProcess();
            Runtime.getRuntime().addShutdownHook(new Thread(running::close));
            running.start();
            shared = running;
        }
        return running;
    }

    /** Starts the server, and waits until it accepts connections. */
    @CanIgnoreReturnValue
    public MariadbProcess start() throws Exception {
        Path data = folder.resolve("data");
        if (!Files.exists(data)) {
            program.install(data);
            Files.writeString(folder.resolve("init.sql"), """
                    CREATE DATABASE IF NOT EXISTS shop;
                    CREATE USER IF NOT EXISTS test@'127.0.0.1';
                    GRANT ALL ON *.* TO test@'127.0.0.1' WITH GRANT OPTION;
                    """);
        }
        List<String> command = new ArrayList<>(program.server(data));
        command.addAll(List.of(
                "--port=" + port,
                "--bind-address=127.0.0.1",
                "--socket=" + socket(),
                "--pid-file=" + folder.resolve("pid"),
                "--init-file=" + folder.resolve("init.sql"),
                // A starting server deletes the temporary files in its tmpdir, so servers must not share one.
                "--tmpdir=" + folder,
                "--skip-name-resolve",
                "--innodb-buffer-pool-size=32M"));
        if (!program.isMysql() && options.stream().noneMatch(option -> option.startsWith("--ssl"))) {
            // MariaDB 11.4 would spend seconds on generating a key at every start.
            command.add("--skip-ssl");
        }
        command.addAll(options);
        ProcessBuilder server = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        server.environment().putAll(program.environment());
        server.environment().putAll(environment);
        setProcess(server.start());
        Eventually.eventually("MariaDB takes connections", Duration.ofMinutes(1), this::ready);
        return this;
    }

    /**
     * Creates an empty data directory for Galera's rsync daemon, which runs as the user {@code nobody} when root starts
     * it.
     */
    void prepareForStateTransfer() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        if (System.getProperty("user.name").equals("root")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(
                    data, data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        Files.writeString(folder.resolve("init.sql"), "");
    }

    private boolean ready() throws IOException {
        String log = Files.readString(folder.resolve("log"));
        if (!alive()) {
            throw new IOException("MariaDB ended at once: " + log);
        }
        return log.contains("ready for connections");
    }

    /** The path of the server's Unix socket. */
    public Path socket() {
        return folder.resolve("s.sock");
    }

    public int port() {
        return port;
    }

    /** The path of the command line client. */
    public Path client() {
        return program.client();
    }

    /** The name of a user that has all privileges and no password. */
    public String user() {
        return USER;
    }

    /** The URI of a database, which need not exist yet. */
    public String uri(String database) {
        return uri(port, database);
    }

    /** The URI of a database on another port, such as a proxy's. */
    public static String uri(int port, String database) {
        return "mysql://" + USER + "@127.0.0.1:" + port + "/" + database;
    }

    @Override
    public void close() {
        kill();
        try {
            CachedDirectory.deleteTree(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
