package io.github.indexercoordinator.store.mysql;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlImage;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.GenericContainer;

/** Runs the lock store contract on several versions of MySQL and MariaDB. */
@Tag("gate")
final class MysqlLockStoreIT {
    /** Uses an installed MariaDB, or else the build from Maven Central, which needs no installation. */
    @Nested
    final class Mariadb extends MysqlLockStoreContract {
        private static String uri = "";

        @BeforeAll
        static void start() throws Exception {
            uri = MariadbProcess.shared().uri("contract");
        }

        @Override
        protected String serverUri() {
            return uri;
        }
    }

    @Nested
    @Tag("slow")
    final class Mariadb102 extends MysqlLockStoreContract {
        private static final MariadbProcess SERVER = MariadbProcess.old();

        @BeforeAll
        static void start() throws Exception {
            SERVER.start();
        }

        @AfterAll
        static void stop() {
            SERVER.close();
        }

        @Override
        protected String serverUri() {
            return SERVER.uri("contract");
        }
    }

    @Nested
    final class Mysql80 extends Installed {
        Mysql80() {
            super(() -> MariadbProcess.mysql80("--default-authentication-plugin=mysql_native_password"));
        }

        @Test
        void firstLoginWorksWithADifferentPluginThanTheDefault() throws Exception {
            probe().query("CREATE USER cold IDENTIFIED WITH caching_sha2_password BY 'secret'");
            probe().query("GRANT ALL ON contract.* TO cold");
            MysqlLockStore cold = store(serverUri().replace("test@", "cold:secret@"));
            assertThat(retryUntilSuccess(() -> answer(cold.read(NAMES))).ledgerText())
                    .isEmpty();
        }
    }

    @Nested
    final class Mysql84 extends Installed {
        Mysql84() {
            super(MariadbProcess::mysql84);
        }
    }

    @Tag("slow")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    private abstract static class Installed extends MysqlLockStoreContract {
        private final Supplier<MariadbProcess> factory;
        private @Nullable MariadbProcess server;

        Installed(Supplier<MariadbProcess> factory) {
            this.factory = factory;
        }

        @BeforeAll
        void start() throws Exception {
            server = factory.get();
            server.start();
        }

        @AfterAll
        void stop() {
            if (server != null) {
                server.close();
            }
        }

        @Override
        protected String serverUri() {
            return Objects.requireNonNull(server).uri("contract");
        }
    }

    @Nested
    final class Mariadb105 extends Container {
        Mariadb105() {
            super("mariadb:10.5");
        }
    }

    @Nested
    final class Mariadb1011 extends Container {
        Mariadb1011() {
            super("mariadb:10.11");
        }
    }

    @Nested
    final class Mariadb118 extends Container {
        Mariadb118() {
            super("mariadb:11.8");
        }
    }

    @Nested
    final class Mysql97 extends Container {
        Mysql97() {
            super("mysql:9.7");
        }
    }

    @Tag("slow")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    private abstract static class Container extends MysqlLockStoreContract {
        private final String tag;
        private @Nullable GenericContainer<?> server;

        Container(String tag) {
            this.tag = tag;
        }

        @BeforeAll
        void start() throws Exception {
            Vertx starting = Vertx.vertx();
            server = MysqlImage.start(starting, tag);
            starting.close().await();
        }

        @AfterAll
        void stop() {
            if (server != null) {
                server.stop();
            }
        }

        @Override
        protected String serverUri() {
            return server == null ? "mysql://root@127.0.0.1:1/contract" : MysqlImage.uri(server, "root", "contract");
        }
    }
}
