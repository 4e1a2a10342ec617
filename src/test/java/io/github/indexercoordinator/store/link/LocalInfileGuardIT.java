package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.vertx.core.Vertx;
import io.vertx.sqlclient.SqlConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link LocalInfileGuard} distinguishes a real server's file requests from its result rows. */
final class LocalInfileGuardIT {
    @Test
    void rowsStartingWithNullPassButALocalFileRequestIsRefused(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("private"), "test content\n");
        Duration limit = Duration.ofSeconds(20);
        MysqlAddress address = new MysqlAddress(
                MariadbProcess.shared().uri("shop"), () -> "", TlsSettings.STANDARD, limit, limit, "test");
        Vertx vertx = Vertx.vertx();
        MysqlClient client = MysqlClient.of(vertx, address, Duration.ZERO, new MysqlHandshake());
        try {
            SqlConnection session = answer(client.logIn());
            answer(session.query("CREATE TEMPORARY TABLE received (line TEXT)").execute());

            assertThat(answer(session.query("SELECT NULL UNION ALL SELECT '' UNION ALL SELECT NULL")
                            .execute()))
                    .map(row -> row.getString(0))
                    .containsExactly(null, "", null);
            assertThatThrownBy(() -> answer(session.query("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE received")
                            .execute()))
                    .hasMessageContaining("refused the server's request for a local file");
        } finally {
            answer(client.close());
            answer(vertx.close());
        }
    }
}
