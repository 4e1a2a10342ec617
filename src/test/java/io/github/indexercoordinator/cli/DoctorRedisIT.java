package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.DisguisedRedis;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code doctor} on real Redis servers that are misconfigured or unsuitable for locks. */
@Tag("gate")
final class DoctorRedisIT extends OneRedis {
    @Test
    void documentedAclPermitsTheSearchForMagentosKeys() throws Exception {
        site.redis.command(DocumentedRedisAcl.read());
        String settings = "redis: { uris: [%s], username: coordinator, password: pw }".formatted(site.redis.uri());
        try (OperationsSite restricted = new OperationsSite(directory, "price: {}", settings)) {
            assertThat(restricted.run("doctor").out()).contains("is a primary").doesNotContain("whether Magento");
        }
    }

    @Test
    void doctorFailsOnAPauseKeyThatNoNodeHasImported() throws Exception {
        site.probe.command("set", "{indexer_lock:stock}:paused", "deploy", "EX", 600);

        problem("{indexer_lock:stock}:paused is set, but it does not pause stock", "indexer-coordinator pause stock");

        assertThat(site.run("status stock").out()).doesNotContain("paused");
        assertThat(site.run("doctor").exitCode()).isEqualTo(78);
    }

    @Test
    void doctorWarnsIfAnImportedPauseKeyDisagreesWithThePause() throws Exception {
        for (String job : List.of("price", "stock")) {
            site.probe.command("set", "{indexer_lock:" + job + "}:paused", "{\"since\":\"2026-01-01T00:00:00Z\"}");
        }
        assertThat(site.run("status").out()).contains("paused");
        assertThat(site.run("doctor").out()).doesNotContain(":paused");

        assertThat(site.run("resume price").exitCode()).isZero();
        site.probe.command("del", "{indexer_lock:stock}:paused");

        assertThat(site.run("doctor").out())
                .containsIgnoringWhitespaces(
                        "is set, but price is not paused", "was deleted, but its pause of stock continues");
    }

    @Test
    void doctorShowsTheDatabaseAndNamespacedKeyNames() throws Exception {
        String settings =
                "redis: { uris: ['redis://127.0.0.1:%d/5'] }%nnamespace: 'shop:'".formatted(site.redis.port());
        try (OperationsSite shop = new OperationsSite(directory, "price: {}", settings)) {
            assertThat(shop.run("doctor").out())
                    .contains(
                            "Redis database 5, lock key shop:indexer_lock:JOB",
                            "trigger channel shop:indexer:trigger, event pattern shop:indexer:events:*");
        }
    }

    @Test
    void doctorFailsOnARedisReplica() throws Exception {
        try (RedisProcess primary = new RedisProcess()) {
            site.redis.follow(primary.start());
            problem("is a replica, and locks need the primary", "point redis.uris at the primary");
        }
    }

    @Test
    void doctorFailsIfTheRedisUserLacksTheEvalPermission() throws Exception {
        site.probe.command("acl", "setuser", "default", "-eval");
        problem("no permissions to run the 'eval' command", "docs/reference/redis.md");
    }

    @Test
    void failedRedisSaveIsReportedAsADiskProblem() throws Exception {
        site.probe.command("config", "set", "dir", "/proc");
        site.probe.command("config", "set", "save", "3600 1");
        site.probe.command("bgsave");
        Eventually.eventually(
                "not saved", () -> site.probe.command("info", "persistence").contains("rdb_last_bgsave_status:err"));
        CommandResult result = site.run("doctor");
        assertEquals(69, result.exitCode(), result.out());
        assertTrue(result.out().contains("-> free space on its disk"), result.out());
    }

    @Test
    void doctorAdvisesCorrectingAnUnresolvableRedisHost() throws Exception {
        site.close();
        site = new OperationsSite(directory, "price: {}", "redis: { uris: [redis://nowhere.invalid] }");
        String out = site.run("doctor").out();
        assertTrue(out.contains("-> correct the name in redis.uris"), out);
    }

    @Test
    void doctorWarnsOfEvictionAndMissingPersistence() throws Exception {
        site.probe.command("config", "set", "maxmemory-policy", "allkeys-lru");
        String out = site.run("doctor").out();
        assertTrue(out.contains("-> set maxmemory-policy noeviction"), out);
        assertTrue(out.contains("-> set appendonly yes"), out);
    }

