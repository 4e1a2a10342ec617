package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.node.socket.SlotSite.Exit;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.Signal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls of {@code exec} and {@code trigger} whose node is frozen, throttled or killed. */
@Tag("slow")
@Tag("quiet")
@Timeout(240)
final class SlowNodeIT {
    private static final int LINES = 40;
    private static final Exit RAN = new Exit(0, "ran\n", "");

    private final RedisProcess redis = new RedisProcess();
    private final FaultProxy network = new FaultProxy("127.0.0.1", redis.port());
    private final SlotSite site;

    SlowNodeIT(@TempDir Path folder) throws Exception {
        String lines = IntStream.range(0, LINES)
                .mapToObj("  line%d: { heartbeat: 10s }\n"::formatted)
                .collect(Collectors.joining());
        site = new SlotSite(
                folder,
                "redis: { waitAfterStart: false, uris: [\"redis://127.0.0.1:%d\"] }".formatted(network.port()),
                lines + "  brief: { ttl: 8s }\n");
    }

    @BeforeEach
    void start() throws Exception {
        redis.start();
        site.startNode("web1");
    }

    @AfterEach
    void stop() throws Exception {
        site.close();
        network.close();
        redis.close();
    }

    @Test
    void everyKindOfCallOutlastsAStall() throws Exception {
        site.node("web1").signal("STOP");
        List<Process> execs = List.of(
                site.exec("web1", "-q line0", "echo ran"),
                site.exec("web1", "-q --slot line1", "echo ran"),
                site.exec("web1", "-q --slot --wait=1s line2", "echo ran"));
        List<Process> triggers = List.of(
                site.withoutJvm("trigger -q line3"),
                site.withoutJvm("trigger -q --slot line4"),
                site.command("trigger -q --id=in-a-jvm line5"));
        assertThat(execs.get(0).waitFor(40, SECONDS)).isFalse();

        site.node("web1").signal("CONT");

        for (Process exec : execs) {
            assertThat(Exit.of(exec)).isEqualTo(RAN);
        }
        for (Process trigger : triggers) {
            assertThat(Exit.of(trigger)).extracting(Exit::code).isEqualTo(0);
        }
        for (String job : List.of("line3", "line4", "line5")) {
            eventually(job + " has run", () -> site.ranConfiguredCommand(job));
            assertThat(grantsOf(job)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-q brief", "-q --slot --wait=1s brief"})
    void stallThatOutlastsTheGrantedLeaseCostsNoRun(String options) throws Exception {
        network.setLatency(Duration.ofMillis(200));
        Process call = site.exec("web1", options, "echo ran");
        awaitLock("brief", true);
        site.node("web1").signal("STOP");
        network.setLatency(Duration.ZERO);
        awaitLock("brief", false);

        site.node("web1").signal("CONT");

        assertThat(Exit.of(call)).isEqualTo(RAN);
    }

    @Test
    void grantThatIsReadAfterItsLeaseHasEndedIsRequestedAgain() throws Exception {
        network.setLatency(Duration.ofMillis(200));
        Process call = site.exec("web1", "-q --slot brief", "echo ran");
        awaitLock("brief", true);
        Signal.send("STOP", call.pid());
        network.setLatency(Duration.ZERO);
        awaitLock("brief", false);

        Signal.send("CONT", call.pid());

        assertThat(Exit.of(call)).isEqualTo(RAN);
    }

    @Test
    void runningCommandKeepsItsLeaseThroughAStallOfMoreThanATtl() throws Exception {
        long node = site.node("web1").pid();
        Process call = site.command("exec -q --slot once -- sh -c", "kill -STOP " + node + "; echo started; read line");
        assertThat(call.inputReader().readLine()).isEqualTo("started");
        assertThat(call.waitFor(35, SECONDS)).isFalse();

        site.node("web1").signal("CONT");

        assertThat(Exit.of(site.exec("web1", "-q once", "echo ran"))).isEqualTo(new Exit(75, "", ""));
        call.getOutputStream().write('\n');
        assertThat(Exit.of(call)).isEqualTo(Exit.SILENT);
    }

    @Test
    void callFailsIfItsNodeDiesWithTheGrant() throws Exception {
        network.setLatency(Duration.ofMillis(200));
        Process call = site.command("exec -q --slot=1h line0 -- echo ran");
        awaitLock("line0", true);

        site.node("web1").signal("KILL");
        network.setLatency(Duration.ZERO);

        Exit exit = Exit.of(call);
        assertThat(exit.code()).as(exit.err()).isEqualTo(69);
        assertThat(exit.out()).isEmpty();
        assertThat(exit.err()).contains("the command was not started");
    }

    @Test
    void callsFallBackAfterAMinuteAndTheResumedNodeRepeatsNothing() throws Exception {
        site.startNode("web2");
        site.node("web1").signal("STOP");
        Process exec = site.command("exec -q --slot=1s line0 -- echo ran");
        Process trigger = site.command("trigger -q --slot=1s line1");
        Process plain = site.command("exec -q line2 -- echo ran");
        assertThat(Exit.of(exec)).isEqualTo(RAN);
        assertThat(Exit.of(plain)).isEqualTo(RAN);
        assertThat(Exit.of(trigger)).isEqualTo(Exit.SILENT);
        eventually("web2 has run the job", () -> site.log("web2").matches("(?s).*released.* indexer=line1 .*"));

        site.node("web1").signal("CONT");

        eventually("web1 has skipped the trigger", () -> site.log("web1").matches("(?s).*skipped.* indexer=line1 .*"));
        assertThat(Exit.of(site.exec("web1", "-q --slot=1s line0", "echo ran"))).isEqualTo(RAN);
        assertThat(grantsOf("line1")).isZero();
        assertThat(Exit.of(site.command("exec -q --wait=10s line2 -- echo ran")))
                .as("the abandoned request has left no lock")
                .isEqualTo(RAN);
    }

    @Test
    void resultThatAStalledNodeConfirmsLateCausesNoWarning() throws Exception {
        long node = site.node("web1").pid();
        Process call = site.exec("web1", "-q --slot line0", "kill -STOP " + node + "; echo ran");
        assertThat(call.inputReader().readLine()).isEqualTo("ran");
        assertThat(call.waitFor(8, SECONDS)).isFalse();

        site.node("web1").signal("CONT");

        assertThat(Exit.of(call)).isEqualTo(Exit.SILENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec -q --slot line%d -- echo ran", "trigger -q --slot line%d"})
    void fortyLinesRunOnceEachOnATenthOfACore(String line) throws Exception {
        // A cgroup would need privileges. This lets the node run for a twentieth of the time, on any number of cores.
        String dutyCycle = "while (kill 'STOP', $ARGV[0]) { select undef, undef, undef, 0.19;"
                + " kill 'CONT', $ARGV[0]; select undef, undef, undef, 0.01 }";
        Process throttle = new ProcessBuilder(
                        "perl",
                        "-e",
                        dutyCycle,
                        String.valueOf(site.node("web1").pid()))
                .start();
        List<Exit> exits = new ArrayList<>();
        try {
            List<Process> calls = new ArrayList<>();
            for (int i = 0; i < LINES; i++) {
                calls.add(site.withoutJvm(line.formatted(i)));
            }
            for (Process call : calls) {
                exits.add(Exit.of(call));
            }
        } finally {
            throttle.destroyForcibly().onExit().join();
            site.node("web1").signal("CONT");
        }

        if (line.startsWith("exec")) {
            assertThat(exits).containsOnly(RAN);
            return;
        }
        assertThat(exits).containsOnly(Exit.SILENT);
        for (int i = 0; i < LINES; i++) {
            String job = "line" + i;
            eventually(job + " has run", () -> site.ranConfiguredCommand(job));
            assertThat(grantsOf(job)).isEqualTo(1);
        }
    }

    private void awaitLock(String job, boolean held) throws Exception {
        eventually(
                "the lock is " + (held ? "held" : "free"),
                () -> redis.command("EXISTS", "indexer_lock:" + job).contains(held ? "1" : "0"));
    }

    private long grantsOf(String job) throws Exception {
        return site.log("web1")
                .lines()
                .filter(line -> line.matches(".*lock-won.* indexer=" + job + " .*"))
                .count();
    }
}
