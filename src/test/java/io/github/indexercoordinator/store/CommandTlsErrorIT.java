package io.github.indexercoordinator.store;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.TestLinks.closedWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logins over TLS to a MySQL server that does not offer TLS. */
@Tag("gate")
final class CommandTlsErrorIT {
    private final Vertx vertx = Vertx.vertx();
    private final BootClock clock = SystemBootClock.ofThisHost();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private Configuration through(FaultProxy proxy) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), """
                redis: { topology: none }
                mysql: { uri: "mysqls://test@127.0.0.1:%d/shop", commandTimeout: 5s }
                """.formatted(proxy.port()));
        return new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
    }

    @Test
    void failedTlsLoginIsRetriedByANodeButNotByACommand() throws Exception {
        int port = MariadbProcess.shared().port();
        try (FaultProxy ofCommand = new FaultProxy("127.0.0.1", port);
                FaultProxy ofNode = new FaultProxy("127.0.0.1", port)) {
            StoreConnections command = StoreConnections.ofCommand(vertx, through(ofCommand), clock);
            closedWith(vertx, command, StoreConnections::close);
            eventually(
                    "the command has failed",
                    () -> command.health().error(MysqlLockStore.NAME).isPresent());

            StoreHealth health = new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE);
            closedWith(vertx, StoreConnections.ofNode(vertx, through(ofNode), clock, health), StoreConnections::close);
            eventually("the node has retried", () -> ofNode.connections() >= 6);

            assertThat(ofCommand.connections()).isBetween(1, 2);
            assertThat(command.health().error(MysqlLockStore.NAME).orElseThrow())
                    .contains("TLS");
        }
    }
}
