package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills and restarts real nodes. The TTL is so long that only an early takeover can repeat a run. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class EarlyTakeoverIT {
    private static final String WORK = "INSERT INTO work SELECT SLEEP(1) FROM work a, work b, work c, work d";

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Path folder;
    private String settings = "";

    EarlyTakeoverIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws Exception {
        for (NodeProcess node : nodes) {
            kill(node);
        }
        redis.close();
        answer(vertx.close());
    }

    private void configure(String stores, String jobs) throws IOException {
        Files.writeString(folder.resolve("job"), "echo \"$INDEXER_RUN_ID\" >> \"$1\"; shift; \"$@\"\n");
        settings = stores + "\nlock: { ttl: 10m, heartbeat: 1m }\ndefaults: { directory: " + folder + " }\njobs:\n"
                + jobs.indent(2);
    }

    @CanIgnoreReturnValue
    private NodeProcess start() throws Exception {
        NodeProcess node = NodeProcess.start("web1", folder, settings);
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    private static void kill(NodeProcess node) throws InterruptedException {
        node.process().destroyForcibly().waitFor();
    }

    /** Starts a job, and waits until the node has recorded this text about it. */
    private void run(NodeProcess node, String job, String recorded) throws Exception {
        int earlier = runs(job).size();
        HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/api/triggers/" + job))
                                .header("Authorization", "Bearer " + NodeProcess.TOKEN)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
        awaitRecord(job, earlier + 1, recorded);
    }

    private void awaitRecord(String job, int attempt, String text) throws Exception {
        eventually(job + " has started", () -> runs(job).size() == attempt);
        eventually(job + " is recorded", () -> {
            try (Stream<Path> directories = Files.list(folder.resolve("state/indexer-coordinator/active"))) {
                return Files.readString(directories
                                .findFirst()
                                .orElse(folder)
                                .resolve(runs(job).get(attempt - 1)))
                        .contains(text);
            } catch (NoSuchFileException notYet) {
                return false;
            }
        });
    }

    private List<String> runs(String job) throws IOException {
        return Files.exists(folder.resolve(job)) ? Files.readAllLines(folder.resolve(job)) : List.of();
    }

    private void assertLeftToExpire(NodeProcess node, String job, String reason) throws Exception {
        eventually(
                reason,
                () -> node.lastLines(200).stream().anyMatch(line -> line.contains(reason) && line.contains(job)));
        assertThat(redis.ask("GET", "indexer_lock:" + job))
                .contains(runs(job).get(runs(job).size() - 1));
    }

    @Test
    void onlyTheFirstInterruptionOfLocalWorkIsTakenOverEarly() throws Exception {
        try (MariadbProcess other = new MariadbProcess().start()) {
            configure("redis: { uris: ['" + redis.start().uri() + "'], waitAfterStart: false }", """
                    local: { command: sh job local sleep 600, group: heavy }
                    remote: { command: sh job remote env VIA=/usr/bin/ssh sleep 600 }
                    optout: { command: sh job optout sleep 600, earlyTakeover: false }
                    bytcp: { command: sh job bytcp %1$s --no-defaults -utest -h127.0.0.1 -P%2$d -e 'DO SLEEP(600)' }
                    again: { command: sh job again bash first-run-connects, whenBusy: queue }
                    byfile: { command: sh job byfile %1$s --no-defaults -utest -S%3$s -e 'DO SLEEP(600)' }
                    """.formatted(
                            other.client(), other.port(), other.socket()));
            Files.writeString(
                    folder.resolve("first-run-connects"),
                    "mkdir begun || exec sleep 600; exec 3<>/dev/tcp/127.0.0.1/" + other.port()
                            + "; until [ -e go ]; do sleep 0.1; done");
            NodeProcess first = start();
            run(first, "again", "cannot inspect");
            Files.createFile(folder.resolve("go"));
            run(first, "again", "again");
            for (String job : List.of("local", "remote", "optout")) {
                run(first, job, job);
            }
            run(first, "bytcp", "cannot inspect");
            run(first, "byfile", "cannot inspect");
            kill(first);

            NodeProcess second = start();
            awaitRecord("local", 2, "local");
            assertLeftToExpire(second, "remote", "its command names ssh");
            assertLeftToExpire(second, "optout", "earlyTakeover is false");
            assertLeftToExpire(second, "bytcp", "127.0.0.1:" + other.port());
            assertLeftToExpire(second, "byfile", "a Unix socket");
            assertLeftToExpire(second, "again", "127.0.0.1:" + other.port());
            kill(second);

            assertLeftToExpire(start(), "local", "it had been interrupted before");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB alone", "MySQL and Redis"})
    void deadRunsStatementIsKilledBeforeTheRepeat(String setup) throws Exception {
        boolean alone = setup.endsWith("alone");
        try (MariadbProcess server = (alone ? new MariadbProcess() : MariadbProcess.mysql84()).start();
                MysqlProbe mysql = new MysqlProbe(vertx, server.uri("shop"))) {
            mysql.tell("CREATE TABLE work (n INT); INSERT INTO work VALUES (1), (2), (3), (4)");
            String client = server.client() + " --no-defaults -u" + server.user() + " -h127.0.0.1 -P" + server.port();
            Files.writeString(folder.resolve("once"), "mkdir begun && " + client + " shop -e '" + WORK + "'\n");
            configure(
                    "redis: { %s }\nmysql: { uri: '%s' }"
                            .formatted(
                                    alone
                                            ? "topology: none"
                                            : "waitAfterStart: false, uris: ['"
                                                    + redis.start().uri() + "']",
                                    server.uri("shop")),
                    "load: { command: sh job load sh once }");
            NodeProcess first = start();
            run(first, "load", "client");
            eventually("the statement runs", () -> mysql.runs(WORK));
            kill(first);

            start();
            eventually("the run is repeated", () -> runs("load").size() == 2);

            assertThat(mysql.runs(WORK)).isFalse();
            assertThat(mysql.tell("SELECT COUNT(*) FROM work")).isEqualTo("4");
        }
    }
}
