package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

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
    void readsEveryKindFromTheFileAndTheEnvironment() {
        String json = """
                [{"webhook": "https://a/1"}, {"slack": "https://b/2"}, {"command": ["page", "-q"]},
                 {"mail": {"uri": "smtps://c", "from": "Cron <x@c>", "to": "y@c"}}]""";
        assertThat(load().of("notify:\n targets: " + json).notifications().targets())
                .isEqualTo(load().of("", Map.of("COORDINATOR_NOTIFY_TARGETS", json))
                        .notifications()
                        .targets())
                .containsExactly(
                        new NotifySettings.Webhook(new Secret("https://a/1")),
                        new NotifySettings.Slack(new Secret("https://b/2")),
                        new NotifySettings.Command(List.of("page", "-q")),
                        new NotifySettings.Mail(new Secret("smtps://c"), "Cron <x@c>", List.of("y@c")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "webhook: ftp://hunter2",
                "https://hunter2",
                "{ slack: http://hunter2, webhook: http://b }",
                "mail: { uri: 'smtp://u:hunter2%@h', from: a@b, to: a@b }",
                "mail: { uri: smtp://h, from: \"a@b\\nBcc: c@d\", to: a@b }",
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
