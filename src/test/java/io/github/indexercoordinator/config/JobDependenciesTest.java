package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobDependenciesTest {
    @TempDir
    Path folder;

    @Test
    void aLongChainLoads() {
        assertThat(new LoadedConfiguration(folder).of(chain("{}")).indexers()).hasSize(6001);
    }

    @Test
    void aLongCycleGetsAShortError() {
        assertThat(new LoadedConfiguration(folder).faultsOf(chain("{ after: j0 }")))
                .singleElement()
                .asString()
                .contains("forms a cycle")
                .hasSizeLessThan(300);
    }

    @Test
    void parentsAreRefusedOnlyIfTheLedgerCannotHoldThem() {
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
    void tooManyDependentsAreRefused() {
        String yaml = "indexers:\n  first: {}\n" + repeat(900, i -> "  j" + i + ": { after: first }\n");

        assertThat(new LoadedConfiguration(folder).faultsOf(yaml))
                .singleElement()
                .asString()
                .contains("indexers.first", "900");
    }

    private static String chain(String last) {
        return "indexers:\n" + repeat(6000, i -> "  j" + i + ": { after: j" + (i + 1) + " }\n") + "  j6000: " + last;
    }

    private static String parents(int count) {
        return "indexers:\n" + repeat(count, "  j%063d: {}\n"::formatted) + "  last: { after: ["
                + repeat(count, "j%063d, "::formatted) + "] }";
    }

    private static String repeat(int count, IntFunction<String> text) {
        return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining());
    }
}
