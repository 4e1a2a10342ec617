package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobPolicyTest {
    @TempDir
    Path folder;

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }

    @Test
    void jobInheritsAndOverridesDefaults() {
        String yaml = """
                defaults: { onInterrupt: fail, retries: [30s], after: a, ping: "http://m/{indexer}", env: { A: x, B: x } }
                indexers: { a: {}, b: { retries: [], env: { B: y } } }
                """;
        assertThat(load().indexer("a", yaml).policy().after()).isEmpty();
        IndexerSettings job = load().indexer("b", yaml);
        assertThat(job.environment()).isEqualTo(Map.of("A", "x", "B", "y"));
        assertThat(job.policy().onInterrupt()).isEqualTo(OnInterrupt.FAIL);
        assertThat(job.policy().retries()).isEmpty();
        assertThat(job.policy().after()).containsExactly("a");
        assertThat(job.policy().ping().value()).isEqualTo("http://m/b");
    }

    @Test
    void dependencyCycleIsRejectedButADiamondIsNot() {
        String yaml = "indexers: { a: { after: [b, c] }, b: { after: d }, c: { after: d }, d: { after: [%s] } }";
        assertThat(load().of(yaml.replace("%s", "")).indexers()).hasSize(4);
        assertThat(load().faultsOf(yaml.replace("%s", "a")))
                .singleElement()
                .asString()
                .contains("a after b after d after a");
    }

    @Test
    void newKeysChangeTheReleasedHashOnlyWhenTheyAreSet() {
        String releasedHash = "ff3f3d0c";
        assertThat(load().of("redis: { topology: none }\nindexers: { a: { retries: [] } }")
                        .hash())
                .isEqualTo(releasedHash);
        assertThat(load().of("redis: { topology: none }\nindexers: { a: { retries: 1s } }")
                        .hash())
                .isNotEqualTo(releasedHash);
    }

    @ParameterizedTest
    @CsvSource({"web*, WEB12, true", "web?, web12, false", "a.b, axb, false", "web1, web10, false", "*-eu, db-eu, true"
    })
    void globMatchesWholeNodeNames(String glob, String node, boolean matches) {
        assertThat(new NodeSelector(List.of(glob)).matches(node)).isEqualTo(matches);
    }
}
