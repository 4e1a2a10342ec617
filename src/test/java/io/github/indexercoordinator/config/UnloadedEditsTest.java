package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnloadedEditsTest {
    private static final String MAIN = "include: [jobs.d/*.yaml]\njobs: { a: {} }\n";
    private static final String INCLUDED = "jobs:\n  b:\n    command: |\n      run\n";

    private final Path folder;
    private final LoadedConfiguration files;
    private final ConfigurationLoader loader;
    private final LiveConfiguration live;
    private final UnloadedEdits edits;
    private Instant now = Instant.EPOCH;

    UnloadedEditsTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        Files.createDirectory(folder.resolve("jobs.d"));
        files = new LoadedConfiguration(folder);
        files.write("jobs.d/b.yaml", INCLUDED);
        loader = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1");
        live = new LiveConfiguration(loader.load(files.write("c.yaml", MAIN)));
        edits = new UnloadedEdits(live, () -> now);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            c.yaml          ; include: [jobs.d/*.yaml]⏎jobs: { a: { env: { A: b } } }
            c.yaml          ; include: [jobs.d/*.yaml]⏎jobs: { a: {} }⏎maxRuns: 2
            c.yaml          ; include: [jobs.d/*.yaml]⏎jobs: { a: {}
            jobs.d/b.yaml   ; jobs:⏎  b:⏎    command: |⏎      run⏎    directory: /srv
            jobs.d/b.yaml   ; jobs:⏎  b:⏎    command: |⏎      run⏎      # part of the command⏎
            jobs.d/b.yaml   ; ''
            jobs.d/new.yaml ; jobs: { c: {} }
            """)
    void editIsFound(String file, String text) throws Exception {
        assertThat(edits.check()).isEmpty();
        files.write(file, text.replace('⏎', '\n'));
        assertThat(edits.check()).contains(now);
    }

    @Test
    void deletionIsAnEditOnlyForAnIncludedFile() throws Exception {
        Files.delete(folder.resolve("c.yaml"));
        assertThat(edits.check()).isEmpty();
        Files.delete(folder.resolve("jobs.d/b.yaml"));
        assertThat(edits.check()).contains(now);
    }

    @Test
    void rewritesCommentsAndUnmatchedFilesAreNoEdits() throws Exception {
        files.write("c.yaml", "# A comment\n\n" + MAIN.replace("\n", "\t# another\n"));
        files.write("jobs.d/b.yaml", INCLUDED);
        files.write("jobs.d/.b.yaml", "jobs: { c: {} }");
        assertThat(edits.check()).isEmpty();
    }

    @Test
    void editKeepsItsFirstTimeUntilItIsReverted() throws Exception {
        files.write("c.yaml", MAIN + "maxRuns: 2");
        assertThat(edits.check()).contains(Instant.EPOCH);
        now = now.plusSeconds(30);
        files.write("c.yaml", MAIN + "maxRuns: 3");
        assertThat(edits.check()).contains(Instant.EPOCH);
        files.write("c.yaml", MAIN);
        assertThat(edits.check()).isEmpty();
    }

    @Test
    void reloadEndsAnEditAtOnceButDiscoveryDoesNot() throws Exception {
        files.write("c.yaml", MAIN + "maxRuns: 2");
        assertThat(edits.check()).isPresent();
        live.replace(loader.rediscover(live.current()));
        assertThat(edits.poll()).isPresent();
        live.replace(loader.load(files.write("c.yaml", MAIN)));
        assertThat(edits.poll()).isEmpty();
    }

    @Test
    void editIsOmittedOnlyIfTheLastReloadReportsIt() throws Exception {
        files.write("c.yaml", MAIN + "maxRuns: 2");
        assertThat(edits.check()).isPresent();
        live.report(new ReloadStatus(now, List.of("invalid"), List.of()));
        assertThat(edits.poll()).isEmpty();
        live.report(new ReloadStatus(now, List.of(), List.of("magento.root")));
        assertThat(edits.poll()).as("after a reload that has applied nothing").isPresent();
        // That reload has replaced the loaded files, so a difference comes from a later edit.
        live.report(new ReloadStatus(now, List.of(), List.of("namespace")));
        assertThat(edits.poll()).isPresent();
    }

    @Test
    void nodeWithoutAFileHasNoEdits() throws Exception {
        live.replace(loader.load(CodeSettings.NO_FILE));
        var unused = edits.check();
        assertThat(edits.poll()).isEmpty();
    }
}
