package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.LedgerFault;
import io.github.indexercoordinator.store.link.LinkAdvice;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class NextStepTest {
    private final NextStep step = new NextStep("root", ConfigurationLoader.OF_SYSTEM);

    @Test
    void remediesWithoutARecognizedCommandAreUnchanged() {
        List<String> remedies = List.of(
                LinkAdvice.LINKAGE, LedgerFault.newerFormat(3).remedy(), "See journalctl -u indexer-coordinator -e");

        assertThat(remedies).allSatisfy(remedy -> assertThat(step.lines(remedy)).containsExactly(remedy));
    }

    @Test
    void nextStepRecognizesEverySubcommand() throws Exception {
        Configuration configured = Fleet.configuration("web1", "");
        CliEnvironment host = new CliEnvironment(() -> Duration.ZERO, Map.of(), ScriptedLauncher::new);
        Set<String> commands = CommandLines.create(file -> configured, configuration -> 0, host)
                .getSubcommands()
                .keySet();

        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(command -> assertThat(step.lines("indexer-coordinator " + command))
                        .containsExactly("sudo indexer-coordinator " + command));
    }

    @Test
    void nextStepOmitsSudoIfTheUserHasNoName() {
        assertThat(new NextStep("?", ConfigurationLoader.OF_SYSTEM).lines("indexer-coordinator logs feed"))
                .containsExactly("indexer-coordinator logs feed");
    }

    @Test
    void nextStepInAContainerOmitsSudoAndSystemctl() throws Exception {
        NextStep inPod = NextStep.of(Fleet.configuration("web1", ""), Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1"));

        assertThat(inPod.lines("indexer-coordinator logs feed").get(0)).startsWith("indexer-coordinator ");
        assertThat(List.of("status", "start", "restart", "reload"))
                .allSatisfy(action -> assertThat(inPod.lines("systemctl " + action + " indexer-coordinator")
                                .get(0))
                        .contains("container")
                        .doesNotContain("sudo", "systemctl"));
    }
}
