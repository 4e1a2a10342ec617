package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CodeSettingsTest {
    private static final String MYSQL = "mysql://app:hunter2-long@db/app";
    private static final CodeSettings REPORT =
            CodeSettings.NONE.with("mysql.uri", MYSQL).withHandler("report");

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path folder;

    @Test
    void settingsInCodeHaveTheHashOfTheEquivalentFile() throws Exception {
        Path file = Files.writeString(folder.resolve("main.yaml"), """
                redis: { topology: none }
                mysql: { uri: '%s' }
                jobs: { report: { command: [] }, a.b: { command: [], timeout: 30d, retries: [1500ms, 1m] } }
                """.formatted(MYSQL));
        Configuration code = load(REPORT.withHandler("a.b")
                .with("jobs.a.b.timeout", "replaced")
                .with("indexers.a.b.timeout", Duration.ofDays(30))
                .with("jobs.a.b.retries", List.of(Duration.ofMillis(1500), "1m")));

        assertThat(code.settings().shared())
                .isEqualTo(loader(CodeSettings.NONE).load(file).settings().shared());
        assertThat(CodeSettings.asksForHttp(code)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"${HOME}", "$${", "null", "[a, b]", "x\"\nnode: other", "*alias # text"})
    void stringSetInCodeIsTakenLiterally(String text) throws Exception {
        Configuration loaded = load(REPORT.with("jobs.report.env", Map.of("TEXT", text)));
        assertThat(report(loaded).environment()).containsEntry("TEXT", text);
    }

    @Test
    void variablesOverrideCodeWhichOverridesFiles() throws Exception {
        Path file = Files.writeString(
                folder.resolve("main.yaml"), "{ redis: { topology: none }, node: file, maxRuns: 1, minNodes: 1 }");
        Files.writeString(folder.resolve("jobs.yaml"), "defaults: { command: [x] }\njobs: { report: { timeout: 1m } }");
        environment.put("COORDINATOR_NODE", "variable");
        ConfigurationLoader loader =
                loader(REPORT.with("include", "jobs.yaml").with("node", "code").with("maxRuns", 2));
        Configuration loaded = loader.load(file);

        assertThat(loaded)
                .extracting(Configuration::node, Configuration::maxRuns, Configuration::minNodes)
                .containsExactly("variable", 2, 1);
        assertThat(report(loaded).timeout()).hasMinutes(1);
        assertThat(report(loaded).hasCommand()).isFalse();
        assertThat(loader.rediscover(loaded).settings()).isEqualTo(loaded.settings());
    }

    @Test
    void storeMustBeGivenInCodeOrInAVariable() throws Exception {
        environment.put("COORDINATOR_CONFIG", "ignored.yaml");
        assertThatThrownBy(() -> load(CodeSettings.NONE)).hasMessageContaining("builder(): no lock store");
        environment.put("COORDINATOR_REDIS_URIS", "redis://cache");
        assertThat(load(CodeSettings.NONE).redis().topology()).isEqualTo(RedisSettings.Topology.STANDALONE);
    }

    @ParameterizedTest
    @CsvSource({
        "mysql.uri,'',no lock store",
        "redis.topology,standalone,needs an address",
        "redis.uris,'',redis.uris",
        "lock.tll,1m,did you mean lock.ttl",
        "jobs.reprot.timeout,1m,jobs.reprot: has settings but nothing to run",
        "jobs.a b.timeout,1m,a job name must be",
        "jobs.report.schedule,often,jobs.report.schedule",
        "lock.ttl,hunter2-long,lock.ttl",
        "mysql.uri,jdbc:mysql://app:hunter2-long@db/app,mysql.uri"
    })
    void invalidSettingInCodeIsReportedWithoutSecrets(String key, String value, String message) {
        assertThatThrownBy(() -> load(REPORT.with(key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void settingOfAnUnsupportedTypeIsRejected() {
        assertThatThrownBy(() -> REPORT.with("mysql.password", new char[1])).hasMessageContaining("not char[]");
    }

    private static IndexerSettings report(Configuration configuration) {
        return requireNonNull(configuration.indexers().get("report"));
    }

    private Configuration load(CodeSettings settings) throws ConfigurationException {
        return loader(settings).load(CodeSettings.NO_FILE);
    }

    private ConfigurationLoader loader(CodeSettings settings) {
        return settings.appliedBy(new ConfigurationLoader(environment, folder, List.of(), () -> "web1"));
    }
}
