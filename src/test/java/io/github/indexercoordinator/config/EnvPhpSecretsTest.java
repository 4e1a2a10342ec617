package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.MagentoInstallations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvPhpSecretsTest {
    private static final String NO_MYSQL = "mysql: { uri: '' }";

    /** Each secret, and nothing else, contains {@code Zq1}. */
    private static final String ENV_PHP = """
            <?php
            return [
                'crypt' => ['key' => 'Zq1-first Zq1-second
            Zq1-third'],
                'db' => ['connection' => [
                    'default' => ['host' => 'db1', 'dbname' => 'shop', 'username' => 'root', 'password' => 'Zq1-db'],
                    'indexer' => ['host' => 'db2.internal', 'username' => 'root', 'password' => 'Zq1-it\\'s'],
                ]],
                'cache' => [
                    'graphql' => ['id_salt' => 'Zq1-salt'],
                    'frontend' => [
                        'default' => ['backend_options' => [
                            'password' => 'Zq1-cache', 'database' => '0', 'preload_keys' => ['EAV_ENTITY_TYPES'],
                        ]],
                        'page_cache' => ['backend_options' => ['password' => '#env(PAGES, "Zq1-fallback")']],
                    ],
                ],
                'session' => ['save_path' => 'tcp://sessions:6379?auth=Zq1-dsn', 'redis' => ['password' => 'Zq1-redis']],
                'queue' => ['amqp' => ['host' => '#env(UNSET)', 'user' => 'magento', 'password' => 'Zq1 open sesame']],
                'search' => ['api_keys' => ['Zq1-listed'], 'enable_auth' => 'true', 'token_ttl' => '86400000'],
                'system' => ['default' => ['payment' => ['token_pay' => ['title' => 'Credit card']]]],
                'MAGE_MODE' => 'default',
            ];""";

    private final Path folder;
    private final Path file;
    private Map<String, String> variables = Map.of();

    EnvPhpSecretsTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        file = Files.createDirectories(folder.resolve("app/etc")).resolve("env.php");
        Files.writeString(file, ENV_PHP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NO_MYSQL})
    void printedEnvPhpShowsNoSecret(String yaml) {
        assertThat(new Redactor(load(yaml), Map.of()).redact(ENV_PHP)).doesNotContain("Zq1");
    }

    @Test
    void eachCryptKeyIsMaskedByItself() {
        assertThat(new Redactor(load(""), Map.of()).redact("Zq1-third, Zq1-second, Zq1-first"))
                .isEqualTo("***, ***, ***");
    }

    @Test
    void harmlessValuesStayReadable() {
        String output =
                "0 root magento default db2.internal sessions true 86400000 EAV_ENTITY_TYPES Credit card open sesame";

        assertThat(new Redactor(load(""), Map.of()).redact(output)).isEqualTo(output);
    }

    @Test
    void valuesFromVariablesAreMaskedWithThoseThatTheyOverride() {
        variables = Map.of("PAGES", "Zq1-pages", "MAGENTO_DC_CRYPT__KEY", "Zq1-fourth Zq1-fifth");

        assertThat(new Redactor(load(""), Map.of()).redact("Zq1-pages Zq1-fallback Zq1-fifth Zq1-first"))
                .isEqualTo("*** *** *** ***");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NO_MYSQL})
    void editIsMaskedInARunningJobWithoutAReload(String yaml) throws IOException {
        LiveConfiguration live = new LiveConfiguration(load(yaml));
        Redactor ofRun = live.redactor().with(Map.of());

        rotateSecrets();
        EnvPhpFollower.of(live, InstantSource.system()).orElseThrow().check();

        assertThat(ofRun.redact(ENV_PHP + Files.readString(file))).doesNotContain("Zq");
    }

    /** The watcher ignores computed values if PHP raises a warning, but a reload does not. */
    @ParameterizedTest
    @ValueSource(strings = {"", NO_MYSQL})
    void reloadMasksNewSecretsWithoutTheWatcher(String yaml) throws Exception {
        Configuration active = load(yaml);
        Redactor redactor = new Redactor(active, Map.of());

        rotateSecrets();
        redactor.add(ReloadPlan.of(active, load(yaml)).configuration());

        assertThat(redactor.redact(ENV_PHP + Files.readString(file))).doesNotContain("Zq");
    }

    @Test
    void secretsAffectNeitherTheHashNorWhatIsShown() throws Exception {
        Configuration configuration = load("");

        assertThat(configuration.warnings()).noneMatch(warning -> warning.contains("UNSET"));
        assertThat(new ConfigurationYaml(configuration, new Redactor()).render()
                        + configuration
                        + installations().read(folder, /* discover= */ false)
                        + installations().readDatabase(folder))
                .doesNotContain("Zq1");
        rotateSecrets();
        assertThat(load("").hash()).isEqualTo(configuration.hash());
    }

    private void rotateSecrets() throws IOException {
        Files.writeString(file, ENV_PHP.replace("Zq1", "Zq2"));
    }

    private MagentoInstallations installations() {
        return new MagentoInstallations(variables, "no-php", folder, /* asRoot= */ false);
    }

    private Configuration load(String yaml) {
        return new LoadedConfiguration(folder, installations()).of("magento: { root: ., discover: false }\n" + yaml);
    }
}
