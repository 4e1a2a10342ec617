package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.monitor.history.MissingOutput;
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
    /** The lock list in the format of a version 0.1 node. */
    private static final String LOCKS = """
            {"node": "old1", "at": "2026-11-30T06:10:00Z", "locks": [
              {"indexer": "bad", "held": false, "lastRun": {"runId": "eioq0db5uieakhuf", "node": "old1", "fence": 1,
                "startedAt": "2026-11-30T06:09:00Z", "outcome": "failed", "endedAt": "2026-11-30T06:09:01Z"}},
              {"indexer": "slow", "held": true, "holderOwner": "old1:7:q7tqqg1mo4rv5va5", "remainingMs": 59000,
                "intoRunMs": 1000, "waiting": {"triggerId": "t2", "source": "cli", "since": "2026-11-30T06:10:00Z"},
                "lastRun": {"runId": "q7tqqg1mo4rv5va5", "node": "old1", "fence": 2,
                "startedAt": "2026-11-30T06:09:59Z"}},
              {"indexer": "idle", "held": false, "paused": {"by": "ann", "remainingMs": 60000,
                "since": "2026-11-30T06:09:00Z"}}]}
            """;

    @TempDir
    Path folder;

    private Future<StatusReport> report(Throwable ofStatusRoute) throws Exception {
        return new RemoteStatus(
                        configuration(),
                        path -> path.equals("/api/status")
                                ? Future.failedFuture(ofStatusRoute)
                                : Future.succeededFuture(new JsonObject(LOCKS)))
                .report(Optional.empty());
    }

    private Configuration configuration() throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "redis: { topology: none }\nindexers: { bad: {}, slow: {}, idle: {} }");
        return new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
    }

    @Test
    void statusFallsBackToTheLockListIfTheNodeHasNoStatusRoute() throws Exception {
        StatusReport report = report(MissingOutput.gone("no such route")).result();

        assertThat(String.join("\n", new StatusText(report, Map.of(), /* coloured= */ false).lines()))
                .contains("showing only what node old1 knows", "bad failed on old1", "t2 queued", "paused by ann")
                .containsPattern("\nslow +running +.*old1");
        assertThat(CheckResult.of(report, configuration()).state()).isEqualTo(CheckResult.State.CRITICAL);
    }

    @Test
    void unknownProblemKindOfANewerNodeIsShown() throws Exception {
        JsonObject status = new JsonObject("""
                {"source": "stores", "node": "new1", "indexers": [], "problems": [
                  {"kind": "disk-full", "severity": "critical", "subject": "new1", "summary": "The disk is full"}]}
                """);
        StatusReport report = new RemoteStatus(configuration(), path -> Future.succeededFuture(status.copy()))
                .report(Optional.empty())
                .result();

        CheckResult check = CheckResult.of(report, configuration());
        assertThat(check.state()).isEqualTo(CheckResult.State.CRITICAL);
        assertThat(check.details()).singleElement().asString().startsWith("[disk-full] The disk is full");
    }

    @Test
    void statusRouteErrorOtherThanNotFoundIsReported() throws Exception {
        assertThat(report(new IllegalStateException("stopping")).cause()).hasMessage("stopping");
    }
}
