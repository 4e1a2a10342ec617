package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.UserShell.Command;
import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the manual's {@code redis-cli} commands and its lock script beside a node with a database number and a
 * namespace.
 */
@Tag("gate")
final class RedisRecipesIT {
    private static final String PRICE = "catalog_product_price";

    private final MarkdownPage recipe = reference("crontab-lines.md").section("Migrating from a Redis lock script");
    private final Site site = new Site("redis-recipes");
    private final UserShell shell = new UserShell(site);

    RedisRecipesIT() throws Exception {}

    @BeforeEach
    void startNode() throws Exception {
        UserShell.assumeRedisCli();
        site.startRedis();
        Path magento = Files.createDirectory(site.folder().resolve("bin")).resolve("magento");
        Files.writeString(magento, """
                #!/bin/sh
                echo reindexing
                until rm finish 2>/dev/null; do sleep 0.1; done
                """);
        assertThat(magento.toFile().setExecutable(true)).isTrue();
        String yaml = recipe.codeBlocks("yaml").get(0);
        assertThat(yaml).contains("127.0.0.1:6379");
        String grouped = yaml.replace("/srv/shop", "/srv/shop, group: catalog") + """
                  stock: { command: "true", directory: /srv/shop, group: catalog }
                  feed: { command: bin/magento, directory: /srv/shop }
                """;
        site.startNodes(
                grouped.replace("redis: {", "redis: { waitAfterStart: false,")
                        .replace(":6379", ":" + site.redis().port())
                        .replace("/srv/shop", site.folder().toString()),
                "web1");
    }

    @AfterEach
    void stop() {
        shell.close();
        site.close();
    }

    @Test
    void documentedLockScriptExcludesTheSameJobButNotItsGroup() throws Exception {
        String script = recipe.codeBlocks("bash").get(0);
        try (EventFeed events = new EventFeed(new RespConnection(site.redis().port()), "production:", event -> {})) {
            Command holder = shell.start(script);
            holder.awaitOutput("reindexing");
            trigger(PRICE, "blocked");
            assertThat(events.next("skipped", "lock-won").getString("reason")).isEqualTo("held");
            trigger("stock", "beside");
            assertThat(events.next("lock-won").getString("triggerId")).isEqualTo("beside");
            assertThat(events.next("released").getMap())
                    .containsEntry("indexer", "stock")
                    .containsEntry("outcome", "succeeded");
            Files.createFile(site.folder().resolve("finish"));
            assertThat(holder.exitCode()).isZero();

            trigger(PRICE, "free");
            assertThat(events.next("lock-won").getString("triggerId")).isEqualTo("free");
            assertThat(shell.run(script)).isEqualTo("already running\n");
        }
    }

    @Test
    void documentedRedisCliCommandsReachTheFleet() throws Exception {
        List<String> events = commands("events.md");
        List<String> lock = commands("operations.md");
        assertThat(events).hasSize(3);
        assertThat(lock).hasSize(4);

        Command subscriber = shell.start(events.get(0));
        subscriber.awaitOutput("psubscribe");
        assertThat(shell.run(events.get(1))).isEqualTo("1\n");
        subscriber.awaitOutput("lock-won");
        assertThat(shell.run(events.get(2))).contains("lock-won");
        assertThat(shell.run(lock.get(0))).startsWith("web1:");
        assertThat(Long.parseLong(shell.run(lock.get(1)).strip())).isPositive();
        assertThat(shell.run(lock.get(2))).contains("web1:");
        assertThat(shell.run(lock.get(3))).endsWith("\n1\n");
    }

    private void trigger(String job, String id) throws Exception {
        site.redis()
                .command(
                        "PUBLISH",
                        "production:indexer:trigger",
                        JsonObject.of("indexer", job, "id", id).encode());
    }

    private static List<String> commands(String page) throws Exception {
        return reference(page).codeLines().stream()
                .filter(line -> line.startsWith("redis-cli "))
                .toList();
    }

    private static MarkdownPage reference(String page) throws Exception {
        return MarkdownPage.read(Path.of("docs/reference", page));
    }
}
