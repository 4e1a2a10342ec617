package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the JSON fields, socket replies, metrics and environment variables that were recorded from the last
 * release still exist.
 */
@Tag("slow")
final class PublicInterfaceIT {
    @Test
    void nothingWasRemovedFromThePublicInterface(@TempDir Path folder) throws Exception {
        Path socket = folder.resolve("door");
        try (TestStores stores = new TestStores();
                JarNode node =
                        new JarNode("web1", folder, stores.yaml(Setup.BOTH) + Scenario.door(socket) + Scenario.JOBS)) {
            node.start(Release.CURRENT_JAR);
            Scenario scenario = new Scenario(node, folder);
            scenario.play();
            scenario.observeProblems();
            // Some fields appear only if the history may be incomplete.
            stores.redis().command("DEL", "indexer:history:completeness");
            scenario.observeInterfaces();
            scenario.observeSocket(socket);

            List<String> missing = new ArrayList<>(Files.readAllLines(Release.LAST.fixture("interface.txt")));
            missing.removeAll(scenario.observations());
            assertThat(missing).isEmpty();
        }
    }
}
