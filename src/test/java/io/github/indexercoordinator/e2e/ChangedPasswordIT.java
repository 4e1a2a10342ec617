package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store's password changes on the server and in the password file during a run, as when Vault rotates it. */
@Tag("gate")
final class ChangedPasswordIT {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    private Path folder;

    @AfterEach
    void stop() {
        answer(vertx.close());
    }

    @Test
    void runSurvivesARedisPasswordChange() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            RedisProbe probe = new RedisProbe(vertx, redis.uri());
            probe.command("acl", "setuser", "node", "on", ">one", "allkeys", "allchannels", "+@all");
            assertRunSurvivesChange(
                    "redis: { waitAfterStart: false, uris: [\"%s\"], username: node, passwordFile: %s }"
                            .formatted(redis.uri(), "%s"),
                    () -> {
                        probe.command("acl", "setuser", "node", "resetpass", ">two");
                        return probe.command("client", "kill", "user", "node");
                    });
        }
    }

    @Test
    void runSurvivesAMysqlPasswordChange() throws Exception {
        String uri = MariadbProcess.shared().uri("passwords");
        try (MysqlProbe probe = new MysqlProbe(vertx, uri)) {
            probe.query(
                    "CREATE OR REPLACE USER node@'127.0.0.1' IDENTIFIED BY 'one'; GRANT ALL ON *.* TO node@'127.0.0.1'");
            assertRunSurvivesChange(
                    "redis: { topology: none }%nmysql: { uri: \"%s\", passwordFile: %s }"
                            .formatted(uri.replace("//test@", "//node@"), "%s"),
                    () -> {
                        probe.query("ALTER USER node@'127.0.0.1' IDENTIFIED BY 'two'");
                        probe.killOthers();
                        return "";
                    });
        }
    }

    @Test
    void refusedLoginIsReportedAlthoughTheOutageBeganWithADisconnect() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            RedisProbe probe = new RedisProbe(vertx, redis.uri());
            probe.command("acl", "setuser", "node", "on", ">one", "allkeys", "allchannels", "+@all");
            String store = "redis: { waitAfterStart: false, uris: ['%s'], username: node, password: one }\n"
                    .formatted(redis.uri());
            Node node = new Node(Fleet.configuration("web1", store + Fleet.settings("20s", "price")));
            try {
                node.deploy();
                node.awaitReady();

                probe.command("acl", "setuser", "node", "resetpass", ">two");
                probe.command("client", "kill", "user", "node");

                eventually(
                        "the problem names the login",
                        () -> new JsonObject(node.http("GET", "/api/status").body())
                                .getJsonArray("problems")
                                .encode()
                                .matches(".*WRONGPASS.*Redis refuses the login.*"));
            } finally {
                node.stop();
            }
        }
    }

    private void assertRunSurvivesChange(String store, Callable<?> change) throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "one\n");
        Node node = new Node(
                Fleet.configuration("web1", store.formatted(password) + "\n" + Fleet.settings("20s", "price")));
        try (LogCapture log = new LogCapture(RedisLink.class.getPackageName())) {
            node.deploy();
            node.awaitReady();
            node.request("price", "t-1");
            Files.delete(password);
            change.call();
            eventually(
                    "the missing file is named",
                    () -> log.messages(Level.ERROR).stream()
                            .anyMatch(line -> line.contains(": " + password + " does not exist")));
            Files.writeString(password, "two\n");
            int beats = node.events().count("heartbeat", "price");
            node.events().await(beats + 1, "heartbeat", "price");
            node.awaitReady();
            node.command("price").exit(0);
            assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
        } finally {
            node.stop();
        }
    }
}
