package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/** The MyISAM table {@code big}, whose indexes take seconds to rebuild. An interrupted rebuild leaves it unusable. */
public final class SlowTable {
    private static final String REBUILDS =
            "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'Repair with keycache'";

    private final MysqlProbe mysql;
    private final int rows;

    /** Creates the table, and changes global settings of the server. */
    public SlowTable(MysqlProbe mysql, int rows) throws Exception {
        this.mysql = mysql;
        this.rows = rows;
        mysql.runSlow("""
                CREATE TABLE digits (n INT);
                INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
                CREATE TABLE big (a CHAR(200), n INT) ENGINE=MyISAM CHARSET=latin1;
                INSERT INTO big SELECT REPEAT(SHA2(CONCAT(a.n, b.n, c.n, d.n, e.n), 256), 3), a.n
                  FROM digits a, digits b, digits c, digits d, digits e LIMIT %d""".formatted(rows + 1));
        mysql.runSlow(
                "SET myisam_sort_buffer_size = 64000000; ALTER TABLE big ADD KEY (a), ADD KEY (n, a), ADD KEY (a, n)");
        // Without a deleted row, OPTIMIZE has nothing to do.
        mysql.query(
                "DELETE FROM big LIMIT 1; SET GLOBAL myisam_max_sort_file_size = 0, GLOBAL key_buffer_size = 16384");
    }

    public boolean isRebuilding() throws Exception {
        return !mysql.query(REBUILDS).equals("0");
    }

    public void awaitRebuild() throws Exception {
        eventually("the indexes are being rebuilt", this::isRebuilding);
    }

    /** Waits for the rebuild to finish, and asserts that the table has all its rows. */
    public void assertIntact() throws Exception {
        eventually("the rebuild has ended", Duration.ofMinutes(2), () -> !isRebuilding());
        assertThat(mysql.query("SELECT COUNT(*) FROM big WHERE n >= 0")).isEqualTo(Integer.toString(rows));
    }
}
