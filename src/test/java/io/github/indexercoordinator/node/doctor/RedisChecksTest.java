package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.node.doctor.Finding.Grade;
import io.github.indexercoordinator.node.doctor.PersistenceAdvice.ConfigCommand;
import io.github.indexercoordinator.node.doctor.PersistenceAdvice.OtherStores;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RedisChecksTest {
    private static final String HEALTHY = """
            # Server
            redis_version:7.0.15
            used_memory:95
            maxmemory:0
            maxmemory_policy:noeviction
            aof_enabled:1
            aof_last_write_status:ok
            rdb_last_bgsave_status:ok
            """;

    @Test
    void volatilePolicyCausesNoWarning() {
        assertThat(troubles(HEALTHY.replace("noeviction", "volatile-lru"))).isEmpty();
    }

    @Test
    void healthyRedisCausesNoWarning() {
        assertEquals(List.of(), troubles(HEALTHY));
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory_policy:noeviction, maxmemory_policy:allkeys-lru, WARNING, maxmemory-policy is allkeys-lru",
        "redis_version:7.0.15, redis_version:6.0.16, PROBLEM, Redis 6.0.16 is too old",
        "maxmemory:0, maxmemory:100, PROBLEM, 90% of maxmemory",
        "aof_enabled:1, aof_enabled:0, WARNING, appendonly is off",
        "aof_last_write_status:ok, aof_last_write_status:err, PROBLEM, could not write",
        "aof_enabled:1, '', WARNING, cannot check persistence",
    })
    void unhealthyInfoValueIsReportedWithAdvice(String healthy, String unhealthy, Grade grade, String words) {
        List<Finding> troubles = troubles(HEALTHY.replace(healthy, unhealthy));
        assertEquals(1, troubles.size(), troubles::toString);
        assertEquals(grade, troubles.get(0).grade());
        assertTrue(troubles.get(0).what().contains(words), troubles::toString);
        assertTrue(!troubles.get(0).advice().isEmpty(), troubles::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.2.0", "6.10.1", "10.0.0", "custom"})
    void newerOrUnknownRedisVersionIsAccepted(String version) {
        assertThat(troubles(HEALTHY.replace("7.0.15", version))).isEmpty();
    }

    @Test
    void commandThatTheAclDeniesIsReportedAsAProblem() {
        List<Finding> troubles = troubles(new RedisFacts(
                "r:1", RedisFacts.read(HEALTHY), Optional.of(List.of("PTTL indexer_lock:doctor")), MagentoKeys.NONE));
        assertTrue(troubles.get(0).what().contains("may not PTTL indexer_lock:doctor"), troubles::toString);
        assertEquals(Grade.PROBLEM, troubles.get(0).grade());
    }

    @Test
    void aCacheInTheSameDatabaseIsAWarning() {
        List<Finding> troubles =
                troubles(new RedisFacts("r:1", RedisFacts.read(HEALTHY), Optional.of(List.of()), MagentoKeys.CACHE));
        assertTrue(troubles.get(0).what().contains("cache:flush would delete the locks"), troubles::toString);
    }

    @Test
    void redisThatRevealsNoFactsCausesOnlyWarnings() {
        List<Finding> troubles = troubles(new RedisFacts("r:1", Map.of(), Optional.empty(), MagentoKeys.NONE));
        assertEquals(3, troubles.size(), troubles::toString);
        assertTrue(troubles.stream().allMatch(finding -> finding.grade() == Grade.WARNING), troubles::toString);
    }

    @Test
    void reducedInfoIsNotBlamedOnPermissions() {
        assertThat(troubles("redis_version:7.1.0\nrole:master"))
                .hasSize(2)
                .noneMatch(finding -> finding.advice().contains("+info"));
    }

    @Test
    void adviceEnablesAppendOnlyWithoutARestart() {
        assertThat(troubles(HEALTHY.replace("aof_enabled:1", "aof_enabled:0"))
                        .get(0)
                        .advice())
                .contains("CONFIG SET appendonly yes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"maxmemory:100\nused_memory:95\nmaxmemory_policy:noeviction", "maxmemory_policy:allkeys-lru"})
    void adviceToMoveTheLocksIncludesStoppingAllNodes(String memory) {
        Map<String, String> info = RedisFacts.read(memory + "\naof_enabled:0");
        assertThat(troubles(new RedisFacts("r:1", info, Optional.of(List.of()), MagentoKeys.CACHE)))
                .hasSize(3)
                .allSatisfy(finding -> assertThat(finding.advice()).contains("stop all nodes"));
    }

    private static List<Finding> troubles(String info) {
        return troubles(new RedisFacts("r:1", RedisFacts.read(info), Optional.of(List.of()), MagentoKeys.NONE));
    }

    private static List<Finding> troubles(RedisFacts facts) {
        return RedisChecks.of(facts, new PersistenceAdvice(ConfigCommand.ALLOWED, OtherStores.NONE)).stream()
                .filter(finding -> finding.grade() != Grade.OK)
                .toList();
    }
}
