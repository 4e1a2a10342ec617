package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.NotifySettings.MailTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotifyTargetsTest {
    @TempDir
    Path folder;

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }

    @Test
    void everyKindOfTargetIsReadFromTheFileAndTheEnvironment() {
        String json = """
                [{"webhook": "https://a/1"}, {"slack": "https://b/2"}, {"command": ["page", "-q"]},
                 {"mail": {"uri": "smtps://c", "from": "Cron <x@c>", "to": "y@c"}}]""";
        assertThat(load().of("notify:\n targets: " + json).notifications().targets())
                .isEqualTo(load().of("", Map.of("COORDINATOR_NOTIFY_TARGETS", json))
                        .notifications()
                        .targets())
                .containsExactly(
                        new NotifySettings.Webhook(new Secret("https://a/1"), Map.of(), NotifySettings.Filter.ALL),
                        new NotifySettings.Slack(new Secret("https://b/2"), NotifySettings.Filter.ALL),
                        new NotifySettings.Command(List.of("page", "-q"), NotifySettings.Filter.ALL),
                        new NotifySettings.Mail(
                                new Secret("smtps://c"),
                                "Cron <x@c>",
                                List.of("y@c"),
                                NotifySettings.MailTls.AUTO,
                                "",
                                "",
                                NotifySettings.Filter.ALL));
    }

    @Test
    void theMailCaIsRelativeToTheConfigurationAndMustExist() throws IOException {
        String yaml = """
                notify:
                  targets:
                    - mail: { uri: smtp://h, from: a@b, to: a@b, tls: required, ca: ca.pem, helo: "[192.0.2.1]" }
                """;
        assertThat(load().faultsOf(yaml)).singleElement().asString().contains("notify.targets", "ca.pem");

        String ca = Files.createFile(folder.resolve("ca.pem")).toString();
        assertThat(load().of(yaml).notifications().targets())
                .containsExactly(new NotifySettings.Mail(
                        new Secret("smtp://h"),
                        "a@b",
                        List.of("a@b"),
                        MailTls.REQUIRED,
                        ca,
                        "[192.0.2.1]",
                        NotifySettings.Filter.ALL));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "webhook: ftp://hunter2",
                "https://hunter2",
                "{ slack: http://hunter2, webhook: http://b }",
                "mail: { uri: 'smtp://u:hunter2%@h', from: a@b, to: a@b }",
                "mail: { uri: smtp://h, from: \"a@b\\nBcc: c@d\", to: a@b }",
                "mail: { uri: smtp://h, from: a@b, to: a@b, tls: maybe }",
                "mail: { uri: smtps://h, from: a@b, to: a@b, tls: none }",
                "mail: { uri: smtp://h, from: a@b, to: a@b, tls: unverified, ca: c.yaml }",
                "mail: { uri: smtp://localhost, from: a@b, to: a@b, ca: c.yaml }",
                "mail: { uri: smtp://h, from: a@b, to: a@b, helo: \"a\\nRSET\" }",
                "mail: { uri: smtp://h, from: a@b, to: a@b, password: hunter2 }",
                "mail: { uri: smtp://h }"
            })
    void invalidTargetIsReportedWithItsLineButNotItsUrl(String target) {
        assertThat(load().faultsOf("notify:\n targets:\n - command: page\n - " + target))
                .singleElement()
                .asString()
                .startsWith("c.yaml:4: notify.targets: ")
                .doesNotContain("hunter2");
    }
}
