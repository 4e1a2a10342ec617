package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A fake Magento shop, built from {@code src/test/magento}, with one database and a copy of its code for each server.
 * It needs no cleanup beyond removing those folders and the database server.
 */
public final class StandInShop {
    private static final Path SOURCE = Path.of("src", "test", "magento").toAbsolutePath();
    private static final long LIMIT_SECONDS = 30;

    /** A TLS handshake would take most of the time of a short statement. */
    private static final String WITHOUT_TLS = "--skip-ssl";

    private final MariadbProcess server;
    private final String database;
    private final String prefix;
    private final int redisPort;

    private StandInShop(MariadbProcess server, String database, String prefix, int redisPort) {
        this.server = server;
        this.database = database;
        this.prefix = prefix;
        this.redisPort = redisPort;
    }

    /**
     * Drops and recreates a shop's database.
     *
     * @param prefix the table prefix, which may be empty
     * @param redisPort the Redis port that {@code env.php} names for the cache and the sessions
     */
    public static StandInShop open(MariadbProcess server, String database, String prefix, int redisPort)
            throws Exception {
        StandInShop shop = new StandInShop(server, database, prefix, redisPort);
        shop.client("", "DROP DATABASE IF EXISTS %1$s; CREATE DATABASE %1$s".formatted(database));
        shop.client(database, shop.filled(Files.readString(SOURCE.resolve("setup.sql"))));
        return shop;
    }

    /** Copies the shop's code into a folder. */
    public StandInMagento deploy(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCE)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = root.resolve(SOURCE.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, filled(Files.readString(file)));
                if (Files.isExecutable(file) && !copy.toFile().setExecutable(true)) {
                    throw new IOException(copy + " cannot be made executable");
                }
            }
        }
        Path control = Files.createDirectories(root.resolve("var/standin"));
        Files.writeString(control.resolve("client"), server.client() + "\n" + WITHOUT_TLS + "\n");
        Files.writeString(control.resolve("pace"), "0.1\n");
        return new StandInMagento(root);
    }

    private String filled(String text) {
        String result = text;
        for (Map.Entry<String, String> value : values().entrySet()) {
            result = result.replace("@" + value.getKey() + "@", value.getValue());
        }
        return result;
    }

    private Map<String, String> values() {
        return Map.of(
                "PREFIX",
                prefix,
                "DB_HOST",
                "127.0.0.1:" + server.port(),
                "DB_NAME",
                database,
                "DB_USER",
                server.user(),
                "DB_PASSWORD",
                "",
                "REDIS_PORT",
                Integer.toString(redisPort));
    }

    /**
     * Runs a query and returns its rows, with tabs between the columns. {@code @PREFIX@} in the SQL is replaced by the
     * table prefix.
     */
    public List<String> query(String sql) throws Exception {
        return client(database, filled(sql)).lines().toList();
    }

    /** Runs statements that must not return any rows. */
    public void execute(String sql) throws Exception {
        if (!query(sql).isEmpty()) {
            throw new IllegalArgumentException("there is an answer to " + sql);
        }
    }

    /** The errors in the price index, and the builds that overlapped. */
    public List<String> faults() throws Exception {
        return query("SELECT fault FROM @PREFIX@standin_fault");
    }

    /** The number of builds of an indexer that have started, whether or not they finished. */
    public int builds(String indexer) throws Exception {
        return Integer.parseInt(query("SELECT COUNT(*) FROM @PREFIX@standin_build WHERE indexer_id = '" + indexer + "'")
                .get(0));
    }

    /** An indexer's state: {@code valid}, {@code invalid} or {@code working}. */
    public String state(String indexer) throws Exception {
        return query("SELECT status FROM @PREFIX@indexer_state WHERE indexer_id = '" + indexer + "'")
                .get(0);
    }

    /** The database's address. */
    public String uri() {
        return server.uri(database);
    }

    @CanIgnoreReturnValue
    private String client(String use, String sql) throws Exception {
        // Linux limits an argument to 128 kB, which a recorded shop can exceed.
        Path input = Files.writeString(Files.createTempFile("sql", ".sql"), sql);
        Path output = Files.createTempFile("sql", ".txt");
        Path errors = Files.createTempFile("sql", ".err");
        Process client = new ProcessBuilder(
                        server.client().toString(),
                        "--no-defaults",
                        WITHOUT_TLS,
                        "--batch",
                        "--skip-column-names",
                        "--host=127.0.0.1",
                        "--port=" + server.port(),
                        "--user=" + server.user(),
                        use)
                .redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            if (!client.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || client.exitValue() != 0) {
                throw new AssertionError("no answer to " + sql + ": " + Files.readString(errors));
            }
            return Files.readString(output);
        } finally {
            client.destroyForcibly();
            Files.delete(input);
            Files.delete(output);
            Files.delete(errors);
        }
    }
}
