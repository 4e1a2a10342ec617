package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MariadbProcess;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a view update on a demoted primary, with a database account that is exempt from {@code read_only}. */
@Tag("slow")
final class ReadOnlyShopIT extends PhpScriptFixture {
    private static final String ROW_COUNTS =
            "SELECT CONCAT((SELECT COUNT(*) FROM m2_flag), ' ', " + "(SELECT COUNT(*) FROM m2_" + PRICE + "_cl))";

    @AutoClose
    private final MariadbProcess server = new MariadbProcess();

    @Override
    MariadbProcess server() throws Exception {
        return server.start();
    }

    @Test
    void readOnlyDatabaseKeepsItsFlagsAndChangelogsUnchanged() throws Exception {
        shop.change(PRICE, 1);
        shop.change(PRICE, 2);
        shop.database().execute("GRANT ALL ON *.* TO shop@localhost; SET GLOBAL read_only = 1");
        List<String> before = shop.database().query(ROW_COUNTS);

        assertThat(run(255, PhpScript.UPDATE_VIEWS, "--views-only")).contains("read_only");
        assertThat(shop.database().query(ROW_COUNTS)).isEqualTo(before);

        shop.database().execute("SET GLOBAL read_only = 0");
        watchRun();
        assertThat(indexed(PRICE)).contains(1, 2);
    }
}
