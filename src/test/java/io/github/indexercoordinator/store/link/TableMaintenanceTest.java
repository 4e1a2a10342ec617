package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableMaintenanceTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "OPTIMIZE TABLE t",
                "repair tables a, b quick",
                "\n\tOptimize NO_WRITE_TO_BINLOG TABLE t",
                "REPAIR/**/LOCAL TABLE`t`",
                "/* it's\n nightly */ -- one\n# two\r\n/*+ hint */OPTIMIZE TABLE t",
                "/*! OPTIMIZE TABLE t */",
                "/*!50000REPAIR*/ TABLE t",
                "/*!99999 SELECT */ /*M! SELECT */ OPTIMIZE TABLE t",
                "/*!40000 ALTER TABLE `t` ENABLE KEYS */"
            })
    void everySpellingOfOptimizeAndRepairCountsAsTableMaintenance(String statement) {
        assertThat(TableMaintenance.isRunning(statement, "Opening tables")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "UPDATE repair SET note = 'OPTIMIZE TABLE t'",
                "/* OPTIMIZE TABLE t */ DELETE FROM t",
                "-- REPAIR TABLE t\nDELETE FROM t",
                "ALTER TABLE t ADD n INT",
                "CALL optimize_prices()"
            })
    void otherStatementsDoNotCountAsTableMaintenance(String statement) {
        assertThat(TableMaintenance.isRunning(statement, "executing")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Repair by sorting", "Repair with keycache", "Sorting index"})
    void indexRebuildInAnyStatementCountsAsTableMaintenance(String state) {
        assertThat(TableMaintenance.isRunning("SELECT * FROM t", state)).isTrue();
    }
}
