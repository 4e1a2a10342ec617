package io.github.indexercoordinator.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactorTest {
    @TempDir
    private Path folder;

    @Test
    void passwordAndTokenAreHidden() throws Exception {
        Redactor mask = mask("redis: { password: hunter22 }\nhttp: { token: opensesame }");
        assertEquals("auth ***, bearer ***!", mask.redact("auth hunter22, bearer opensesame!"));
    }

    @Test
    void passwordInAUriIsHiddenEncodedAndDecoded() throws Exception {
        Redactor mask = mask("redis: { uris: [\"redis://magento:hunter%2F2+2@127.0.0.1:6379/0\"] }");
        assertEquals("*** or *** of magento", mask.redact("hunter%2F2+2 or hunter/2+2 of magento"));
    }

    @Test
    void passwordsOfMysqlAreHidden() throws Exception {
        Redactor inAddress = mask("mysql: { uri: \"mysql://magento:hunter%2F2@db/magento\" }");
        assertEquals("*** or *** of magento", inAddress.redact("hunter%2F2 or hunter/2 of magento"));
        Redactor besideIt = mask("mysql: { uri: \"mysql://magento@db/magento\", password: hunter22 }");
        assertEquals("login with ***", besideIt.redact("login with hunter22"));
    }

    @Test
    void passwordsInAJobsEnvironmentAreHidden() throws Exception {
        Redactor mask = mask("indexers: { a: { env: { SHOP_PASSWORD: hunter22, LEVEL: debug } } }");
        assertEquals("debug: login with ***", mask.redact("debug: login with hunter22"));
    }

    @Test
    void aPasswordThatWasChangedInItsFileIsHidden() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "hunter22");
        Configuration configuration = load("redis: { passwordFile: password }");
        Redactor mask = new Redactor(configuration, Map.of());
        Files.writeString(password, "opensesame");
        assertEquals("opensesame", configuration.redis().password().readAgain());
        assertEquals("auth ***", mask.redact("auth opensesame"));
    }

    @Test
    void lineIsUnchangedWithoutSecrets() throws Exception {
        assertEquals("a line", mask("node: web1").redact("a line"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env: { PRIVATE_KEY: \"first\\r\\n  hunter/2\\n\" }",
                "env: { PGPASSWORD: hunter/2 }",
                "env: { A_KEY: hunter, B_KEY: ter/2 }",
                "env: { DATABASE_URL: 'mysql://app:hunter%2F2@db/x' }",
                "env: { DSN: 'host=db;password=hunter/2;port=1' }",
                "env: { COMPOSER_AUTH: '{\"password\": \"hunter/2\"}' }",
                "command: [feed, '${FEED_PASSWORD}']",
                "command: [feed, '${UNSET_TOKEN:-hunter/2}']",
                "command: [feed, '--password=${X}']",
                "command: [feed, --api-key, hunter/2]",
                "command: [mysqldump, -phunter/2, shop]",
                "command: [redis-cli, -a, hunter/2]",
                "command: [curl, -u, 'app:hunter/2']",
                "command: [curl, -H, 'Api-Key: hunter/2']",
                "command: [curl, -H, 'Authorization: GenieKey hunter/2']",
                "command: [curl, 'https://h/?token=hunter/2&a=b']",
                "command: [curl, 'ftp://app:hunter/2@h/a']",
                "command: [sh, -c, 'MYSQL_PWD=\"hunter/2\" dump']",
                "command: [sh, -c, 'feed --token hunter/2; true']",
                "directory: /srv password:hunter/2"
            })
    void outputAndSettingsHideTheSameSecrets(String setting) throws Exception {
        Configuration configuration = load("indexers: { a: { " + setting + " } }");
        Redactor redactor = new Redactor(configuration, Map.of());

        assertThat(redactor.redact("got hunter/2.")).isEqualTo("got ***.");
        assertThat(new ConfigurationYaml(configuration, redactor).render()).doesNotContain("hunter");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env: { AUTH_ENABLED: 'true', CACHE_KEY_PREFIX: shop, TOKEN_TTL: '3600' }",
                "env: { USE_AUTH: 'true', MAX_TOKENS: '3600', AUTHOR: shop, PWD: shop }",
                "command: [find, -print]",
                "command: [find, /backup/mysql, -mtime, '+7', -print]",
                "command: [sh, -c, 'mysqldump db >dump && report -pshop']",
                "command: [bin/magento, 'oauth:token:shop']",
                "command: [dump, --no-password, shop, --disable-keys, shop]"
            })
    void ordinaryWordsAreNotMasked(String setting) throws Exception {
        String line = "true: shop is 3600 s behind; print http://h:80/a@b";

        assertThat(mask("indexers: { a: { " + setting + " } }").redact(line)).isEqualTo(line);
    }

    @Test
    void inheritedSecretsAndUnknownUrlPasswordsAreHidden() throws Exception {
        Redactor redactor = new Redactor(load("node: a"), Map.of("DB_PASSWORD", "4711", "USER", "shop"));

        assertThat(redactor.redact("shop 4711 amqp://u:p@ss@h/a")).isEqualTo("shop *** amqp://u:***@h/a");
    }

    @Test
    void aNotificationCommandShowsNeitherItsUrlNorItsKey() throws Exception {
        Configuration configuration =
                load("notify: { targets: [command: [curl, -H, 'X-Api-Key: hunter2', 'https://h/hunter3/${X}']] }");

        assertThat(new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render())
                .contains("X-Api-Key: ***", "***${X}")
                .doesNotContain("hunter");
    }

    @Test
    void secretsInJsonAreHidden() throws Exception {
        Redactor redactor = mask("defaults: { env: { A_KEY: 'a/b+c', B_KEY: 'd\"e\\f/ü' } }\nindexers: { a: {} }");

        assertThat(redactor.redact("a\\/b+c d\\\"e\\\\f/ü d\\\"e\\\\f\\/\\u00fc mysql:\\/\\/app:unknown@db\\/x"))
                .isEqualTo("*** *** *** mysql:\\/\\/app:***@db\\/x");
    }

    @Test
    void secretsWithSpacesAreHiddenInQueryStrings() throws Exception {
        Redactor redactor = mask("defaults: { env: { A_KEY: 'two words', B_KEY: 'a b&c' } }\nindexers: { a: {} }");

        assertThat(redactor.redact("/login?p=two+words")).isEqualTo("/login?p=***");
        assertThat(redactor.redact("/login?p=a+b%26c&q=two%20words")).isEqualTo("/login?p=***&q=***");
    }

    @Test
    void aDollarSignStartsAVariableOnlyInAShellLine() throws Exception {
        Redactor redactor = mask("node: a");

        assertThat(redactor.command(List.of("feed", "--password=$ECRET1"))).endsWith("--password=***");
        assertThat(redactor.command(List.of("sh", "-c", "feed --password=$PW"))).endsWith("feed --password=$PW");
    }

    @Test
    void aPasswordAtTheEndOfALongScriptIsHidden() {
        List<String> command = List.of("sh", "-c", "mysqldump 2>&1" + " table".repeat(20_000) + " -phunter2");

        assertThat(SecretRules.inCommand(command)).containsExactly("hunter2");
    }

    @Test
    void theSearchForAPasswordStopsAtTheNextUrl() throws Exception {
        String servers = "tcp://h:1;".repeat(800);

        assertThat(mask("node: a").redact(servers + "tcp://u:" + "x".repeat(50_000) + "@h"))
                .isEqualTo(servers + "tcp://u:***@h");
    }

    @Test
    void secretsFromBeforeAReloadStayHidden() throws Exception {
        Redactor redactor = mask("indexers: { a: { env: { TOKEN: hunter2 } } }");
        redactor.add(load("indexers: { a: { env: { TOKEN: hunter3 } } }"));

        assertThat(redactor.redact("hunter2 hunter3")).isEqualTo("*** ***");
    }

    @Test
    void secretsWithACommonBeginningAreAllFoundInEachForm() {
        List<String> secrets = IntStream.range(0, 1_000)
                .mapToObj(number -> "tok /é😀%" + number + "+")
                .toList();
        Redactor redactor = new Redactor().withSecrets(secrets);

        assertThat(secrets).allSatisfy(secret -> {
            String line =
                    secret + ", " + URLEncoder.encode(secret, UTF_8) + ", '" + secret.substring(0, 5) + "...' (45%)";
            assertThat(redactor.redact(line)).isEqualTo("***, ***, '***...' (45%)");
        });
        assertThat(redactor.redact("tok /é😀%1000+ %zz %C3 %FF %")).isEqualTo("tok /é😀%1000+ %zz %C3 %FF %");
        assertThat(redactor.maskableLength("done: 45%")).isEqualTo("done: 45%".length());
        assertThat(redactor.maskableLength("is tok+%2F%C3%")).isEqualTo("is ".length());
    }

    @Test
    void runInProgressMasksTheSecretsOfALaterReload() throws Exception {
        Redactor node = mask("node: a");
        Redactor run = node.withSecrets(List.of("hunter2"));

        node.add(load("indexers: { a: { env: { TOKEN: hunter3 } } }"));

        assertThat(run.redact("hunter2 hunter3")).isEqualTo("*** ***");
        assertThat(node.redact("hunter2 hunter3")).isEqualTo("hunter2 ***");
    }

    private Redactor mask(String yaml) throws Exception {
        return new Redactor(load(yaml), Map.of());
    }

    private Configuration load(String yaml) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), yaml);
        return new ConfigurationLoader(
                        UnusedRedis.unlessSetIn(yaml, Map.of("FEED_PASSWORD", "hunter/2", "X", "hunter/2")),
                        folder,
                        List.of(),
                        () -> "web1")
                .load(file);
    }
}
