package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the three cache warmers as docs/reference/events.md shows them, with the addresses of the test's servers. */
@Tag("slow")
final class CacheWarmersIT {
    @AutoClose
    private final RedisProcess redis = new RedisProcess();

    private final MarkdownPage page = MarkdownPage.read(Path.of("docs/reference/events.md"));
    private final Vertx vertx = Vertx.vertx();
    private final EventLog events = new EventLog();
    private final List<Process> warmers = new ArrayList<>();
    private final Path shop;
    private final EmbeddedNode node;

    CacheWarmersIT(@TempDir Path shop) throws Exception {
        this.shop = shop;
        Files.createDirectory(shop.resolve("bin"));
        program("bin/import", "true");
        program("bin/warm-cache", "echo \"$WARMER\" >> warmed.txt");
        Files.createFile(shop.resolve("warmed.txt"));
        Files.createSymbolicLink(shop.resolve("docs"), Path.of("docs").toAbsolutePath());
        String yaml = page.codeBlocks("yaml").get(0).replace("/srv/shop", shop.toString())
                + """

                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 5s }
                http: { port: 0, token: not-a-secret }
                """.formatted(redis.start().uri());
        vertx.eventBus().<JsonObject>localConsumer("indexer.events", event -> events.add(event.body()));
        node = answer(EmbeddedNode.start(vertx, Files.writeString(shop.resolve("coordinator.yaml"), yaml)));
    }

    @AfterEach
    void stop() throws IOException {
        stopWarmers();
        answer(node.close());
        answer(vertx.close());
        Files.delete(shop.resolve("docs"));
    }

    @Test
    void aJobWithAfterRunsAfterEachSuccess() throws Exception {
        for (int count = 1; count <= 2; count++) {
            runImport();
            events.await(count, "released", "warm");
        }

        assertThat(warmings("")).isEqualTo(2);
    }

    @Test
    void streamCacheWarmerCatchesUpAndRecreatesItsGroupAfterDataLoss() throws Exception {
        assumeInstalled("redis-cli", "jq");
        redis.command(
                documented("ACL SETUSER warmer ").replace(">PASSWORD", ">pw").split(" ", -1));
        String command =
                documented("from-stream.sh ").replace("PASSWORD", "pw").replace("redis://127.0.0.1:6379", redis.uri());
        start(command);
        awaitWarmings(1);
        runImport();
        awaitWarmings(2);
        eventually(
                "the event is acknowledged",
                () -> redis.command("XPENDING", "indexer:history", "warm-import")
                        .startsWith("[0,"));

        stopWarmers();
        runImport();
        start(command);
        awaitWarmings(3);

        stopWarmers();
        redis.command("DEL", "indexer:history");
        start(command);
        awaitWarmings(4);
        assertThat(redis.command("ACL", "LOG")).isEqualTo("[]");
    }

    @Test
    void sseCacheWarmerCatchesUpAndWarmsAfterAGap() throws Exception {
        assumeInstalled("curl", "jq");
        String command = documented("from-sse.sh ").replace("127.0.0.1:8085", "127.0.0.1:" + node.httpPort());
        Path position = shop.resolve("last-event-id");
        start(command);
        eventually("it has a position", () -> Files.exists(position) && Files.size(position) > 0);

        stopWarmers();
        runImport();
        start(command);
        awaitWarmings(1);

        stopWarmers();
        redis.command("DEL", "indexer:history");
        start(command);
        eventually("the gap has caused a warming", () -> warmings("script") >= 2);
    }

    private String documented(String text) {
        return page.codeLines().stream()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private void runImport() throws InterruptedException {
        int count = events.count("released", "import") + 1;
        answer(vertx.eventBus().request("indexer.trigger", JsonObject.of("indexer", "import", "id", "run" + count)));
        events.await(count, "released", "import");
    }

    private void awaitWarmings(int count) throws Exception {
        eventually("the script has warmed the cache " + count + " times", () -> warmings("script") == count);
    }

    private long warmings(String warmer) throws IOException {
        return Files.readAllLines(shop.resolve("warmed.txt")).stream()
                .filter(warmer::equals)
                .count();
    }

    /** Starts a command in its own process group, so that its children can be stopped with it. */
    private void start(String command) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("setsid", "bash", "-c", command)
                .directory(shop.toFile())
                .redirectErrorStream(true)
                .redirectOutput(shop.resolve("warmer.log").toFile());
        shell.environment().put("WARMER", "script");
        shell.environment().put("no_proxy", "127.0.0.1");
        warmers.add(shell.start());
    }

    private void stopWarmers() throws IOException {
        for (Process warmer : warmers) {
            new ProcessBuilder("bash", "-c", "kill -KILL -- -" + warmer.pid())
                    .start()
                    .onExit()
                    .join();
            warmer.destroyForcibly().onExit().join();
        }
        warmers.clear();
    }

    private void program(String name, String text) throws IOException {
        Path file = Files.writeString(shop.resolve(name), "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private static void assumeInstalled(String... programs) {
        assumeTrue(
                Stream.of(programs).allMatch(name -> Files.isExecutable(Path.of("/usr/bin", name))),
                "needs " + String.join(" and ", programs));
    }
}