    @Test
    void managedServerGetsOnlyAdviceThatItsUserCanFollow() throws Exception {
        try (RedisProcess managed =
                new RedisProcess("--rename-command", "CONFIG", "", "--maxmemory-policy", "allkeys-lru").start()) {
            String redis = "redis: { uris: [" + managed.uri() + "] }";
            String mysql = "\nmysql: { uri: 'mysql://test@127.0.0.1:%d/locks' }";

            assertThat(doctor(redis))
                    .contains("managed service", "parameter group", "configure MySQL")
                    .doesNotContain("CONFIG SET");
            assertThat(doctor(redis.replace("] }", "], required: true }") + mysql.formatted(Ports.free())))
                    .contains("remove redis.required")
                    .doesNotContain("configure MySQL");
            assertThat(doctor(redis + mysql.formatted(Ports.free())))
                    .containsPattern("ok +redis +appendonly is off")
                    .doesNotContain("redis.required", "CONFIG SET");
        }
    }

    @Test
    void deniedConfigCommandGetsAdviceForOwnAndManagedServers() throws Exception {
        site.probe.command("acl", "setuser", "default", "-config");

        assertThat(site.run("doctor").out()).contains("administrator", "managed service");
    }

    private String doctor(String settings) throws Exception {
        try (OperationsSite other = new OperationsSite(directory, "price: {}", settings)) {
            return other.run("doctor").out().replaceAll("\\s+", " ");
        }
    }

    @Test
    void doctorWarnsOfAMagento249CacheInTheLockDatabase() throws Exception {
        site.probe.command("sadd", "cache:id_tags:69d_global__config", "config");
        String out = site.run("doctor").out();
        assertTrue(out.contains("this database also holds a Magento cache"), out);
    }

    @Test
    void magentoCacheIsFoundAmongManyKeysWithoutTheExistsCommand() throws Exception {
        site.probe.command("debug", "populate", 20_000);
        site.probe.command("sadd", "zc:tags", "config");
        site.probe.command("acl", "setuser", "default", "-exists");
        assertThat(site.run("doctor").out()).contains("also holds a Magento cache");
        site.probe.command("acl", "setuser", "default", "-scan");
        assertThat(site.run("doctor").out()).contains("could not check whether Magento");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PSUBSCRIBE", "XADD"})
    void doctorFailsIfRedisLacksARequiredCommand(String command) throws Exception {
        try (RedisProcess reduced = new RedisProcess("--rename-command", command, "").start()) {
            site.close();
            site = new OperationsSite(directory, "price: {}", "redis: { uris: [" + reduced.uri() + "] }");
            problem("does not support " + command, "docs/reference/redis.md");
        }
    }

    @Test
    void doctorFailsOnAShardedRedis() throws Exception {
        try (DisguisedRedis sharded = DisguisedRedis.sharded(directory)) {
            site.close();
            site = new OperationsSite(directory, "price: {}", "redis: { uris: [" + sharded.uri() + "] }");
            problem("CROSSSLOT", "set namespace");
        }
    }

    @Test
    void doctorFailsIfRedisIsTooOld() throws Exception {
        try (DisguisedRedis old = DisguisedRedis.version60()) {
            site.close();
            site = new OperationsSite(directory, "price: {}", "redis: { uris: [" + old.uri() + "] }");
            problem("is too old", "6.2 or later");
        }
    }

    @Test
    void doctorFailsIfRedisRefusesTheSubscription() throws Exception {
        site.probe.command("acl", "setuser", "default", "-psubscribe");
        problem("PSUBSCRIBE failed", "docs/reference/redis.md");
    }

    @Test
    void doctorReportsARedisThatRejectsWritesAsDown() throws Exception {
        site.probe.command("config", "set", "min-replicas-to-write", "1");
        CommandResult result = site.run("doctor");
        assertThat(result.exitCode()).isEqualTo(69);
        assertThat(result.out()).contains("NOREPLICAS");
    }

    private void problem(String what, String advice) {
        CommandResult result = site.run("doctor");
        assertEquals(78, result.exitCode(), result.out());
        assertTrue(result.out().matches("(?s)(.*\n)?error +redis .*"), result.out());
        assertTrue(result.out().contains(what), result.out());
        assertTrue(result.out().contains(advice), result.out());
    }
}
