package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a configuration must name its Redis, or say that it has none. */
final class RedisAddressRequiredTest {
    private static final String WITH_REDIS = "redis: { uris: redis://HOST:6379/0 }";
    private static final String WITHOUT_REDIS = "redis: { topology: none }";

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "mysql: { uri: 'mysql://u@h/d' }",
                "redis: { password: redis }",
                "redis: { topology: standalone }",
                "redis: { topology: redlock }"
            })
    void fileWithoutAnAddressIsRejectedWithBothRemedies(String yaml) {
        assertThat(faultsOf(yaml)).singleElement().asString().contains("redis.uris", WITH_REDIS, WITHOUT_REDIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf/coordinator.yaml", "src/packaging/coordinator.yaml"})
    void shippedFileSuppliesNoAddress(Path file) throws Exception {
        assertThat(faultsOf(Files.readString(file))).singleElement().asString().contains(WITH_REDIS);
    }

    @ParameterizedTest
    @EnumSource
    void commandsNeedTheAddressToo(Purpose purpose) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> loader().load(write(""), purpose))
                .withMessageContaining(WITH_REDIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {WITH_REDIS, WITHOUT_REDIS})
    void eachRemedyLoadsAndSoDoesItsPrintedForm(String line) throws Exception {
        Configuration configuration = load(line);
        String printed = new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render();

        assertThat(printed).doesNotContain("127.0.0.1:6379");
        assertThat(load(printed).redis()).isEqualTo(configuration.redis());
    }

    @ParameterizedTest
    @CsvSource({"COORDINATOR_REDIS_URIS, redis://cache, 1", "COORDINATOR_REDIS_TOPOLOGY, none, 0"})
    void environmentVariableIsEnough(String name, String value, int addresses) throws Exception {
        environment.put(name, value);

        assertThat(load("").redis().uris()).hasSize(addresses);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis: [",
                "redis: cache",
                "redis: { uri: 'redis://cache' }",
                "redis: { uris: '${UNSET}' }",
                "redis: { uris: [] }",
                "redis: { topology: nil }"
            })
    void mistakeThatHidesTheAddressIsReportedAlone(String yaml) {
        assertThat(faultsOf(yaml)).singleElement().asString().doesNotContain(WITH_REDIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs: [", WITH_REDIS})
    void commandsThatTolerateAnInvalidIncludeStillNeedTheAddress(String included) throws Exception {
        Files.writeString(folder.resolve("jobs.yaml"), included);

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> load("include: jobs.yaml"))
                .withMessageContaining(WITHOUT_REDIS)
                .satisfies(rejection -> assertThat(rejection.remainder()).isEmpty());
    }

    @Test
    void mysqlInCodeDoesNotUnsubscribeANodeWithAFile() {
        ConfigurationLoader loader =
                CodeSettings.NONE.with("mysql.uri", "mysql://u@h/d").appliedBy(loader());

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> loader.load(write("")))
                .withMessageContaining(WITHOUT_REDIS);
    }

    /** The values are those of 1.2.0. For the last row, it gives the same ones to a file without the address. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            redis: { topology: none }                                       | 71520cd9 | 502adafb
            { redis: { topology: none }, mysql: { uri: 'mysql://u@h/d' } }  | e18f28d7 | 582b68c0
            redis: { uris: ['redis://127.0.0.1:6379/0'] }                   | 5eb212fe | 68c5f5ce
            """)
    void hashAndFleetIdAreThoseOfTheLastRelease(String yaml, String hash, String fleet) throws Exception {
        Configuration configuration = load(yaml);

        assertThat(configuration.hash()).isEqualTo(hash);
        assertThat(configuration.fleet()).isEqualTo(fleet);
    }

    private List<String> faultsOf(String yaml) {
        return assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> load(yaml))
                .actual()
                .faults();
    }

    private Configuration load(String yaml) throws Exception {
        return loader().load(write(yaml));
    }

    private Path write(String yaml) throws Exception {
        return Files.writeString(folder.resolve("c.yaml"), yaml);
    }

    private ConfigurationLoader loader() {
        return new ConfigurationLoader(environment, folder, List.of(), () -> "web1");
    }
}
