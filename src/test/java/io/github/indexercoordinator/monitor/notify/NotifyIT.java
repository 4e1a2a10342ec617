package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Signal;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class NotifyIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Site site = new Site("notify");
    private final NotificationSink sink = new NotificationSink();

    NotifyIT() throws IOException {}

    @AfterEach
    void close() {
        site.close();
        sink.close();
    }

    @Test
    void finalOutcomeIsPingedAndNotifiedDespiteAHangingTarget() throws Exception {
        site.startRedis();
        site.startNodes(
                sink.settings()
                        + """
                    - webhook: %s
                redis: { waitAfterStart: false, uris: ["%s"] }
                indexers:
                  feed:
                    command: [sh, -c, 'echo "error: rejected $API_KEY"; test -e repaired']
                    env: { API_KEY: s3cret-key }
                    directory: %s
                    retries: [1s]
                    ping: %s
                """.formatted(
                                sink.url("/silent"), site.redis().uri(), site.folder(), sink.url("/ping?create=1")),
                "web1",
                "web2");

        assertThat(run(1, "trigger", "--wait", "feed")).contains("failed");
        eventually(
                "the failure is notified", LIMIT, () -> !sink.requests("/hook").isEmpty());
        Files.createFile(site.folder().resolve("repaired"));
        assertThat(run(0, "trigger", "--wait", "feed")).contains("succeeded");
        eventually(
                "the recovery is notified",
                LIMIT,
                () -> sink.mails().size() >= 2 && sink.requests("/hook").size() >= 2);

        assertThat(sink.requests("/hook"))
                .extracting(request -> request.body().getString("status"))
                .containsExactly("opened", "resolved");
        assertThat(sink.requests("/hook").get(0).body().encode())
                .contains("rejected ***", "logs feed")
                .doesNotContain("s3cret");
        assertThat(sink.requests("/ping"))
                .extracting(NotificationSink.Request::uri)
                .containsExactly(
                        "/ping/start?create=1",
                        "/ping/start?create=1",
                        "/ping/fail?create=1",
                        "/ping/start?create=1",
                        "/ping?create=1");
    }

    @Test
    void unreadableLedgerOfARemovedJobIsResolvedAsRemoved() throws Exception {
        site.startRedis();
        site.redis().command("HSET", "{indexer_lock:broken}:ledger", "ledger", "{\"format\":99}");
        String jobs = "indexers: { broken: {} }\n";
        site.startNodes(
                sink.settings() + "redis: { waitAfterStart: false, uris: '"
                        + site.redis().uri() + "' }\n" + jobs,
                "web1");
        eventually(
                "the problem is notified", LIMIT, () -> !sink.requests("/hook").isEmpty());

        Path file = site.folder().resolve("web1.yaml");
        Files.writeString(file, Files.readString(file).replace(jobs, ""));
        Signal.send("HUP", site.node("web1").process().pid());
        eventually("its end is notified", LIMIT, () -> sink.requests("/hook").size() >= 2);

        JsonObject end = sink.requests("/hook").get(1).body();
        assertThat(end.getJsonObject("problem").getString("kind")).isEqualTo("unreadable-state");
        assertThat(end.getString("resolution")).isEqualTo("removed");
    }

    @Test
    void notifyTestCommandReportsEachTarget() throws Exception {
        Files.writeString(
                site.folder().resolve("web1.yaml"),
                "redis: { topology: none }\n" + sink.settings() + "    - slack: " + sink.url("/broken/s3cret"));

        assertThat(run(69, "notify", "test").lines())
                .containsExactly(
                        "1. webhook " + sink.url("/***") + ": ok",
                        "2. mail to ops@example.com: ok",
                        "3. slack " + sink.url("/***") + ": failed: HTTP status 500");
        assertThat(sink.mails()).hasSize(1);
    }

    private String run(int exitCode, String... arguments) throws Exception {
        String[] line = Stream.concat(Stream.of("-c", "web1.yaml"), Stream.of(arguments))
                .toArray(String[]::new);
        try (CoordinatorProcess command = CoordinatorProcess.start(site.folder(), line)) {
            assertThat(command.exitCode()).as(command::err).isEqualTo(exitCode);
            return command.out() + command.err();
        }
    }
}
