package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MailUriOptionTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(textBlock = """
        smtp://cron:hunter2@relay.test:587?from=cron@shop.test,         relay.test, hunter2
        smtps://cron:hunter2@relay.test?FROM=cron@shop.test,            relay.test, hunter2
        smtp://cron@shop.test:hunter?2@relay?x=1&reply-to=a@shop.test,  relay,      hunter?2
        smtp://cron:hunter2@[::1]:25?from=a@shop.test&to=b@shop.test,   [::1],      hunter2
        smtp://cron:hunter2@relay.test?from=a@shop.test:2525,           relay.test, hunter2
        smtp://cron:hunter2@relay.test?_default_from_email=a@shop.test, relay.test, hunter2
        smtp://cron:hunter2@relay.test?_server_email=a@shop.test,       relay.test, hunter2
        smtp://cron:hunter2@relay.test?mail.smtp.from=a@shop.test,      relay.test, hunter2
        smtp://cron:hunter2@relay.test?auth[user]=a@shop.test,          relay.test, hunter2
        smtp://cron:hunter2@relay.test?from=a@shop.test&tls=true,       relay.test, hunter2
        smtp://cron:hunter2@relay.test?from=Shop <a@shop.test>,         relay.test, hunter2
        smtp://cron:hunter2@relay.test/?from=a@shop.test,               relay.test, hunter2
        smtp://cron:hunter2@relay.test?encryption=tls,                  relay.test, hunter2
        smtp://cron:123456?x@relay.test?x=1&from=a@shop.test,           relay.test, 123456?x
        smtp://relay.test:587/?password=hunter2&username=a@shop.test,   relay.test, ''
        """)
    void mailUriOptionIsNotMistakenForTheHost(String uri, String host, String password) {
        Configuration configuration = load(uri);

        assertThat(configuration.warnings())
                .singleElement()
                .asString()
                .contains("no mail is sent")
                .doesNotContain("hunter");
        assertThat(server(configuration).host()).isEqualTo(host);
        assertThat(server(configuration).password().value()).isEqualTo(password);
        assertThat(new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render())
                .doesNotContain("hunter");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        smtp://cron:what?from=x@relay.test,      what?from=x
        smtp://cron:p@ss.word?x=1@relay.test,    p@ss.word?x=1
        smtp://cron:p@ss?to=1@relay.test:587,    p@ss?to=1
        smtp://cron:123?to=1@relay.test:587,     123?to=1
        smtp://cron:p@a.test%3Fto=1@relay.test,  p@a.test?to=1
        """)
    void passwordWithAQuestionMarkKeepsItsMeaning(String uri, String password) {
        Configuration configuration = load(uri);

        assertThat(configuration.warnings()).isEmpty();
        assertThat(server(configuration).host()).isEqualTo("relay.test");
        assertThat(server(configuration).password().value()).isEqualTo(password);
    }

    private Configuration load(String uri) {
        return new LoadedConfiguration(folder)
                .of("notify: { targets: [mail: { uri: '" + uri + "', from: a@h, to: b@h }] }");
    }

    private static ServerUri server(Configuration configuration) {
        return ((NotifySettings.Mail) configuration.notifications().targets().get(0)).server();
    }
}
