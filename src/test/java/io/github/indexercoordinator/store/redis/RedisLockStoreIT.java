package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.store.link.ClusterSlot;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisServer;
import io.github.indexercoordinator.testing.RedisCluster;
import io.github.indexercoordinator.testing.RedisImage;
import io.github.indexercoordinator.testing.RedisProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.GenericContainer;

/** Runs the lock store contract on several versions of Redis and Valkey. */
final class RedisLockStoreIT {
    /** Uses the Redis build from Maven Central, which needs no installation. */
    @Nested
    final class Redis62 extends RedisLockStoreContract {
        private static final RedisProcess REDIS = new RedisProcess();

        @BeforeAll
        static void start() throws Exception {
            REDIS.start();
        }

        @AfterAll
        static void stop() {
            REDIS.close();
        }

        @Override
        protected String serverUri() {
            return REDIS.uri();
        }
    }

    /** A Redis Cluster, in which the store uses the server that owns the hash slot of the lock keys. */
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @Tag("gate")
    final class Cluster extends RedisLockStoreContract {
        private final RedisCluster cluster;
        private String owner = "";

        Cluster() throws IOException {
            cluster = new RedisCluster(Duration.ofMinutes(5));
        }

        @BeforeAll
        void start() throws Exception {
            cluster.start();
            owner = cluster.owner(namespace()).uri();
        }

        @AfterAll
        void stop() throws IOException {
            cluster.close();
        }

        @Override
        protected String serverUri() {
            return owner;
        }

        @Override
        protected String namespace() {
            return "{shop}:";
        }

        @Override
        protected RedisServer server() {
            List<RedisAddress> some = cluster.servers().stream()
                    .map(server -> RedisAddress.of(server.uri(), COMMAND_TIMEOUT, "contract"))
                    .toList();
            return new ClusterSlot(some, namespace());
        }
    }

    @Nested
    final class Redis70 extends Container {
        Redis70() {
            super("redis:7.0");
        }
    }

    @Nested
    final class Redis80 extends Container {
        Redis80() {
            super("redis:8.0");
        }
    }

    @Nested
    final class Valkey81 extends Container {
        Valkey81() {
            super("valkey/valkey:8.1");
        }
    }

    @Tag("slow")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    private abstract static class Container extends RedisLockStoreContract {
        private final String tag;
        private @Nullable GenericContainer<?> server;

        Container(String tag) {
            this.tag = tag;
        }

        @BeforeAll
        void start() throws Exception {
            server = RedisImage.start(tag);
        }

        @AfterAll
        void stop() {
            if (server != null) {
                server.stop();
            }
        }

        @Override
        protected String serverUri() {
            return server == null ? "redis://127.0.0.1:1" : RedisImage.uri(server);
        }
    }
}
