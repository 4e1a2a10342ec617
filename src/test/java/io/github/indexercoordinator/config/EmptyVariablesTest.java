package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests environment variables that are set but empty, as Compose and Helm make them from a missing value. */
final class EmptyVariablesTest {
    private final LoadedConfiguration load;

    EmptyVariablesTest(@TempDir Path folder) {
        load = new LoadedConfiguration(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        NAMESPACE             ¦ namespace: "production:"                   ¦ namespace: ""
        NODE                  ¦ node: web1                                 ¦ node: ""
        LOCK_KEY_PREFIX       ¦ ´´                                         ¦ lock: { keyPrefix: "" }
        MYSQL_URI             ¦ mysql: { uri: "mysql://app@db/shop" }      ¦ mysql: { uri: "" }
        INCLUDE               ¦ include: "none/*.yaml"                     ¦ include: []
        DEFAULTS_NODES        ¦ defaults: { nodes: web1 }                  ¦ defaults: { nodes: [] }
        INDEXERS_A_B_SCHEDULE ¦ jobs: { a.b: { schedule: "@daily" } }      ¦ jobs: { a.b: { schedule: "" } }
        INDEXERS_A_PING       ¦ defaults: { ping: "http://m" }⏎jobs: { a: {} } ¦ jobs: { a: { ping: "" } }
        """)
    void overrideThatClearsASettingShowsTheLineThatKeepsItCleared(String key, String yaml, String line) {
        Map<String, String> empty = Map.of("COORDINATOR_" + key, "");

        assertThat(load.faultsOf(yaml.replace('⏎', '\n'), empty))
                .singleElement()
                .asString()
                .contains("COORDINATOR_" + key + " is empty", "write " + line + " in the configuration");
        assertThat(load.of(line, empty).hash()).isEqualTo(load.of(line).hash());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        namespace: "${E}"                           ¦ write namespace: "${E:-}"
        namespace: "${UNSET:-}${E}"                 ¦ "${E:-}"
        jobs: { a: { schedule: "${E}" } }           ¦ write schedule: "${E:-}"
        jobs: { a: { ping: "${E}" } }               ¦ write ping: "${E:-}"
        jobs: { a: { command: [feed, "${E}"] } }    ¦ write "${E:-}"
        """)
    void wholeValueMustStateThatItMayBeEmpty(String yaml, String line) {
        Map<String, String> empty = Map.of("E", "");

        assertThat(load.faultsOf(yaml, empty)).singleElement().asString().contains("variable E is empty", line);
        assertThat(load.of(yaml.replace("${E}", "${E:-}"), empty).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        COORDINATOR_NAMESPACE           ¦ ´´
        COORDINATOR_MYSQL_URI           ¦ ´´
        COORDINATOR_INDEXERS_A_SCHEDULE ¦ jobs: { a: {} }
        COORDINATOR_REDIS_PASSWORD      ¦ redis: { password: secret }
        COORDINATOR_HTTP_TOKEN          ¦ http: { token: secret }
        E                               ¦ redis: { username: "${E}", password: "${E}" }
        E                               ¦ jobs: { a: { env: { A: "${E}" } } }
        E                               ¦ namespace: "shop${E}:"
        E                               ¦ namespace: "${E:-shop}"
        """)
    void emptyVariableThatClearsNoSettingIsAccepted(String name, String yaml) {
        assertThat(load.of(yaml, Map.of(name, "")).warnings()).isEmpty();
    }

    @Test
    void overriddenValueIsNotChecked() {
        assertThat(load.of("namespace: ${E}", Map.of("E", "", "COORDINATOR_NAMESPACE", "shop:"))
                        .namespace())
                .isEqualTo("shop:");
    }

    @Test
    void invalidEmptyValueNamesItsVariable() {
        assertThat(load.faultsOf("lock: { ttl: '${E}' }", Map.of("E", "")))
                .anyMatch(fault -> fault.contains("variable E is empty; give it a value"));
    }

    @Test
    void includedDefaultIsChecked() {
        load.write("more.yaml", "defaults: { schedule: '${E}' }\njobs: { a: {} }");

        assertThat(load.faultsOf("include: more.yaml", Map.of("E", "")))
                .singleElement()
                .asString()
                .contains("more.yaml:1: ", "variable E is empty");
    }

    @Test
    void clientStopsOnlyForTheSettingsThatItUses() throws Exception {
        assertThat(load.asClient("jobs: { a: { schedule: '${E}' } }", Map.of("E", ""))
                        .warnings())
                .singleElement()
                .asString()
                .contains("E is empty");
        assertThatThrownBy(() -> load.asClient("namespace: 'shop:'", Map.of("COORDINATOR_NAMESPACE", "")))
                .hasMessageContaining("stop all nodes");
    }
}
