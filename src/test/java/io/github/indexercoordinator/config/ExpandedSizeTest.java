package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the limits on what configuration files expand to. */
@Tag("gate")
final class ExpandedSizeTest {
    /** What Java reports for the launcher's {@code -Xmx256m}. */
    private static final long NODE_HEAP = 259_522_560;

    private static final Place FILE = Place.file(Path.of("c.yaml"));
    private static final String VARIABLES = "{" + repeat(2_000, i -> "V" + i + ": x, ") + "}";

    @TempDir
    Path folder;

    private final ExpandedSize size = new ExpandedSize(NODE_HEAP, Map.of("LONG", "x".repeat(100_000)));

    static Stream<Named<String>> oversizedFiles() {
        return Stream.of(
                named("plain jobs", jobs(3_000, "{}")),
                named("aliased variables", "x-env: &env " + VARIABLES + "\n" + jobs(1_000, "{ env: *env }")),
                named("merged variables", "x-job: &job { env: " + VARIABLES + " }\n" + jobs(1_000, "{ <<: *job }")),
                named("aliased script", "x-sh: &sh " + "x".repeat(20_000) + "\n" + jobs(1_000, "{ command: *sh }")),
                named("later defaults", jobs(1_000, "{}") + "Defaults: { env: " + VARIABLES + " }"),
                named("merged jobs", "x-all: &all\n" + jobs(3_000, "{}").indent(2) + "<<: *all"),
                named("variables", jobs(1, "{ command: [echo, '" + "${LONG}".repeat(1_000) + "'] }")),
                named("job names", "defaults: { command: '" + "{indexer}".repeat(100) + "' }\n" + jobs(1_000, "{}")),
                named("unused values", "x-list: [" + "a,".repeat(200_000) + "]"));
    }

    @ParameterizedTest
    @MethodSource("oversizedFiles")
    void oversizedFileIsRejectedWithTheOptionThatAllowsIt(String yaml) {
        assertThatThrownBy(() -> size.parseMain(yaml, FILE)).hasMessageContainingAll("too large", "-Xmx512m");
    }

    @Test
    void fifteenHundredOrdinaryJobsFitTheLaunchersHeap() throws Exception {
        String defaults = "defaults: { env: {" + repeat(10, i -> "SETTING_" + i + ": /some/ordinary/value, ") + "} }\n";
        String job = """
                { command: 'php bin/console app:export --tenant=acme --format=csv >> var/log/export.log',
                    schedule: '*/15 * * * *', scheduleZone: Europe/Berlin, directory: /srv/tenants/acme/current,
                    timeout: 1h, retries: [30s, 5m], description: Exports the orders of one tenant to its ERP,
                    env: { TENANT: acme, API_TOKEN: 0123456789abcdef0123456789abcdef },
                    ping: 'https://hc-ping.com/01234567-89ab-cdef-0123-456789abcdef' }""";

        var unused = size.parseMain(defaults + jobs(1_500, job), FILE);

        assertThat(size.isExceeded()).isFalse();
    }

    @Test
    void includedJobsCountTheMainFilesDefaultsButNotThoseOfOtherFiles() throws Exception {
        String defaults = "defaults: { env: " + VARIABLES + " }\n";
        var unused = size.parseIncluded(defaults, FILE);
        unused = size.parseIncluded(jobs(1_000, "{}"), FILE);
        ExpandedSize inherited = new ExpandedSize(NODE_HEAP, Map.of());
        unused = inherited.parseMain(defaults, FILE);

        assertThatThrownBy(() -> inherited.parseIncluded(jobs(1_000, "{}"), FILE))
                .hasMessageContaining("too large");
        assertThatThrownBy(() -> size.parseIncluded(jobs(1_500, "{}"), FILE)).hasMessageContaining("too large");
    }

    @Test
    void oversizedIncludedFileIsOneErrorAndLeavesTheStoresUsable() {
        LoadedConfiguration files = new LoadedConfiguration(folder);
        files.write("a.yml", "x-env: &env " + VARIABLES + "\n" + jobs(4_000, "{ env: *env }"));
        files.write("b.yml", jobs(1, "{}"));
        Path main = files.write("c.yaml", "include: '*.yml'");
        ConfigurationLoader loader = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1");

        assertThatThrownBy(() -> loader.load(main)).isInstanceOfSatisfying(ConfigurationException.class, invalid -> {
            assertThat(invalid.faults()).singleElement().asString().contains("a.yml: ", "-Xmx");
            assertThat(invalid.remainder()).isPresent();
        });
    }

    @Test
    void chainOfMergeKeysIsLimited() {
        LoadedConfiguration files = new LoadedConfiguration(folder);

        assertThat(files.indexer("a", mergeChain(Limits.MERGED_MAPS)).directory())
                .isEqualTo("/first");
        assertThat(files.faultsOf(mergeChain(5_000))).singleElement().asString().contains("merges more than 100 maps");
    }

    @Test
    void onlyTheFirstErrorsAreListed() {
        List<String> faults = new LoadedConfiguration(folder).faultsOf(jobs(500, "{ colour: red, after: absent }"));

        assertThat(faults).hasSize(Limits.LISTED_ERRORS + 1).endsWith("there are more errors; correct these first");
        assertThat(faults.subList(0, Limits.LISTED_ERRORS)).allMatch(fault -> fault.contains("valid here"));
    }

    private static String mergeChain(int maps) {
        return "x-0: &m0 { directory: /first }\n"
                + repeat(maps - 1, i -> "x-%d: &m%d { <<: *m%d }\n".formatted(i + 1, i + 1, i))
                + "jobs: { a: { <<: *m%d } }".formatted(maps - 1);
    }

    private static String jobs(int count, String settings) {
        return "jobs:\n" + repeat(count, i -> "  job" + i + ": " + settings + "\n");
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }
}
