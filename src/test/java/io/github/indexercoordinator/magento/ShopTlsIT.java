package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.store.StoreAddresses;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.SelfSigned;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a real server with the TLS options of a shop's {@code env.php}. */
@Tag("gate")
final class ShopTlsIT {
    private static final String CIPHER = "AES128";

    private final Vertx vertx = Vertx.vertx();
    private final Path folder;
    private final InstallationTree shop;

    ShopTlsIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
        shop = new InstallationTree(folder.resolve("shop"));
    }

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    private String cipherOfSession(MariadbProcess server, String host, String options) throws Exception {
        shop.write("app/etc/env.php", """
                <?php return ['db' => ['connection' => ['default' => ['host' => '%s:%d', 'dbname' => 'mysql',
                    'username' => '%s', 'password' => '', 'driver_options' => [%s]]]]];
                """.formatted(host, server.port(), server.user(), options));
        var shops = new MagentoInstallations(Map.of(), "no-php", folder, /* asRoot= */ true);
        Configuration configuration = new ConfigurationLoader(
                        UnusedRedis.VARIABLES, folder, List.of(), () -> "web1", shops)
                .load(Files.writeString(
                        folder.resolve("c.yaml"), "magento: { root: shop }\nmysql: { commandTimeout: 20s }"));
        MysqlReads reads = new MysqlReads(
                vertx,
                new StoreAddresses(configuration).mysql(configuration.mysql().orElseThrow(), "reads"));
        try {
            return answer(reads.query(Statement.of("SHOW SESSION STATUS LIKE 'Ssl_cipher'")))
                    .iterator()
                    .next()
                    .getString(1);
        } finally {
            answer(reads.close());
        }
    }

    @Test
    void sessionIsEncryptedAsTheShopsIs() throws Exception {
        SelfSigned identity = SelfSigned.of("localhost", folder);
        Files.copy(
                identity.certificate(),
                Files.createDirectory(shop.root().resolve("cas")).resolve("0123abcd.0"));
        String ca = "1009 => '" + identity.certificate() + "'";
        try (MariadbProcess server = new MariadbProcess(
                        "--ssl-cert=" + identity.certificate(), "--ssl-key=" + identity.key(), "--tls-version=TLSv1.2")
                .start()) {
            assertThat(cipherOfSession(server, "localhost", ca)).isNotEmpty().doesNotContain(CIPHER);
            assertThat(cipherOfSession(server, "localhost", "1010 => 'cas'")).isNotEmpty();
            assertThat(cipherOfSession(server, "127.0.0.1", ca + ", 1014 => false"))
                    .isNotEmpty();
            String ciphers = ", 1011 => 'ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES128-GCM-SHA256'";
            assertThat(cipherOfSession(server, "localhost", ca + ciphers)).contains(CIPHER);
            assertThatThrownBy(() -> cipherOfSession(server, "127.0.0.1", ca))
                    .hasMessageContaining("No subject alternative names");
        }
    }
}
