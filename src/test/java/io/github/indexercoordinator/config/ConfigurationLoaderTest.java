package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Configuration.LockSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the configuration that a valid file produces. */
class ConfigurationLoaderTest {
    @TempDir
    Path folder;

    private LoadedConfiguration load;

    @BeforeEach
    void useFolder() {
        load = new LoadedConfiguration(folder);
    }

    @Test
    void libraryInsideAnotherJarHasNoFolderToSearch() throws Exception {
        URI application = folder.resolve("app.jar").toUri();
        URI nested = URI.create("jar:" + application + "!/BOOT-INF/lib/indexer-coordinator.jar!/");

        assertThat(ConfigurationLoader.folderOf(application.toURL())).isEqualTo(folder);
        assertThat(ConfigurationLoader.folderOf(nested.toURL())).isNull();
    }

    @Test
    void emptyFileGivesTheDefaults() {
        Configuration configuration = load.of("");
        assertEquals("host-one", configuration.node());
        assertEquals(List.of("redis://127.0.0.1:6379/0"), configuration.redis().uris());
        assertEquals(
                new LockSettings(
                        "indexer_lock:",
                        Duration.ofSeconds(60),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(5)),
                configuration.lock());
        assertEquals(List.of(), configuration.warnings());
    }

    @Test
    void sectionWithoutContentGivesTheDefaults() {
        assertEquals(load.of("").redis(), load.of("redis:\nindexers:").redis());
    }

    @Test
    void jobInGroupAllSharesAGroupWithEveryOtherJob() {
        Map<String, IndexerSettings> read = load.of(
                        "indexers: { cron: { group: all }, price: { group: catalog }, grid: {}, night: { group: all } }")
                .indexers();
        read.forEach((id, one) -> read.forEach((other, two) -> assertEquals(
                id.equals(other) || List.of(id, other).stream().anyMatch(List.of("cron", "night")::contains),
                !Collections.disjoint(one.groups(), two.groups()),
                () -> one.groups() + " and " + two.groups())));
    }

    @Test
    void jobInheritsDefaultsAndItsNameIsSubstitutedInTheCommand() {
        IndexerSettings price = load.indexer("price", """
                defaults: { command: [run, "--id={indexer}"], directory: /srv, timeout: 1h }
                indexers: { price: }
                """);
        assertEquals(
                new IndexerSettings(
                        "price",
                        List.of("run", "--id=price"),
                        "/srv",
                        Duration.ofHours(1),
                        Duration.ofSeconds(60),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(5),
                        Map.of(),
                        List.of(),
                        WhenBusy.SKIP,
                        List.of(),
                        0,
                        JobPolicy.DEFAULT),
                price);
    }

    @ParameterizedTest
    @CsvSource({
        "ttl: 24s, ttl: 15s, 5",
        "ttl: 24s, ttl: 90s, 10",
        "ttl: 24s, timeout: 1h, 8",
        "heartbeat: 7s, ttl: 15s, 5",
        "heartbeat: 7s, ttl: 90s, 7",
        "heartbeat: 7s, heartbeat: 9s, 9"
    })
    void heartbeatIsAdjustedToTheJobsTtl(String ofAll, String own, long seconds) {
        String yaml = "lock: { " + ofAll + " }\nindexers: { a: { " + own + " } }";
        assertEquals(Duration.ofSeconds(seconds), load.indexer("a", yaml).heartbeat());
    }

    @Test
    void yamlScalarsKeepTheirOriginalText() {
        String yaml = "indexers: { a: { env: { A: 010, B: yes, C: 1.0 } } }";
        assertEquals(
                Map.of("A", "010", "B", "yes", "C", "1.0"),
                load.indexer("a", yaml).environment());
    }

    @Test
    void environmentVariableReferencesAreSubstituted() {
        Map<String, String> environment = Map.of("A", "a", "EMPTY", "", "PORT", "81");
        assertEquals(
                "a-b-c", load.of("node: ${A}-${B:-b}-${EMPTY:-c}", environment).node());
        assertEquals("${A}$A", load.of("namespace: $${A}$A", environment).namespace());
        assertEquals(
                81, load.of("http: { port: \"${PORT}\" }", environment).http().port());
    }

    @Test
    void yamlAliasesAreResolved() {
        String yaml = "indexers: { a: { command: &run [x, \"{indexer}\"] }, b: { command: *run } }";
        assertEquals(List.of("x", "b"), load.indexer("b", yaml).command());
    }

    @Test
    void secretFileIsReadWithoutItsTrailingNewline() {
        load.write("password", "s3cret \n");
        Configuration configuration = load.of("redis: { passwordFile: password }");
        assertEquals("s3cret ", configuration.redis().password().value());
    }

    @Test
    void printedConfigurationShowsNoSecret() {
        String printed = load.of("""
                        redis: { uris: ["redis://user:s3cret@a:1"], password: s3cret }
                        http: { token: s3cret }
                        indexers: { a: { env: { PASSWORD: s3cret } } }
                        """).toString();
        assertFalse(printed.contains("s3cret"), printed);
        assertTrue(printed.contains("redis://a:1"), printed);
    }

    @Test
    void waitAfterStartIsOnByDefaultAndHashedAsInVersion120() {
        Configuration unset = load.of("");

        assertThat(unset.redis().waitAfterStart()).isTrue();
        assertThat(unset.hash())
                .isEqualTo(load.of("redis: { waitAfterStart: false }").hash())
                .isNotEqualTo(load.of("redis: { waitAfterStart: true }").hash());
    }

    @Test
    void hashCoversOnlySettingsThatMustMatchOnAllNodes() {
        String hash = load.of("").hash();
        assertEquals(8, hash.length());
        assertEquals(hash, load.of("""
                        node: other
                        redis: { uris: ["redis://user:secret@127.0.0.1:6379/0"], password: other }
                        stop: { wait: 9s }
                        http: { port: 1, token: other }
                        log: { level: debug }
                        defaults: { directory: /other }
                        lock: { ttl: 60s }
                        """).hash());
        assertNotEquals(hash, load.of("lock: { ttl: 61s }").hash());
        assertNotEquals(hash, load.of("indexers: { a: {} }").hash());
        assertNotEquals(hash, load.of("redis: { uris: [\"redis://10.0.0.1\"] }").hash());
    }
}
