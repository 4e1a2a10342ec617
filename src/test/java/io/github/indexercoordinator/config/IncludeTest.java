package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests jobs that are defined in included files. */
final class IncludeTest {
    private static final String MAIN = "include: [jobs.d/*.yaml]\n";

    private final Path folder;
    private final LoadedConfiguration load;

    IncludeTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        load = new LoadedConfiguration(folder);
        Files.createDirectory(folder.resolve("jobs.d"));
    }

    @Test
    void includedJobsFollowTheMainFilesJobsInFileNameOrder() {
        load.write("jobs.d/b.yaml", "indexers: { b: { after: a } }");
        load.write("jobs.d/a.yaml", "indexers: { a: {} }");
        load.write("jobs.d/.#a.yaml", "not: [yaml");
        load.write("jobs.d/a.yaml.dpkg-old", "indexers: { a: {} }");

        Configuration loaded = load.of(MAIN + "indexers: { z: {} }");

        assertThat(loaded.indexers().keySet()).containsExactly("z", "a", "b");
        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.hash())
                .isEqualTo(
                        load.of("indexers: { z: {}, a: {}, b: { after: a } }").hash());
    }

    @Test
    void defaultsOfAnIncludedFileApplyOnlyToItsJobs() {
        load.write("jobs.d/a.yaml", """
            defaults: { timeout: 1h, env: { B: file, C: file }, after: a, expectEvery: 1h, catchUp: 1h }
            indexers:
              a: { env: { C: job }, timeout: 2h }
              a2: { expectSchedule: "@daily" }
            """);
        load.write("jobs.d/b.yaml", "indexers: { b: {} }");
        String main = MAIN + "defaults: { timeout: 3h, whenBusy: queue, env: { A: main, B: main } }";

        IndexerSettings a = load.indexer("a", main);
        IndexerSettings a2 = load.indexer("a2", main);

        assertThat(a.timeout()).isEqualTo(Duration.ofHours(2));
        assertThat(a.environment()).isEqualTo(Map.of("A", "main", "B", "file", "C", "job"));
        assertThat(a.whenBusy()).isEqualTo(WhenBusy.QUEUE);
        assertThat(a.policy().after()).isEmpty();
        assertThat(a2.timeout()).isEqualTo(Duration.ofHours(1));
        assertThat(a2.policy().after()).containsExactly("a");
        assertThat(a2.policy().expectEvery()).isEmpty();
        assertThat(load.indexer("b", main).timeout()).isEqualTo(Duration.ofHours(3));
        assertThat(load.of(main).warnings()).isEmpty();
    }

    @Test
    void errorsInIncludedFilesNameTheirFileAndLine() {
        load.write("jobs.d/a.yaml", "defaults:\n  timeout: soon\nindexers:\n  a: {}\n  a2: { shedule: x }\n  z: {}");
        load.write("jobs.d/b.yaml", "redis: { password: s3cret }\ninclude: x.yaml\nindexers:\n  a: {}\n");
        load.write("jobs.d/c.yaml", "indexers:\n\tc: {}");

        assertThat(load.faultsOf(MAIN + "indexers: { z: {} }"))
                .satisfiesExactly(
                        fault -> assertThat(fault).startsWith("jobs.d/a.yaml:2: defaults.timeout: must be"),
                        fault -> assertThat(fault).startsWith("jobs.d/a.yaml:5: indexers.a2.shedule: unknown key"),
                        fault -> assertThat(fault)
                                .startsWith("jobs.d/a.yaml:6: indexers.z: is also defined at c.yaml:2"),
                        fault -> assertThat(fault)
                                .startsWith("jobs.d/b.yaml:1: redis: an included file")
                                .doesNotContain("s3cret"),
                        fault -> assertThat(fault).startsWith("jobs.d/b.yaml:2: include: an included file"),
                        fault -> assertThat(fault)
                                .startsWith("jobs.d/b.yaml:4: indexers.a: is also defined at jobs.d/a.yaml:4"),
                        fault -> assertThat(fault).startsWith("jobs.d/c.yaml:2: invalid YAML"));
    }

    @Test
    void sizeLimitAppliesToAllIncludedFilesTogether() {
        String half = "# padding\n".repeat(Limits.CONFIGURATION_BYTES / 20);
        load.write("jobs.d/a.yaml", half);
        assertThat(load.of(MAIN).indexers()).isEmpty();

        load.write("jobs.d/b.yaml", half);

        assertThat(load.faultsOf(MAIN)).singleElement().asString().contains("jobs.d/b.yaml", "larger than 1 MiB");
    }

    @Test
    void includeThatWouldOmitJobsIsReported() throws IOException {
        load.write("jobs.d/a.yml", "indexers: { a: {} }");
        assertThat(load.of(MAIN).warnings()).singleElement().asString().contains("does not match", "a.yml");
        assertThat(load.of("include: [jobs.d/*.yaml, jobs.d/*.yml]").warnings()).isEmpty();
        assertThat(load.of("include: job.d/*.yaml").warnings())
                .singleElement()
                .asString()
                .contains("job.d does not exist");
        assertThat(load.faultsOf("include: jobs.yaml")).containsExactly("jobs.yaml: does not exist");
        assertThat(load.faultsOf("include: jobs.d")).singleElement().asString().contains("is not a regular file");
        assertThat(load.faultsOf("include: jobs.d/**.yaml"))
                .singleElement()
                .asString()
                .contains("without **");
        assertThat(load.faultsOf("include: 'jobs.d/[a.yaml'"))
                .singleElement()
                .asString()
                .contains("not closed");

        Files.createSymbolicLink(folder.resolve("jobs.d/b.yaml"), Path.of("gone.yaml"));
        assertThat(load.faultsOf(MAIN)).containsExactly("jobs.d/b.yaml: does not exist");
    }

    @Test
    void wildcardsMatchDirectoriesAndEachFileIsReadOnce() throws IOException {
        Files.createDirectory(folder.resolve("empty"));
        load.write("jobs.d/a.yaml", "indexers: { a: {} }");

        assertThat(load.of("include: ['*/a.yaml', '*.yaml', '" + folder + "/jobs.d/*']")
                        .indexers())
                .containsOnlyKeys("a");
    }

    @Test
    void environmentVariablesIncludeFilesAndOverrideTheirJobs() {
        load.write("jobs.d/a.yaml", "indexers: { a: { timeout: 1h } }");
        var environment = Map.of("COORDINATOR_INCLUDE", "jobs.d/a.yaml", "COORDINATOR_INDEXERS_A_TIMEOUT", "2h");

        assertThat(load.indexer("a", "", environment).timeout()).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void secretsOfAnIncludedFileAreMaskedAndItsPermissionsChecked() {
        load.write("jobs.d/a.yaml", "defaults: { env: { A: '${DB_PASSWORD}' } }\nindexers: { a: { env: { B: b } } }");
        Path literal = load.write("jobs.d/b.yaml", "indexers: { b: { env: { API_TOKEN: t0ken-value } } }");

        Configuration loaded = load.of(MAIN, Map.of("DB_PASSWORD", "s3cret-value"));

        assertThat(new Redactor(loaded, Map.of()).redact("s3cret-value t0ken-value"))
                .isEqualTo("*** ***");
        assertThat(SecretFiles.of(loaded)).containsExactly(literal);
    }

    @Test
    void reloadAppliesAddedAndDeletedIncludesButRejectsAnEmptiedFile() throws Exception {
        Path file = load.write("jobs.d/a.yaml", "indexers: { a: {} }");
        ReloadPlan added = ReloadPlan.of(load.of("indexers: {}"), load.of(MAIN));
        assertThat(added.restartRequired()).isEmpty();
        assertThat(added.configuration().indexers()).containsOnlyKeys("a");

        load.write("jobs.d/a.yaml", "");
        assertThatThrownBy(() -> ReloadPlan.of(added.configuration(), load.of(MAIN)))
                .hasMessageContaining("a.yaml: is empty");

        Files.delete(file);
        assertThat(ReloadPlan.of(added.configuration(), load.of(MAIN))
                        .configuration()
                        .indexers())
                .isEmpty();
    }

    @Test
    void rediscoveryIgnoresEditsToIncludedFiles() throws Exception {
        load.write("jobs.d/a.yaml", "indexers: { a: {} }");
        Configuration active = load.of(MAIN);
        load.write("jobs.d/a.yaml", "not: [yaml");
        load.write("jobs.d/b.yaml", "indexers: { b: {} }");

        Configuration again =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "host").rediscover(active);

        assertThat(again.indexers()).containsOnlyKeys("a");
        assertThat(again.settings()).isEqualTo(active.settings());
    }
}
