package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests notifications while only a minority of the Redlock servers is up. A minority can neither grant a lock nor elect
 * the node that sends notifications.
 */
@Tag("slow")
final class RedlockOutageIT {
    @Test
    void lossOfTheRedlockMajorityIsNotified(@TempDir Path folder) throws Exception {
        Vertx vertx = Vertx.vertx();
        try (NotificationSink sink = new NotificationSink();
                RedisProcess first = new RedisProcess().start();
                RedisProcess second = new RedisProcess();
                RedisProcess third = new RedisProcess()) {
            String yaml = sink.settings() + """
                    http: { port: 0, token: not-a-secret }
                    redis: { topology: redlock, uris: ['%s', '%s', '%s'], commandTimeout: 5s }
                    indexers: { report: { command: ['true'], directory: . } }
                    """.formatted(first.uri(), second.uri(), third.uri());
            answer(EmbeddedNode.start(vertx, Files.writeString(folder.resolve("coordinator.yaml"), yaml)));
            // This node has never been the sender, so it first waits for another node to report the outage.
            expectMessages(sink, 0, "opened redis-2", "opened redis-3");

            // With a majority, the node is elected as the sender, and keeps the incident of redis-3 open.
            second.start();
            expectMessages(sink, 2, "resolved redis-2");

            third.start();
            expectMessages(sink, 3, "resolved redis-3");
        } finally {
            answer(vertx.close());
        }
    }

    private static void expectMessages(NotificationSink sink, int earlier, String... expected) throws Exception {
        eventually(
                "the messages arrive",
                Duration.ofMinutes(3),
                () -> sink.requests("/hook").size() >= earlier + expected.length);
        assertThat(sink.requests("/hook").stream().skip(earlier))
                .map(NotificationSink.Request::body)
                .map(body -> body.getString("status") + " "
                        + body.getJsonObject("problem").getString("subject"))
                .containsExactlyInAnyOrder(expected);
    }
}
