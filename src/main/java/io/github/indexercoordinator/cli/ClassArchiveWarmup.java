package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Loads the classes that short commands need, so that the launcher can record them for its class archive. It opens no
 * connection: the network classes are loaded by name.
 */
public final class ClassArchiveWarmup {
    private static final Pattern PRELOADED = Pattern.compile("""
            io/ ( github/indexercoordinator/.*
                | vertx/redis/client/.*
                | vertx/core/(buffer|impl/future|internal|net|streams)/.*
                | netty/(bootstrap|buffer|channel|channel/nio|channel/socket(/nio)?|resolver|util)/[^/]*
            ) \\.class""", Pattern.COMMENTS);

    private ClassArchiveWarmup() {}

    /** Takes the path of the jar and a directory for temporary files. */
    public static void main(String[] arguments) throws Exception {
        parseCommandLineAndConfiguration(Path.of(arguments[1]));
        try (CommandLoop loop = new CommandLoop()) {
            var unused = loop.await(() -> loop.vertx().createNetClient().close());
        }
        SocketChannel.open().close();
        var unused = new JsonObject(
                JsonObject.of(UUID.randomUUID().toString(), Instant.now()).encode());
        preload(arguments[0]);
        System.exit(0);
    }

    private static void parseCommandLineAndConfiguration(Path directory) throws Exception {
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), directory, List.of(), () -> "warmup");
        var unused = loader.load(Files.writeString(directory.resolve("warmup.yaml"), "indexers: { job: {} }"));
        BootClock clock = SystemBootClock.ofThisHost();
        HostParts host = new HostParts(clock, Map.of(), () -> new GuardLauncher(GuardTools.find(), clock));
        CommandLines.create(loader::load, configuration -> 0, host).parseArgs("status", "job");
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
            // It depends on an optional library that the jar does not include.
        }
    }
}
