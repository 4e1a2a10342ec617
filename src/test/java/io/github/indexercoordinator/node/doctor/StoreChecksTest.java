package io.github.indexercoordinator.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.node.doctor.Finding.Grade;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.github.indexercoordinator.store.link.LinkFailures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoreChecksTest {
    @ParameterizedTest
    @CsvSource({"READONLY,PROBLEM", "NOPERM,PROBLEM", "'',SILENT", "WRONGPASS,SILENT"})
    void readOnlyOrNoPermissionErrorIsAProblemRatherThanAnOutage(String code, Grade grade) {
        Finding finding =
                StoreChecks.connectionFailure("redis", new LinkFailure(Kind.REFUSED, code, "no"), "it says no");
        assertEquals(grade, finding.grade());
        assertFalse(finding.advice().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "redis,MISCONF,'MISCONF Errors writing to the AOF file: No space left on device',free space on its disk",
        "mysql,1036,Table is read only,point mysql.uri at the writer",
        "mysql,1665,Cannot execute statement,set binlog_format=ROW",
        "redis,OOM,OOM command not allowed when used memory > maxmemory,free memory"
    })
    void adviceMatchesTheStoresErrorCode(String store, String code, String why, String advice) {
        Finding finding = StoreChecks.connectionFailure(store, new LinkFailure(Kind.REFUSED, code, why), why);
        assertTrue(finding.advice().startsWith(advice), finding.advice());
    }

    @ParameterizedTest
    @CsvSource({"redis,redis.uris", "mysql,mysql.uri"})
    void unknownHostPointsToTheSetting(String store, String setting) {
        Finding finding = StoreChecks.connectionFailure(store, LinkFailures.unknownHost(), "any text");
        assertEquals("correct the name in " + setting, finding.advice());
    }

    @ParameterizedTest
    @CsvSource({"redis,redis.tls.ca", "mysql,mysql.tls.ca"})
    void anUntrustedCertificatePointsToTheCa(String store, String setting) {
        Finding finding =
                StoreChecks.connectionFailure(store, new LinkFailure(Kind.FAULT, "TLS", "untrusted"), "any text");
        assertTrue(finding.advice().contains(setting), finding.advice());
    }

    @Test
    void shortestTtlLimitsTheFailoverTime() {
        List<IndexerSettings> indexers = List.of(indexer("price", 60), indexer("stock", 30));
        Finding slow = StoreChecks.failover(Duration.ofSeconds(30), indexers).orElseThrow();
        assertEquals(Grade.WARNING, slow.grade());
        assertEquals("runs of stock survive 14 s without Redis; a failover takes about 35 s", slow.what());
        Finding quick = StoreChecks.failover(Duration.ofSeconds(9), indexers).orElseThrow();
        assertEquals(Grade.OK, quick.grade());
    }

    private static IndexerSettings indexer(String id, int ttl) {
        Duration none = Duration.ZERO;
        return new IndexerSettings(
                id,
                List.of("true"),
                "/",
                none,
                Duration.ofSeconds(ttl),
                Duration.ofSeconds(10),
                none,
                Duration.ofSeconds(5),
                Map.of(),
                List.of(),
                WhenBusy.SKIP,
                List.of(),
                0,
                JobPolicy.DEFAULT);
    }
}
