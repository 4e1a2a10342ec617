package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.node.socket.SlotSite.Exit;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests calls with {@code --slot} while Redis is down. The server web2 has no node, and some tests start a node on
 * web1.
 */
@Tag("slow")
@Timeout(240)
final class SlotOutageIT {
    private static final Duration TTL = Duration.ofSeconds(30);

    private final RedisProcess redis = new RedisProcess();
    private final FaultProxy network = new FaultProxy("127.0.0.1", redis.port());
    private final SlotSite site;

    SlotOutageIT(@TempDir Path folder) throws Exception {
        site = new SlotSite(
                folder, "redis: { waitAfterStart: false, uris: [\"redis://127.0.0.1:%d\"] }".formatted(network.port()));
    }

    @BeforeEach
    void startRedis() throws Exception {
        redis.start();
    }

    @AfterEach
    void stop() throws Exception {
        site.close();
        network.close();
        redis.close();
    }

    private void cutOffRedis() {
        network.refuse(true);
        network.reset();
    }

    private static Process waiting(Process call, boolean onStandardOutput) {
        assertThat((onStandardOutput ? call.inputReader() : call.errorReader())
                        .lines()
                        .filter(line -> line.endsWith("waiting"))
                        .findFirst())
                .isPresent();
        return call;
    }

    @Test
    void everyKindOfSlotCallRunsOnceAfterTheOutage() throws Exception {
        SlotSite.avoidFullHour();
        site.startNode("web1");
        cutOffRedis();
        Process triggerOverSocket = site.commandOn("web1", "trigger -q --slot=1h late");
        Process execOverSocket = site.exec("web1", "-q --slot=1h daily", "echo ran");
        Process execInJvm = waiting(site.exec("web2", "--slot=1h daily", "echo ran"), false);
        Process triggerInJvm = waiting(site.commandOn("web1", "trigger --slot=1h busy"), true);
        eventually(
                "the launcher waits without a JVM",
                () -> triggerOverSocket.descendants().findAny().isEmpty());
        assertThat(triggerOverSocket.isAlive()).isTrue();

        network.refuse(false);

        assertThat(Exit.of(triggerOverSocket)).isEqualTo(Exit.SILENT);
        assertThat(triggerInJvm.waitFor()).isZero();
        List<Exit> execs = List.of(Exit.of(execOverSocket), Exit.of(execInJvm));
        assertThat(execs).extracting(Exit::code).containsOnly(0);
        assertThat(execs).extracting(Exit::out).containsExactlyInAnyOrder("ran\n", "");
        assertThat(execs.get(0).err()).isEmpty();
        eventually("both jobs have run", () -> site.ranConfiguredCommand("late") && site.ranConfiguredCommand("busy"));
        assertThat(site.log("web1").lines())
                .filteredOn(line -> line.matches(".*lock-won.* indexer=late .*"))
                .hasSize(1);
    }

    @Test
    void slotCallsGiveUpAfterTheirGracePeriodAndAreListedAsMissed() throws Exception {
        site.startNode("web1");
        cutOffRedis();
        Process longer = site.exec("web1", "-q --slot daily", "echo ran");
        List<Process> calls = List.of(
                site.commandOn("web1", "trigger -q --slot once"),
                site.commandOn("web1", "trigger --slot busy"),
                site.exec("web1", "-q --slot late", "echo ran"),
                site.commandOn("web1", "exec -q --slot --capture prefixed -- echo ran"));

        for (Process call : calls) {
            Exit exit = Exit.of(call);
            assertThat(exit.code()).as(exit.err()).isEqualTo(69);
            assertThat(exit.err()).hasLineCount(1);
        }
        network.refuse(false);

        assertThat(Exit.of(longer)).isEqualTo(new Exit(0, "ran\n", ""));
        assertThat(Exit.of(site.commandOn("web1", "status")).out())
                .contains("once missed a run", "busy missed a run", "late missed a run", "prefixed missed a run")
                .doesNotContain("daily missed a run");
    }

    @ParameterizedTest
    @ValueSource(strings = {"trigger -q --slot daily", "exec -q --slot daily -- true"})
    @Timeout(120)
    void callWhoseNodeIsDownDoesNotWait(String arguments) throws Exception {
        site.startNode("web1");
        site.killNode("web1");
        cutOffRedis();

        assertThat(Exit.of(site.commandOn("web1", arguments)).code()).isEqualTo(69);
    }

    @Test
    void waitingJvmStartsOnlyOneTtlAfterARedisRestart() throws Exception {
        redis.kill();
        Process call = waiting(site.exec("web2", "--slot late", "echo ran"), false);

        redis.start();

        assertThat(Exit.of(call).out()).isEqualTo("ran\n");
        assertThat(uptimeOfRedis()).isGreaterThanOrEqualTo(TTL.minusSeconds(1));
    }

    /** The node still reports the wait after the restart, although Redis is down again. */
    @Test
    void jvmGivesUpIfRedisFailsDuringItsWaitAfterARestart() throws Exception {
        site.startNode("web1");
        redis.kill();
        redis.start();
        eventually(
                "the node has seen the restart",
                () -> Exit.of(site.exec("web1", "late", "true")).err().contains("restarted"));
        cutOffRedis();

        Exit exit = Exit.of(site.commandOn("web1", "exec -q --slot --capture late -- echo ran"));

        assertThat(exit.code()).isEqualTo(69);
    }

    private Duration uptimeOfRedis() throws Exception {
        String seconds = redis.command("INFO", "server").replaceFirst("(?s).*uptime_in_seconds:(\\d+).*", "$1");
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    @Test
    void jvmThatHasWaitedStillConnectsIfInfoIsForbidden() throws Exception {
        assertThat(redis.command("acl", "setuser", "default", "-info")).contains("OK");
        cutOffRedis();
        Process call = waiting(site.exec("web2", "--slot late", "echo ran"), false);

        network.refuse(false);

        assertThat(Exit.of(call).out()).isEqualTo("ran\n");
    }
}
