package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the README's crontab line in cron's environment, against three real nodes with Redis and MariaDB. Under each
 * injected fault, a call must either run the job or fail visibly. Each server and fault has its own job, so that their
 * calls do not share a slot.
 */
@Tag("slow")
@ExtendWith(VertxExtension.class)
final class CrontabIT {
    /** The first server has a node with a local socket; the second has no node. */
    private static final List<String> SERVERS = List.of("web1", "cron");

    private static final List<String> CASES = List.of("healthy", "failing", "memory", "mysql", "cut", "absent");

    private final RedisProcess redis = new RedisProcess();
    private final MariadbProcess mariadb = new MariadbProcess();
    private final List<JarNode> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    private record Call(String job, int exitCode, String out, String err) {}

    @AfterEach
    void stop() {
        nodes.forEach(JarNode::close);
        redis.close();
        mariadb.close();
    }

    @Test
    void crontabTriggerRunsTheJobOrFailsVisibly(Vertx vertx) throws Exception {
        redis.start();
        mariadb.start();
        new MysqlProbe(vertx, mariadb.uri("crontab")).close();
        try (FaultProxy network = new FaultProxy("127.0.0.1", redis.port())) {
            for (String name : List.of("web1", "web2", "web3")) {
                JarNode node = new JarNode(name, folder, settings(name, network.port(), CASES));
                nodes.add(node);
                node.start(Release.CURRENT_JAR);
            }
            for (String server : SERVERS) {
                install(server);
            }
            healthyFleet();
            faults(network);
        }
    }

    private void healthyFleet() throws Exception {
        for (Call call : cron("--slot", "healthy")) {
            assertRan(call);
        }
        for (int caller = 0; caller < 2; caller++) {
            assertThat(cron("--wait --id=once", "failing")).allSatisfy(call -> {
                assertThat(call.exitCode()).as(call.err()).isEqualTo(1);
                assertThat(call.err()).contains("disk full");
                assertThat(folder.resolve(call.job())).hasContent("ran");
            });
        }
        assertFailed(cron("--slot", "new"), 64);
        assertFailed(cron("--id=2999-01-01T00:00Z", "healthy"), 64);
    }

    private void faults(FaultProxy network) throws Exception {
        assertThat(redis.command("CONFIG", "SET", "maxmemory", "1")).isEqualTo("OK");
        assertRanOrFailed(cron("--slot", "memory"));
        assertThat(redis.command("CONFIG", "SET", "maxmemory", "0")).isEqualTo("OK");

        network.dropReplies();
        network.refuse(true);
        assertRanOrFailed(cron("--slot", "cut"));
        network.refuse(false);
        network.reset();
        eventually(
                "the nodes have subscribed again",
                () -> redis.command("PUBSUB", "NUMSUB", "indexer:trigger").contains("3"));

        mariadb.kill();
        assertFailed(cron("--slot", "mysql"), 69);

        nodes.forEach(JarNode::stop);
        try (RespConnection bystander = new RespConnection(redis.port())) {
            assertThat(bystander.command("PSUBSCRIBE", "indexer:*")).isNotNull();
            assertFailed(cron("--slot", "absent"), 69);
        }
    }

    private void assertRanOrFailed(List<Call> calls) throws Exception {
        for (Call call : calls) {
            if (call.exitCode() == 0) {
                assertRan(call);
            } else {
                assertFailed(List.of(call), 69);
            }
        }
    }

    private void assertRan(Call call) throws Exception {
        assertThat(call).isEqualTo(new Call(call.job(), 0, "", ""));
        eventually(call.job() + " has run", () -> Files.exists(folder.resolve(call.job())));
    }

    private static void assertFailed(List<Call> calls, int exitCode) {
        assertThat(calls).allSatisfy(call -> {
            assertThat(call.exitCode()).isEqualTo(exitCode);
            assertThat(call.err()).hasLineCount(1).contains(call.job());
            assertThat(call.out()).isEmpty();
        });
    }

    private String settings(String server, int redisPort, List<String> cases) {
        String jobs = cases.stream()
                .flatMap(each -> SERVERS.stream().map(from -> each + "_" + from + ": {}"))
                .collect(Collectors.joining(", "));
        return """
                redis: { waitAfterStart: false, uris: ["redis://127.0.0.1:%d"] }
                mysql: { uri: "%s", required: true }
                door: { socket: %s.socket }
                defaults:
                  directory: %s
                  command: [sh, -c, 'echo ran >>{indexer}; case {indexer} in failing*) echo disk full; exit 3; esac']
                indexers: { %s }
                """.formatted(redisPort, mariadb.uri("crontab"), folder.resolve(server), folder, jobs);
    }

    /** Installs the launcher and a configuration file, which also has jobs that the running nodes have not loaded. */
    private void install(String server) throws IOException {
        Path home = folder.resolve(server);
        List<String> cases = Stream.concat(CASES.stream(), Stream.of("new")).toList();
        Files.writeString(
                Files.createDirectories(home.resolve("conf")).resolve("coordinator.yaml"),
                settings(server, redis.port(), cases) + "http: { port: " + Ports.free() + " }\n");
        ClassArchive.installJar(home, home);
        Files.copy(Path.of("scripts/indexer-coordinator"), home.resolve("indexer-coordinator"));
        // Keeps the launcher from building its class archive in the background, which would outlive the test.
        Files.createFile(home.resolve(".cache"));
    }

    /** Runs the crontab line on all servers at once. */
    private List<Call> cron(String options, String testCase) throws Exception {
        Map<String, Process> processes = new LinkedHashMap<>();
        for (String server : SERVERS) {
            Path home = folder.resolve(server);
            String job = testCase + "_" + server;
            ProcessBuilder line = new ProcessBuilder(
                            "/bin/sh", "-c", "exec $HOME/indexer-coordinator trigger -q " + options + " " + job)
                    .directory(home.toFile());
            line.environment().clear();
            line.environment()
                    .putAll(Map.of(
                            "HOME",
                            home.toString(),
                            "PATH",
                            "/usr/bin:/bin",
                            "JAVA_HOME",
                            System.getProperty("java.home")));
            processes.put(job, line.start());
        }
        try {
            List<Call> calls = new ArrayList<>();
            for (Map.Entry<String, Process> each : processes.entrySet()) {
                Process process = each.getValue().onExit().get(2, TimeUnit.MINUTES);
                calls.add(new Call(
                        each.getKey(),
                        process.exitValue(),
                        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8),
                        new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8)));
            }
            return calls;
        } finally {
            processes.values().forEach(Process::destroyForcibly);
        }
    }
}
