package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.e2e.UserShell.Command;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.HostPrograms;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the README's first example from the jar, outside the checkout. Only the addresses and ports differ. */
@Tag("gate")
final class ReadmeExampleIT {
    @Test
    void readmeExampleRunsOnceNotifiesASubscriberAndFallsBackToMysql() throws Exception {
        UserShell.assumeRedisCli();
        MarkdownPage example = MarkdownPage.read(Path.of("README.md")).section("Try two nodes");
        String[] terminals = example.codeBlocks("bash").get(0).split("\n", 3);
        String cronCommand = replace(example.codeBlocks("crontab").get(0), "* * * * * ", "");
        try (MariadbProcess mysql = new MariadbProcess().start();
                Site site = new Site("readme");
                UserShell shell = new UserShell(site)) {
            site.startRedis();
            int port = Ports.free();
            String yaml = replace(
                    example.codeBlocks("yaml").get(0),
                    ":6379",
                    ":" + site.redis().port());
            yaml = replace(yaml, "mysql://USER:PASSWORD@127.0.0.1:3306/DATABASE", mysql.uri("shop"));
            Files.writeString(site.folder().resolve("coordinator.yaml"), yaml + "http: { port: " + port + " }\n");
            Files.copy(ClassArchive.JAR, site.folder().resolve("indexer-coordinator.jar"));

            Command first = shell.start(terminals[0]);
            awaitConnections(first);
            Command second = shell.start(replace(terminals[1], "=8086", "=" + Ports.free()));
            awaitConnections(second);
            Command subscriber = shell.start(terminals[2]);
            awaitSubscribers(site, "indexer:trigger", 2);
            awaitSubscribers(site, "indexer:events:released:price", 1);
            first.awaitOutput("dashboard at http://127.0.0.1:" + port + "/");

            assertThat(shell.run(cronCommand)).as("cron's mail").isEmpty();
            subscriber.awaitOutput("warming the cache");
            eventually("a node has skipped", () -> (first.output() + second.output()).contains("msg=skipped"));
            assertThat(first.output() + second.output())
                    .containsOnlyOnce("msg=lock-won")
                    .containsOnlyOnce("msg=skipped");

            site.redis().kill();
            assertThat(subscriber.exitCode()).isZero();
            assertThat(subscriber.output()).containsOnlyOnce("warming the cache");
            assertThat(shell.start(cronCommand).exitCode()).isNotZero();
            assertThat(shell.run(example.codeBlocks("bash").get(1))).endsWith("price: succeeded\n");
        }
    }

    @Test
    void readmeCronLineFailsVisiblyWhenRedisRefusesIt() throws Exception {
        UserShell.assumeRedisCli();
        MarkdownPage example = MarkdownPage.read(Path.of("README.md")).section("Try two nodes");
        try (Site site = new Site("refusal");
                UserShell shell = new UserShell(site)) {
            site.startRedis();
            assertThat(site.redis().command("CONFIG", "SET", "requirepass", "not-a-secret"))
                    .isEqualTo("OK");

            Command cron = shell.start(replace(example.codeBlocks("crontab").get(0), "* * * * * ", ""));

            assertThat(cron.exitCode()).isNotZero();
            assertThat(cron.output()).contains("NOAUTH");
        }
    }

    @Test
    void cronCallsTheLauncherBesideThePlainJarWithoutAJvm() throws Exception {
        assumeTrue(HostPrograms.succeeds("perl", "-e1"), "needs Perl");
        MarkdownPage example = MarkdownPage.read(Path.of("README.md")).section("Try two nodes");
        MarkdownPage guide =
                MarkdownPage.read(Path.of("docs/migrating-from-cron.md")).section("Call the launcher from cron");
        String cronLine = guide.codeBlocks("crontab").get(0);
        assertThat(example.codeBlocks("crontab")).contains(cronLine);
        try (Site site = new Site("launcher");
                UserShell shell = new UserShell(site)) {
            site.startRedis();
            Path folder = site.folder();
            Files.writeString(folder.resolve("coordinator.yaml"), """
                    redis: { uris: ["%s"] }
                    http: { port: %d }
                    jobs: { price: { command: date, directory: /tmp } }""".formatted(
                            site.redis().uri(), Ports.free()));
            Files.copy(ClassArchive.JAR, folder.resolve("indexer-coordinator.jar"));
            Files.copy(Path.of("scripts/indexer-coordinator"), folder.resolve("indexer-coordinator"));

            Command node = shell.start(guide.codeBlocks("bash").get(0));
            node.awaitOutput("connected to Redis");
            node.awaitOutput("started");

            String cronCommand = replace(cronLine, "* * * * *  /srv/jobs", "'" + folder + "'");
            assertThat(shell.run("cd / && JAVA_HOME=/missing " + cronCommand))
                    .as("cron's mail")
                    .isEmpty();
            node.awaitOutput("outcome=succeeded");
        }
    }

    /**
     * Replaces a documented value, and fails if the text lacks it, so that the test cannot use a default port by
     * accident.
     */
    private static String replace(String text, String documented, String actual) {
        assertThat(text).contains(documented);
        return text.replace(documented, actual);
    }

    private static void awaitConnections(Command node) throws Exception {
        node.awaitOutput("connected to Redis");
        node.awaitOutput("connected to MySQL");
    }

    private static void awaitSubscribers(Site site, String channel, long count) throws Exception {
        try (RespConnection redis = new RespConnection(site.redis().port())) {
            eventually(
                    channel + " has its subscribers",
                    () -> List.of(channel, count).equals(redis.command("PUBSUB", "NUMSUB", channel)));
        }
    }
}
