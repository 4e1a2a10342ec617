package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** An empty Redis and an empty MySQL database for one test, each started on first use. */
public final class TestStores implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redisServer = new RedisProcess();
    private final String database = "stores" + redisServer.port() + "_" + System.nanoTime();
    private final List<Servers> connections = new ArrayList<>();
    private final Callable<MariadbProcess> mysqlServer;
    private @Nullable RedisProbe redis;
    private @Nullable MysqlProbe mysql;

    /** Which lock stores a node uses. */
    public enum Setup {
        MEMORY,
        REDIS,
        MYSQL,
        BOTH;

        boolean hasRedis() {
            return this == REDIS || this == BOTH;
        }

        boolean hasMysql() {
            return this == MYSQL || this == BOTH;
        }
    }

    public TestStores() {
        this(MariadbProcess::shared);
    }

    /** Uses a running database server, which the caller stops. */
    TestStores(Callable<MariadbProcess> mysqlServer) {
        this.mysqlServer = mysqlServer;
    }

    public Vertx vertx() {
        return vertx;
    }

    public RedisProcess redisServer() {
        return redisServer;
    }

    public RedisProbe redis() throws Exception {
        if (redis == null) {
            redis = new RedisProbe(vertx, redisServer.start().backdate().uri());
        }
        return redis;
    }

    public MysqlProbe mysql() throws Exception {
        if (mysql == null) {
            mysql = new MysqlProbe(vertx, mysqlUri());
        }
        return mysql;
    }

    public String mysqlUri() throws Exception {
        return mysqlServer.call().uri(database);
    }

    /** Starts the stores of a setup and returns their part of a configuration. */
    public String yaml(Setup setup) throws Exception {
        String yaml = "redis: { topology: none }\n";
        if (setup.hasRedis()) {
            redis().command("PING");
            yaml = "redis: { waitAfterStart: false, uris: ['%s'], commandTimeout: 5s }\n".formatted(redisServer.uri());
        }
        if (setup.hasMysql()) {
            mysql().query("DO 0");
            yaml += "mysql: { uri: '%s', commandTimeout: 5s }\n".formatted(mysqlUri());
        }
        return yaml;
    }

    /** Opens the store connections that a CLI command would open. */
    public Servers connect(String yaml) throws Exception {
        Servers servers = Servers.ofCommand(vertx, configuration(yaml), SystemBootClock.ofThisHost());
        connections.add(servers);
        answer(servers.stores().connected());
        return servers;
    }

    static Configuration configuration(String yaml) throws Exception {
        Path file = Files.writeString(Files.createTempFile("coordinator", ".yaml"), yaml);
        try {
            return new ConfigurationLoader(Map.of(), Path.of(""), List.of(), () -> "web1").load(file);
        } finally {
            Files.delete(file);
        }
    }

    @Override
    public void close() {
        connections.forEach(servers -> answer(servers.close()));
        if (mysql != null) {
            mysql.close();
        }
        answer(vertx.close());
        redisServer.close();
    }
}
