package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests socket clients that each run as process 1 of their own PID namespace. */
@Tag("slow")
@Timeout(180)
final class ContainerClientsIT extends LocalSocketSite {
    private static final String KEY = "app_lock:report";
    private static final String LOCK_SETTINGS = "lock: { ttl: 600s, heartbeat: 500ms, killGrace: 1s }";
    private static final String CONTAINER = "exec unshare --map-current-user --pid --kill-child ";

    @ParameterizedTest
    @ValueSource(strings = {"python", "shell"})
    void lockSurvivesNodeRestartsAndEndsWithItsClient(String language) throws Exception {
        assumeTrue(shell(CONTAINER + "true").waitFor() == 0, "needs PID namespaces");
        CoordinatorProcess node = node("web1", LOCK_SETTINGS);
        Process holder = client(language);
        assertThat(request(holder, "")).isEqualTo("True");
        String owner = probe.command("get", KEY);

        node.close();
        node = node("web1", LOCK_SETTINGS);
        awaitRenewal();
        assertThat(request(client(language), ""))
                .as("a client with the same process id")
                .isEqualTo("False");
        assertThat(request(holder, "")).as("the holder after reconnecting").isEqualTo("True");

        node.close();
        node("web1", LOCK_SETTINGS);
        for (int renewals = 0; renewals < 4; renewals++) {
            awaitRenewal();
        }
        assertThat(probe.command("get", KEY)).isEqualTo(owner);
        holder.destroyForcibly();
        eventually("the lock is free", () -> probe.command("get", KEY).equals("null"));
        eventually(
                "no lifeline is left",
                () -> folder.resolve("web1-lifelines").toFile().list().length == 0);
    }

    private void awaitRenewal() throws Exception {
        probe.command("pexpire", KEY, 300_000);
        eventually("the lease is renewed", () -> Long.parseLong(probe.command("pttl", KEY)) > 300_000);
    }

    /** Starts a client that tries to acquire the lock once for each line of input. */
    private Process client(String language) throws IOException {
        String program = language.equals("shell") ? """
                bash -c '. ./door.sh; while read -r; do door lock 0 report && echo True || echo False; done'
                """ : """
                python3 -Buc 'import door, sys
                client = door.Door()
                for line in sys.stdin: print(client.lock("report"))'
                """;
        return shell("cd '" + CLIENTS + "'; " + CONTAINER + program);
    }
}
