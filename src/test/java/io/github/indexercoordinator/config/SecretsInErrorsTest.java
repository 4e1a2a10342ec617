package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsInErrorsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http: {token:hunter2}",
                "http: {token hunter2}",
                "http: {token=hunter2}",
                "http: {tokenhunter2}",
                "http: {token:hunter2, token:hunter2}",
                "http: {token:hunter2: x}",
                "http: {token: a,hunter2}",
                "http: {token: a,hunter2:b}",
                "http: {token: hunter2, token: hunter2}",
                "http: {token: [hunter2]}",
                "http: {token: {hunter2}}",
                "http: {token: {hunter2: a, hunter2: b}}",
                "http: {token: \"hunter2}",
                "http: {token: *hunter2}",
                "http: {token: !hunter2 a}",
                "http: {token: \"\\hunter2\"}",
                "http: {token: \"\\UFFFFFFFFhunter2\"}",
                "http:\n  token: |hunter2",
                "http:\n  token:hunter2\n  port: 1",
                "http:\n  port: 80\n    token:hunter2",
                "http:\n  host: a\n    token hunter2",
                "http: {token: &t hunter2, port: *t}",
                "http: {port: '${API_TOKEN}'}",
                "http: {tokenFile: hunter2}",
                "http: {publicUrl: 'https://u:hunter2@h'}",
                "redis: {passwordFile: '${API_TOKEN}'}",
                "redis: {topology: 'redis://:hunter2@h'}",
                "redis: {'redis://:hunter2@h'}",
                "redis: {tls: {key: hunter2}}",
                "redis:\n  tls:\n    ca: a\n      password:hunter2",
                "indexers: {ping:https://h/hunter2}",
                "indexers: {a: {ping:https://h/hunter2}}",
                "indexers: {a: {after: 'https://h/hunter2'}}",
                "indexers: {a: {command: mysql, -phunter2}}",
                "defaults:\n  timeout: 1h\n    - -phunter2",
                "defaults: {env: {PW=hunter2: a}}",
                "defaults: {env: {PW:hunter2}}",
                "defaults: {schedule: '* * * * PW=hunter2'}",
                "notify: {slack:https://h/hunter2}",
                "notify: {targets: [{slack:https://h/hunter2}]}",
                "notify: {targets: [mail: {uri: 'smtp://h', from: 'smtp://u:hunter2@h:25', to: a@h}]}"
            })
    void configurationErrorDoesNotShowTheSecret(String yaml) {
        List<String> errors = new LoadedConfiguration(folder).faultsOf(yaml, Map.of("API_TOKEN", "hunter2:a"));

        assertThat(String.join("\n", errors)).startsWith("c.yaml:").doesNotContain("hunter");
    }

    @Test
    void missingSpaceAfterAColonIsPointedOut() {
        assertThat(new LoadedConfiguration(folder).faultsOf("http: {token:hunter2}"))
                .containsExactly("c.yaml:1: http.token:…: unknown key; add a space after the colon");
    }
}
