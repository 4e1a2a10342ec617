package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.node.doctor.Finding.Grade;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the checks of {@code doctor} that compare node versions and clocks, and that inspect MySQL's settings and
 * privileges.
 */
final class FleetChecksTest {

    @ParameterizedTest
    @CsvSource({
        "0.1.0,0.2.9,true",
        "0.1.0,0.3.0,false",
        "1.1.0,0.1.0,false",
        "dev,dev,true",
        "dev,0.1.0,false",
        "1.2.0,2.0.0,true",
        "1.2.3,2.0.1-SNAPSHOT,true",
        "1.1.0,2.0.0,false",
        "1.2.0,2.1.0,false",
        "0.9.0,1.0.0,false",
        "1.0.0,1.1.0,true",
        "1.9.0,1.10.0,true",
        "1.9.0,2.0.0,false"
    })
    void compatibleVersionsDifferByAtMostOneMinorVersion(String one, String other, boolean neighbours) {
        assertEquals(neighbours, Versions.areAdjacent(one, other));
        assertEquals(neighbours, Versions.areAdjacent(other, one));
    }

    @ParameterizedTest
    @CsvSource({"1000,OK", "-1000,OK", "1001,WARNING", "-1001,WARNING"})
    void clockDifferenceAboveOneSecondIsAWarning(long millis, Grade grade) {
        assertEquals(grade, worst(ClockChecks.of(Map.of("redis", Duration.ofMillis(millis)))));
    }

    @Test
    void storeClocksAreAlsoComparedWithEachOther() {
        Map<String, Duration> clocks = Map.of("redis", Duration.ofMillis(-600), "mysql", Duration.ofMillis(600));
        assertEquals(Grade.WARNING, worst(ClockChecks.of(clocks)));
    }

    @Test
    void clockOffsetIsMeasuredAtTheMidpointOfTheRequest() {
        Instant asked = Instant.parse("2026-11-30T03:10:00Z");
        assertEquals(Duration.ofMillis(50), ClockChecks.ahead(asked, asked.plusMillis(100), asked.plusMillis(100)));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 'GRANT PROCESS, CONNECTION ADMIN ON *.* TO `c`', false, OK",
        "1, GRANT ALL PRIVILEGES ON `magento`.* TO `magento`, true, OK",
        "1, GRANT ALL PRIVILEGES ON *.* TO `root`, false, OK",
        "1, GRANT ALL PRIVILEGES ON `magento`.* TO `c`, false, WARNING",
        "1, GRANT PROCESS ON *.* TO `c`, false, WARNING",
        "1, 'GRANT SELECT, PROCESS ON *.* TO `superuser`', false, WARNING",
        "1, GRANT SELECT ON `supermarket`.`process_log` TO `c`, false, WARNING",
        "2, 'GRANT PROCESS, SUPER ON *.* TO `c`', false, WARNING",
    })
    void mysqlNeedsDurableCommitsAndThePrivilegeToKillSessions(
            long flush, String grant, boolean sharesUser, Grade grade) {
        assertEquals(
                grade,
                worst(MysqlChecks.of(
                        new MysqlServer("m:1", "11.8", Instant.EPOCH, flush, List.of(grant)),
                        sharesUser,
                        /* identifiesSessions= */ true,
                        /* shopUsesSocket= */ false)));
    }

    @ParameterizedTest
    @CsvSource({
        "8.4.2, 'PROCESS,CONNECTION_ADMIN', true",
        "8.4.2, PROCESS, true",
        "8.4.2, 'PROCESS,CONNECTION_ADMIN,SYSTEM_USER', false",
        "10.11.6-MariaDB, 'PROCESS, CONNECTION ADMIN', false"
    })
    void missingSystemUserPrivilegeIsMentionedOnlyForMysql(String version, String privileges, boolean named) {
        List<String> grants = List.of("GRANT " + privileges + " ON *.* TO `c`");
        List<Finding> findings = MysqlChecks.of(
                new MysqlServer("m:1", version, Instant.EPOCH, 1, grants),
                /* sharesUser= */ false,
                /* identifiesSessions= */ true,
                /* shopUsesSocket= */ false);
        assertEquals(named, findings.stream().anyMatch(finding -> finding.line().contains("SYSTEM_USER")));
    }

    @Test
    void mysqlPrivilegesAreNotReportedBehindAProxy() {
        MysqlServer server = new MysqlServer("m:1", "11.8", Instant.EPOCH, 1, List.of());
        List<Finding> findings = MysqlChecks.of(
                server, /* sharesUser= */ true, /* identifiesSessions= */ false, /* shopUsesSocket= */ false);
        assertEquals(
                0,
                findings.stream()
                        .filter(finding -> finding.line().contains("privileges"))
                        .count());
        assertEquals(Grade.WARNING, worst(findings));
    }

    @Test
    void unixSocketIsNotAlsoReportedAsAProxy() {
        MysqlServer server = new MysqlServer("m:1", "11.8", Instant.EPOCH, 1, List.of());
        assertThat(MysqlChecks.of(
                        server, /* sharesUser= */ true, /* identifiesSessions= */ false, /* shopUsesSocket= */ true))
                .filteredOn(finding -> finding.grade() == Grade.WARNING)
                .singleElement()
                .asString()
                .contains("Unix socket");
    }

    private static Grade worst(List<Finding> findings) {
        return findings.stream().map(Finding::grade).max(Grade::compareTo).orElseThrow();
    }
}
