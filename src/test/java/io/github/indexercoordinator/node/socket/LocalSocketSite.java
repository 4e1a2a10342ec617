package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for tests with Redis, nodes that listen on local sockets, and client programs. All are real processes, and
 * are killed after each test.
 */
abstract class LocalSocketSite {
    static final Path CLIENTS = Path.of("docs", "door").toAbsolutePath();

    private final List<CoordinatorProcess> started = new ArrayList<>();
    final List<Process> programs = new ArrayList<>();
    final Vertx vertx = Vertx.vertx();
    final RedisProcess redis;
    final RedisProbe probe;

    @TempDir
    Path folder;

    /**
     * Prepares a Redis server, which starts before each test.
     *
     * @param options the server's command-line options
     */
    LocalSocketSite(String... options) {
        redis = new RedisProcess(options);
        probe = new RedisProbe(vertx, redis.uri());
    }

    @BeforeEach
    void startRedis() throws Exception {
        redis.start();
    }

    @AfterEach
    void endAll() throws Exception {
        programs.forEach(program -> program.destroyForcibly().onExit().join());
        started.forEach(CoordinatorProcess::close);
        redis.close();
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    @CanIgnoreReturnValue
    CoordinatorProcess node(String name, String more) throws Exception {
        return node(name, "command: [touch, \"ran-{indexer}\"]", more);
    }

    CoordinatorProcess node(String name, String defaults, String more) throws Exception {
        Path file = Files.writeString(
                folder.resolve(name + ".yaml"), """
                node: %s
                redis: { waitAfterStart: false, uris: [%s] }
                http: { port: 0 }
                door: { socket: %s }
                defaults: { directory: %s, %s }
                indexers: { price: { group: catalog }, stock: { group: catalog } }
                %s
                """.formatted(name, redis.uri(), socket(name), folder, defaults, more));
        CoordinatorProcess node = command("-c", file.toString(), "run");
        eventually(
                "it listens", () -> node.out().contains("started") || node.err().contains("started"));
        return node;
    }

    CoordinatorProcess command(String... arguments) throws IOException {
        CoordinatorProcess command = CoordinatorProcess.start(folder, arguments);
        started.add(command);
        return command;
    }

    /** Installs the launcher script beside the jar and the configuration of {@code web1}, and returns its path. */
    Path install() throws IOException {
        ClassArchive.installJar(folder, folder);
        Files.createDirectory(folder.resolve("conf"));
        Files.copy(folder.resolve("web1.yaml"), folder.resolve("conf/coordinator.yaml"));
        return Files.copy(Path.of("scripts", "indexer-coordinator"), folder.resolve("indexer-coordinator"));
    }

    int withoutJava(Path script, String... arguments) throws Exception {
        return call(script, "/none", arguments).waitFor();
    }

    Process call(Path script, String java, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", script.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder call = new ProcessBuilder(command).directory(folder.toFile());
        call.environment().put("JAVA_HOME", java);
        // Disables the cache, because each copy of the jar would get its own class archive.
        call.environment().put("XDG_CACHE_HOME", "/dev/null");

        Process cron = call.start();
        programs.add(cron);
        return cron;
    }

    Path socket(String node) {
        return folder.resolve(node);
    }

    Process shell(String script) throws IOException {
        return start("bash", "-c", script);
    }

    Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("INDEXER_DOOR", socket("web1").toString());
        Process program = builder.start();
        programs.add(program);
        return program;
    }

    static String request(Process program, String word) throws IOException {
        sendLine(program, word);
        return program.inputReader().readLine();
    }

    static void sendLine(Process program, String word) throws IOException {
        program.outputWriter().append(word).append('\n').flush();
    }
}
