package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands on web1 while the job runs on web2, with MySQL as the only lock store. */
@Tag("slow")
@ExtendWith(VertxExtension.class)
final class CommandsWithoutRedisIT {
    @TempDir
    private Path directory;

    @Test
    void runOnAnotherNodeIsReportedAccurately(Vertx vertx) throws Exception {
        try (Site site = new Site("without-redis")) {
            String uri =
                    MariadbProcess.shared().uri("withoutredis" + site.redis().port());
            new MysqlProbe(vertx, uri).close();
            String shared = """
                    redis: { topology: none }
                    mysql: { uri: "%s" }
                    defaults:
                      directory: %s
                      command: [sh, -c, 'echo "error in $INDEXER_TRIGGER_ID"; until [ -e go ]; do sleep 0.1; done; exit 3']
                    """.formatted(uri, directory);
            String jobs =
                    "price: {}, stock: { retries: [1s], command: [sh, -c, 'test $INDEXER_ATTEMPT = 2'] }, pinned: { nodes: [web9] }";
            site.startNodes(shared + "indexers: { " + jobs + " }", "web1", "web2");
            String local = "http: { port: %d, token: not-a-secret }"
                    .formatted(site.node("web1").port());
            try (OperationsSite web1 = new OperationsSite(directory, jobs, shared + local)) {
                remoteRun(web1, "--node=http://127.0.0.1:" + site.node("web2").port());
                assertThat(web1.run("trigger stock --wait").out()).endsWith("stock: succeeded\n");
                assertThat(web1.run("trigger -q pinned").err()).contains("no running node can start this job");

                site.stopNodes();
                assertThat(web1.run("runs price").out()).contains("web2", "failed: error in remote");
            }
        }
    }

    private void remoteRun(OperationsSite web1, String onWeb2) throws Exception {
        Path go = Files.createFile(directory.resolve("go"));
        assertThat(web1.run("trigger -q price --wait --id=local").err()).contains("error in local");
        Files.delete(go);
        try (OperationsSite.RunningCommand watch = web1.begin("watch")) {
            eventually("the first poll", () -> watch.out().contains("incomplete"));
            assertThat(web1.run("trigger price --id=remote " + onWeb2).exitCode())
                    .isZero();
            CommandResult runs = web1.run("runs price");
            assertThat(runs.out())
                    .containsPattern("web2 .* running \\(triggered by \\S+\\)\n.*web1 .* failed: error in local");
            assertThat(runs.err()).contains("incomplete");
            CommandResult logs = web1.run("logs price");
            assertThat(logs.out()).isEmpty();
            assertThat(logs.err()).contains("it is on web2");
            assertThat(logs.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.value());

            Files.createFile(go);
            eventually("the end of the run", () -> watch.out().contains("web2: price failed"));
            assertThat(watch.out()).containsOnlyOnce("web2: price started").doesNotContain("web1: price");
        }
        assertThat(web1.run("logs price " + onWeb2).out()).isEqualTo("error in remote\n");
        for (String id : List.of("local", "remote")) {
            CommandResult again = web1.run("trigger -q price --wait --id=" + id);
            assertThat(again.exitCode()).as(again.err()).isEqualTo(1);
            assertThat(again.err()).contains("error in " + id);
        }
    }
}
