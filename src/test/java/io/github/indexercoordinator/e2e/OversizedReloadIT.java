package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import java.nio.file.Files;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a configuration that is too large for the heap, with a real node and the launcher. */
@Tag("slow")
final class OversizedReloadIT extends InstalledFleetSite {
    @Test
    void reloadOfAnOversizedFileKeepsTheNodeAndItsRun() throws Exception {
        fleet.define("import", "");
        fleet.configure("include: ['more*.yaml']");
        fleet.start(Setup.REDIS, 1);
        fleet.startLongRun("import", "long");
        String variables =
                IntStream.range(0, 2_000).mapToObj(i -> "V" + i + ": x").collect(Collectors.joining(", "));
        Files.writeString(fleet.file("more.yaml"), "x-env: &env { " + variables + " }\n" + jobs(1_000, "env: *env"));

        fleet.node(1).process().signal("HUP");

        eventually("the reload has failed", () -> fleet.node(1).printed().contains("keeping the current"));
        assertThat(fleet.node(1).printed()).contains("more.yaml", "-Xmx");
        fleet.finishRun("import");
        fleet.awaitDone("import", "long");
        assertThat(fleet.journal()).containsExactly("import");
    }

    @Test
    void configCheckAppliesTheLimitOfANodeWithTheLaunchersHeap() throws Exception {
        String stores = "redis: { topology: none }\n";
        Files.writeString(fleet.file("fits.yaml"), stores + jobs(1_500, "command: bin/feed, directory: /"));
        Files.writeString(fleet.file("large.yaml"), stores + jobs(3_000, "command: bin/feed, directory: /"));

        assertThat(fleet.command("-c fits.yaml config check").awaitExit(0)).contains("1500 jobs");
        assertThat(fleet.command("-c large.yaml config check").awaitExit(78)).contains("JAVA_OPTS=-Xmx512m");
        assertThat(fleet.shell("JAVA_OPTS=-Xmx512m indexer-coordinator -c large.yaml config check")
                        .awaitExit(0))
                .contains("3000 jobs");
    }

    private static String jobs(int count, String settings) {
        return IntStream.range(0, count)
                .mapToObj(i -> "  job" + i + ": { " + settings + " }\n")
                .collect(Collectors.joining("", "jobs:\n", ""));
    }
}
