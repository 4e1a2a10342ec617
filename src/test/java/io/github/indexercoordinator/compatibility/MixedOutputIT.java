package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the current version and earlier releases can read the output of each other's runs. */
@Tag("slow")
final class MixedOutputIT {
    private static final String JOBS = "defaults: { directory: / }\nindexers: { feed: { command: [seq, '3'] } }\n";

    @Test
    void outputFromAReleaseWithoutDiskHistoryIsMarkedPartial(@TempDir Path folder) throws Exception {
        try (TestStores stores = new TestStores();
                JarNode old = new JarNode("old1", folder, stores.yaml(TestStores.Setup.REDIS) + JOBS);
                JarNode current = new JarNode("web2", folder, stores.yaml(TestStores.Setup.REDIS) + JOBS)) {
            old.start(Release.V0_2.jar());
            current.start(Release.CURRENT_JAR);

            String ofOld = run(old, "first");
            JsonObject chunk = current.get("/api/runs/" + ofOld + "/full-output?indexer=feed");

            assertThat(chunk.getString("text")).isEqualTo("1\n2\n3\n");
            assertThat(chunk.getString("partial")).contains("old1", "earlier release");

            String ofCurrent = run(current, "second");
            assertThat(old.command("logs", "feed", "--run=" + ofCurrent)).contains("1\n2\n3\n");
        }
    }

    @Test
    void earlierReleaseAndCurrentVersionExchangeFullOutput(@TempDir Path folder) throws Exception {
        try (TestStores stores = new TestStores();
                JarNode old = new JarNode("old1", folder, stores.yaml(TestStores.Setup.REDIS) + JOBS);
                JarNode current = new JarNode("web2", folder, stores.yaml(TestStores.Setup.REDIS) + JOBS)) {
            old.start(Release.V0_3.jar());
            current.start(Release.CURRENT_JAR);

            assertThat(current.command("logs", "feed", "--full", "--run=" + run(old, "first")))
                    .isEqualTo("1\n2\n3\n");
            assertThat(old.command("logs", "feed", "--full", "--run=" + run(current, "second")))
                    .isEqualTo("1\n2\n3\n");
        }
    }

    private static String run(JarNode node, String triggerId) throws Exception {
        String runId = node.trigger("feed", triggerId).getString("runId");
        node.awaitDone("feed", triggerId);
        return runId;
    }
}
