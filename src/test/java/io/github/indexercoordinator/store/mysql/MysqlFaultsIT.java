package io.github.indexercoordinator.store.mysql;

import io.github.indexercoordinator.testing.MariadbProcess;
import org.junit.jupiter.api.Nested;

/**
 * Runs {@link MysqlFaultContract} on MariaDB and MySQL, which differ in how they wait for locks and detect lost
 * clients.
 */
final class MysqlFaultsIT {
    @Nested
    final class Mariadb extends MysqlFaultContract {
        @Override
        protected MariadbProcess newServer() {
            return new MariadbProcess("--log-bin", "--server-id=1");
        }

        @Override
        protected String semiSync() {
            return "rpl_semi_sync_master";
        }
    }

    @Nested
    final class Mysql84 extends MysqlFaultContract {
        @Override
        protected MariadbProcess newServer() {
            return MariadbProcess.mysql84("--plugin-load-add=semisync_source.so");
        }

        @Override
        protected String semiSync() {
            return "rpl_semi_sync_source";
        }
    }
}
