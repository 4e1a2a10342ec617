package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives each test an {@link OperationsSite} with Redis and MySQL, either of which the test may take down. Two of its
 * three jobs share a group.
 */
abstract class TwoStores {
    static final String WEB2 = "web2:7:0123456789abcdef";

    @SuppressWarnings("NullAway.Init") // set before the tests of each class
    static MariadbProcess mariadb;

    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final String INDEXERS = "price: { group: catalog }, stock: { group: catalog }, customer: {}";

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    OperationsSite site;

    @SuppressWarnings("NullAway.Init") // set before each test
    MysqlProbe mysql;

    private String uri = "";
    private String ttl = "";

    @BeforeAll
    static void startMariadb() throws Exception {
        mariadb = new MariadbProcess().start();
    }

    @AfterAll
    static void stopMariadb() {
        mariadb.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        ttl = Leases.ttl(test, "3s");
        uri = mariadb.uri("commands" + DATABASES.incrementAndGet());
        site = with("");
        mysql = new MysqlProbe(site.vertx, uri);
    }

    @AfterEach
    void close() throws Exception {
        mariadb.thaw();
        mysql.close();
        site.close();
    }

    /** Creates a site with the same MySQL database and additional configuration. */
    OperationsSite with(String more) throws Exception {
        return new OperationsSite(directory, INDEXERS, """
                mysql: { uri: "%s" }
                lock: { ttl: %s, heartbeat: 300ms, killGrace: 200ms }
                %s""".formatted(uri, ttl, more));
    }

    /** The lock's owner in Redis, or the string {@code "null"} if the lock is free. */
    String inRedis(String name) throws Exception {
        return site.probe.command("get", "indexer_lock:" + name);
    }

    /** The lock's owner in MySQL; empty when it is free. */
    String inMysql(String name) throws Exception {
        return mysql.query("SELECT COALESCE(MAX(owner), '') FROM indexer_lock WHERE name = 'indexer_lock:" + name
                + "' AND expires_at > UNIX_TIMESTAMP(NOW(6)) * 1000000");
    }

    /** Locks the name for the given owner in MySQL only. */
    void lockInMysql(String name, String owner) throws Exception {
        done("status");
        mysql.query("REPLACE INTO indexer_lock SET name = 'indexer_lock:" + name + "', owner = '" + owner
                + "', expires_at = (UNIX_TIMESTAMP(NOW(6)) + 60) * 1000000");
    }

    @CanIgnoreReturnValue
    String done(String arguments) {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return result.out().replace("\r", "");
    }

    static CommandResult ended(CompletableFuture<CommandResult> exec) throws Exception {
        return exec.get(30, TimeUnit.SECONDS);
    }
}
