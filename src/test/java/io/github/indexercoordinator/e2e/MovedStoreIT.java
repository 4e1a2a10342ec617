package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MovableName;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The host name of a node's lock stores starts to point to new servers, while the old servers stay up. */
@Tag("slow")
final class MovedStoreIT {
    @Test
    void nodeWarnsThatBothStoresHaveMovedAndKeepsWorking(@TempDir Path folder) throws Exception {
        MariadbProcess oldMysql = MariadbProcess.shared();
        try (RedisProcess oldRedis = new RedisProcess().start().backdate();
                RedisProcess newRedis = new RedisProcess().start();
                MariadbProcess newMysql = new MariadbProcess().start();
                MovableName name = new MovableName(folder);
                LogCapture log = new LogCapture("io.github.indexercoordinator.node.NodeMonitoring")) {
            name.forward(oldRedis.port(), newRedis.port());
            name.forward(oldMysql.port(), newMysql.port());
            EmbeddedNode node = answer(EmbeddedNode.builder(name.vertx())
                    .redis(oldRedis.uri().replace("127.0.0.1", MovableName.HOST))
                    .mysql(oldMysql.uri("shop").replace("127.0.0.1", MovableName.HOST))
                    .set("mysql.table", "moved_store")
                    .job("feed", context -> {})
                    .start());
            eventually("the node is ready", node::isReady);

            name.move();

            eventually("both are reported", () -> log.messages(Level.WARN).size() >= 2);
            List<String> warnings = log.messages(Level.WARN);
            assertThat(warnings).allMatch(text -> text.contains("store.test") && text.contains("jobs can run twice"));
            assertThat(warnings).anyMatch(text -> text.startsWith("redis")).anyMatch(text -> text.startsWith("mysql"));
            assertThat(answer(node.trigger("feed")).getString("event")).isEqualTo("lock-won");
            assertThat(newRedis.command("KEYS", "*indexer_lock*")).isEqualTo("[]");
        }
    }
}
