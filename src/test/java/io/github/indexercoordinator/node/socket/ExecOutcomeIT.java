package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code exec} reports no success for work that was killed, or that its caller's own lock has prevented. */
@Tag("slow")
@Timeout(180)
final class ExecOutcomeIT extends LocalSocketSite {
    private static final String LEAVES_WORK = "sh -c 'sleep 600.25 >/dev/null 2>&1 & exit %d'";

    enum Client {
        LAUNCHER("JAVA_HOME=/none bash indexer-coordinator"),
        JVM("bash indexer-coordinator --java");

        private final String words;

        Client(String words) {
            this.words = words;
        }
    }

    private record Call(int exitCode, String errors) {}

    @ParameterizedTest
    @EnumSource
    void killedWorkFailsTheCallAndItsRun(Client client) throws Exception {
        start("waitForChildren: 300ms, successCodes: [0, 24]");

        Call slot = run(client.words + " exec -q --slot price -- " + LEAVES_WORK.formatted(0));
        Call otherSuccess = run(client.words + " exec stock -- " + LEAVES_WORK.formatted(24));
        Call ownFailure = run(client.words + " exec stock -- " + LEAVES_WORK.formatted(3));

        assertThat(List.of(slot, otherSuccess, ownFailure)).map(Call::exitCode).containsExactly(1, 1, 3);
        assertThat(slot.errors()).containsOnlyOnce("(sleep)").doesNotContain("600.25");
        assertThat(ledger("price")).contains("killed child processes (sleep)").doesNotContain("killedChildren");
        assertThat(ledger("stock")).contains("exit code 3 and killed child processes (sleep)");
    }

    @ParameterizedTest
    @EnumSource
    void killedWorkFailsACallWhoseLocksAreInTheNodesMemory(Client client) throws Exception {
        Path file = Files.writeString(folder.resolve("web1.yaml"), """
                redis: { topology: none }
                http: { port: 0 }
                door: { socket: %s }
                jobs: { price: { command: [], waitForChildren: 300ms } }
                """.formatted(socket("web1")));
        CoordinatorProcess node = command("-c", file.toString(), "run");
        eventually("the node has started", () -> (node.out() + node.err()).contains("started"));
        var unused = install();

        Call call = run(client.words + " exec price -- " + LEAVES_WORK.formatted(0));

        assertThat(call.exitCode()).isEqualTo(1);
        assertThat(call.errors()).containsOnlyOnce("(sleep)");
    }

    @Test
    void killedWorkFailsADeployment() throws Exception {
        start("waitForChildren: 300ms");

        Call deployment = run(Client.JVM.words + " exec --all -- " + LEAVES_WORK.formatted(0));

        assertThat(deployment.exitCode()).isEqualTo(1);
        eventually("the deployment is reported", () -> problems().contains("with killed child processes (sleep)"));
    }

    @ParameterizedTest
    @EnumSource
    void callWithoutAWaitForChildrenKeepsItsExitCode(Client client) throws Exception {
        start("waitForChildren: 0s");

        Call call = run(client.words + " exec price -- " + LEAVES_WORK.formatted(0));

        assertThat(call.exitCode()).isZero();
        assertThat(ledger("price")).contains("succeeded", "killedChildren");
    }

    @ParameterizedTest
    @EnumSource
    void slotCallInsideARunOfItsJobFails(Client client) throws Exception {
        start("env: { XDG_CACHE_HOME: /dev/null, JAVA_HOME: '" + System.getProperty("java.home") + "' }");
        Files.writeString(folder.resolve("work"), client.words + " exec -q --slot price -- touch done");

        assertThat(run(Client.LAUNCHER.words + " trigger -q price").exitCode()).isZero();

        eventually("the run is released", () -> history().contains("\"released\""));
        assertThat(history()).contains("\"exitCode\":64", "its own run");
        assertThat(folder.resolve("done")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void slotCallFailsAtAnyDepthInsideAnExecOfItsJob(Client client) throws Exception {
        var unusedNode = node("web1", "jobs: { other: {} }");
        var unusedLauncher = install();
        String exec = "bash indexer-coordinator exec ";

        Call call = run(exec + "price -- " + exec + "other -- env -u INDEXER_RUN_ID -u INDEXER_LOCK_OWNER "
                + client.words + " exec -q --slot price -- touch done");

        assertThat(call.exitCode()).isEqualTo(64);
        assertThat(call.errors()).contains("its own run");
    }

    @ParameterizedTest
    @EnumSource
    void variablesOfAFinishedRunDoNotFailASlotCall(Client client) throws Exception {
        start("");
        String exec = Client.LAUNCHER.words + " exec price -- ";
        assertThat(run(exec + "env | grep -E '^INDEXER_(ID|RUN_ID|LOCK_OWNER)=' >variables")
                        .exitCode())
                .isZero();
        String inherits = "env $(cat variables) " + client.words + " exec -q --slot ";
        Process holder = shell("cd '" + folder + "'; " + exec + "sh -c 'echo started; read line'");
        assertThat(holder.inputReader().readLine()).isEqualTo("started");

        assertThat(run(inherits + "price -- touch skipped").exitCode()).isZero();
        sendLine(holder, "finish");
        assertThat(holder.waitFor()).isZero();
        assertThat(run(inherits + "stock -- touch done").exitCode()).isZero();

        assertThat(folder.resolve("skipped")).doesNotExist();
        assertThat(folder.resolve("done")).exists();
    }

    private String history() throws IOException {
        return redis.command("XRANGE", "indexer:history", "-", "+");
    }

    private String problems() throws Exception {
        return run(Client.LAUNCHER.words + " status >&2").errors().replaceAll("\\s+", " ");
    }

    private String ledger(String job) throws IOException {
        return redis.command("HGET", "{indexer_lock:" + job + "}:ledger", "ledger");
    }

    private void start(String defaults) throws Exception {
        var unusedNode = node("web1", "command: [bash, work], " + defaults, "");
        var unusedLauncher = install();
    }

    private Call run(String line) throws Exception {
        Process call = call(Files.writeString(folder.resolve("line"), line), System.getProperty("java.home"));
        String errors = new String(call.getErrorStream().readAllBytes(), UTF_8);
        return new Call(call.waitFor(), errors);
    }
}
