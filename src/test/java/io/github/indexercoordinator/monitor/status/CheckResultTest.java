package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckResultTest {
    @Test
    void lineBreakInAReasonStartsNoLine(@TempDir Path folder) throws Exception {
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), "redis: { topology: none }"));
        StatusReport report = new StatusReport(new JsonObject("""
                {"at": "2026-11-30T06:00:00Z", "source": "stores", "node": "web1", "indexers": [], "problems": [
                  {"kind": "long-pause", "severity": "warning", "subject": "a", "summary": "a is paused (one\\ntwo)"},
                  {"kind": "failing", "severity": "warning", "subject": "b", "summary": "b failed",
                   "silencedBy": "ann", "silencedUntil": "2026-11-30T07:00:00Z", "silenceReason": "three\\nfour"}]}
                """));

        assertThat(CheckResult.of(report, configuration).lines())
                .satisfiesExactly(
                        headline -> assertThat(headline).isEqualTo("WARNING: a is paused (one\\u000atwo)"),
                        paused -> assertThat(paused).contains("(one\\u000atwo)"),
                        silenced -> assertThat(silenced).contains("by ann (three\\u000afour)"));
    }
}
