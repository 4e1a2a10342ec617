package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RemoteStatusTest {
    @TempDir
    Path folder;

    private Configuration configuration() throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "redis: { topology: none }\nindexers: { bad: {}, slow: {}, idle: {} }");
        return new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
    }

    @Test
    void unknownProblemKindOfANewerNodeIsShown() throws Exception {
        JsonObject status = new JsonObject("""
                {"source": "stores", "node": "new1", "indexers": [], "problems": [
                  {"kind": "disk-full", "severity": "critical", "subject": "new1", "summary": "The disk is full"}]}
                """);
        StatusReport report = new RemoteStatus(path -> Future.succeededFuture(status.copy()))
                .report(Optional.empty())
                .result();

        CheckResult check = CheckResult.of(report, configuration());
        assertThat(check.state()).isEqualTo(CheckResult.State.CRITICAL);
        assertThat(check.details()).singleElement().asString().startsWith("[disk-full] The disk is full");
    }

    @Test
    void errorOfTheStatusRouteIsReported() {
        RemoteStatus remote = new RemoteStatus(path -> Future.failedFuture("stopping"));

        assertThat(remote.report(Optional.empty()).cause()).hasMessage("stopping");
    }
}
