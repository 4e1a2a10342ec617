package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.monitor.metrics.NodeRegistry;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.NodeVertx;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Loads the classes that commands and nodes need, so that the launcher script can record them for the JVM's class data
 * sharing archive. It connects to no server: the classes of the store clients are loaded by name.
 */
public final class ClassArchiveWarmup {
    private static final Pattern PRELOADED = Pattern.compile("""
            io/ ( github/indexercoordinator/.*
                | vertx/redis/client/.*
                | vertx/core/(buffer|impl/future|internal|net|streams)/.*
                | netty/(bootstrap|buffer|channel|channel/nio|channel/socket(/nio)?|resolver|util)/[^/]*
            ) \\.class""", Pattern.COMMENTS);

    private static final String NODE_WITHOUT_STORES = """
            redis: { topology: none }
            http: { port: 0 }
            indexers: { job: { command: ["true"], directory: /, schedule: "0 0 29 2 *" } }
            """;

    private ClassArchiveWarmup() {}

    /** Takes the path of the jar and a directory for temporary files. */
    public static void main(String[] arguments) throws Exception {
        // Vert.x threads would keep the JVM alive after a failure.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.err.println("cannot prepare the class archive: " + failure);
            System.exit(ExitCode.INTERNAL.value());
        });
        ConfigurationLoader loader =
                new ConfigurationLoader(Map.of(), Path.of(arguments[1]), List.of(), () -> "warmup");
        BootClock clock = SystemBootClock.ofThisHost();
        GuardLauncher launcher = new GuardLauncher(GuardTools.find(), clock);
        CommandLines.create(loader, configuration -> 0, new CliEnvironment(clock, Map.of(), () -> launcher))
                .parseArgs("status", "job");
        startAndStopNode(
                loader.load(Files.writeString(Path.of(arguments[1], "warmup.yaml"), NODE_WITHOUT_STORES)),
                new HostResources(
                        clock,
                        Clock.systemUTC(),
                        launcher,
                        NodeRegistry.ofThisProcess(),
                        HostResources.StatusPage.NONE));
        try (CommandLoop loop = new CommandLoop()) {
            var unused = loop.await(() -> loop.vertx().createNetClient().close());
        }
        SocketChannel.open().close();
        var unused = new JsonObject(
                JsonObject.of(UUID.randomUUID().toString(), Instant.now()).encode());
        preload(arguments[0]);
        System.exit(0);
    }

    private static void startAndStopNode(Configuration configuration, HostResources host) {
        Vertx vertx = NodeVertx.start(host.metrics());
        Secret token = new Secret(UUID.randomUUID().toString());
        vertx.deployVerticle(new NodeVerticle(configuration, host, token))
                .compose(vertx::undeploy)
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private static void preload(String jar) throws IOException {
        try (JarFile file = new JarFile(jar)) {
            file.stream()
                    .map(JarEntry::getName)
                    .filter(PRELOADED.asMatchPredicate())
                    .map(entry -> entry.substring(0, entry.lastIndexOf('.')).replace('/', '.'))
                    .forEach(ClassArchiveWarmup::load);
        }
    }

    private static void load(String name) {
        try {
            Class.forName(name, /* initialize= */ false, ClassArchiveWarmup.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError ignored) {
            // The class depends on an optional library that the jar does not include.
        }
    }
}
