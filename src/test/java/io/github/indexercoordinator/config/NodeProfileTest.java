package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which nodes may run a job that has no command. */
final class NodeProfileTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            command: [make]               | true  | true
            command: []                   | false | true
            command: [], nodes: ['web*']  | false | true
            command: [], nodes: [db1]     | false | false
            """)
    void jobWithoutACommandAlsoNeedsAHandler(String job, boolean withoutHandler, boolean withHandler) throws Exception {
        IndexerSettings settings = requireNonNull(load(job).indexers().get("report"));

        assertThat(new NodeProfile("web1", Set.of("other")).mayRun(settings)).isEqualTo(withoutHandler);
        assertThat(new NodeProfile("web1", Set.of("report")).mayRun(settings)).isEqualTo(withHandler);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            schedule: '0 3 * * *'               | 1
            retries: [1m]                       | 1
            after: [other]                      | 1
            schedule: '0 3 * * *', nodes: [db1] | 0
            expectSchedule: '0 3 * * *'         | 0
            """)
    void automaticRunsWarnOnANodeWithoutTheHandler(String keys, int warnings) throws Exception {
        Configuration configuration = load("command: [], " + keys);

        assertThat(configuration.warnings()).hasSize(warnings);
        assertThat(new NodeProfile("web1", Set.of("other")).warningsOf(configuration))
                .hasSize(warnings);
        assertThat(new NodeProfile("web1", Set.of("report")).warningsOf(configuration))
                .isEmpty();
    }

    private Configuration load(String job) throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "indexers: { other: { command: [] }, report: { " + job + " } }");
        return new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
    }
}
