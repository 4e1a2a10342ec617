package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DefaultDirectoryTest {
    @TempDir
    private Path folder;

    @Test
    void defaultDirectoryWarningNamesOnlyAffectedJobsOfThisNode() throws Exception {
        Configuration configuration = Fleet.configuration("web1", """
                jobs:
                  feed: { command: date }
                  here: { command: date, nodes: ["web*"] }
                  elsewhere: { command: date, nodes: [web2] }
                  chosen: { command: date, directory: /var/www/html }
                  prefixed: { command: [] }
                  lock: {}
                  catalog_product_price: {}
                """);

        assertThat(DefaultDirectory.warning(configuration, folder.resolve("missing"))
                        .orElseThrow())
                .contains(": feed, here, catalog_product_price would run in the default directory", "set directory");
        assertThat(DefaultDirectory.warning(configuration, folder)).isEmpty();
    }

    @Test
    void explicitDirectoryUnderDefaultsCausesNoWarning() throws Exception {
        Configuration configuration = Fleet.configuration(
                "web1", "defaults: { directory: /var/www/html }\njobs: { feed: { command: date } }");

        assertThat(DefaultDirectory.warning(configuration, folder.resolve("missing")))
                .isEmpty();
    }
}
