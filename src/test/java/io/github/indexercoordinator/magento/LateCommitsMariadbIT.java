package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.testing.MariadbProcess;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs {@link LateCommitsContract} on MariaDB. */
@Tag("slow")
final class LateCommitsMariadbIT extends LateCommitsContract {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MariadbProcess server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MariadbProcess().start();
    }

    @Override
    MariadbProcess server() {
        return server;
    }
}
