package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.node.socket.SlotSite.Exit;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code exec --slot} as cron calls it: through the socket, and with a JVM on servers without a node. */
@Tag("slow")
@Timeout(300)
final class ExecSlotIT {
    private static final int MEMBER = 0;
    private static final int OUTSIDER = 65534;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execSlotRunsOncePerSlotOnRedisAndFailsWhileRedisIsDown(boolean withNodes) throws Exception {
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site =
                        new SlotSite(folder, "redis: { waitAfterStart: false, uris: [%s] }".formatted(redis.uri()))) {
            runCronScenarios(site, withNodes);
            redis.kill();

            Exit failed = Exit.of(site.exec("web1", "-q --slot --wait=0s late", "echo ran"));
            assertThat(failed.code()).isEqualTo(69);
            assertThat(failed.out()).isEmpty();
            assertThat(failed.err()).contains("no lock store");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execSlotRunsOncePerSlotOnMysql(boolean withNodes) throws Exception {
        Vertx vertx = Vertx.vertx();
        try (MariadbProcess mariadb = new MariadbProcess().start();
                SlotSite site = new SlotSite(
                        folder, "redis: { topology: none }\nmysql: { uri: \"%s\" }".formatted(mariadb.uri("slots")))) {
            new MysqlProbe(vertx, mariadb.uri("slots")).close(); // creates the database
            runCronScenarios(site, withNodes);
        } finally {
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }

    private void runCronScenarios(SlotSite site, boolean withNodes) throws Exception {
        if (withNodes) {
            site.startNode("web1");
            site.startNode("web2");
        }
        runsOnceAsTheCaller(site);
        skipsDuringItsOwnRunAndWaitsForItsGroup(site);
        dropsSlotsDuringAPause(site);
        oneStartCoversTheCallsBehindADeployment(site);
        if (withNodes) {
            eventually("the dependent job runs", () -> site.ranConfiguredCommand("report"));
            assertThat(site.ranConfiguredCommand("once")).isFalse();
            assertThat(site.ranConfiguredCommand("late")).isFalse();
        }
    }

    private void runsOnceAsTheCaller(SlotSite site) throws Exception {
        SlotSite.avoidFullHour();
        Process winner = site.exec("web1", "-q --slot=1h once", "cat; echo $FROM_CRON >&2; exit 3");
        winner.outputWriter().append("input").flush();

        assertThat(Exit.of(winner)).isEqualTo(new Exit(3, "input", "variable\n"));
        assertThat(Exit.of(site.exec("web2", "-q --slot=1h once", "echo again")))
                .isEqualTo(Exit.SILENT);
        eventually("both pings arrive", () -> site.pings.contains("/once"));
        assertThat(site.pings).filteredOn(path -> path.startsWith("/once")).containsExactly("/once/start", "/once");
        assertThat(Exit.of(site.command("status once")).out()).contains("exec succeeded");
    }

    private void skipsDuringItsOwnRunAndWaitsForItsGroup(SlotSite site) throws Exception {
        Process earlier = site.exec("web1", "-q --slot=1s busy", "echo started; cat; exit 1");
        assertThat(earlier.inputReader().readLine()).isEqualTo("started");
        SlotSite.nextSecond();
        assertThat(Exit.of(site.exec("web2", "-q --slot=1s busy", "echo overlap")))
                .isEqualTo(Exit.SILENT);

        Exit impatient = Exit.of(site.exec("web2", "-q --slot=1s --wait=1s sibling", "echo overlap"));
        assertThat(impatient.code()).isEqualTo(124);
        assertThat(impatient.err()).contains("group.g on web1", "the command was not started");

        Process waiter = waiting(site.exec("web2", "--slot=1s sibling", "echo sibling"));
        assertThat(Exit.of(earlier).code()).isEqualTo(1);
        assertThat(Exit.of(waiter).out()).isEqualTo("sibling\n");
        assertThat(Exit.of(site.command("status --check")).out())
                .containsPattern("busy failed on web1 with exit code 1 after \\d");
        eventually("the failure is pinged", () -> site.pings.contains("/busy/fail"));
        assertThat(Exit.of(site.exec("web2", "-q --slot=1s busy", "echo next")).out())
                .isEqualTo("next\n");
    }

    private void dropsSlotsDuringAPause(SlotSite site) throws Exception {
        assertThat(Exit.of(site.command("pause placeholder")).code()).isZero();

        assertThat(Exit.of(site.exec("web2", "-q --slot placeholder", "echo ran")))
                .isEqualTo(Exit.SILENT);
        assertThat(Exit.of(site.command("status")).out()).contains("placeholder missed a run while it was paused");
        assertThat(Exit.of(site.command("resume placeholder")).out()).contains("To run it now: run its crontab line");
    }

    private void oneStartCoversTheCallsBehindADeployment(SlotSite site) throws Exception {
        Process deployment = site.command("exec --all --wait=1m -- sh -c", "echo started; cat");
        assertThat(deployment.inputReader().readLine()).isEqualTo("started");
        Process first = waiting(site.exec("web1", "--slot=1s late", "echo ran"));
        SlotSite.nextSecond();
        Process second = waiting(site.exec("web2", "--slot=1s late", "echo ran"));
        Process quiet = site.exec("web1", "-q --slot=1s --wait=0s late", "echo ran");
        assertThat(Exit.of(quiet).err()).contains("blocked by", "the command was not started");

        assertThat(Exit.of(deployment).code()).isZero();

        Exit one = Exit.of(first);
        Exit other = Exit.of(second);
        assertThat(one.out() + other.out()).isEqualTo("ran\n");
        assertThat(one.code() + other.code()).isZero();
    }

    private static Process waiting(Process call) throws Exception {
        assertThat(call.errorReader().readLine()).endsWith("; waiting");
        return call;
    }

    @Test
    void callsOfASocketGroupMemberNeedNoConfigurationAndSurviveARestart() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root to switch users");
        try (RedisProcess redis = new RedisProcess().start();
                SlotSite site =
                        new SlotSite(folder, "redis: { waitAfterStart: false, uris: [%s] }".formatted(redis.uri()))) {
            for (String call : new String[] {"status", "trigger -q late", "exec -q --slot late -- true"}) {
                Exit down = Exit.of(site.asNobody(MEMBER, call));
                assertThat(down.code()).isEqualTo(69);
                assertThat(down.err()).contains("cannot reach the local node", "start the node");
            }
            site.startNode("web1");
            Files.setAttribute(site.socket("web1"), "unix:uid", 1); // as if the node ran as a third user

            assertThat(Exit.of(site.asNobody(OUTSIDER, "status")).err())
                    .hasLineCount(1)
                    .contains("add it to the group");
            assertThat(Exit.of(site.asNobody(MEMBER, "status")).out())
                    .contains("sibling")
                    .doesNotContain("http:");
            assertThat(Exit.of(site.asNobody(MEMBER, "trigger -q late"))).isEqualTo(Exit.SILENT);
            assertThat(Exit.of(site.asNobody(MEMBER, "trigger -q --slot=2h paused")))
                    .isEqualTo(Exit.SILENT);
            assertThat(Exit.of(site.asNobody(MEMBER, "exec -q --slot nope -- true"))
                            .code())
                    .isEqualTo(64);
            Exit refused = Exit.of(site.asNobody(MEMBER, "trigger -q prefixed"));
            assertThat(refused.code()).isEqualTo(69);
            assertThat(refused.err()).contains("cannot start prefixed", "run it with exec");
            eventually("both run", () -> site.ranConfiguredCommand("late") && site.ranConfiguredCommand("paused"));

            Process run = site.asNobody(
                    MEMBER, "exec -q --slot busy -- sh -c", "echo $(id -u) $INDEXER_ID $(env | grep -c http:); cat");
            assertThat(run.inputReader().readLine()).isEqualTo("65534 busy 0");
            Process waiter = waiting(site.asNobody(MEMBER, "exec --slot sibling -- echo ran"));
            site.killNode("web1");
            site.startNode("web1");

            assertThat(Exit.of(run)).isEqualTo(Exit.SILENT);
            assertThat(Exit.of(waiter).out()).isEqualTo("ran\n");
            eventually("the result is pinged", () -> site.pings.contains("/busy"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execSlotFailsWithoutASharedStore(boolean withNode) throws Exception {
        try (SlotSite site = new SlotSite(folder, "redis: { topology: none }")) {
            if (withNode) {
                site.startNode("web1");
            }

            Exit failed = Exit.of(site.command("exec -q --slot late -- echo ran"));

            assertThat(failed.code()).isEqualTo(78);
            assertThat(failed.err()).contains("needs a shared lock store");
            assertThat(failed.out()).isEmpty();
        }
    }
}
