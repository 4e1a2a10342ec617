package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests Magento's locks through the PHP module, with the calls that Magento's code makes. The tests run real PHP
 * processes, without Magento.
 */
@Tag("slow")
@EnabledIf("io.github.indexercoordinator.node.socket.MagentoLocksIT#php")
final class MagentoLocksIT extends LocalSocketSite {
    static final Path PROGRAM = Path.of("src", "test", "php", "program.php").toAbsolutePath();
    private static final String LONG = "lock: { ttl: 600s, heartbeat: 1s, killGrace: 1s }";

    static boolean php() throws InterruptedException {
        try {
            return new ProcessBuilder("php", "-m").start().waitFor() == 0;
        } catch (IOException none) {
            return false;
        }
    }

    @Test
    void allPackagedPhpFilesPassTheSyntaxCheck() throws Exception {
        try (Stream<Path> files = Files.walk(Path.of("src", "main"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".php")).toList()) {
                Process check = start("php", "-l", file.toString());
                assertEquals(0, check.waitFor(), () -> "see: php -l " + file);
            }
        }
    }

    @Test
    void moduleBehavesAsMagentosLockManager() throws Exception {
        node("web1", LONG);
        Process program = php("web1");
        Process other = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        assertEquals("false", request(other, "lock CRON_a 0"));
        assertEquals("false", request(other, "unlock CRON_a"), "although its lock was refused");
        assertEquals("true", request(program, "lock CRON_a 0"), "the same name twice");
        assertEquals("true", request(program, "lock INDEXERprice -1"), "several at once");
        assertEquals("true", request(program, "isLocked CRON_a"), "also by oneself");
        assertEquals("true", request(other, "isLocked CRON_a"));
        assertEquals("false", request(program, "unlock MVIEWprice"), "never locked");
        assertEquals("true", request(program, "unlock CRON_a"));
        assertEquals("false", request(program, "unlock CRON_a"));
        eventually("it is free", () -> request(other, "isLocked CRON_a").equals("false"));
        assertEquals("true", request(other, "isLocked INDEXERprice"));
    }

    @Test
    void releasedLockCanBeAcquiredAgainImmediately() throws Exception {
        node("web1", LONG);
        Process program = php("web1");
        for (String name : List.of("a", "b", "c")) {
            assertEquals("true", request(program, "lock CRON_" + name + " 0"));
        }
        for (int i = 0; i < 20; i++) {
            sendLine(program, "unlock CRON_b");
            sendLine(program, "unlock CRON_c");
            sendLine(program, "lock CRON_c 0");
            sendLine(program, "lock CRON_b 0");
            for (int answer = 0; answer < 4; answer++) {
                assertEquals("true", program.inputReader().readLine());
            }
        }
    }

    @Test
    void unlimitedWaitGetsTheLockWhenItsHolderIsKilled() throws Exception {
        node("web1", LONG);
        Process program = php("web1");
        Process other = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        sendLine(other, "lock CRON_a -1");
        program.destroyForcibly();
        assertEquals("true", other.inputReader().readLine());
    }

    @Test
    void forkedChildCannotReleaseItsParentsLock() throws Exception {
        node("web1", LONG);
        Process program = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        assertEquals("true", request(program, "fork CRON_a"));
        assertEquals("true", request(program, "holds CRON_a"));
    }

    @Test
    void magentoLockSurvivesANodeRestart() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        node.close();
        node("web1", LONG);
        assertEquals("true", request(program, "holds CRON_a"));
        assertEquals("true", request(program, "unlock CRON_a"));
    }

    @Test
    void withoutANodeCronLocksAreRefusedExceptDuringSetup() throws Exception {
        Process program = php("web1");
        assertEquals("false", request(program, "lock CRON_a 0"));
        assertEquals("true", request(program, "isLocked CRON_a"), "for nobody can say");
        assertEquals("true", request(program, "lock PLACE_ORDER_7 0"), "is the shop's own");
        assertEquals("true", request(program, "setup"));
        assertEquals("true", request(program, "lock CRON_a 0"), "nobody is there to exclude");
        assertEquals("false", request(program, "isLocked CRON_a"));
    }

    @Test
    void lockUnlockedWhileTheNodeIsDownIsFreedAfterItsRestart() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        node.close();
        assertEquals("false", request(program, "unlock CRON_a"));
        node("web1", LONG);
        eventually("it is free", () -> request(program, "isLocked CRON_a").equals("false"));
    }

    @Test
    void isLockedReturnsTrueWhileNoStoreResponds() throws Exception {
        node("web1", LONG);
        Process program = php("web1");
        assertEquals("true", request(program, "lock CRON_a 0"));
        redis.kill();
        assertEquals("true", request(php("web1"), "isLocked CRON_a"));
    }

    @Test
    void shopsOwnProviderStillExcludesWhileTheNodeIsDown() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = php("web1", "defaults");
        Process other = php("web1", "defaults");
        assertEquals("true", request(program, "lock CRON_a 0"));
        assertEquals("true", request(program, "lock CRON_a 0"));
        node.close();
        assertEquals("false", request(other, "lock CRON_a 0"));
        assertEquals("true", request(other, "lock CRON_b 0"));
        assertEquals("true", request(program, "unlock CRON_a"));
        assertEquals("true", request(other, "lock CRON_a 0"));
    }

    @Test
    void serversWithAndWithoutTheModuleExcludeEachOther() throws Exception {
        node("web1", LONG);
        Process with = php("web1", "defaults");
        Process without = php("web1");
        assertThat(request(with, "lock CRON_a 0")).isEqualTo("true");
        assertThat(request(without, "lockOwn CRON_a")).isEqualTo("false");
        assertThat(request(without, "lockOwn CRON_b")).isEqualTo("true");
        assertThat(request(with, "lock CRON_b 0")).isEqualTo("false");
        assertThat(request(with, "isLocked CRON_b")).isEqualTo("true");
    }

    @Test
    void multiThreadedReindexStaysLockedAfterLosingTheShopsLock() throws Exception {
        node("web1", LONG);
        Process reindex = php("web1", "defaults");
        Process other = php("web1", "defaults");
        for (String step : List.of("lock INDEXERa -1", "unlockOwn INDEXERa", "fork INDEXERa", "isLocked INDEXERa")) {
            assertThat(request(reindex, step)).as(step).isEqualTo("true");
        }
        assertThat(request(other, "isLocked INDEXERa")).isEqualTo("true");
        assertThat(request(other, "lock INDEXERa 0")).isEqualTo("false");
        assertThat(request(reindex, "unlock INDEXERa")).isEqualTo("true");
        assertThat(request(other, "isLocked INDEXERa")).isEqualTo("false");
    }

    @Test
    void lockingAgainAfterAForkRestoresTheShopsLock() throws Exception {
        node("web1", LONG);
        Process reindex = php("web1", "defaults");
        for (String step : List.of("lock INDEXERa -1", "unlockOwn INDEXERa", "lock INDEXERa -1")) {
            assertThat(request(reindex, step)).as(step).isEqualTo("true");
        }
        assertThat(request(php("web1"), "lockOwn INDEXERa")).isEqualTo("false");
    }

    @Test
    void unlimitedWaitKeepsTheShopsLockIfTheNodeReportsAnError() throws Exception {
        String failingNode = """
                $server = stream_socket_server("unix://$argv[1]");
                echo "ready", PHP_EOL;
                $client = stream_socket_accept($server);
                while (fgets($client)) {
                    fwrite($client, "error injected" . PHP_EOL);
                }
                """;
        Process node = start("php", "-r", failingNode, socket("web1").toString());
        assertThat(node.inputReader().readLine()).isEqualTo("ready");
        assertThat(request(php("web1", "defaults"), "lock INDEXERa -1")).isEqualTo("true");
        assertThat(request(php("web1"), "lockOwn INDEXERa")).isEqualTo("false");
    }

    @Test
    void lockIsFreeOnEveryNodeWhenUnlockReturns() throws Exception {
        node("web1", LONG);
        node("web2", LONG);
        List<Process> programs = List.of(php("web1"), php("web1"), php("web2"));
        for (int round = 0; round < 200; round++) {
            Process program = programs.get(round % programs.size());
            assertThat(request(program, "lock CRON_a 0")).isEqualTo("true");
            assertThat(request(program, "unlock CRON_a")).isEqualTo("true");
        }
    }

    @Test
    void unlimitedWaitLogsAnUnreachableNodeAndLocksOnceTheNodeStarts() throws Exception {
        Process program = php("web1");
        sendLine(program, "lock INDEXERa -1");
        Path log = Path.of(socket("web1") + ".log");
        eventually(
                "the cause is logged",
                () -> Files.exists(log)
                        && Files.readString(log).contains("the node is unreachable (No such file or directory)"));
        node("web1", LONG);
        assertThat(program.inputReader().readLine()).isEqualTo("true");
    }

    @Test
    void lockExpiresWhenBothTheProgramAndItsNodeAreKilled() throws Exception {
        CoordinatorProcess node = node("web1", "lock: { ttl: 3s, heartbeat: 500ms, killGrace: 100ms }");
        node("web2", "lock: { ttl: 3s, heartbeat: 500ms, killGrace: 100ms }");
        Process program = php("web1");
        Process other = php("web2");
        assertEquals("true", request(program, "lock CRON_a 0"));
        program.destroyForcibly();
        node.close();
        eventually("it is free", () -> request(other, "lock CRON_a 5").equals("true"));
        assertTrue(probe.command("get", "app_lock:CRON_a").startsWith("web2:"));
    }

    private Process php(String node, String... more) throws IOException {
        return more.length == 0
                ? start("php", PROGRAM.toString(), socket(node).toString())
                : start("php", PROGRAM.toString(), socket(node).toString(), more[0]);
    }
}
