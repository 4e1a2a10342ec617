package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/** Leaves a failed deployment and a silence in the stores of a stopped node, and three runs on its disk. */
final class OperationsScenario {
    static final String FIXTURES = "operations-";

    /** Just enough lines for the output to be stored in a separate file. */
    static final int REPORT_LINES = 3600;

    static final String SETTINGS = """
            defaults: { directory: . }
            indexers:
              feed: { command: [sh, -c, 'echo "$INDEXER_TRIGGER_ID is broken"; exit 3'] }
              report: { command: [seq, '%d'] }
            """.formatted(REPORT_LINES);

    private OperationsScenario() {}

    static void play(JarNode node) throws Exception {
        node.awaitStores();
        for (String id : List.of("first", "second")) {
            node.trigger("feed", id);
            node.awaitDone("feed", id);
        }
        node.trigger("report", "first");
        node.awaitDone("report", "first");
        node.command("silence", "feed", "--for", "1d", "--reason", "supplier is down");
        ProcessBuilder deployment = node.program("exec", "--all", "--wait=1m", "--", "false");
        assertThat(deployment.redirectError(Redirect.INHERIT).start().waitFor()).isOne();
        node.stop();
    }
}
