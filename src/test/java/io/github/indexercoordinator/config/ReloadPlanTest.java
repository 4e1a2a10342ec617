package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadPlanTest {
    @TempDir
    Path folder;

    private LoadedConfiguration load() {
        return new LoadedConfiguration(folder);
    }

    @Test
    void reloadAppliesJobsAndListsTheKeysThatNeedARestart() throws Exception {
        String reloadable = "maxRuns: 2\nnotify: { failures: 3 }\nlog: { level: warn }\nindexers: { a: {} }\n";
        ReloadPlan plan = ReloadPlan.of(
                load().of("redis: { password: old }"),
                load().of(reloadable + "redis: { password: new }\nnamespace: x"));
        assertThat(plan.restartRequired()).containsExactly("namespace", "redis.password");
        assertThat(plan.configuration()).isEqualTo(load().of(reloadable + "redis: { password: old }"));
    }

    @Test
    void rotatedTokenFileNeedsARestartButAPasswordFileDoesNot() throws Exception {
        String yaml = "redis: { passwordFile: secret }\nhttp: { tokenFile: secret }";
        load().write("secret", "old");
        Configuration active = load().of(yaml);
        load().write("secret", "new");
        assertThat(ReloadPlan.of(active, load().of(yaml)).restartRequired()).containsExactly("http.tokenFile");
    }

    @Test
    void reloadRejectsATtlTooShortForTheActiveCommandTimeout() {
        assertThatThrownBy(() -> ReloadPlan.of(
                        load().of("redis: { commandTimeout: 20s }"), load().of("indexers: { a: { ttl: 15s } }")))
                .hasMessageContaining("redis.commandTimeout of 20s");
    }

    @Test
    void reloadRejectsAnEmptiedFile() {
        assertThatThrownBy(() -> ReloadPlan.of(load().of("indexers: { a: {} }"), load().of("")))
                .hasMessageContaining("is empty");
    }
}
