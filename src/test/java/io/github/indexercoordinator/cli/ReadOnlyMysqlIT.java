package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on a demoted MySQL 8.0 primary, with an account that has all privileges. */
@Tag("slow")
final class ReadOnlyMysqlIT {
    @ParameterizedTest
    @ValueSource(strings = {"read_only", "super_read_only"})
    void commandsReportAReadOnlyMysqlAndWriteNothing(String variable, @TempDir Path folder) throws Exception {
        try (MariadbProcess server = MariadbProcess.mysql80().start();
                OperationsSite site = new OperationsSite(
                        folder,
                        "price: {}",
                        "redis: { topology: none }\nmysql: { uri: '" + server.uri("shop") + "' }");
                MysqlProbe admin = new MysqlProbe(site.vertx, server.uri("shop"))) {
            assertThat(site.run("doctor").out()).contains("grants leases");
            admin.query("SET GLOBAL " + variable + " = 1");

            CommandResult doctor = site.run("doctor");
            assertThat(doctor.exitCode()).isEqualTo(78);
            assertThat(doctor.out())
                    .contains("has read_only set", "point mysql.uri at the primary")
                    .doesNotContain("grants leases");
            for (String command : new String[] {"exec price -- true", "pause price"}) {
                CommandResult refused = site.run(command);
                assertThat(refused.exitCode()).as(command).isEqualTo(69);
                assertThat(refused.err()).as(command).contains("has read_only set");
            }
            assertThat(admin.query("SELECT COUNT(*) FROM indexer_lock")).isEqualTo("0");
        }
    }
}
