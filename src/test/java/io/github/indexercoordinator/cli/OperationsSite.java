package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.answer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;

/**
 * A Redis server and a configuration against which tests run CLI commands. The default jobs are {@code price} and
 * {@code stock}.
 */
final class OperationsSite implements AutoCloseable {
    final Vertx vertx = Vertx.vertx();
    final RedisProcess redis = new RedisProcess();
    final RedisProbe probe;
    final ScriptedLauncher launcher = new ScriptedLauncher();
    private final Path directory;
    private final Path file;

    OperationsSite(Path directory) throws Exception {
        this(directory, "price: {}, stock: {}");
    }

    /**
     * Creates a site with the given jobs.
     *
     * @param indexers the jobs in YAML, such as {@code price: { group: catalog }}
     */
    OperationsSite(Path directory, String indexers) throws Exception {
        this(directory, indexers, "");
    }

    /**
     * Creates a site with the given jobs and additional configuration.
     *
     * @param more additional configuration sections; a {@code redis} section replaces the default one
     */
    OperationsSite(Path directory, String indexers, String more) throws Exception {
        this.directory = directory;
        redis.start();
        String onRedis =
                more.contains("redis:") ? "" : "redis: { waitAfterStart: false, uris: [%s] }".formatted(redis.uri());
        // Commands fall back to the local node, which must not be a real one on the default port.
        String http = more.contains("http:") ? "" : "\nhttp: { port: " + Ports.free() + " }";
        file = Files.writeString(directory.resolve("c.yaml"), """
                node: web1
                %s
                %s
                indexers: { %s }
                """.formatted(onRedis, more + http, indexers));
        probe = new RedisProbe(vertx, redis.uri());
    }

    /** A site with the job {@code price}, for which this site's Redis is the second of three Redlock servers. */
    OperationsSite redlockBetween(RedisProcess first, RedisProcess third) throws Exception {
        return new OperationsSite(
                Files.createDirectory(directory.resolve("redlock")),
                "price: {}",
                "redis: { topology: redlock, uris: [%s, %s, %s] }".formatted(first.uri(), redis.uri(), third.uri()));
    }

    /** Runs a command whose arguments are separated by spaces. */
    CommandResult run(String arguments) {
        return CommandResult.by(commandLine(), arguments);
    }

    /** Starts a command that runs until it is closed. */
    RunningCommand begin(String arguments) {
        StringWriter out = new StringWriter();
        CommandLine commandLine =
                commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));
        Thread thread = new Thread(() -> commandLine.execute(arguments.split(" ")));
        thread.start();
        return new RunningCommand(thread, out);
    }

    /** Runs a command in the background, so that the test can act while the command waits. */
    CompletableFuture<CommandResult> typeInBackground(String arguments) {
        return CompletableFuture.supplyAsync(() -> run(arguments));
    }

    /** A command that runs on its own thread. Closing it interrupts the thread. */
    record RunningCommand(Thread thread, StringWriter writer) implements AutoCloseable {
        /** Returns the output so far. */
        String out() {
            return writer.toString();
        }

        @Override
        public void close() {
            thread.interrupt();
        }
    }

    private CommandLine commandLine() {
        CliEnvironment host = new CliEnvironment(() -> Duration.ofNanos(System.nanoTime()), Map.of(), () -> launcher);
        return CommandLines.create(named -> configuration(), configuration -> 0, host);
    }

    /** Stores the heartbeat that a node with this configuration hash and MySQL database sent {@code age} ago. */
    void heartbeat(String node, String version, String hash, String database, Duration age) throws Exception {
        Instant at = Instant.now().minus(age);
        JsonObject heartbeat = NodeReport.fromJson(new JsonFields(JsonObject.of(
                        "instance",
                        node,
                        "state",
                        "ready",
                        "startedAt",
                        "2026-01-01T00:00:00Z",
                        "configuredAt",
                        "2026-01-01T00:00:00Z")))
                .toJson()
                .put("version", version)
                .put("host", "127.0.0.1")
                .put("configuration", hash)
                .put("database", database)
                .put("at", at.toString());
        JsonObject envelope = JsonObject.of("ttlMs", Membership.REMEMBERED.toMillis(), "value", heartbeat);
        long expiry = at.plus(Membership.REMEMBERED).toEpochMilli();
        probe.command("hset", "indexer:history:records:node", node, "1 " + expiry + " " + envelope);
    }

    /** Stores the heartbeat that a node of this version and configuration sent {@code age} ago. */
    void heartbeat(String node, Duration age) throws Exception {
        heartbeat(node, Version.current(), configurationHash(), "", age);
    }

    /** The hash that a node with the same configuration has. */
    String configurationHash() throws ConfigurationException {
        return configuration().hash();
    }

    Configuration configuration() throws ConfigurationException {
        return new ConfigurationLoader(Map.of(), directory, List.of(file), () -> "host").load(file);
    }

    @Override
    public void close() {
        launcher.endAll();
        redis.close();
        answer(vertx.close());
    }
}
