package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobDependenciesTest {
    private static final String SHOP = "magento: { root: . }\nindexers:\n";

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void longDependencyChainLoads() {
        assertThat(new LoadedConfiguration(folder).of(chain("{}")).indexers()).hasSize(4001);
    }

    @Test
    @Tag("slow")
    void longDependencyCycleGetsAShortError() {
        assertThat(new LoadedConfiguration(folder).faultsOf(chain("{ after: j0 }")))
                .singleElement()
                .asString()
                .contains("forms a cycle")
                .hasSizeLessThan(300);
    }

    @Test
    @Tag("gate")
    void longAfterListIsRefusedOnlyIfTheLedgerCannotHoldIt() {
        LoadedConfiguration loaded = new LoadedConfiguration(folder);

        assertThat(loaded.of(parents(60)).warnings()).isEmpty();
        assertThat(loaded.of(parents(110)).warnings())
                .singleElement()
                .asString()
                .contains("110 jobs");
        assertThat(loaded.faultsOf(parents(300)))
                .singleElement()
                .asString()
                .contains("indexers.last", "300 jobs", "intermediate");
        assertThat(loaded.of("redis: { topology: none }\n" + parents(300)).warnings())
                .isEmpty();
    }

    @Test
    @Tag("gate")
    void tooManyDependentsAreRefused() {
        String yaml = "indexers:\n  first: {}\n" + repeat(900, i -> "  j" + i + ": { after: first }\n");

        assertThat(new LoadedConfiguration(folder).faultsOf(yaml))
                .singleElement()
                .asString()
                .contains("indexers.first", "900");
    }

    @Test
    void dependencyOnAnIndexRequiresMagento() {
        assertThat(new LoadedConfiguration(folder).faultsOf("indexers: { warm: { after: ['index:price'] } }"))
                .singleElement()
                .asString()
                .contains("indexers.warm.after", "index \"price\"", "set magento.root");
    }

    @ParameterizedTest
    @CsvSource({
        "index:prise, did you mean index:price?",
        "index:something_else, bin/magento indexer:info",
        "index:, name a Magento index as",
        "view:price, name a Magento index as"
    })
    void dependencyOnAnUnknownIndexIsRefused(String entry, String advice) {
        assertThat(shop().faultsOf(SHOP + "  warm: { command: [warm], after: ['" + entry + "'] }"))
                .singleElement()
                .asString()
                .contains("indexers.warm.after", advice);
    }

    @Test
    void jobMayDependOnAnIndexThatHasNoJob() {
        String yaml = SHOP + "  warm: { command: [warm], after: ['index:search'] }";

        assertThat(shop().indexer("warm", yaml).policy().after()).containsExactly("index:search");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  price: { after: ['index:search'] }",
                "  loop: { command: [/usr/bin/indexer-coordinator, reindex, price], after: ['index:search'] }",
                "  all: { command: [sh, -c, 'bin/magento indexer:reindex >log'], after: ['index:price'] }",
                "  price: { after: [warm] }\n  warm: { command: [warm], after: ['index:search'] }"
            })
    void aJobCannotFollowAnIndexThatItCausesToBeRebuilt(String jobs) {
        assertThat(shop().faultsOf(SHOP + jobs))
                .singleElement()
                .asString()
                .contains("forms a cycle", "every job that rebuilds it");
    }

    @Test
    @Tag("gate")
    void tooManyDependentsOfAnIndexAreRefused() {
        String jobs = repeat(900, i -> "  j" + i + ": { command: [warm], after: 'index:search' }\n");

        assertThat(shop().faultsOf(SHOP + "  price: {}\n" + jobs))
                .singleElement()
                .asString()
                .contains("indexers.price", "900");
    }

    private LoadedConfiguration shop() {
        return new LoadedConfiguration(
                folder,
                (root, discover) -> new Installation(
                        root.resolve("env.php"),
                        Optional.empty(),
                        "",
                        List.of(),
                        List.of("bin/magento"),
                        Map.of(),
                        Map.of("price", List.of("price", "search"), "search", List.of("search")),
                        Map.of(),
                        ApplicationLock.ON,
                        List.of(),
                        List.of()));
    }

    private static String chain(String last) {
        return "indexers:\n" + repeat(4000, i -> "  j" + i + ": { after: j" + (i + 1) + " }\n") + "  j4000: " + last;
    }

    private static String parents(int count) {
        return "indexers:\n" + repeat(count, "  j%063d: {}\n"::formatted) + "  last: { after: ["
                + repeat(count, "j%063d, "::formatted) + "] }";
    }

    private static String repeat(int count, IntFunction<String> text) {
        return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining());
    }
}
