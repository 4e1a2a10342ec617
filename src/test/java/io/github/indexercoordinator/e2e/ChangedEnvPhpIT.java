package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.node.Reloader;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.StandInShop;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes a stand-in Magento shop's {@code env.php} under a running node whose only lock store is the shop's database.
 */
@Tag("gate")
final class ChangedEnvPhpIT {
    private final Path folder;
    private final Path messages;
    private final StandInShop shop;
    private final ConfigurationLoader loader;
    private final Node node;

    ChangedEnvPhpIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
        shop = StandInShop.open(MariadbProcess.shared(), "followed", "m2_", 1);
        shop.execute("CREATE OR REPLACE USER follower@'127.0.0.1' IDENTIFIED BY 'first-word';"
                + " GRANT ALL ON followed.* TO follower@'127.0.0.1'");
        release("one", "followed", "first-word");
        messages = Files.createFile(folder.resolve("messages"));
        loader = new ConfigurationLoader(
                Map.of(), folder, List.of(), () -> "web1", new MagentoInstallations(Map.of(), "php", folder, false));
        node = new Node(loader.load(Files.writeString(folder.resolve("node.yaml"), """
                http: { port: 0, token: not-a-secret }
                redis: { topology: none }
                magento: { root: current, discover: false, indexCron: false }
                jobs: { feed: { command: [sh] } }
                notify: { targets: [{ command: [sh, -c, "grep restart-required >> %s; true"] }] }
                """.formatted(messages))));
    }

    @BeforeEach
    void start() throws Exception {
        node.deploy();
        node.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        node.stop();
    }

    private void release(String name, String database, String password) throws Exception {
        Path root = shop.deploy(folder.resolve(name)).root();
        Files.writeString(root.resolve("app/etc/env.php"), """
                <?php return ['indexer' => ['use_application_lock' => true],
                    'db' => ['table_prefix' => 'm2_', 'connection' => ['default' =>
                    ['host' => '127.0.0.1:%d', 'dbname' => '%s', 'username' => 'follower', 'password' => '%s']]]];
                """.formatted(
                        MariadbProcess.shared().port(), database, password));
        Files.deleteIfExists(folder.resolve("current"));
        Files.createSymbolicLink(folder.resolve("current"), root);
    }

    private void refuseOldLogin() throws Exception {
        shop.execute("ALTER USER follower@'127.0.0.1' IDENTIFIED BY 'second-word'; KILL USER follower");
        pollSlowly("MySQL refuses the login", () -> status().contains("Access denied"));
    }

    private String status() throws Exception {
        return node.http("GET", "/api/status").body();
    }

    private JsonObject awaitNotified(String status) throws Exception {
        // While the store is down, a node that has never been the fleet's notification sender waits 100 seconds before
        // it sends.
        eventually(
                "restart-required is " + status,
                Duration.ofMinutes(3),
                () -> !notified(status).isEmpty());
        return notified(status).get(0);
    }

    private List<JsonObject> notified(String status) throws IOException {
        String text = Files.readString(messages);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(JsonObject::new)
                .filter(message -> message.getString("status").equals(status))
                .map(message -> message.getJsonObject("problem"))
                .toList();
    }

    @Test
    void rediscoveryIgnoresAnIncompleteEnvPhpAndReportsANewDatabase() throws Exception {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, Files.readString(file).replace("discover: false", "discover: true"));
        node.reloader().reload(loader);
        assertThat(node.http("GET", "/api/indexers").body()).contains("catalog_product_price");
        try (LogCapture log = new LogCapture(Reloader.class.getName())) {
            release("incomplete", "", "first-word");
            node.reloader().rediscover(loader);
            release("two", "moved", "second-word");
            node.reloader().rediscover(loader);

            assertThat(log.messages(Level.INFO)).singleElement().asString().contains("no complete database");
        }
        pollSlowly("the move is reported", () -> status().contains("env.php has a new dbname"));
    }

    @Test
    void newPasswordInEnvPhpEndsTheOutageOfTheOnlyStore() throws Exception {
        node.reloader().reload(loader);
        refuseOldLogin();

        release("two", "followed", "second-word");

        node.awaitReady();
        node.request("feed", "after");
        node.command("feed").exit(0);
        assertThat(node.events().first("released", "feed").getString("outcome")).isEqualTo("succeeded");
        assertThat(status()).doesNotContain("restart-required");
    }

    @Test
    @Tag("slow")
    void revertingADatabaseMoveResolvesItsAlertDespiteAPendingRestart() throws Exception {
        release("two", "moved", "second-word");

        JsonObject problem = awaitNotified("opened");
        assertThat(problem.getString("summary")).contains("current/app/etc/env.php has a new dbname");
        assertThat(problem.getString("remedy")).containsSubsequence("stop all nodes first", "Once all have stopped");

        Files.writeString(folder.resolve("node.yaml"), "history: { keep: 1d }", StandardOpenOption.APPEND);
        node.reloader().reload(loader);
        pollSlowly("both causes are listed", () -> status().contains("also applies history.keep"));
        release("three", "followed", "first-word");

        assertThat(awaitNotified("resolved").getString("resolution")).isEqualTo("recovered");
        assertThat(status()).contains("needs a restart to apply history.keep").doesNotContain("env.php");
        assertThat(notified("opened")).hasSize(1);
    }

    @Test
    @Tag("slow")
    void databaseMoveInEnvPhpIsNotifiedWhileTheOnlyStoreIsDown() throws Exception {
        refuseOldLogin();

        release("two", "moved", "second-word");

        assertThat(awaitNotified("opened").getString("remedy")).contains("stop all nodes first");
        release("three", "followed", "second-word");
        assertThat(awaitNotified("resolved").getString("resolution")).isEqualTo("recovered");
    }
}
