package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests jobs that are written like crontab lines: under {@code jobs}, with a shell line as the command. */
final class CrontabFormTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void shellLineAndEquivalentListGiveTheSameJobsAndHash() {
        Configuration line = load().of("jobs:\n  feed:\n    command: php bin/feed.php >> var/feed.log");
        Configuration list =
                load().of("indexers: { feed: { command: [/bin/sh, -c, 'php bin/feed.php >> var/feed.log'] } }");

        assertThat(line.indexers()).isEqualTo(list.indexers());
        assertThat(line.hash()).isEqualTo(list.hash());
        assertThat(line.warnings()).isEmpty();
    }

    @Test
    void bareProgramNameRunsWithoutAShell() {
        Configuration configuration = load().of("jobs: { a: { command: /opt/bin/warm } }");

        assertThat(configuration.indexers().values())
                .singleElement()
                .returns(List.of("/opt/bin/warm"), IndexerSettings::command);
        assertThat(configuration.warnings()).isEmpty();
    }

    @Test
    void jobNamesAreUniqueAcrossBothSectionsAndIncludedFiles() {
        load().write("more.yaml", "jobs: { c: {} }");

        assertThat(load().of("include: more.yaml\njobs: { a: {} }\nindexers: { b: {} }")
                        .indexers())
                .containsOnlyKeys("a", "b", "c");
        assertThat(load().faultsOf("indexers: { a: {} }\njobs: { a: {} }"))
                .containsExactly("c.yaml:2: jobs.a: is also defined at c.yaml:1; rename or remove one of them");
    }

    @Test
    void anErrorNamesTheSectionAsItIsWritten() {
        assertThat(load().faultsOf("jobs: { a.b: { timeout: soon } }"))
                .singleElement()
                .asString()
                .startsWith("c.yaml:1: jobs.a.b.timeout: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
            "# bin/feed"                  ¦ is only a comment
            bin/feed &                    ¦ starts in the background
            flock /tmp/a bin/feed         ¦ flock excludes only
            bin/notify --channel #ops     ¦ write command: 'bin/notify --channel \\#ops'
            >⏎cd /srv⏎bin/feed            ¦ write command: 'cd /srv && bin/feed'
            """)
    void shellLineWarningsApplyToACommandWrittenAsALine(String line, String warning) {
        String yaml = "jobs:\n  a:\n    command: " + line.replace("⏎", "\n      ") + "\n";

        assertThat(load().of(yaml).warnings()).singleElement().asString().contains("jobs.a.command: ", warning);
    }

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }

    @Test
    void aLineThatStartsWithAQuotedWordGetsAdvice() {
        assertThat(load().faultsOf("jobs:\n  a:\n    command: \"$PHP\" feed.php"))
                .singleElement()
                .asString()
                .contains("c.yaml:3:", "quote the whole value");
    }

    @Test
    void schedulePastedIntoACommandCausesAWarning() {
        assertThat(load().of("jobs: { a: { command: '15 2 * * mon php feed.php' } }")
                        .warnings())
                .anyMatch(warning -> warning.endsWith("move them to schedule"));
    }

    @Test
    void aSuggestionUsesTheSectionThatTheFileUses() {
        assertThat(load().faultsOf("jobs: { a: { timeot: 1h } }"))
                .containsExactly("c.yaml:1: jobs.a.timeot: unknown key; did you mean jobs.a.timeout?");
    }
}
