package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.testing.MariadbProcess;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs {@link DeadSessionsContract} on MySQL 8.4. */
@Tag("slow")
final class DeadSessionsMysqlIT extends DeadSessionsContract {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MariadbProcess server;

    @BeforeAll
    static void startServer() throws Exception {
        server = MariadbProcess.mysql84().start();
    }

    @Override
    MariadbProcess server() {
        return server;
    }
}
